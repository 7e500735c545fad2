-- Pages of sorted rows. Row n has second n, and v falls from 39999 to 0.
CREATE TABLE t (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, n BIGINT, v DOUBLE, msg STRING) PARTITION ON COLUMNS (host) (host < 'h2', host >= 'h2');

INSERT INTO t SELECT 'h' || (i % 4), i * 1000, i, 39999 - i, CASE WHEN i % 10000 = 7 THEN 'Disk FULL' ELSE 'ok' END FROM range(40000) AS r(i);

CREATE TABLE hosts (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, team STRING);

INSERT INTO hosts VALUES ('h3', 0, 'red');

SELECT n FROM t ORDER BY v LIMIT 2 OFFSET 30000;
methods: KEYSET
| 9999 |
| 9998 |

-- An alias hides the column, and a page may lie across two values of a key.
SELECT host, -n AS v FROM t ORDER BY 1 DESC, v LIMIT 2 OFFSET 19999;
methods: KEYSET
| h2 | -2 |
| h1 | -39997 |

SELECT * FROM t ORDER BY v LIMIT 2 OFFSET 40000;
methods: KEYSET
columns: host | ts | n | v | msg

-- A large LIMIT over filtered rows mostly is a guard, and costs no count.
EXPLAIN SELECT * FROM t ORDER BY v LIMIT 1000000;
contains: KEYSET

SELECT n FROM t WHERE host = 'h1' AND ts < 6000 ORDER BY v LIMIT 1000000;
methods: PUSHDOWN
| 5 |
| 1 |

-- Any order of equal keys is right.
SELECT msg, ts IS NULL FROM t ORDER BY msg LIMIT 1 OFFSET 35000;
methods: KEYSET
| ok | false |

CREATE VIEW sorted AS SELECT * FROM t ORDER BY v;

SELECT n FROM sorted LIMIT 1 OFFSET 30000;
methods: KEYSET
| 9999 |

SELECT n FROM sorted WHERE n % 2 = 0 LIMIT 1 OFFSET 19000;
| 1998 |

SELECT count(*) FROM sorted LIMIT 1;
| 40000 |

-- Keys that have no constants, or fail for the rows that a condition leaves out.
SELECT n FROM t ORDER BY [v] LIMIT 1 OFFSET 30000;
| 9999 |

SELECT n FROM t ORDER BY (CASE WHEN n < 20000 THEN 'a' ELSE 'B' END) COLLATE NOCASE, n LIMIT 1 OFFSET 30000;
| 30000 |

SELECT n FROM t ORDER BY chr(0) || host, n LIMIT 1 OFFSET 35000;
| 20003 |

SELECT n FROM t WHERE trim(msg) ILIKE 'OK' ORDER BY CAST(replace(msg, 'ok', '1') AS INT) * n LIMIT 1 OFFSET 30000;
| 30003 |

SELECT nope FROM t ORDER BY v LIMIT 1 OFFSET 30000;
error: "nope" not found

-- Some drivers send each parameter as a text.
EXPLAIN SELECT * FROM t ORDER BY v LIMIT '10' OFFSET (3 - 1) * 10;
contains: first 30

SELECT n FROM t ORDER BY v LIMIT 1 - 2;
error: negative

SELECT n FROM t WHERE n < 2 ORDER BY v LIMIT NULL OFFSET 0.6;
| 0 |

-- Totals and numbers of rows.
SELECT n, count(*) OVER (), max(v) OVER () AS top FROM t WHERE host = 'h1' ORDER BY v LIMIT 2 OFFSET 1;
| 39993 | 10000 | 39998.0 |
| 39989 | 10000 | 39998.0 |

EXPLAIN SELECT *, count(*) OVER () FROM t ORDER BY v LIMIT 2 OFFSET 1;
contains: first 3

SELECT n, count(*) FILTER (n < 5) OVER (), count(DISTINCT host) OVER (), count(*) OVER (ROWS CURRENT ROW) FROM t ORDER BY v LIMIT 1;
| 39999 | 5 | 4 | 1 |

SELECT n FROM t ORDER BY abs(n - avg(n) OVER ()), n LIMIT 1;
| 19999 |

SELECT n, r FROM (SELECT *, row_number() OVER (ORDER BY v) AS r FROM t) WHERE r BETWEEN 30001 AND 30002 ORDER BY r;
methods: STAGES
| 9999 | 30001 |
| 9998 | 30002 |

SELECT n FROM t QUALIFY row_number() OVER (ORDER BY v) = 3;
| 39997 |

SELECT n FROM t QUALIFY row_number() OVER (ORDER BY v) BETWEEN 9 AND 3;

SELECT n, row_number() OVER (ORDER BY v) FROM t ORDER BY v DESC LIMIT 1;
| 0 | 40000 |

SELECT n FROM (SELECT *, row_number() OVER (ORDER BY v) AS n FROM t) WHERE n = 2;
| 2 |

SELECT n FROM (SELECT n, row_number() OVER (ORDER BY v) AS r FROM t ORDER BY n LIMIT 5) WHERE r <= 3;

SELECT n FROM (SELECT n, row_number() OVER (ORDER BY v) AS r FROM t) WHERE r NOT BETWEEN 1 AND 39999;
| 0 |

EXPLAIN SELECT * FROM (SELECT *, row_number() OVER (PARTITION BY host ORDER BY v) AS r FROM t) WHERE r BETWEEN 2 AND 3;
contains: first 3

-- A search within a statement runs first.
SELECT n FROM (SELECT * FROM t WHERE trim(msg) ILIKE '%full%' ORDER BY ts DESC LIMIT 2) ORDER BY ts;
methods: STAGES
| 20007 |
| 30007 |

WITH found AS (SELECT * FROM t WHERE trim(msg) ILIKE '%full%' ORDER BY ts DESC LIMIT 2) SELECT n, team, (SELECT count(*) FROM found) FROM found JOIN hosts USING (host);
methods: STAGES
| 20007 | red | 2 |
| 30007 | red | 2 |

(SELECT n FROM t WHERE trim(msg) ILIKE '%full%' ORDER BY ts DESC LIMIT 1) UNION ALL (SELECT n FROM t WHERE trim(msg) ILIKE '%full%' ORDER BY ts LIMIT 1);
methods: STAGES
| 30007 |
| 7 |

SELECT (SELECT ts FROM t WHERE trim(msg) ILIKE '%nothing%' ORDER BY ts DESC LIMIT 1);
methods: STAGES
| NULL |

SELECT n FROM t WHERE ts > (SELECT ts FROM t WHERE trim(msg) ILIKE '%full%' ORDER BY ts DESC LIMIT 1) ORDER BY ts LIMIT 1;
methods: STAGES
| 30008 |

SELECT length(x), n FROM (SELECT chr(0) || '''); --"temp".main.__piece_0' AS x, n FROM t WHERE trim(msg) ILIKE '%full%' ORDER BY ts LIMIT 1) ORDER BY n;
methods: STAGES
| 28 | 7 |

-- Not one that needs the row around it, or whose rows are large.
SELECT (SELECT n FROM t WHERE t.host = hosts.host AND trim(msg) ILIKE '%full%' ORDER BY ts DESC LIMIT 1) FROM hosts;
| 30007 |

SELECT sum(length(x)) FROM (SELECT repeat(msg, 100000) AS x FROM t WHERE trim(msg) ILIKE '%full%' ORDER BY ts LIMIT 4);
| 3600000 |

EXPLAIN ANALYZE SELECT sum(length(x)) FROM (SELECT repeat(msg, 100000) AS x FROM t WHERE trim(msg) ILIKE '%full%' ORDER BY ts LIMIT 4);
contains: STAGES is not possible: the rows of a subquery have more

-- Its own alias, not the column of the query around it.
SELECT (SELECT msg AS team FROM t WHERE trim(team) ILIKE '%full%' ORDER BY ts DESC LIMIT 1) FROM hosts;
| Disk FULL |

-- Logical tables.
CREATE TABLE phy (ts TIMESTAMP TIME INDEX, v DOUBLE) ENGINE = metric WITH (physical_metric_table = '');

CREATE TABLE m (ts TIMESTAMP TIME INDEX, v DOUBLE, host STRING PRIMARY KEY) ENGINE = metric WITH (on_physical_table = 'phy');

INSERT INTO m (ts, v, host) SELECT ts, v, host FROM t;

SELECT host, v FROM m ORDER BY host, v LIMIT 1 OFFSET 35000;
methods: KEYSET
| h3 | 20000.0 |

SELECT host, v, count(*) OVER () FROM m WHERE host <> 'h3' ORDER BY v LIMIT 1;
| h2 | 1.0 | 30000 |

-- Ranks of the first rows, positions behind a star, and keys that need a total.
SELECT n, rank() OVER (ORDER BY msg), dense_rank() OVER (ORDER BY msg) FROM t ORDER BY msg, n LIMIT 1 OFFSET 5;
| 1 | 5 | 2 |

SELECT n, rank() OVER (ORDER BY msg) FROM t ORDER BY msg, n LIMIT 1 OFFSET 5;
methods: PUSHDOWN
| 1 | 5 |

SELECT n, rank() OVER (ORDER BY msg) AS r FROM t ORDER BY r, n DESC LIMIT 1;
| 30007 | 1 |

SELECT count(*) FROM (SELECT rank() OVER (ORDER BY msg) AS r FROM t) WHERE r <= 1;
| 4 |

SELECT * EXCLUDE (ts), -n AS m FROM t ORDER BY 4, 5 LIMIT 1;
methods: PUSHDOWN
| h3 | 30007 | 9992.0 | Disk FULL | -30007 |

SELECT * FROM t ORDER BY 6 LIMIT 1;
error: out of range

SELECT n, v - avg(v) OVER () AS above FROM t ORDER BY above DESC LIMIT 1;
methods: PUSHDOWN
| 0 | 19999.5 |
