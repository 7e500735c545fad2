-- The scans compute windows over a logical table if its partitions are single series.
CREATE TABLE phy (ts TIMESTAMP(3) TIME INDEX, v DOUBLE) ENGINE = metric WITH ('physical_metric_table' = '');

CREATE TABLE c (ts TIMESTAMP(3) TIME INDEX, v DOUBLE, host STRING, mode STRING, dc STRING, PRIMARY KEY (host, mode, dc)) ENGINE = metric WITH ('on_physical_table' = 'phy');

CREATE TABLE other (ts TIMESTAMP(3) TIME INDEX, v DOUBLE, host STRING, mode STRING, PRIMARY KEY (host, mode)) ENGINE = metric WITH ('on_physical_table' = 'phy');

INSERT INTO c (ts, v, host, mode, dc) VALUES (1, 1, 'a', 'idle', 'x'), (2, 10, 'a', 'user', 'x'), (1, 100, 'b', 'idle', 'y'), (1, 7, NULL, 'idle', 'y');

INSERT INTO other (ts, v, host, mode) VALUES (2, 999, 'a', 'idle');

ADMIN flush_table('phy');

INSERT INTO c (ts, v, host, mode, dc) VALUES (3, 3, 'a', 'idle', 'x'), (4, 30, 'a', 'user', 'x'), (3, 300, 'b', 'idle', 'y'), (3, 8, NULL, 'idle', 'y');

CREATE VIEW steps AS SELECT *, v - lag(v) OVER (PARTITION BY mode, host ORDER BY ts) AS d FROM c;

SELECT host, mode, max(d) FROM steps GROUP BY host, mode;
methods: PUSHDOWN
| a | idle | 2.0 |
| a | user | 20.0 |
| b | idle | 200.0 |
| NULL | idle | 1.0 |

EXPLAIN SELECT max(d) FROM steps;
contains: for each host, mode

EXPLAIN ANALYZE SELECT max(d) FROM steps;
lacks: several series

SELECT d FROM steps WHERE dc = 'x' AND mode LIKE 'u%' AND ts > 2;
| 20.0 |

SELECT s.d FROM steps s JOIN other o USING (host, mode) WHERE s.ts = 3;
| 2.0 |

-- A condition below the window may leave one series of each partition.
SELECT host, sum(v) OVER (PARTITION BY host ORDER BY ts) FROM c WHERE mode = 'idle' AND host <> 'b';
| a | 1.0 |
| a | 4.0 |

EXPLAIN SELECT sum(v) OVER (PARTITION BY host ORDER BY ts) FROM c WHERE mode = 'idle' AND host <> 'b';
contains: for each host

EXPLAIN ANALYZE SELECT sum(v) OVER (PARTITION BY host ORDER BY ts) FROM c WHERE mode = 'idle' AND host <> 'b';
lacks: several series

SELECT sum(v) OVER (PARTITION BY host ORDER BY ts) FROM c WHERE mode LIKE 'u%';
| 10.0 |
| 40.0 |

-- One above it must not hide the other series.
CREATE VIEW mixed AS SELECT *, lag(v) OVER (PARTITION BY host ORDER BY ts) AS p FROM c;

SELECT p FROM mixed WHERE mode = 'user';
| 1.0 |
| 3.0 |

EXPLAIN ANALYZE SELECT p FROM mixed WHERE mode = 'user';
contains: several series

SELECT p FROM mixed WHERE mode LIKE 'u%' ORDER BY ts DESC LIMIT 1;
| 3.0 |

SELECT p FROM mixed WHERE ts = 4 LIMIT 1;
| 3.0 |

SELECT m.p FROM mixed m JOIN other o USING (host, mode) WHERE m.ts = 3;
| 10.0 |

SELECT sum(p) OVER (PARTITION BY host ORDER BY ts) FROM mixed WHERE mode = 'user';
| 1.0 |
| 4.0 |

SELECT v FROM c QUALIFY lag(v) OVER (PARTITION BY host ORDER BY ts) = 1 AND mode = 'user';
| 10.0 |

-- A series whose other label has changed goes on in its partition.
INSERT INTO c (ts, v, host, mode, dc) VALUES (5, 350, 'b', 'idle', 'z');

SELECT d FROM steps WHERE dc = 'z';
| 50.0 |

-- Further keys and another order hold within each series.
SELECT mode, v, rank() OVER (PARTITION BY host, mode, v > 2 ORDER BY v DESC) FROM c WHERE host = 'a' AND v < 99;
methods: PUSHDOWN
| idle | 1.0 | 1 |
| idle | 3.0 | 1 |
| user | 10.0 | 2 |
| user | 30.0 | 1 |

EXPLAIN SELECT rank() OVER (PARTITION BY host, mode, v > 2 ORDER BY v DESC) FROM c;
contains: by v DESC for each host, mode

SELECT v, rank() OVER (PARTITION BY host, v > 2 ORDER BY v DESC) FROM c WHERE host = 'a' AND v < 99;
| 1.0 | 1 |
| 3.0 | 3 |
| 10.0 | 2 |
| 30.0 | 1 |
