-- What the scans compute of ordinary statements, and where they leave it to DuckDB.
CREATE TABLE t (host STRING, dc STRING, ts TIMESTAMP(9) TIME INDEX, a BIGINT, b INT, d DOUBLE, PRIMARY KEY (host, dc))
PARTITION ON COLUMNS (host) (host < 'm', host >= 'm');

INSERT INTO t VALUES
  ('a', 'east', '2025-03-29T22:30:00Z', 1, 0, 0.1), ('a', 'east', '2025-03-29T23:30:00Z', 5, 2, 0.1),
  ('z', 'east', '2025-03-30T21:59:59.999999999Z', 9, 3, 0.1), ('z', 'east', '2025-03-30T22:00:00Z', NULL, 4, 0.1),
  ('m', NULL, '2025-03-30T01:00:00Z', 100, 2147483647, NULL);

ADMIN flush_table('t');

-- The newer version fails the condition, and still hides the older one that meets it.
INSERT INTO t VALUES ('m', NULL, '2025-03-30T01:00:00Z', 3, 2147483647, NULL);

SELECT count(*) FROM t WHERE a > 50 OR b < 0;
methods: PUSHDOWN
| 0 |

SELECT host, max(a) FROM t GROUP BY host HAVING avg(a * 2) > 5 AND count(*) > 1;
methods: PUSHDOWN
columns: host | max(a)
| a | 5 |
| z | 9 |

SELECT upper(dc), count(DISTINCT host), sum(a * 0.5), median(a), var_pop(d) FROM t GROUP BY 1;
methods: PUSHDOWN
types: String | Int64 | Decimal(38, 1) | Float64 | Float64
| EAST | 2 | 7.5 | 5.0 | 0.0 |
| NULL | 1 | 1.5 | 3.0 | NULL |

SELECT host, a FROM t WHERE a IS NOT NULL ORDER BY a - b DESC, host LIMIT 2;
methods: PUSHDOWN
| z | 9 |
| a | 5 |

SELECT host, a FROM t WHERE a > (SELECT avg(a) FROM t);
methods: PUSHDOWN
| a | 5 |
| z | 9 |

-- A null as the value of a subquery is left to DuckDB.
SELECT count(*) FROM t WHERE a > (SELECT avg(a) FROM t WHERE host = 'none');
| 0 |

-- Only the rows that count may fail.
SELECT sum(a / b), sum(CASE WHEN b < 9 THEN b + 1 END) FROM t WHERE b <> 0;
methods: PUSHDOWN
| 5 | 12 |

SELECT sum(a / b) FROM t;
error: Division by zero

SELECT max(b + 1) FROM t;
error: Overflow

SELECT host, sum(a) FROM t WHERE nope > 1 GROUP BY host;
error: "nope" not found

-- A subquery may hide an aggregate of the SELECT around it.
SELECT dc, (SELECT sum(t.a)) FROM t GROUP BY dc;
| east | 15 |
| NULL | 3 |

-- The 30th has 23 hours in Berlin.
SELECT date_trunc('day', ts, 'Europe/Berlin'), count(a + 1), count(*) FROM t GROUP BY 1;
methods: PUSHDOWN
| 2025-03-28T23:00:00Z | 1 | 1 |
| 2025-03-29T23:00:00Z | 3 | 3 |
| 2025-03-30T22:00:00Z | 0 | 1 |

SELECT ts, sum(a) RANGE '2d' FROM t ALIGN '1d' BY ();
methods: PUSHDOWN
| 2025-03-28T00:00:00Z | 6 |
| 2025-03-29T00:00:00Z | 18 |
| 2025-03-30T00:00:00Z | 12 |

CREATE VIEW east AS SELECT host AS name, a + b AS total FROM t WHERE dc = 'east';

SELECT name, max(total) FROM east GROUP BY name;
methods: PUSHDOWN
| a | 7 |
| z | 12 |

CREATE TABLE owners (host STRING, ts TIMESTAMP TIME INDEX, owner STRING, PRIMARY KEY (host));

INSERT INTO owners VALUES ('a', 1, 'ops'), ('a', 2, 'dev'), ('z', 1, 'ops');

SELECT owner, count(*), sum(a) FROM t JOIN owners USING (host) GROUP BY owner;
methods: PUSHDOWN
| ops | 4 | 15 |
| dev | 2 | 6 |

LOAD EVERY 1m
  load{job="api", node="1"} 1 2 3
  load{job="api", node="2"} 10 20
  load{job="db", node="1"} 5;

SELECT job, sum(greptime_value * 2) FROM load WHERE node <> '3' GROUP BY job;
methods: PUSHDOWN
| api | 72.0 |
| db | 10.0 |

EXPLAIN SELECT date_trunc('hour', ts), avg(a + b) FROM t WHERE (a > 1 OR host LIKE 'a%') AND regexp_matches(dc, 'e+') GROUP BY 1;
contains: groups by dc, spans of 1h with sum((a + b)), count((a + b)) of t where ((1 < a) OR (host LIKE 'a%'))
contains: DuckDB tests a condition for each group: the scan does not compute regexp_matches

EXPLAIN SELECT a FROM t WHERE dc ~ '^ea' AND host ILIKE 'A%';
contains: rows of t where (dc LIKE 'ea%') AND (host LOWER_LIKE 'a%')

EXPLAIN WITH r AS (SELECT *, row_number() OVER (PARTITION BY host ORDER BY ts DESC) AS n FROM t) SELECT * FROM r WHERE n <= 2;
contains: the first 2 rows by ts DESC for each host of t

SELECT DISTINCT ON (dc) dc, host FROM t WHERE a > 0 ORDER BY dc, a DESC;
methods: PUSHDOWN
| east | z |
| NULL | m |

-- Of other functions the scan counts the operands.
SELECT sum(bit_count(a)), round(corr(a, b) FILTER (dc = 'east'), 4) FROM t;
methods: PUSHDOWN
| 7 | 0.982 |

-- Rounding and epochs are computed by the scan.
EXPLAIN SELECT regr_slope(a, epoch(ts)), sum(round(a * 0.37, 1)), max(round(d, 2)) FROM t;
contains: PUSHDOWN: the leader

-- A call that has failed where it did not count still fails where it does.
SELECT sum(CASE WHEN b <> 0 THEN a / b END), sum(a / b) FROM t;
error: Division by zero

CREATE TABLE edges (k INT PRIMARY KEY, ts TIMESTAMP(9) TIME INDEX, d DOUBLE, m DECIMAL(6, 3));

INSERT INTO edges VALUES (1, -1, -2.5, -2.55), (2, -1000000001, 0.285, 0.049), (3, 1999, 1e308, -0.001), (4, -1000000000, -0.125, 999.95);

-- An epoch is cut to microseconds towards the past. Halves are rounded away from zero.
SELECT k, max(epoch(ts)) * 1e6, max(to_unixtime(ts)), max(round(d, 2)), max(round(m, 1)), max(floor(m)), max(ceil(m)), max(trunc(m)) FROM edges GROUP BY k;
methods: PUSHDOWN
| 1 | -1.0 | -1 | -2.5 | -2.6 | -3 | -2 | -2 |
| 2 | -1000001.0 | -2 | 0.28 | 0.0 | 0 | 1 | 0 |
| 3 | 1.0 | 0 | 1.0E308 | 0.0 | -1 | 0 | 0 |
| 4 | -1000000.0 | -1 | -0.13 | 1000.0 | 999 | 1000 | 999 |

-- A column that only the scan's conditions read is not sent. Each other way to mention it keeps it.
SELECT a - lag(a) OVER (ORDER BY ts) FROM t WHERE host = 'a' AND b + 1 > 0;
methods: PUSHDOWN
| NULL |
| 4 |

SELECT upper("HOST"), a + 1 FROM t WHERE host = 'a' AND b > 0;
methods: PUSHDOWN
| A | 6 |

SELECT #1, a + 1 FROM t WHERE host = 'a' AND b > 0;
| a | 6 |

SELECT x || '' FROM t u(x) WHERE b - 2 = 0;
| a |

SELECT one.a, other.a + 0 FROM t one JOIN t other USING (dc) WHERE one.b - 2 = 0 AND other.b - 3 = 0 AND one.dc LIKE 'e%';
methods: PUSHDOWN
| 5 | 9 |

SELECT row_number() OVER () FROM t WHERE host LIKE 'z%';
methods: PUSHDOWN
| 1 |
| 2 |

-- The same statement after a change of its view or table has another plan.
CREATE TABLE changing (k STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, n INT);

INSERT INTO changing VALUES ('a', 1, 7);

CREATE VIEW seen AS SELECT n FROM changing;

SELECT max(n / 2) FROM seen;
| 3 |

CREATE OR REPLACE VIEW seen AS SELECT 3 * n AS n FROM changing;

SELECT max(n / 2) FROM seen;
| 10 |

DROP TABLE changing;

SELECT max(n / 2) FROM seen;
error: changing

CREATE TABLE changing (k STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, n DOUBLE);

INSERT INTO changing VALUES ('a', 1, 7);

SELECT max(n / 2) FROM seen;
| 10.5 |
