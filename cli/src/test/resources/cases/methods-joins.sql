-- Joins and subqueries narrow the scans of their tables, and change no answer.
CREATE TABLE t (host STRING, rack UINT8, ts TIMESTAMP(9) TIME INDEX, v INT, trace STRING, PRIMARY KEY (host, rack))
PARTITION ON COLUMNS (host) (host < 'm', host >= 'm');

INSERT INTO t VALUES ('a', 1, '2025-01-01 00:00:01', 1, 'x'), ('a', 1, '2025-01-01 00:00:02.000000001', 7, 'y'), ('A', 1, '2025-01-01 00:00:01', 2, NULL),
(NULL, NULL, '2025-01-01 00:00:01', 4, 'x'), ('z', 251, '2025-01-01 00:00:01.4', 9, 'z');

ADMIN flush_table('t');

INSERT INTO t VALUES ('z', 251, '2025-01-01 00:00:03', NULL, 'z');

CREATE TABLE hosts (host STRING PRIMARY KEY, since TIMESTAMP(0) TIME INDEX, owner STRING, v INT);

INSERT INTO hosts VALUES ('a', '2025-01-01 00:00:02', 'db', 30), ('z', '2025-01-01 00:00:01', 'web', 20), ('gone', '2025-01-01 00:00:01', 'web', 10);

SELECT t.v FROM t JOIN hosts USING (host) WHERE upper(owner) = 'DB';
methods: PUSHDOWN
| 1 |
| 7 |

EXPLAIN SELECT t.v FROM t JOIN hosts USING (host) WHERE upper(owner) = 'DB';
contains: rows of t where $1

SELECT t.v FROM hosts h JOIN t ON t.host = h.host AND ts > since;
methods: PUSHDOWN
| 7 |
| 9 |
| NULL |

-- Values of other types, and times of other units.
SELECT v FROM t JOIN (VALUES (-5), (1), (300)) AS r(n) ON rack = n;
methods: PUSHDOWN
| 2 |
| 1 |
| 7 |

SELECT v FROM t JOIN (VALUES (1), (123456789012345678901234)) AS r(n) ON rack = n;
methods: PUSHDOWN
| 2 |
| 1 |
| 7 |

SELECT v FROM t WHERE trace IN (SELECT trace FROM t WHERE v = 4);
methods: PUSHDOWN
| 4 |
| 1 |

SELECT v FROM t JOIN (VALUES ('2025-01-01 00:00:02'::TIMESTAMP), ('infinity'), ('-infinity')) AS r(at_most) ON ts <= at_most;
methods: PUSHDOWN
| 4 |
| 2 |
| 1 |
| 4 |
| 2 |
| 1 |
| 7 |
| 9 |
| 9 |
| NULL |

SELECT v FROM t JOIN (VALUES ('2025-01-01 00:00:02.000000001'::TIMESTAMP_NS)) AS r(exactly) ON ts = exactly;
methods: PUSHDOWN
| 7 |

SELECT host FROM hosts JOIN (VALUES ('2025-01-01 00:00:01.4'::TIMESTAMP_MS)) AS r(x) ON since < x;
methods: PUSHDOWN
| z |
| gone |

-- A result that is computed first keeps its meaning and its names.
SELECT v FROM t JOIN (SELECT 'a' COLLATE NOCASE AS h) ON host = h;
| 2 |
| 1 |
| 7 |

SELECT v, coalesce(nothing, true) FROM t JOIN (SELECT 'A' AS h, NULL AS nothing LIMIT 1) ON host = h;
| 2 | true |

SELECT v, p.* FROM t JOIN (SELECT 'A' AS h, 1 AS x, 2 AS x, 1 + 2 LIMIT 1) AS p ON host = h;
methods: PUSHDOWN
columns: v | h | x | x_1 | (1 + 2)
| 2 | A | 1 | 2 | 3 |

SELECT v, h FROM t JOIN unnest(['A', 'q']) AS u(h) ON host = h;
methods: PUSHDOWN
| 2 | A |

SELECT v FROM t WHERE (host, rack) IN (SELECT host, rack FROM t WHERE v IN (2, 4));
methods: PUSHDOWN
| 2 |

SELECT t.v FROM t JOIN (SELECT 'x' AS k) AS l ON true LEFT JOIN hosts h ON false WHERE t.host = coalesce(h.host, 'A');
methods: PUSHDOWN
| 2 |

-- Groups of a relation that a join fills with nulls.
SELECT h.host, count(*), count(host), count(t.host), count(1), sum(t.v), sum(coalesce(t.v, 100)), sum(h.v), count(*) FILTER (t.v IS NULL) FROM hosts h LEFT JOIN t USING (host) GROUP BY 1;
methods: PUSHDOWN
| a | 2 | 2 | 2 | 2 | 8 | 8 | 60 | 0 |
| z | 2 | 2 | 2 | 2 | 9 | 109 | 40 | 1 |
| gone | 1 | 1 | 0 | 1 | NULL | 100 | 10 | 1 |

SELECT h.host, count(*), count(t.host), count(1), sum(t.v), sum(coalesce(t.v, 100)), sum(h.v), count(*) FILTER (t.v IS NULL) FROM hosts h LEFT JOIN t USING (host) GROUP BY 1;
methods: PUSHDOWN
| a | 2 | 2 | 2 | 8 | 8 | 60 | 0 |
| z | 2 | 2 | 2 | 9 | 109 | 40 | 1 |
| gone | 1 | 0 | 1 | NULL | 100 | 10 | 1 |

SELECT h.host, count(*) FROM hosts h LEFT JOIN t ON t.host = h.host AND t.v > 8 WHERE t.host IS NULL GROUP BY 1;
methods: PUSHDOWN
| a | 1 |
| gone | 1 |

SELECT h.host, count(*), max(one) FROM hosts h LEFT JOIN (SELECT host, 1 AS one FROM t) s ON s.host = h.host WHERE one IS NULL GROUP BY 1;
methods: PUSHDOWN
| gone | 1 | NULL |

SELECT t.v, h.v FROM hosts h LEFT JOIN t ON t.host = h.host AND owner = 'db';
methods: PUSHDOWN
| 7 | 30 |
| 1 | 30 |
| NULL | 20 |
| NULL | 10 |

-- The key of USING hides the column of a third table.
SELECT t.v FROM hosts a JOIN hosts b USING (host) JOIN t ON t.rack = 1 WHERE host = 'z';
methods: PUSHDOWN
| 2 |
| 1 |
| 7 |

SELECT t.v FROM t JOIN (hosts a JOIN hosts b USING (host)) ON t.rack = 1 WHERE host = 'z';
methods: PUSHDOWN
| 2 |
| 1 |
| 7 |

SELECT count(t.v) FROM (VALUES ('z')) a(host) JOIN (VALUES ('z')) b(host) USING (host) JOIN t ON t.rack = 1 WHERE host = 'z';
methods: PUSHDOWN
| 3 |

SELECT t.v FROM (VALUES ('z')) a(host) JOIN (VALUES ('z')) b(host) USING (host) JOIN t ON t.rack = 1 JOIN (SELECT 'z' AS h) ON host = h;
methods: PUSHDOWN
| 2 |
| 1 |
| 7 |

SELECT t.v FROM hosts a JOIN hosts b USING (host) JOIN t ON t.rack = 1 WHERE upper(host) = 'Z';
methods: PUSHDOWN
| 2 |
| 1 |
| 7 |

SELECT t.v FROM hosts a JOIN hosts b USING (host) JOIN t ON t.rack = 1 WHERE host IN (SELECT 'z');
methods: PUSHDOWN
| 2 |
| 1 |
| 7 |

-- The first rows of a join.
SELECT h.v FROM t LEFT JOIN hosts h ON t.host = h.host ORDER BY v NULLS LAST LIMIT 1;
| 20 |

SELECT h.* FROM t LEFT JOIN hosts h ON t.host = h.host ORDER BY v NULLS LAST LIMIT 1;
| z | 2025-01-01T00:00:01Z | web | 20 |

SELECT t.v FROM t JOIN hosts h USING (host) WHERE owner || t.host = 'webz' ORDER BY t.v LIMIT 1;
methods: PUSHDOWN
| 9 |

-- No condition takes a row from the right side of ASOF.
SELECT h.host, t.v FROM hosts h ASOF JOIN t ON h.host = t.host AND since >= ts;
methods: PUSHDOWN
| a | 1 |

SELECT h.host, t.v FROM hosts h ASOF JOIN t ON h.host = t.host AND since <= ts WHERE t.v IS NULL;
methods: PUSHDOWN

SELECT t.v, owner FROM t ASOF LEFT JOIN hosts h ON h.host = t.host AND ts >= since WHERE t.host = 'a';
methods: PUSHDOWN
| 7 | db |
| 1 | NULL |

-- Subqueries that use a column of their SELECT.
SELECT v FROM t WHERE EXISTS (SELECT 1 FROM hosts WHERE hosts.host = t.host AND v > 25);
methods: PUSHDOWN
| 1 |
| 7 |

SELECT v FROM t WHERE NOT EXISTS (SELECT * FROM hosts h WHERE h.host = t.host AND since < ts);
methods: PUSHDOWN
| 4 |
| 2 |
| 1 |

SELECT v FROM t WHERE EXISTS (SELECT max(v) FROM hosts h WHERE h.host = t.host);
methods: PUSHDOWN
| 4 |
| 2 |
| 1 |
| 7 |
| 9 |
| NULL |

SELECT v, trace || '' AS x FROM t WHERE EXISTS (SELECT 1 FROM t i WHERE i.trace = x AND i.v = 4);
methods: PUSHDOWN
| 4 | x |
| 1 | x |

SELECT v FROM t o WHERE ts = (SELECT max(ts) FROM t WHERE host = o.host);
methods: PUSHDOWN
| 2 |
| 7 |
| NULL |

SELECT v FROM t o WHERE 0 = (SELECT count(*) FROM hosts WHERE host = o.host);
methods: PUSHDOWN
| 4 |
| 2 |

SELECT v FROM t o WHERE v <> (SELECT sum(v) FROM t WHERE host = o.host AND rack = o.rack);
methods: PUSHDOWN
| 1 |
| 7 |

SELECT host, (SELECT count(*) FROM t WHERE EXISTS (SELECT 1 FROM t i WHERE i.trace = t.trace AND i.host = h.host)) FROM hosts h;
methods: PUSHDOWN
| a | 3 |
| z | 2 |
| gone | 0 |

SELECT #1, #2 FROM hosts h WHERE EXISTS (SELECT 1 FROM t WHERE t.host = h.host);
methods: PUSHDOWN
| a | 2025-01-01T00:00:02Z |
| z | 2025-01-01T00:00:01Z |

SELECT COLUMNS('.*o.*') FROM hosts h WHERE NOT EXISTS (SELECT 1 FROM t WHERE t.host = h.host);
methods: PUSHDOWN
| gone | web |

-- Conditions on tags that DuckDB tests for each value.
SELECT v FROM t WHERE coalesce(upper(host), 'A') = 'A';
methods: PUSHDOWN
| 4 |
| 2 |
| 1 |
| 7 |

SELECT v FROM t WHERE upper(host) = 'A' ORDER BY v DESC LIMIT 1;
methods: PUSHDOWN
| 7 |

SELECT v FROM t WHERE host || rack = 'a1' ORDER BY v LIMIT 1;
methods: PUSHDOWN
| 1 |

SELECT v FROM t WHERE v = 99 AND host::INT = 1;

SELECT v FROM t WHERE host::INT = 1;
error: Could not convert

-- Constants, and common table expressions with several readers.
SELECT v FROM t WHERE v > (SELECT max(v) FROM t WHERE v > 99) OR v = 1;
methods: PUSHDOWN
| 1 |

WITH r AS (SELECT (random() * 1e9)::INT AS n) SELECT count(*) FROM (SELECT v FROM t WHERE v + (SELECT n FROM r) > 0 AND v - (SELECT n FROM r) + (SELECT n + 0 FROM r) = 7);
methods: PUSHDOWN
| 1 |

WITH r(h) AS (SELECT 'a' LIMIT 1), s AS (WITH r AS (SELECT upper(h) AS h FROM r LIMIT 1) SELECT v FROM t JOIN r ON host = h) SELECT * FROM s, r;
methods: PUSHDOWN
| 2 | a |

WITH r AS (SELECT host FROM hosts ORDER BY v LIMIT 2) SELECT v FROM t JOIN r USING (host) UNION ALL SELECT count(*) FROM r;
methods: PUSHDOWN
| 9 |
| NULL |
| 2 |

SELECT t.v FROM t JOIN (SELECT 'h' || range AS h FROM range(100000) UNION ALL SELECT 'A') ON host = h;
methods: PUSHDOWN
| 2 |

SELECT t.v FROM t, LATERAL (SELECT upper(t.host) AS h) l WHERE t.host = l.h;
| 2 |

-- No method guesses whose column a name is.
SELECT count(*) FROM t JOIN hosts h ON t.host = h.host WHERE v > 5;
error: Ambiguous reference to column name "v"
