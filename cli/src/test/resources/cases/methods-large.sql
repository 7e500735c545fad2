-- Enough rows that several threads merge them, and that the caches of groups begin again.
CREATE TABLE t (host STRING, dc STRING, ts TIMESTAMP TIME INDEX, a BIGINT, d DOUBLE, PRIMARY KEY (host, dc));

INSERT INTO t SELECT 'h' || (100 + i % 50), 'd' || (i % 50 / 17), i / 50, i % 997, i % 997 FROM range(300000) AS r(i);

ADMIN flush_table('t');

INSERT INTO t SELECT 'h' || (100 + i % 50), 'd' || (i % 50 / 17), i / 50, 1000 + i % 3, 1000 + i % 3 FROM range(0, 300000, 7) AS r(i);

ADMIN flush_table('t');

SELECT dc, count(*), sum(a), min(d) FROM t WHERE d > 500.5 GROUP BY dc;
methods: AGGREGATES
| d0 | 58053 | 47124443 | 501.0 |
| d1 | 58050 | 47124003 | 501.0 |
| d2 | 54639 | 44356828 | 501.0 |

SELECT dc, count(*) FROM t WHERE a IN (1, 500, 1002) GROUP BY dc;
methods: AGGREGATES
| d0 | 5036 |
| d1 | 5030 |
| d2 | 4736 |

SELECT dc, count(*) FROM t WHERE d IN (40, 38, 36, 34, 32, 30, 28, 26, 24, 22, 20, 18, 16, 14, 12, 10, 8, 6, 4, 2) GROUP BY dc;
methods: AGGREGATES
| d0 | 1757 |
| d1 | 1754 |
| d2 | 1649 |

SELECT count(*), sum(n * k) FROM (SELECT dc, a AS k, count(*) AS n FROM t GROUP BY dc, a);
methods: PUSHDOWN
| 3000 | 170919774 |

SELECT host, a FROM t ORDER BY host DESC, ts DESC LIMIT 2;
methods: PUSHDOWN
| h149 | 1002 |
| h149 | 849 |

-- A piece of rows comes in several rounds. Without a reason to fetch so many, the datanode answers.
CREATE TABLE once (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, a BIGINT);

INSERT INTO once SELECT 'h' || (i % 50), i / 50, i FROM range(400000) AS r(i);

ADMIN flush_table('once');

SELECT len(list(a)), list_sum(list(a)) FROM once WHERE upper(host) <> 'H0';
methods: PUSHDOWN
| 392000 | 78400000000 |

EXPLAIN ANALYZE SELECT len(list(a)) FROM once WHERE a >= 0;
contains: so many rows that DuckDB is faster

-- If the datanodes turn out unable to run it, the piece is still better than the whole table.
CREATE TABLE parted (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, a BIGINT) PARTITION ON COLUMNS (host) (host < 'x', host >= 'x');

INSERT INTO parted SELECT * FROM once UNION ALL SELECT 'x', TIMESTAMP '1970-01-01', 1;

SELECT count(*), max(n) FROM (SELECT row_number() OVER (ORDER BY a) + rank() OVER (ORDER BY a) AS n FROM parted WHERE a % 10 > 0);
methods: PUSHDOWN
| 360001 | 720002 |

-- The first 100,000 rows of each host might not fit, so all rows are sent.
SELECT count(*), max(a) FROM (SELECT a FROM once JOIN (SELECT 'h' || range AS h FROM range(20)) ON host = h ORDER BY a LIMIT 100000);
methods: PUSHDOWN
| 100000 | 249969 |

-- A first try with the first rows: enough of them pass, none does, and just one too few.
SELECT a FROM once WHERE a::VARCHAR ~ '7$' ORDER BY ts DESC, a LIMIT 2;
methods: PUSHDOWN
| 399957 |
| 399967 |

SELECT a FROM once WHERE a::VARCHAR ~ '^7$' ORDER BY ts DESC, a LIMIT 2;
| 7 |

SELECT a FROM once WHERE a < 200000 AND a::VARCHAR ~ '^(2047|2048|150000)$' ORDER BY a LIMIT 1 OFFSET 1;
methods: PUSHDOWN
| 2048 |

SELECT a FROM once JOIN (VALUES (3), (9000), (399999)) AS v(n) ON a = n ORDER BY host DESC, a LIMIT 2;
| 399999 |
| 3 |

-- DuckDB does not know how many unflushed rows it gets, and must not compare all pairs of them.
CREATE TABLE fresh (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v BIGINT);

INSERT INTO fresh SELECT 'h' || (i % 2), i / 2, i FROM range(300000) AS r(i);

SELECT count(*), sum(a.v - b.v) FROM fresh a ASOF JOIN (SELECT * FROM fresh WHERE v % 4 < 2 AND v >= 0) b ON a.host = b.host AND a.ts >= b.ts;
methods: PUSHDOWN DATANODE FRONTEND
| 300000 | 300000 |

EXPLAIN ANALYZE SELECT sum(a.v - b.v) FROM fresh a ASOF JOIN fresh b ON a.host = b.host AND a.ts > b.ts;
contains: the frontend merges a join by time

SELECT count(*), count(b.v), sum(a.v - b.v) FROM fresh a ASOF LEFT JOIN fresh b ON a.host = b.host AND a.ts > b.ts;
| 300000 | 299998 | 599996 |

EXPLAIN ANALYZE SELECT max(b.l) FROM fresh a ASOF JOIN (SELECT host, ts, [v] AS l FROM fresh) b USING (host, ts);
contains: DuckDB runs a large join, because it needs a column of a type that a merge does not copy

-- Neither table has groups or buckets, of which there would be one for each row.
CREATE TABLE stale (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v BIGINT);

INSERT INTO stale SELECT 'h' || (i % 2), i / 2, i FROM range(300000) AS r(i) WHERE i % 10 > 0;

SELECT count(*) FROM fresh a WHERE NOT EXISTS (SELECT 1 FROM stale b WHERE b.host = a.host AND b.ts = a.ts);
methods: PUSHDOWN
| 30000 |

SELECT count(*) FROM (SELECT host FROM fresh LIMIT 3) a JOIN fresh b ON a.host <> b.host AND b.v < 2;
methods: DATANODE
| 3 |

-- Too many values for a list or a lookup, of which the last ones match.
SELECT count(*) FROM once WHERE host IN (SELECT 'h' || (99999 - i) FROM range(100000) r(i));
| 400000 |

SELECT sum(a * w) FROM once JOIN (SELECT 'h' || (99999 - i) AS h, 2 AS w FROM range(100000) r(i)) ON host = h;
| 159999600000 |

-- Few values in many rows.
SELECT count(*) FROM once WHERE host IN (SELECT 'h' || (i // 50000) FROM range(100000) r(i)) OR a < 0;
methods: PUSHDOWN
| 16000 |

-- Constants that are too long for the heap stay in DuckDB, whole.
INSERT INTO once VALUES (repeat('x', 1048577), 0, 1);

SELECT count(*) FROM once WHERE host = repeat('x', 1048578);
| 0 |

SELECT count(*) FROM once WHERE host = repeat('x', 1048577);
| 1 |
