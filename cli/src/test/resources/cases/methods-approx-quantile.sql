-- The scans compute approx_quantile exactly. For few values, DuckDB's digest gives the same.
CREATE TABLE t (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, d DOUBLE, f FLOAT, i INT, b BIGINT, u INT UNSIGNED)
PARTITION BY HASH (host) PARTITIONS 2;

INSERT INTO t SELECT 'h' || (n % 3), to_timestamp(n), n * n, n, 3 * n, -7 * n, n FROM range(1, 11) r(n);

INSERT INTO t VALUES ('h0', '2024-01-01', 'NaN', 'Infinity', NULL, NULL, NULL), ('h1', '2024-01-01', '-Infinity', NULL, NULL, NULL, NULL),
  ('none', '2024-01-01', 'NaN', NULL, NULL, NULL, NULL);

SELECT approx_quantile(d, 0.5), approx_quantile(d, [0, 0.125, 0.75, 1]), approx_quantile(f, 0.375), approx_quantile(i, 0.5),
  approx_quantile(b, 0.875), round(approx_quantile(d, 0.9), 9) FROM t;
methods: PUSHDOWN
types: Float64 | String | Float64 | Int32 | Int64 | Float64
| 30.5 | [1.0,3.25,64.0,100.0] | 4.25 | 16 | -12 | 90.49999547 |

SELECT approx_quantile(i::TINYINT, 0.5), approx_quantile(i::SMALLINT, 0.25), approx_quantile(f, [0.375])[1] FROM t;
methods: PUSHDOWN
types: Int64 | Int16 | Float32
| 16 | 9 | 4.25 |

SELECT host, approx_quantile(d, 0.5), approx_quantile(b, 0.5) FILTER (i > 6), approx_quantile(i, [0.5]) FROM t GROUP BY 1 ORDER BY 1;
methods: PUSHDOWN
| h0 | 36.0 | -42 | [18] |
| h1 | 32.5 | -49 | [16] |
| h2 | 25.0 | -46 | [15] |
| none | NULL | NULL | NULL |

SELECT approx_quantile(9223372036854775807 - (i - i), 0.5) FROM t;
methods: PUSHDOWN
| 9223372036854775807 |

SELECT approx_quantile(u, 0.25) FROM t;
methods: PUSHDOWN
types: Int64
| 3 |

SELECT approx_quantile(d, 1.5) FROM t;
error: range
