-- Conditions, groups and limits reach the scans through views.
CREATE TABLE t (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v INT, note STRING);

INSERT INTO t VALUES ('a', 1, 5, 'x'), ('a', 2, 3, 'y'), ('b', 1, 4, 'z'), ('b', 2, 9, NULL), ('c', 1, 1, 'x');

CREATE TABLE hosts (host STRING PRIMARY KEY, since TIMESTAMP TIME INDEX, owner STRING);

INSERT INTO hosts VALUES ('a', 0, 'db'), ('b', 0, 'web'), ('c', 0, 'web');

CREATE VIEW owned AS SELECT t.*, upper(owner) AS owner FROM t JOIN hosts USING (host);

SELECT owner, sum(v) FROM owned GROUP BY owner;
methods: PUSHDOWN
columns: owner | sum(v)
| DB | 8 |
| WEB | 14 |

EXPLAIN SELECT owner, sum(v) FROM owned GROUP BY owner;
contains: groups by host with sum(v) of t

SELECT * FROM owned ORDER BY v DESC LIMIT 1;
methods: PUSHDOWN
columns: host | ts | v | note | owner
| b | 1970-01-01T00:00:00.002Z | 9 | NULL | WEB |

SELECT -v AS v, OWNER FROM owned WHERE v > 4 ORDER BY v;
columns: v | owner
| -9 | WEB |
| -5 | DB |

SELECT 'x' AS since, count(*) FROM owned GROUP BY since;
| x | 5 |

SELECT since FROM owned WHERE v > 0;
error: "since" not found

CREATE VIEW sums AS SELECT host, sum(v) AS total, rank() OVER (ORDER BY sum(v)) AS place FROM t GROUP BY host;

SELECT * FROM sums WHERE host = 'b';
| b | 13 | 3 |

CREATE VIEW steps AS SELECT host, ts, v - lag(v) OVER (PARTITION BY host ORDER BY ts) AS step FROM t;

SELECT step FROM steps WHERE host = 'b' AND ts > '1970-01-01 00:00:00.001';
methods: PUSHDOWN
| 5 |

EXPLAIN SELECT step FROM steps WHERE host = 'b' AND ts > '1970-01-01 00:00:00.001';
contains: (1 < ts); before that
contains: of the rows with (host EQUAL 'b')

SELECT n FROM (SELECT 'all' AS k, count(*) AS n FROM t) WHERE k = 'other';

CREATE VIEW sorted AS SELECT * FROM t ORDER BY v;

SELECT v FROM sorted LIMIT 2 OFFSET 1;
methods: PUSHDOWN
| 3 |
| 4 |

SELECT v FROM sorted WHERE note = 'x' AND v + random() > 2 LIMIT 1;
| 5 |

SELECT max(v), count(note) FROM sorted;
methods: PUSHDOWN
| 9 | 4 |

SELECT string_agg(v::VARCHAR, '') FROM sorted WHERE v > 0;
| 13459 |

EXPLAIN SELECT v FROM (SELECT v FROM t UNION ALL SELECT -v FROM t) ORDER BY v LIMIT 2;
contains: the first 2 rows by v of t

-- A whole row, DISTINCT and positions read columns that nothing names.
SELECT s::VARCHAR LIKE '%note%' FROM (SELECT * FROM t WHERE v = 5) AS s;
| true |

SELECT count(*) FROM (SELECT DISTINCT * EXCLUDE (ts, v) FROM t WHERE v > 0) AS s;
| 5 |

SELECT #4 FROM (SELECT * FROM t WHERE v = 5) AS s;
| x |

-- A common table expression is computed once, also for a correlated reader.
WITH r AS (SELECT random() AS x) SELECT count(DISTINCT x) FROM t, LATERAL (SELECT x FROM r WHERE t.v > 0) WHERE v < 99;
methods: PUSHDOWN
| 1 |

-- A wrong name is an error, also in a part that has no effect.
SELECT count(*) FROM t AS o WHERE EXISTS (SELECT nope FROM t WHERE v = o.v + 1);
error: "nope" not found

SELECT count(*) FROM (SELECT * FROM t WHERE v > 1 ORDER BY nope);
error: "nope" not found

SELECT max(v) FROM (SELECT * EXCLUDE (nope) FROM t);
error: nope
