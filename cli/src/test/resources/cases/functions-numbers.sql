CREATE TABLE t (k STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v DOUBLE, n INT)
PARTITION ON COLUMNS (k) (k < 'm', k >= 'm');

INSERT INTO t VALUES ('a', 1, -0.5, 29), ('a', 2, 0, 30), ('a', 3, 255, 99), ('z', 4, 2.5, 100), ('z', 5, NULL, NULL);
affected: 5

-- A float is rounded.
SELECT hex(v), to_hex(v::FLOAT), bin(v), hex(n) FROM t WHERE v > 0 ORDER BY ts;
| FF | FF | 11111111 | 63 |
| 3 | 3 | 11 | 64 |

SELECT hex(255.0), hex(-1.0::DOUBLE), hex('a');
| FF | FFFFFFFFFFFFFFFF | 61 |

SELECT width_bucket(n, 0, 100, 100), width_bucket(v, 0, 10, 4), width_bucket(n, 100, 0, 10), width_bucket(n, ARRAY[30, 100])
FROM t ORDER BY ts;
types: Int32 | Int32 | Int32 | Int32
| 30 | 0 | 8 | 0 |
| 31 | 1 | 8 | 1 |
| 100 | 5 | 1 | 1 |
| 101 | 2 | 1 | 2 |
| NULL | NULL | NULL | NULL |

SELECT width_bucket(v, 0, 10, 2) AS bucket, count(*) FROM t GROUP BY bucket;
methods: PUSHDOWN
| 0 | 1 |
| 1 | 2 |
| 3 | 1 |
| NULL | 1 |

SELECT width_bucket(max(a.v), (SELECT list(n ORDER BY n) FROM t WHERE n > 0)) FROM t AS a WHERE k = 'z';
| 0 |

SELECT width_bucket(a.n, (SELECT list(n ORDER BY n) FROM t WHERE n > 0)) FROM t AS a WHERE k = 'a' ORDER BY ts;
| 1 |
| 2 |
| 3 |

-- Of one pair, and of so many that the search takes several steps. No name hides one of the macros.
SELECT approx_percentile_cont_with_weight(i, 1, 0.5) FILTER (i = 7), approx_percentile_cont_with_weight(i::DOUBLE, 2, 0.25)
FROM (SELECT i, i AS t, i AS size, i AS hit, i AS rank FROM range(20000) r(i)) t;
| 7 | 4999.5 |

SELECT width_bucket('nan'::DOUBLE, 0, 1, 3), width_bucket('-inf'::DOUBLE, 0, 1, 3);
| 4 | 0 |

-- Each row draws one number.
SELECT min(b), max(b) FROM (SELECT width_bucket(3 * random() - 1, 0, 1, 1) AS b FROM range(999));
| 0 | 2 |

SELECT width_bucket(v, 1, 1, 3) FROM t;
error: two different, finite bounds

SELECT width_bucket(v, 0, 1, 0) FROM t;
error: at least one bucket

-- Named windows in ORDER BY.
SELECT n FROM t WHERE n > 0 WINDOW w AS (PARTITION BY k), "Late" AS (w ORDER BY ts DESC)
ORDER BY row_number() OVER late, -sum(n) OVER (w ORDER BY ts ROWS 1 PRECEDING) LIMIT 3;
| 99 |
| 100 |
| 30 |

SELECT n FROM (SELECT n FROM t WINDOW w AS (ORDER BY ts DESC) ORDER BY rank() OVER w LIMIT 3) WHERE n > 0
WINDOW w AS (ORDER BY n) ORDER BY rank() OVER w + (SELECT rank() OVER w WINDOW w AS (ORDER BY 1));
| 99 |
| 100 |

SELECT n FROM t WINDOW w AS (ORDER BY ts) ORDER BY rank() OVER other;
error: window "other" does not exist
