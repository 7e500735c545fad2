-- Joins beside other clauses. The rows are those on which DuckDB and the pieces agree.
CREATE TABLE t (host STRING, dc STRING, ts TIMESTAMP TIME INDEX, v INT, j JSON, "Mixed" INT, PRIMARY KEY (host, dc)) PARTITION ON COLUMNS (host) (host < 'h3', host >= 'h3');

INSERT INTO t SELECT 'h' || (i % 6), CASE WHEN i % 6 < 5 THEN 'd' || (i % 2) END, i * 600000, CASE WHEN i % 7 > 0 THEN i * 37 % 101 END, '{"a":' || i % 3 || '}', i FROM range(60) r(i);

CREATE TABLE h (host STRING PRIMARY KEY, ts TIMESTAMP(0) TIME INDEX, v INT, w DECIMAL(5,2));

INSERT INTO h VALUES ('h1', 600, 5, 1.5), ('h1', 7200, 6, 2.5), ('h4', 1200, NULL, NULL), ('x', 0, 50, 3), (NULL, 0, 1, 1);

CREATE VIEW tv AS SELECT host, ts, coalesce(v, -1) AS v, 'k' AS k FROM t WHERE dc IS NOT NULL;

SELECT h.host, k, count(*), sum(tv.v), min(k), count(k), avg(w), sum(w), median(tv.v), stddev(tv.v) FROM h LEFT JOIN tv ON tv.host = h.host GROUP BY ROLLUP (1, 2);
methods: PUSHDOWN
| NULL | NULL | 32 | 1250 | k | 30 | 2.0 | 44.00 | 37.0 | 32.97578352140514 |
| h1 | NULL | 20 | 816 | k | 20 | 2.0 | 40.00 | 36.5 | 33.641453125884034 |
| NULL | NULL | 1 | NULL | NULL | 0 | 1.0 | 1.00 | NULL | NULL |
| x | NULL | 1 | NULL | NULL | 0 | 3.0 | 3.00 | NULL | NULL |
| h4 | NULL | 10 | 434 | k | 10 | NULL | NULL | 46.5 | 33.310658954755006 |
| h4 | k | 10 | 434 | k | 10 | NULL | NULL | 46.5 | 33.310658954755006 |
| x | NULL | 1 | NULL | NULL | 0 | 3.0 | 3.00 | NULL | NULL |
| h1 | k | 20 | 816 | k | 20 | 2.0 | 40.00 | 36.5 | 33.641453125884034 |
| NULL | NULL | 1 | NULL | NULL | 0 | 1.0 | 1.00 | NULL | NULL |

SELECT h.host, count(*), stddev(t.v), corr(t.v, "Mixed"), arg_max(t.v, t.ts), arg_max(coalesce(t.v, 0), t.ts), arg_max(h.v, t.ts), median(t.v), count(DISTINCT t.dc), count(j) FROM h LEFT JOIN t ON t.host = h.host WHERE h.v IS DISTINCT FROM 6 GROUP BY 1;
methods: PUSHDOWN
| h1 | 10 | 30.19815509975024 | -0.2514478940781525 | 15 | 15 | 5 | 46.5 | 1 | 10 |
| h4 | 10 | 31.216982557575932 | -0.2868583174898228 | 25 | 25 | NULL | 47.0 | 1 | 10 |
| NULL | 1 | NULL | NULL | NULL | NULL | NULL | NULL | 0 | 0 |
| x | 1 | NULL | NULL | NULL | NULL | NULL | NULL | 0 | 0 |

SELECT h.host, last_value(t.v ORDER BY t.ts), first_value(h.v ORDER BY t.ts) FROM h LEFT JOIN t ON t.host = h.host WHERE h.v IS DISTINCT FROM 6 GROUP BY 1;
methods: PUSHDOWN
| h1 | 15 | 5 |
| h4 | 25 | NULL |
| NULL | NULL | 1 |
| x | NULL | 50 |

SELECT count(*), median(h.v), quantile_cont(h.v, 0.3), count_if(t.v IS NULL), max(t.v IS NULL), min(coalesce(t.v, -5)), avg(h.v), sum(1) FROM t RIGHT JOIN h ON t.host = h.host AND t.ts > h.ts;
methods: PUSHDOWN
| 29 | 5.0 | 5.0 | 6 | true | -5 | 7.578947368421052 | 29 |

SELECT count(*), count(t.v) FROM h LEFT JOIN t ON false;
methods: PUSHDOWN
| 5 | 0 |

SELECT count(*), count(t.v) FROM h LEFT JOIN t ON t.v > 1000;
methods: PUSHDOWN
| 5 | 0 |

SELECT count(*), count(t.v), count(b.v) FROM h LEFT JOIN t ON t.host = h.host LEFT JOIN t b ON b.host = t.host AND b.v < t.v;
methods: PUSHDOWN
| 102 | 95 | 92 |

SELECT count(*), count(t.v) FROM h LEFT JOIN t ON t.host = h.host JOIN h g ON g.host = coalesce(t.host, 'x');
methods: PUSHDOWN
| 52 | 41 |

SELECT count(*), count(t.v) FROM h LEFT JOIN (t JOIN h g ON g.host = t.host AND t.v > 50 AND g.v = 5) ON t.host = h.host;
methods: PUSHDOWN
| 11 | 8 |

SELECT count(*), sum(t.v) FROM (h JOIN t ON t.host = h.host AND t.v > 50) FULL JOIN h g ON g.host = t.host WHERE h.v IS DISTINCT FROM 5;
methods: PUSHDOWN
| 14 | 918 |

SELECT DISTINCT h.host, t.dc FROM h LEFT JOIN t USING (host);
methods: PUSHDOWN
| h1 | d1 |
| h4 | d0 |
| x | NULL |
| NULL | NULL |

SELECT DISTINCT ON (h.host) h.host, t.v FROM h LEFT JOIN t USING (host) ORDER BY h.host, t.v;
methods: PUSHDOWN
| h1 | 15 |
| h4 | 5 |
| x | NULL |
| NULL | NULL |

SELECT host, count(*) FROM t RIGHT JOIN h USING (host) WHERE host = 'x' OR host = 'h4' GROUP BY host;
methods: PUSHDOWN
| h4 | 10 |
| x | 1 |

SELECT host, count(*) FROM h LEFT JOIN t USING (host) WHERE upper(host) IN ('X', 'H4') GROUP BY host;
methods: PUSHDOWN
| h4 | 10 |
| x | 1 |

SELECT host, t.v FROM h LEFT JOIN t USING (host) ORDER BY host DESC NULLS LAST, t.v LIMIT 2;
methods: PUSHDOWN
| x | NULL |
| h4 | 5 |

SELECT t.v, count(*) OVER () FROM t JOIN h USING (host) ORDER BY t.v LIMIT 2;
methods: PUSHDOWN
| 5 | 30 |
| 6 | 30 |

SELECT t.v, unnest([1, 2]) AS u FROM t JOIN h USING (host) ORDER BY t.v, u LIMIT 3;
methods: PUSHDOWN
| 5 | 1 |
| 5 | 2 |
| 6 | 1 |

SELECT t.v FROM t ANTI JOIN h USING (host) ORDER BY t.v LIMIT 3;
methods: PUSHDOWN
| 2 |
| 3 |
| 9 |

SELECT t.v FROM t SEMI JOIN h ON t.host = h.host AND h.v > 5 ORDER BY t.v LIMIT 3 OFFSET 2;
methods: PUSHDOWN
| 36 |
| 37 |
| 56 |

SELECT t.v FROM t JOIN h ON t.host = h.host ORDER BY t.v * coalesce(h.v, -1) LIMIT 3;
methods: PUSHDOWN
| 87 |
| 86 |
| 67 |

SELECT t.v FROM t JOIN h ON t.host = h.host ORDER BY ALL LIMIT 3;
methods: PUSHDOWN
| 5 |
| 6 |
| 15 |

SELECT t.v FROM t, h ORDER BY t.v LIMIT 7;
methods: PUSHDOWN
| 2 |
| 2 |
| 2 |
| 2 |
| 2 |
| 3 |
| 3 |

SELECT count(*) FROM (SELECT * FROM t JOIN h USING (host) LIMIT 17);
methods: PUSHDOWN
| 17 |

SELECT count(*) FROM (SELECT * FROM t a JOIN t b USING (dc) WHERE a.host < b.host LIMIT 333);
methods: PUSHDOWN
| 333 |

SELECT count(*) FROM t POSITIONAL JOIN h WHERE t.v > -1 OR t.v IS NULL;
| 60 |

SELECT count(*), sum(v) FROM t NATURAL JOIN (SELECT 'h1' AS host) n;
| 10 | 410 |

SELECT sum(t.v) FROM t ASOF JOIN h USING (host, ts);
methods: PUSHDOWN
| 845 |

SELECT sum(t.v), count(*) FROM h ASOF LEFT JOIN t USING (host, ts);
methods: PUSHDOWN
| 37 | 5 |

SELECT sum(t.v), count(*) FROM t ASOF RIGHT JOIN h ON t.host = h.host AND t.ts >= h.ts WHERE t.v > 50 OR t.v IS NULL;
| 612 | 13 |

SELECT sum(h.v), count(*) FROM t ASOF JOIN h ON t.ts >= h.ts AND t.host = h.host WHERE h.v = 5;
methods: PUSHDOWN
| 10 | 2 |

SELECT ts, dc, sum(v) RANGE '5h' FROM t WHERE EXISTS (SELECT 1 FROM h WHERE h.host = t.host) ALIGN '5h' BY (dc);
methods: PUSHDOWN
| 1970-01-01T05:00:00Z | d1 | 183 |
| 1970-01-01T00:00:00Z | d0 | 207 |
| 1970-01-01T00:00:00Z | d1 | 227 |
| 1970-01-01T05:00:00Z | d0 | 228 |

SELECT ts, dc, sum(v) RANGE '10h' FROM t WHERE upper(host) = 'H1' ALIGN '5h' BY (dc);
methods: PUSHDOWN
| 1970-01-01T00:00:00Z | d1 | 410 |
| 1969-12-31T19:00:00Z | d1 | 227 |
| 1970-01-01T05:00:00Z | d1 | 183 |

SELECT host, v FROM t WHERE EXISTS (SELECT 1 FROM h WHERE h.host = t.host) QUALIFY row_number() OVER (PARTITION BY host ORDER BY v) = 1;
methods: PUSHDOWN
| h1 | 15 |
| h4 | 5 |

SELECT host, v FROM (SELECT host, v, row_number() OVER (PARTITION BY host ORDER BY v) AS n FROM t) s WHERE n <= 2 AND EXISTS (SELECT 1 FROM h WHERE h.host = s.host AND h.v < s.v);
methods: PUSHDOWN
| h1 | 15 |
| h1 | 16 |

SELECT host, count(*) FROM t WHERE EXISTS (SELECT 1 FROM h WHERE h.host = t.host) AND NOT EXISTS (SELECT 1 FROM h WHERE h.ts = t.ts) AND v > (SELECT avg(w) FROM h WHERE h.host = t.host) GROUP BY ALL;
methods: PUSHDOWN
| h1 | 7 |

SELECT count(*) FROM t WHERE EXISTS (SELECT 1 FROM h WHERE t.v > 50);
| 24 |

SELECT count(*) FROM t WHERE EXISTS (SELECT 1 FROM h WHERE dc = 'd1' AND v = 50);
methods: PUSHDOWN
| 20 |

SELECT count(*) FROM t WHERE EXISTS (SELECT 1 FROM h WHERE h.host IS NOT DISTINCT FROM t.dc);
methods: PUSHDOWN
| 10 |

SELECT count(*) FROM t WHERE NOT EXISTS (SELECT 1 FROM h WHERE h.v > t.v);
methods: PUSHDOWN
| 34 |

SELECT count(*) FROM t WHERE EXISTS (SELECT 1 FROM t WHERE t.v > 99 AND t.host = t.host);
methods: PUSHDOWN
| 60 |

SELECT count(*) FROM t o WHERE EXISTS (SELECT 1 FROM t WHERE t.j = o.j AND t.v = o."Mixed");
methods: PUSHDOWN
| 10 |

SELECT count(*) FROM t o WHERE (SELECT min(ts) FROM h WHERE h.host = o.host) < ts;
methods: PUSHDOWN
| 19 |

SELECT count(*) FROM t o WHERE (SELECT min(v) FROM h WHERE h.host = o.host) < (SELECT max(v) FROM h);
methods: PUSHDOWN
| 10 |

SELECT count(*) FROM t o WHERE v >= (SELECT max(v) FILTER (v < 50) FROM t WHERE dc = o.dc);
methods: PUSHDOWN
| 24 |

SELECT count(*) FROM h LEFT JOIN t o USING (host) WHERE o.v = (SELECT max(v) FROM t WHERE host = o.host);
methods: PUSHDOWN
| 3 |

SELECT count(*) FROM t WHERE host IN (SELECT host FROM h UNION ALL SELECT NULL) AND ts IN (SELECT ts FROM h);
methods: PUSHDOWN
| 1 |

SELECT count(*) FROM t WHERE (host, dc) IN (SELECT 'h5', NULL::VARCHAR);
methods: PUSHDOWN
| 0 |

SELECT count(*) FROM t WHERE (host, dc) IN (SELECT host, dc FROM t WHERE v > 90);
methods: PUSHDOWN
| 30 |

SELECT count(*) FROM t JOIN (SELECT '1970-01-01 00:10:00' AS x) ON ts = x;
methods: PUSHDOWN
| 1 |

SELECT count(*) FROM t JOIN (SELECT DATE '1970-01-01' AS x) ON ts > x;
methods: PUSHDOWN
| 59 |

SET time_zone = 'Asia/Tokyo';

SELECT count(*) FROM t JOIN (SELECT TIMESTAMPTZ '1970-01-01 10:00:00' AS x) ON ts <= x;
methods: PUSHDOWN
| 7 |

SELECT count(*) FROM t JOIN (SELECT TIMESTAMP '1970-01-01 10:00:00' AS x) ON ts <= x;
methods: PUSHDOWN
| 7 |

SELECT count(*) FROM t JOIN h ON t.ts >= date_trunc('day', h.ts) + INTERVAL '12 hours' AND t.host = h.host;
methods: PUSHDOWN
| 0 |

WITH x AS MATERIALIZED (SELECT host, max(v) AS m FROM t GROUP BY 1), y AS (SELECT * FROM x WHERE m > (SELECT avg(m) FROM x)) SELECT count(*) FROM t JOIN y USING (host) WHERE v < (SELECT min(m) FROM y);
methods: PUSHDOWN
| 21 |

SELECT h.host, (WITH x AS (SELECT max(v) AS m FROM t WHERE t.host = h.host) SELECT count(*) FROM t WHERE v >= (SELECT m FROM x)) AS n FROM h;
methods: PUSHDOWN
| h1 | 2 |
| h1 | 2 |
| h4 | 7 |
| x | 0 |
| NULL | 0 |

SELECT h.host, (SELECT count(*) FROM t JOIN (SELECT h.host AS k LIMIT 1) ON t.host = k) AS n FROM h;
| h1 | 10 |
| h1 | 10 |
| h4 | 10 |
| x | 0 |
| NULL | 0 |

SELECT count(*) FROM t JOIN h TABLESAMPLE (100 PERCENT) USING (host);
methods: PUSHDOWN
| 30 |

SELECT count(*) FROM t JOIN h AS g(a, b) ON a = t.host AND b < t.ts;
methods: PUSHDOWN
| 27 |

SELECT count(*) FROM t JOIN (SELECT {'a': 'h1'} AS s, ['h2'] AS l LIMIT 1) ON host = s.a OR host = l[1];
methods: PUSHDOWN
| 20 |

SELECT count(*) FROM t JOIN (SELECT {'a': 'h1'} AS s, row(1, 2) AS r LIMIT 1) p ON host = p.s.a;
methods: PUSHDOWN
| 10 |

SELECT v FROM t WHERE list_contains(list_transform(['h1'], lambda dc: upper(dc)), upper(host)) ORDER BY v LIMIT 2;
methods: PUSHDOWN
| 15 |
| 16 |

SELECT count(*) FROM (SELECT v, upper(host) AS u FROM t WHERE u = 'H2' LIMIT 99);
methods: PUSHDOWN
| 10 |
