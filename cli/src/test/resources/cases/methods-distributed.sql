-- Datanodes that share a query give what one DuckDB gives over all rows.
CREATE TABLE t (k STRING, g STRING, ts TIMESTAMP(9) TIME INDEX, v INT, d DOUBLE, s STRING, PRIMARY KEY (k, g))
PARTITION ON COLUMNS (k) (k < 'h', k >= 'h' AND k < 'p', k >= 'p');

INSERT INTO t VALUES
  ('z', 'x', '2025-03-30T00:59:59.999999998Z', 1, 1.5, 'first'),
  ('a', 'x', '2025-03-30T00:59:59.999999999Z', 2, 2.5, 'b'),
  ('m', 'y', '2025-03-30T01:00:00Z', 4, NULL, 'c');

ADMIN flush_table('t');

INSERT INTO t VALUES
  ('a', 'y', '2025-03-30T21:59:59.999999999Z', 8, 4, 'd'),
  ('z', 'y', '2025-03-30T22:00:00Z', 16, 8, 'e'),
  ('m', 'x', '2025-03-30T22:00:00.000000001Z', NULL, 9, 'last');

SELECT first_value(s), last_value(s), first_value(v), last_value(v) FROM t;
methods: DISTRIBUTED FRONTEND
| first | last | 1 | NULL |

SELECT g, first_value(d), last_value(d), first_value(ts) FROM t GROUP BY g;
methods: DISTRIBUTED FRONTEND
| x | 1.5 | 9.0 | 2025-03-30T00:59:59.999999998Z |
| y | NULL | 8.0 | 2025-03-30T01:00:00Z |

SELECT k, last_value(v ORDER BY d) FROM t WHERE d IS NOT NULL GROUP BY k;
methods: DISTRIBUTED
| a | 8 |
| m | NULL |
| z | 16 |

SELECT arg_min(v, ts), arg_max(v, ts) FROM t;
methods: AGGREGATES DISTRIBUTED
| 1 | 16 |

-- The parts are added before they are divided.
SELECT sum(v) / count(v), sum(v) / 2, avg(v), sum(coalesce(v, 0) / 3) FROM t;
methods: DISTRIBUTED
| 6 | 15 | 6.2 | 8 |

SELECT g, sum(v) FILTER (WHERE d > 2) AS n FROM t GROUP BY g HAVING max(ts) > '2025-03-30T22:00:00Z';
methods: DISTRIBUTED
| x | 2 |

SELECT date_bin('1 hour', ts) AS w, sum(v + 0) FROM t GROUP BY w ORDER BY w DESC LIMIT 3;
methods: DISTRIBUTED
| 2025-03-30T22:00:00Z | 16 |
| 2025-03-30T21:00:00Z | 8 |
| 2025-03-30T01:00:00Z | 4 |

SELECT DISTINCT v / 8 AS q FROM t WHERE v > 0 ORDER BY q DESC LIMIT 2 OFFSET 1;
methods: DISTRIBUTED
| 1 |
| 0 |

SELECT count(DISTINCT g), median(d) FROM t;
| 2 | 4.0 |

-- Datanodes compute in the zone of the session. This day has 23 hours in Berlin.
SET time_zone = 'Europe/Berlin';

SELECT ts::DATE AS day, count(*), max(hour(ts)) FROM t GROUP BY day;
methods: DISTRIBUTED
| 2025-03-30 | 4 | 23 |
| 2025-03-31 | 2 | 0 |

SELECT date_trunc('day', ts, 'Europe/Berlin') AS day, last_value(s) FROM t GROUP BY 1;
methods: DISTRIBUTED
| 2025-03-29T23:00:00Z | d |
| 2025-03-30T22:00:00Z | last |

SELECT ts - INTERVAL '1 day', date_format(ts, '%T%.9f') FROM t WHERE v IN (2, 4) ORDER BY ts;
methods: DISTRIBUTED
| 2025-03-29T00:59:59.999999999Z | 01:59:59.999999999 |
| 2025-03-29T02:00:00Z | 03:00:00.000000000 |

-- A constant is no key.
SELECT 'none', count(*) FROM t WHERE v > 99 GROUP BY ALL;
methods: DISTRIBUTED
| none | 0 |

-- Arrow would change these on their way to the frontend.
SELECT max(v::TINYINT::BIT)::STRING FROM t;
| 00010000 |

SELECT max(to_hours(v * 1000000))::STRING FROM t;
| 16000000:00:00 |

CREATE VIEW late AS SELECT * FROM t WHERE v > 1;

WITH means AS (SELECT g, round(geomean(v), 6) AS mean, wavg(d, v) AS w FROM late GROUP BY g)
SELECT g, mean FROM means WHERE w > (SELECT min(w) FROM means);
methods: DISTRIBUTED
| y | 8.0 |

-- Without a column or an aggregate, it does not group.
SELECT 1 FROM t WHERE v > 2 GROUP BY ALL;
| 1 |
| 1 |
| 1 |
