-- What DuckDB's optimizer would get wrong.
CREATE TABLE t (k STRING PRIMARY KEY, ts TIMESTAMP(3) TIME INDEX, day DATE, n INT, d DOUBLE, f FLOAT)
PARTITION ON COLUMNS (k) (k < 'm', k >= 'm');
INSERT INTO t VALUES ('a', '2024-02-03', '2024-02-03', 1, 1.5, 1.5),
  ('b', '2024-02-04', '2024-02-04', 2, 'NaN', 'NaN'), ('z', '2024-03-31', NULL, 3, -2, NULL);
affected: 3

-- A month equals 30 days, and a day 24 hours, but they are not the same.
SELECT ts + INTERVAL '30 days', ts + INTERVAL '1 month' FROM t WHERE k = 'a';
columns: (ts + CAST('30 days' AS INTERVAL)) | (ts + CAST('1 month' AS INTERVAL))
| 2024-03-04T00:00:00Z | 2024-03-03T00:00:00Z |

SELECT ts - INTERVAL 1 YEAR a, ts - 360 * INTERVAL 1 DAY b, date_sub(ts, 'P11M30D'), ts - '8640 hours',
  b > a FROM t WHERE k = 'a';
| 2023-02-03T00:00:00Z | 2023-02-08T00:00:00Z | 2023-02-01T00:00:00Z | 2023-02-08T00:00:00Z | true |

SELECT day + INTERVAL '30 days', day + INTERVAL '1 month' FROM t WHERE false;
types: Date | Date

SELECT (day + INTERVAL '30 days')::STRING, (day + INTERVAL '1 month')::STRING FROM t;
| 2024-03-04 | 2024-03-03 |
| 2024-03-05 | 2024-03-04 |
| NULL | NULL |

SELECT min(ts) + INTERVAL '30 days', min(ts) + INTERVAL '1 month', max(ts - INTERVAL '30 days'),
  max(ts - INTERVAL '1 month') FROM t;
| 2024-03-04T00:00:00Z | 2024-03-03T00:00:00Z | 2024-03-01T00:00:00Z | 2024-02-29T00:00:00Z |

SELECT date_bin('1 month', ts), date_bin('30 days', ts), count(*) FROM t
GROUP BY date_bin('30 days', ts), date_bin('1 month', ts);
| 2024-02-01T00:00:00Z | 2024-01-18T00:00:00Z | 2 |
| 2024-03-01T00:00:00Z | 2024-03-18T00:00:00Z | 1 |

SELECT k FROM t WHERE ts + INTERVAL '30 days' > '2024-03-04' AND ts + INTERVAL '1 month' <= '2024-03-04';
| b |

CREATE VIEW due AS SELECT *, ts + INTERVAL '1 month' AS due FROM t;

SELECT k FROM due WHERE due = '2024-03-04' OR ts + INTERVAL '30 days' = '2024-03-04';
| a |
| b |

SELECT ts + n * INTERVAL '1 month', ts + n * INTERVAL '30 days',
  ts + CASE WHEN n = 1 THEN INTERVAL '1 month' END, ts + CASE WHEN n = 1 THEN INTERVAL '30 days' END
FROM t WHERE k = 'a';
| 2024-03-03T00:00:00Z | 2024-03-04T00:00:00Z | 2024-03-03T00:00:00Z | 2024-03-04T00:00:00Z |

SELECT ts + a, ts + b FROM (SELECT *, INTERVAL '1 month' a, INTERVAL '30 days' b FROM t) WHERE k = 'a';
| 2024-03-03T00:00:00Z | 2024-03-04T00:00:00Z |

SET time_zone = 'Europe/Berlin';

SELECT ts + INTERVAL '1 day', ts + INTERVAL '24 hours', ts + (n - 2) * INTERVAL '1 day',
  ts + (n - 2) * INTERVAL '24 hours' FROM t WHERE k = 'z';
| 2024-03-31T23:00:00Z | 2024-04-01T00:00:00Z | 2024-03-31T23:00:00Z | 2024-04-01T00:00:00Z |

SET time_zone = 'UTC';

-- NaN is the greatest number, also if it is negated.
SELECT k FROM t WHERE -d >= 'NaN';
| b |

SELECT k FROM t WHERE -f BETWEEN -2 AND 'NaN';
| a |
| b |

SELECT k FROM t WHERE -d < (SELECT max(d) FROM t);
| a |
| z |

SELECT -d, -f, -n FROM t WHERE k = 'a';
columns: (-(d)) | (-(f)) | (-(n))
types: Float64 | Float32 | Int32
| -1.5 | -1.5 | -1 |

-- The first hour of a date.
SELECT k FROM t WHERE date_trunc('hour', day) = '2024-02-03';
| a |

SELECT k FROM t WHERE date_trunc('second', day) > '2024-02-03';
| b |

-- A join whose columns nothing reads still repeats rows.
SELECT DISTINCT k FROM (SELECT t.k FROM t LEFT JOIN t u ON t.n <= u.n ORDER BY 1 LIMIT 3);
| a |

SELECT DISTINCT k FROM (SELECT t.k, row_number() OVER (ORDER BY t.k) r FROM t LEFT JOIN t u ON t.n <= u.n)
WHERE r = 3;
| a |

-- An aggregate of PIVOT keeps its FILTER.
CREATE TABLE cells (k STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, n INT, m INT);

INSERT INTO cells VALUES ('a', 1, 1, 0), ('a', 2, NULL, 5), ('a', 3, 4, 5), ('b', 1, 8, 0), (NULL, 1, 16, 0);

SELECT * FROM cells PIVOT (first(n ORDER BY ts) FILTER (m > 0) FOR k IN ('a', 'b', NULL));
| NULL | NULL | NULL |

SELECT * FROM (SELECT k, n, m FROM cells) PIVOT (sum(n) FILTER (m > 0) FOR k IN ('a', 'b'));
| 4 | NULL |

SELECT * FROM (SELECT k, n, m FROM cells)
PIVOT (count(*) FILTER (m > 0), sum(n) FILTER (m = 0) + 1 AS s, max(n) AS x FOR k IN ('a', 'b'));
columns: a_count_star() FILTER (WHERE (m > 0)) | a_s | a_x | b_count_star() FILTER (WHERE (m > 0)) | b_s | b_x
| 2 | 2 | 4 | 0 | 9 | 8 |

SELECT * FROM (SELECT k, n, m FROM cells) PIVOT (first(DISTINCT n) FILTER (m > 0 AND n > 0) FOR k IN ('a'));
| 4 |

SELECT * FROM cells PIVOT (list(n ORDER BY ts) FILTER (m > 0) AS l FOR k IN ('a', 'b'));
| [null,4] | NULL |

SELECT * FROM cells PIVOT (
  last(n ORDER BY ts) FILTER (m = 0), first(n ORDER BY ts) FILTER (n > m - 2 AND m > 0),
  arg_max_null(n, ts) FILTER (n IS NULL OR m = 0), count(DISTINCT m) FILTER (n > 1),
  percentile_cont(0.5) WITHIN GROUP (ORDER BY m) FILTER (n > 0),
  string_agg(DISTINCT m::STRING, '+' ORDER BY m::STRING) FILTER (m > 0), hll_count(hll(m) FILTER (m > 0))
  FOR k IN ('a'));
| 1 | 4 | NULL | 1 | 2.5 | 5 | 1 |
