-- The scans compute windows over partitions by tags, and the rest of a piece reads them as fields.
CREATE TABLE m (host STRING, dc STRING, ts TIMESTAMP(3) TIME INDEX, v BIGINT, x DOUBLE, state STRING, PRIMARY KEY (host, dc))
PARTITION ON COLUMNS (host) (host < 'b', host >= 'b');

INSERT INTO m VALUES ('a', 'east', 0, 1, 1e20, 'up'), ('a', 'east', 10000, 3, 1, 'up'), ('b', 'east', 5000, 10, 'NaN', 'up'), ('c', 'west', 0, 7, 2, NULL);

ADMIN flush_table('m');

INSERT INTO m VALUES ('a', 'east', 20000, NULL, 1, 'down'), ('a', 'west', 15000, 100, 1, 'up'), ('a', 'east', 200000, 9, 1, 'up'),
  ('b', 'east', 15000, 20, 1, 'up'), ('b', 'east', 25000, 15, 2, 'down'), ('a', 'east', 10000, 4, 1, 'up');

CREATE VIEW steps AS SELECT host, dc, ts, v - lag(v) OVER w AS d, ts - lag(ts) OVER w AS gap, state, lag(state) OVER w AS before
FROM m WINDOW w AS (PARTITION BY host, dc ORDER BY ts);

SELECT host, max(d), min(gap), max(gap), sum(gap), avg(gap) FROM steps GROUP BY host;
methods: PUSHDOWN
| a | 3 | P0D PT10S | P0D PT3M | P0D PT3M20S | P0D PT1M6.666666S |
| b | 10 | P0D PT10S | P0D PT10S | P0D PT20S | P0D PT10S |
| c | NULL | NULL | NULL | NULL | NULL |

EXPLAIN SELECT host, max(d), avg(gap) FROM steps GROUP BY host;
contains: groups by host with max((v - __window_0))
contains: before that __window_0 = first(v) over rows -1 to -1

-- A condition above a window does not hide the rows before it.
SELECT host, d FROM steps WHERE ts >= 15000 AND ts < 20000 AND dc = 'east';
methods: PUSHDOWN
| b | 10 |

SELECT host, ts FROM steps WHERE gap > INTERVAL '1 minute';
methods: PUSHDOWN
| a | 1970-01-01T00:03:20Z |

SELECT host, ts, before, state FROM steps WHERE state <> before;
methods: PUSHDOWN
| a | 1970-01-01T00:00:20Z | up | down |
| a | 1970-01-01T00:03:20Z | down | up |
| b | 1970-01-01T00:00:25Z | up | down |

-- The series of a host are merged, and a condition on their other tag comes before or after that.
SELECT ts, p FROM (SELECT host, dc, ts, lag(v) OVER (PARTITION BY host ORDER BY ts) AS p FROM m) WHERE host = 'a' AND dc = 'east';
methods: PUSHDOWN
| 1970-01-01T00:00:00Z | NULL |
| 1970-01-01T00:00:10Z | 1 |
| 1970-01-01T00:00:20Z | 100 |
| 1970-01-01T00:03:20Z | NULL |

SELECT ts, lag(v) OVER (PARTITION BY host ORDER BY ts) FROM m WHERE host = 'a' AND dc ~ '^ea.*';
methods: PUSHDOWN
| 1970-01-01T00:00:00Z | NULL |
| 1970-01-01T00:00:10Z | 1 |
| 1970-01-01T00:00:20Z | 4 |
| 1970-01-01T00:03:20Z | NULL |

SELECT s.ts, s.p FROM (SELECT host, dc, ts, lag(v) OVER (PARTITION BY host ORDER BY ts) AS p FROM m) AS s
JOIN (VALUES ('west')) AS chosen(dc) USING (dc);
methods: PUSHDOWN
| 1970-01-01T00:00:15Z | 4 |
| 1970-01-01T00:00:00Z | NULL |

-- This partition lies in both regions.
SELECT host, ts, sum(v) OVER (PARTITION BY dc ORDER BY ts) FROM m WHERE ts < 12000;
methods: PUSHDOWN
| c | 1970-01-01T00:00:00Z | 7 |
| a | 1970-01-01T00:00:00Z | 1 |
| b | 1970-01-01T00:00:05Z | 11 |
| a | 1970-01-01T00:00:10Z | 15 |

SELECT sum(v) OVER (PARTITION BY dc ORDER BY ts) AS s FROM m ORDER BY s DESC LIMIT 1;
| 107 |

-- A huge value and NaN leave no trace in later frames.
SELECT host, ts, sum(x) OVER (PARTITION BY host, dc ORDER BY ts ROWS 1 PRECEDING) AS s FROM m QUALIFY ts IN (20000, 25000);
methods: PUSHDOWN
| a | 1970-01-01T00:00:20Z | 2.0 |
| b | 1970-01-01T00:00:25Z | 3.0 |

-- A star gets no column of the scan, and an unnamed window keeps its heading.
SELECT *, lead(v, 1, -1) OVER (PARTITION BY host ORDER BY ts DESC) FROM m WHERE host = 'c';
methods: PUSHDOWN
columns: host | dc | ts | v | x | state | lead(v, 1, -1) OVER (PARTITION BY host ORDER BY ts DESC)
| c | west | 1970-01-01T00:00:00Z | 7 | 2.0 | NULL | -1 |

SELECT host, ts FROM m QUALIFY rank() OVER (ORDER BY ts) = 1;
methods: PUSHDOWN
| a | 1970-01-01T00:00:00Z |
| c | 1970-01-01T00:00:00Z |

EXPLAIN SELECT host, ts FROM m QUALIFY dense_rank() OVER (PARTITION BY dc ORDER BY x) <= 2;
contains: the first 2 rows and their ties by x for each dc

SELECT lag(v) OVER (PARTITION BY host ORDER BY ts RANGE 5 PRECEDING) FROM m;
error: No function matches

SELECT host, lag(v) OVER (PARTITION BY host ORDER BY ts) AS p FROM m WHERE p > 1;
error: WHERE clause cannot contain window functions!

-- The branches of a union are grouped by themselves.
SELECT k, avg(n), count(DISTINCT dc) FROM (SELECT host AS k, dc, v AS n FROM m UNION ALL SELECT 'all', dc, v * 0.5 FROM m) GROUP BY k;
methods: PUSHDOWN
| a | 28.5 | 2 |
| b | 15.0 | 1 |
| c | 7.0 | 1 |
| all | 10.375 | 2 |

EXPLAIN SELECT k, sum(n) FROM (SELECT host AS k, v AS n FROM m UNION ALL SELECT dc, v FROM m) GROUP BY k;
contains: groups by host with sum(v)
contains: groups by dc with sum(v)

EXPLAIN SELECT host, count(*) FROM m GROUP BY 1 HAVING host = 'c';
contains: where (host EQUAL 'c')

-- The average of many intervals is exact.
SELECT avg(to_microseconds(1000000 + (i % 7 = 0)::BIGINT)) FROM range(300000) AS r(i);
| P0D PT1S |

SELECT sum(i), avg(i), sum(DISTINCT i), avg(i) FILTER (false) FROM (VALUES (INTERVAL '13 months'), (INTERVAL '3 days'), (INTERVAL '3 days'), (NULL), (INTERVAL '1 second')) AS t(i);
| P13M6D PT1S | P3M9D PT0.25S | P13M3D PT1S | NULL |

-- A constant key makes no group without rows, and in HAVING an alias may hide a column.
SELECT 'x' AS c, count(*) FROM (SELECT v FROM m WHERE v > 1000 UNION ALL SELECT v FROM m WHERE v > 1000) GROUP BY 1;

SELECT v + 1 AS v, count(*) FROM (SELECT v FROM m WHERE v < 5 UNION ALL SELECT v FROM m WHERE v < 5) GROUP BY v + 1 HAVING v + 1 > 4;
| 5 | 2 |

-- Null and the empty text are two partitions.
INSERT INTO m (host, ts, v) VALUES (NULL, 1, 1), ('', 2, 2), (NULL, 3, 3);

SELECT v, p FROM (SELECT v, lag(v) OVER (PARTITION BY host ORDER BY ts) AS p FROM m) WHERE v = 3;
methods: PUSHDOWN
| 3 | 1 |

SELECT q, lag(v) OVER (PARTITION BY host ORDER BY ts) FROM (SELECT host, ts, v FROM m WHERE host = 'c') AS q;
| {"host":"c","ts":"1970-01-01T00:00:00Z","v":7} | NULL |

-- So is that of a list, and of columns that a star names.
SELECT list_avg(list(i)), list_aggregate(list(i), 'avg'), avg(COLUMNS(*)) FROM (SELECT to_microseconds(1000000 + (r % 7 = 0)::BIGINT) AS i FROM range(300000) AS t(r));
| P0D PT1S | P0D PT1S | P0D PT1S |

SELECT * FROM (VALUES ('a', INTERVAL '1 second'), ('a', INTERVAL '2 seconds')) AS t(k, i) PIVOT (avg(i) FOR k IN ('a', 'b'));
| P0D PT1.5S | NULL |
