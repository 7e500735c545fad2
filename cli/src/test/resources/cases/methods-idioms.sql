-- Other ways to write what pieces compute.
CREATE TABLE t (host STRING, dc STRING, ts TIMESTAMP TIME INDEX, v DOUBLE, w DOUBLE, PRIMARY KEY (host, dc)) PARTITION ON COLUMNS (host) (host < 'b', host >= 'b');

INSERT INTO t VALUES ('a', 'x', 1, 5, 'NaN'), ('a', 'x', 2, 5, '-Infinity'), ('a', 'x', 3, 5, 0), ('b', 'y', 1, 1, 2), ('b', 'y', 2, NULL, NULL), ('c', NULL, 1, 3, -2);

CREATE TABLE hosts (name STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, cores INT);

INSERT INTO hosts VALUES ('a', 0, 4), ('d', 0, 8);

-- The greatest values, with their repetitions.
SELECT max(v, 3), min(host, 2) FROM t;
| [5.0,5.0,5.0] | ["a","a"] |

-- Set operations.
SELECT host FROM t UNION SELECT name FROM hosts;
methods: PUSHDOWN
| a |
| b |
| c |
| d |

SELECT dc FROM t EXCEPT SELECT dc FROM t WHERE v > 4;
| y |
| NULL |

EXPLAIN SELECT dc FROM t INTERSECT SELECT dc FROM t WHERE v > 4;
lacks: rows of t

SELECT dc FROM t WHERE v > 4 EXCEPT ALL SELECT dc FROM t WHERE w = 0;
| x |
| x |

SELECT host, v FROM t UNION ALL SELECT dc, w FROM t ORDER BY 2, host LIMIT 2 OFFSET 2;
methods: PUSHDOWN
| x | 0.0 |
| b | 1.0 |

SELECT v FROM t UNION ALL SELECT w FROM t ORDER BY w LIMIT 1 OFFSET 1;
| -2.0 |

-- Lists of column names, which may swap those within.
SELECT v, sum(host) FROM (SELECT host, v, dc FROM t) AS x(v, host) WHERE dc IS NOT NULL GROUP BY 1;
methods: PUSHDOWN
| a | 15.0 |
| b | 1.0 |

WITH x(h, doubled) AS (SELECT host, v * 2 AS d FROM t WHERE d > 2) SELECT h, max(doubled) FROM x GROUP BY h;
| a | 10.0 |
| c | 6.0 |

CREATE VIEW named (h, amount) AS SELECT host, v FROM t;

SELECT sum(amount) FROM named;
methods: PUSHDOWN
| 19.0 |

SELECT * FROM (SELECT host, dc FROM t WHERE v = 1) AS x(dc);
| b | y |

-- Aggregates.
SELECT host, any_value(dc), (array_agg(v ORDER BY ts DESC))[1], (array_agg(v ORDER BY ts DESC) FILTER (WHERE v > 0))[1] FROM t GROUP BY host;
methods: PUSHDOWN
| a | x | 5.0 | 5.0 |
| b | y | NULL | 1.0 |
| c | NULL | 3.0 | 3.0 |

SELECT (array_agg(v ORDER BY ts DESC))[2] FROM t WHERE host = 'b';
| 1.0 |

SELECT count(COLUMNS('^[vw]$')) FROM t;
methods: PUSHDOWN
columns: v | w
| 5 | 5 |

SELECT regr_intercept(v, w), regr_r2(v, w), regr_avgx(v, w), regr_avgy(v, w), median(v::FLOAT) FROM t WHERE host > 'a';
| 2.0 | 1.0 | 0.0 | 2.0 | 2.0 |

SELECT sum(sign(w)), count(sign(w)), count_if(isnan(w)), count_if(isinf(w)), count_if(isfinite(w)), sum(nvl(v, 100)), sum(mod(v, 2)) FROM t;
| -1 | 5 | 1 | 1 | 3 | 119.0 | 5.0 |

EXPLAIN SELECT sum(sign(w)), count_if(isnan(w)), count_if(isinf(w)), count_if(isfinite(w)), sum(nvl(v, 100)), sum(mod(v, 2)) FROM t;
contains: groups with

-- A subquery that looks a group up; but one may also aggregate the rows around it.
SELECT host, sum(v), (SELECT max(cores) FROM hosts WHERE name = host) AS most FROM t GROUP BY host;
| a | 15.0 | 4 |
| b | 1.0 | NULL |
| c | 3.0 | NULL |

EXPLAIN SELECT host, sum(v), (SELECT max(cores) FROM hosts WHERE name = host) AS most FROM t GROUP BY host;
contains: groups by host

SELECT host, (SELECT sum(v) FROM hosts WHERE name = 'd') FROM t GROUP BY host HAVING EXISTS (SELECT 1 FROM hosts WHERE cores < sum(t.v));
| a | 15.0 |

SELECT host, sum(v) AS s, (SELECT count(*) FROM hosts WHERE cores < s) FROM t WHERE host = 'a' GROUP BY host;
| a | 15.0 | 2 |

-- A table that merges its rows has no two equal ones.
CREATE TABLE merged (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v INT);

CREATE TABLE appended (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v INT) WITH (append_mode = 'true');

INSERT INTO merged VALUES ('a', 1, 1), ('a', 1, 1), ('b', 1, 1), (NULL, 1, 1), (NULL, 1, 1);

INSERT INTO appended VALUES ('a', 1, 1), ('a', 1, 1), ('b', 1, 1), (NULL, 1, 1), (NULL, 1, 1);

SELECT (SELECT count(*) FROM (SELECT DISTINCT * FROM merged)), (SELECT count(*) FROM (SELECT DISTINCT * FROM appended)), (SELECT count(*) FROM (SELECT DISTINCT * EXCLUDE (host) FROM merged)), (SELECT count(*) FROM (SELECT DISTINCT * FROM (SELECT 'x' AS host, ts FROM merged)));
| 3 | 3 | 1 | 1 |
