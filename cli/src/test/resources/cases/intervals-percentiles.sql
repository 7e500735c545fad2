-- Intervals have percentiles, as in PostgreSQL.
CREATE TABLE t (host STRING PRIMARY KEY, ts TIMESTAMP(9) TIME INDEX);

INSERT INTO t VALUES ('a', '2026-01-01 00:00:00'), ('a', '2026-01-01 00:00:10'), ('a', '2026-01-01 00:00:30'), ('a', '2026-01-03 00:00:30'), ('b', '2026-01-01 00:00:00');

CREATE VIEW gaps AS SELECT host, ts, ts - lag(ts) OVER (PARTITION BY host ORDER BY ts) AS gap FROM t;

SELECT host, (percentile_cont(0.25) WITHIN GROUP (ORDER BY gap))::STRING, quantile_cont(gap, 0.75)::STRING, median(gap)::STRING FROM gaps GROUP BY host;
methods: PUSHDOWN
| a | 00:00:15 | 1 day 00:00:10 | 00:00:20 |
| b | NULL | NULL | NULL |

SELECT (percentile_cont(0.25) WITHIN GROUP (ORDER BY gap DESC))::STRING, (quantile_cont(gap, [0, 0.5]) FILTER (gap > INTERVAL '10 seconds'))::STRING[]::STRING LIKE '%00:00:20%1 day 00:00:10%' FROM gaps;
| 1 day 00:00:10 | true |

SELECT approx_percentile_cont(gap, 0.25)::STRING, (approx_percentile_cont(0.25) WITHIN GROUP (ORDER BY gap))::STRING FROM gaps;
| 00:00:15 | 00:00:15 |

SELECT (quantile_cont(gap, 0.5) OVER (ORDER BY ts ROWS 1 PRECEDING))::STRING FROM gaps WHERE host = 'a' ORDER BY ts;
| NULL |
| 00:00:10 |
| 00:00:15 |
| 1 day 00:00:10 |

SELECT quantile_cont(d, 0.5) = median(d), quantile_cont(-d, 0.5) = median(-d) FROM (VALUES (to_microseconds(2)), (to_microseconds(3))) v(d);
| true | true |

SELECT quantile_cont(d, 0.5)::STRING FROM (VALUES (INTERVAL '1 month'), (INTERVAL '2 days')) v(d);
| 16 days |
