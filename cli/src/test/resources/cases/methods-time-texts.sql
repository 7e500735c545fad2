-- Texts of times, and times that were moved, are grouped by spans instead of by each time.
CREATE TABLE t (host STRING PRIMARY KEY, ts TIMESTAMP(9) TIME INDEX, v INT) PARTITION ON COLUMNS (host) (host < 'm', host >= 'm');

INSERT INTO t VALUES ('a', '1969-12-31 23:59:59.999999999', 1), ('a', '1970-01-01 00:00:00', 2), ('a', '2025-03-30 00:59:59.999999999', 4), ('a', '2025-03-30 01:00:00', 8),
('Z', '2025-03-30 05:59:59.999999999', 16), ('Z', '2025-03-30 06:00:00', 32), ('n', '2025-03-30 18:14:59.999999999', 64), ('n', '2025-03-30 18:15:00', 128);

ADMIN flush_table('t');

SELECT to_char(ts, 'YYYY-MM-DD HH24'), sum(v) FROM t GROUP BY 1 ORDER BY 1;
methods: PUSHDOWN
| 1969-12-31 23 | 1 |
| 1970-01-01 00 | 2 |
| 2025-03-30 00 | 4 |
| 2025-03-30 01 | 8 |
| 2025-03-30 05 | 16 |
| 2025-03-30 06 | 32 |
| 2025-03-30 18 | 192 |

SELECT strftime(ts, '%Y %H:%M:%S'), sum(v) FROM t WHERE v < 16 GROUP BY 1 ORDER BY 1;
methods: PUSHDOWN
| 1969 23:59:59 | 1 |
| 1970 00:00:00 | 2 |
| 2025 00:59:59 | 4 |
| 2025 01:00:00 | 8 |

SELECT to_char(ts, 'SS.FF9'), sum(v) FROM t GROUP BY 1 ORDER BY 1;
methods: PUSHDOWN
| 00.000000000 | 170 |
| 59.999999999 | 85 |

SELECT (ts - INTERVAL '6 hours')::DATE, sum(v) FROM t GROUP BY 1 ORDER BY 1;
methods: PUSHDOWN
| 1969-12-31 | 3 |
| 2025-03-29 | 28 |
| 2025-03-30 | 224 |

SELECT (ts AT TIME ZONE 'UTC' AT TIME ZONE 'Asia/Kathmandu')::DATE, sum(v) FROM t GROUP BY 1 ORDER BY 1;
methods: PUSHDOWN
| 1970-01-01 | 3 |
| 2025-03-30 | 124 |
| 2025-03-31 | 128 |

EXPLAIN SELECT to_char(ts, 'Dy'), sum(v) FROM t GROUP BY 1;
contains: groups by isodow(ts, 'Z')

EXPLAIN SELECT strftime(ts, '%Y %H'), sum(v) FROM t GROUP BY 1;
contains: groups by hour(ts, 'Z'), year_start(ts, 'Z')

EXPLAIN SELECT strftime(ts, '%Y-%m-%d %H'), sum(v) FROM t GROUP BY 1;
contains: spans of 1h

EXPLAIN SELECT to_char(ts, 'DDth'), sum(v) FROM t GROUP BY 1;
contains: spans of 24h

EXPLAIN SELECT (ts - INTERVAL '6 hours')::DATE, sum(v) FROM t GROUP BY 1;
contains: groups by date(ts, '-06:00')

EXPLAIN SELECT hour(ts AT TIME ZONE 'Europe/Berlin'), sum(v) FROM t GROUP BY 1;
contains: spans of 15m

-- A function of tags that the scan does not compute makes partitions for the first rows.
SELECT host, v FROM t ORDER BY lower(host) DESC, ts DESC LIMIT 3;
methods: PUSHDOWN
| Z | 32 |
| Z | 16 |
| n | 128 |

EXPLAIN SELECT host, v FROM t ORDER BY lower(host) DESC, ts DESC LIMIT 3;
contains: the first 3 rows by ts DESC for each host

SET time_zone = 'Europe/Berlin';

SELECT to_char(ts, 'DD HH24 TZ'), sum(v) FROM t WHERE v > 2 GROUP BY 1 ORDER BY 1;
methods: PUSHDOWN
| 30 01 CET | 4 |
| 30 03 CEST | 8 |
| 30 07 CEST | 16 |
| 30 08 CEST | 32 |
| 30 20 CEST | 192 |

SELECT to_char(ts + INTERVAL '225 minutes', 'DD'), sum(v) FROM t WHERE v > 2 GROUP BY 1 ORDER BY 1;
methods: PUSHDOWN
| 30 | 124 |
| 31 | 128 |
