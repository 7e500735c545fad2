-- The scans find percentiles and first rows for each bucket of time.
CREATE TABLE t (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v INT, big BIGINT) PARTITION ON COLUMNS (host) (host < 'm', host >= 'm');

INSERT INTO t VALUES ('a', '1969-12-31 23:59:59.999', 5, 9007199254740993), ('a', '2025-01-01 00:00:00', 1, 1), ('a', '2025-01-01 00:59:59.999', 9, NULL),
('z', '2025-01-01 00:30:00', 4, 9007199254740995), ('a', '2025-01-01 01:00:00', 2, NULL);

ADMIN flush_table('t');

INSERT INTO t VALUES ('a', '2025-01-01 00:59:59.999', 3, NULL), ('z', '2025-01-01 01:10:00', 2, NULL), ('z', '2025-01-01 02:00:00', NULL, NULL);

SELECT host, ts, v FROM t QUALIFY rank() OVER (PARTITION BY date_trunc('hour', ts) ORDER BY v DESC) = 1;
methods: PUSHDOWN
| a | 1969-12-31T23:59:59.999Z | 5 |
| z | 2025-01-01T00:30:00Z | 4 |
| a | 2025-01-01T01:00:00Z | 2 |
| z | 2025-01-01T01:10:00Z | 2 |
| z | 2025-01-01T02:00:00Z | NULL |

SELECT DISTINCT ON (host, date_bin('1 hour', ts)) host, v FROM t WHERE ts > '2000-01-01' ORDER BY host, date_bin('1 hour', ts), ts DESC;
methods: PUSHDOWN
| a | 3 |
| a | 2 |
| z | 4 |
| z | 2 |
| z | NULL |

EXPLAIN SELECT * FROM t QUALIFY row_number() OVER (PARTITION BY host, date_trunc('hour', ts) ORDER BY ts DESC) <= 2;
contains: the first 2 rows by ts DESC for each host, span of 1h

-- In India an hour begins at half past.
SET time_zone = 'Asia/Kolkata';

SELECT DISTINCT ON (date_trunc('hour', ts)) v FROM t WHERE v < 5 ORDER BY date_trunc('hour', ts), v;
methods: PUSHDOWN
| 1 |
| 2 |

SET time_zone = 'UTC';

SELECT hour(ts), quantile_disc(v, 0.5), percentile_cont([0.25, 1]) WITHIN GROUP (ORDER BY v)::VARCHAR, quantile(v, [0, 0.7])::VARCHAR FROM t GROUP BY 1;
methods: PUSHDOWN
| 23 | 5 | [5.0, 5.0] | [5, 5] |
| 0 | 3 | [2.0, 4.0] | [1, 4] |
| 1 | 2 | [2.0, 2.0] | [2, 2] |
| 2 | NULL | NULL | NULL |

-- A double cannot hold it.
SELECT quantile_disc(big, 0.5)::VARCHAR FROM t;
| 9007199254740993 |

-- Ranks that rounding decides: as a double, 0.55 times 100 is a little more than 55.
CREATE TABLE n (size INT PRIMARY KEY, ts TIMESTAMP TIME INDEX, v INT);

INSERT INTO n SELECT size, v, v FROM range(1, 201) AS a(size), range(1, 201) AS b(v) WHERE v <= size;

WITH r AS (SELECT * FROM range(1, 201) AS a(size), range(1, 201) AS b(v) WHERE v <= size)
SELECT size, quantile_disc(v, 0.55), percentile_disc(0.07) WITHIN GROUP (ORDER BY v), quantile_disc(v, [0.28, 0.55, 0.95]), quantile_disc(v, 0.14::FLOAT), quantile_disc(v + 1, 0.55e0), quantile_disc(v + 2, [0.55, 1e0]) FROM n GROUP BY 1
EXCEPT SELECT size, quantile_disc(v, 0.55), percentile_disc(0.07) WITHIN GROUP (ORDER BY v), quantile_disc(v, [0.28, 0.55, 0.95]), quantile_disc(v, 0.14::FLOAT), quantile_disc(v + 1, 0.55e0), quantile_disc(v + 2, [0.55, 1e0]) FROM r GROUP BY 1;
methods: PUSHDOWN

-- PIVOT groups by all other columns of its source, so only a subquery spares the scan some.
SELECT * FROM (SELECT host, v FROM t) PIVOT (sum(v) FOR host IN ('a', 'z'));
| 11 | 6 |

SELECT count(*) FROM t PIVOT (sum(v) FOR host IN ('a', 'z'));
| 7 |

SELECT count(*) FROM (t JOIN (VALUES (1)) AS o(one) ON true) PIVOT (sum(v) FOR host IN ('a', 'z'));
| 7 |

SELECT count(*) FROM (SELECT * FROM t) PIVOT (sum(v) FOR host IN ('a', 'z'));
| 7 |
