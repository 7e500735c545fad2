-- A join keeps a scan from the rows whose field lies beyond all numbers of the partner.
CREATE TABLE t (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v BIGINT, d DOUBLE, f FLOAT) PARTITION ON COLUMNS (host) (host < 'm', host >= 'm');

INSERT INTO t VALUES ('a', 1, 1, 0.5, 0.1), ('a', 2, 9007199254740993, 'NaN', 0.3), ('a', 3, NULL, NULL, NULL), ('z', 1, -4, '-Infinity', 0.2), ('z', 2, 16777217, 7, 0.1);

ADMIN flush_table('t');

SELECT host, v FROM t WHERE (host, v) IN (SELECT host, max(v) FROM t GROUP BY host) ORDER BY host;
methods: PUSHDOWN
| a | 9007199254740993 |
| z | 16777217 |

SELECT host, d FROM t JOIN (SELECT host, max(d) AS top FROM t GROUP BY host) USING (host) WHERE d = top ORDER BY host;
methods: PUSHDOWN
| a | NULL |
| z | 7.0 |

SELECT host, d FROM t JOIN (SELECT host, min(d) AS low FROM t GROUP BY host) USING (host) WHERE d <= low ORDER BY host;
methods: PUSHDOWN
| a | 0.5 |
| z | NULL |

SELECT host, v FROM t AS o WHERE v < (SELECT avg(v) FROM t WHERE host = o.host) ORDER BY host;
methods: PUSHDOWN
| a | 1 |
| z | -4 |

EXPLAIN SELECT host, v FROM t AS o WHERE v < (SELECT avg(v) FROM t WHERE host = o.host);
contains: max(__semi_1.__key_1)

-- DuckDB compares these as floats.
SELECT host, v FROM t JOIN (VALUES (16777216::FLOAT)) AS limits (most) ON v = most;
methods: PUSHDOWN
| z | 16777217 |

SELECT count(*) FROM t JOIN (VALUES (0.1)) AS limits (most) ON f <= most;
methods: PUSHDOWN
| 2 |

SELECT count(*) FROM t JOIN (VALUES (NULL::INT)) AS limits (most) ON v <= most;
methods: PUSHDOWN
| 0 |

SELECT host, count(most) FROM t LEFT JOIN (VALUES (0)) AS limits (most) ON v < most GROUP BY host ORDER BY host;
methods: PUSHDOWN
| a | 0 |
| z | 1 |

SELECT count(*) FROM t ANTI JOIN (VALUES (0)) AS limits (most) ON v < most;
methods: PUSHDOWN
| 4 |

-- More hosts than classes of bounds.
INSERT INTO t (host, ts, v) SELECT 'h' || (n % 100), n::TIMESTAMP, n % 100 * 3 + n // 100 FROM range(1000) AS numbers (n);

SELECT count(*), sum(v) FROM t WHERE host LIKE 'h%' AND (host, v) IN (SELECT host, max(v) - 1 FROM t GROUP BY host);
methods: PUSHDOWN
| 100 | 15650 |

SELECT count(*) FROM t AS o WHERE host LIKE 'h%' AND v > (SELECT avg(v) FROM t WHERE host = o.host);
methods: PUSHDOWN
| 500 |
