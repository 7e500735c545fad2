-- Groups with few rows of each series: by short spans of time, and by several fields. Each query over
-- the table must equal the same over the view that has filled it. Half of the hosts have irregular times.
CREATE VIEW source AS
SELECT 'h' || h AS host, 'dc' || (h % 3) AS dc,
  TIMESTAMP '1969-12-31 23:00:00' + to_milliseconds(i * 4000 + (h % 2) * ((i * h * 7919) % 3999)) AS ts,
  CASE WHEN (i + h) % 53 > 0 THEN (i * 31 + h * 17) % 100 END AS n,
  CASE (i + h) % 41 WHEN 0 THEN NULL WHEN 1 THEN 'NaN'::DOUBLE WHEN 2 THEN '-0.0'::DOUBLE
    ELSE ((i * h) % 7 - 3)::DOUBLE / 4 END AS d,
  ((i * 12 + h) * 0.37)::DOUBLE AS wide
FROM range(12) hosts(h), range(1800) ticks(i);

CREATE TABLE t (host STRING, dc STRING, ts TIMESTAMP TIME INDEX, n BIGINT, d DOUBLE, wide DOUBLE, PRIMARY KEY (host, dc));

INSERT INTO t SELECT * FROM source WHERE ts < '1970-01-01 00:40:00';

ADMIN flush_table('t');

INSERT INTO t SELECT * FROM source WHERE ts >= '1970-01-01 00:40:00';

SELECT count(*) > 0, count(*) FILTER (copies <> 2) FROM (SELECT *, count(*) AS copies FROM (
  SELECT ts, dc, count(*), max(n + 1) FROM t GROUP BY ALL UNION ALL
  SELECT ts, dc, count(*), max(n + 1) FROM source GROUP BY ALL) GROUP BY ALL);
methods: PUSHDOWN
| true | 0 |

SELECT count(*) > 0, count(*) FILTER (copies <> 2) FROM (SELECT *, count(*) AS copies FROM (
  SELECT date_bin('10 seconds', ts), dc, sum(n + 1) FROM t WHERE n > 60 GROUP BY ALL UNION ALL
  SELECT date_bin('10 seconds', ts), dc, sum(n + 1) FROM source WHERE n > 60 GROUP BY ALL) GROUP BY ALL);
methods: PUSHDOWN
| true | 0 |

SELECT count(*) > 0, count(*) FILTER (copies <> 2) FROM (SELECT *, count(*) AS copies FROM (
  SELECT date_trunc('minute', ts), dc, n % 5, count(*) FROM t GROUP BY ALL UNION ALL
  SELECT date_trunc('minute', ts), dc, n % 5, count(*) FROM source GROUP BY ALL) GROUP BY ALL);
methods: PUSHDOWN
| true | 0 |

SELECT count(*) > 0, count(*) FILTER (copies <> 2) FROM (SELECT *, count(*) AS copies FROM (
  SELECT date_trunc('minute', ts), d::VARCHAR, n > 50, count(*) FROM t WHERE n <> 7 GROUP BY ALL UNION ALL
  SELECT date_trunc('minute', ts), d::VARCHAR, n > 50, count(*) FROM source WHERE n <> 7 GROUP BY ALL) GROUP BY ALL);
methods: PUSHDOWN
| true | 0 |

SELECT count(*) > 0, count(*) FILTER (copies <> 2) FROM (SELECT *, count(*) AS copies FROM (
  SELECT d::VARCHAR, floor(wide / 500), floor(n * 0.1::DOUBLE), count(*) FROM t GROUP BY ALL UNION ALL
  SELECT d::VARCHAR, floor(wide / 500), floor(n * 0.1::DOUBLE), count(*) FROM source GROUP BY ALL) GROUP BY ALL);
methods: PUSHDOWN
| true | 0 |

-- More doubles than get a number.
SELECT count(*) > 0, count(*) FILTER (copies <> 2) FROM (SELECT *, count(*) AS copies FROM (
  SELECT date_trunc('minute', ts), wide, d::VARCHAR, count(*) FROM t GROUP BY ALL UNION ALL
  SELECT date_trunc('minute', ts), wide, d::VARCHAR, count(*) FROM source GROUP BY ALL) GROUP BY ALL);
methods: PUSHDOWN
| true | 0 |

-- Most spans have no row that passes.
SELECT date_bin('10 seconds', ts) AS span, count(*), sum(n), max(wide) FROM t WHERE n = 99 GROUP BY span ORDER BY span LIMIT 4;
methods: AGGREGATES
| 1969-12-31T23:00:00Z | 1 | 99 | 5.92 |
| 1969-12-31T23:00:30Z | 1 | 99 | 36.63 |
| 1969-12-31T23:01:00Z | 1 | 99 | 67.34 |
| 1969-12-31T23:01:30Z | 1 | 99 | 98.05 |
