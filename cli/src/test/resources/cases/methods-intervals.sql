-- A LIMIT by time reads one interval after the other. Row i has second i / 50; the last third is in memory.
CREATE TABLE t (host STRING PRIMARY KEY, ts TIMESTAMP(9) TIME INDEX, n BIGINT, msg STRING) PARTITION ON COLUMNS (host) (host < 'h3', host >= 'h3');

INSERT INTO t SELECT 'h' || (i % 50), to_timestamp(i / 50 - 1000), i, CASE WHEN i % 30000 = 7 THEN 'Disk FULL' ELSE 'ok' END FROM range(100000) AS r(i);

ADMIN flush_table('t');

INSERT INTO t SELECT 'h' || (i % 50), to_timestamp(i / 50 - 1000), i, CASE WHEN i % 30000 = 7 THEN 'Disk FULL' ELSE 'ok' END FROM range(100000, 150000) AS r(i);

SELECT n FROM t WHERE trim(msg) ILIKE '%full%' ORDER BY ts DESC LIMIT 4;
methods: INTERVALS
| 120007 |
| 90007 |
| 60007 |
| 30007 |

SELECT ts AS moment, host, upper(msg) FROM t WHERE trim(msg) ~ 'FULL$' ORDER BY 1 LIMIT 9 OFFSET 3;
methods: INTERVALS
| 1970-01-01T00:13:20Z | h7 | DISK FULL |
| 1970-01-01T00:23:20Z | h7 | DISK FULL |

SELECT * FROM t WHERE trim(msg) ILIKE '%nothing%' ORDER BY ts DESC LIMIT 4;
methods: INTERVALS
columns: host | ts | n | msg

-- The rows of a large OFFSET are counted, without deleted ones and with one version of each.
DELETE FROM t WHERE n IN (5, 6);

INSERT INTO t SELECT host, ts, n, 'again' FROM t WHERE n BETWEEN 1000 AND 2000;

SELECT n FROM t ORDER BY ts, n LIMIT 2 OFFSET 140000;
methods: INTERVALS
| 140002 |
| 140003 |

SELECT ts FROM t ORDER BY ts DESC LIMIT 2 OFFSET 99999;
methods: INTERVALS
| 1970-01-01T00:00:00Z |
| 1969-12-31T23:59:59Z |

SELECT n FROM t ORDER BY ts DESC LIMIT 2 OFFSET 149998;
methods: INTERVALS

-- Through a view, with conditions on the time on both sides of it.
CREATE VIEW recent AS SELECT ts AS moment, n * 2 AS twice, lower(trim(msg)) AS text FROM t WHERE ts < '1970-01-01T00:20:00Z';

SELECT twice FROM recent WHERE text LIKE 'disk%' AND moment > '1969-12-31T23:50:00Z' ORDER BY moment DESC LIMIT 5;
methods: INTERVALS
| 180014 |
| 120014 |
| 60014 |

-- An alias hides the time index, and windows and DISTINCT see all times.
SELECT -n AS ts FROM t WHERE trim(msg) ILIKE '%full%' ORDER BY ts DESC LIMIT 2;
| -7 |
| -30007 |

SELECT n, count(*) OVER () FROM t WHERE trim(msg) ILIKE '%full%' ORDER BY ts DESC LIMIT 1;
| 120007 | 5 |

SELECT DISTINCT ON (host) n FROM t WHERE trim(msg) ILIKE '%full%' ORDER BY ts DESC LIMIT 2;
| 120007 |

SELECT n FROM t WHERE trim(msg) ILIKE '%full%' AND n <= (SELECT min(n) + 10 FROM t) ORDER BY ts DESC LIMIT 2;
| 7 |

-- A logical table, in milliseconds.
CREATE TABLE physical (ts TIMESTAMP TIME INDEX, v DOUBLE) ENGINE = metric WITH (physical_metric_table = '');

CREATE TABLE m (ts TIMESTAMP TIME INDEX, v DOUBLE, job STRING PRIMARY KEY) ENGINE = metric WITH (on_physical_table = 'physical');

INSERT INTO m (ts, v, job) SELECT i / 2, i, 'j' || (i % 2) FROM range(90000) AS r(i);

SELECT v, job FROM m WHERE v::VARCHAR ~ '^(3|80001)[.]' ORDER BY ts DESC LIMIT 3;
methods: INTERVALS
| 80001.0 | j1 |
| 3.0 | j1 |

-- Older files are not opened.
CREATE TABLE days (ts TIMESTAMP(0) TIME INDEX, msg STRING);

INSERT INTO days SELECT to_timestamp(i * 86400 * 30), 'old' FROM range(3) AS r(i);

INSERT INTO days SELECT to_timestamp(86400 * 300 + i), 'm' || i FROM range(7000) AS r(i);

ADMIN flush_table('days');

SELECT msg FROM days WHERE trim(msg) ILIKE 'M1_' ORDER BY ts DESC LIMIT 1;
methods: INTERVALS
| m19 |

EXPLAIN ANALYZE SELECT msg FROM days WHERE trim(msg) ILIKE 'M1_' ORDER BY ts DESC LIMIT 1;
contains: | DATANODE | 1 | 3 | 7000 | 3 |

-- Groups by buckets of time. Each is whole, and totals or what DISTINCT hides need all times.
SELECT date_trunc('minute', ts) AS ts, count(*), sum(n + 1) FROM t GROUP BY 1 ORDER BY ts DESC LIMIT 2;
methods: INTERVALS
| 1970-01-01T00:33:00Z | 1000 | 149500500 |
| 1970-01-01T00:32:00Z | 3000 | 442501500 |

SELECT date_trunc('minute', ts) AS m, count(n + 1) FROM t GROUP BY ROLLUP (m) ORDER BY m DESC NULLS FIRST LIMIT 1;
| NULL | 149998 |

SELECT DISTINCT host FROM t WHERE trim(msg) ILIKE '%full%' ORDER BY ts DESC LIMIT 3;
| h7 |

WITH a AS (SELECT ts, lower(trim(msg)) AS text, n FROM t), b AS (SELECT * FROM a WHERE text LIKE 'disk%')
SELECT epoch_ms(ts) AS time, n FROM b ORDER BY time DESC LIMIT 2;
methods: INTERVALS
| 1400000 | 120007 |
| 800000 | 90007 |

-- When something happened last or first.
SELECT max(ts), epoch(max(ts)) FROM t WHERE n + 1 = 8;
methods: INTERVALS
| 1969-12-31T23:43:20Z | -1000.0 |

CREATE TABLE bursts (ts TIMESTAMP TIME INDEX, msg STRING);

INSERT INTO bursts SELECT i + i / 5000 * 86400000, 'm' || i FROM range(15000) AS r(i);

SELECT max(ts) FROM bursts WHERE trim(msg) ILIKE 'M700_';
methods: INTERVALS
| 1970-01-02T00:00:07.009Z |

SELECT min(ts) FROM bursts WHERE trim(msg) ILIKE 'M1400_';
methods: INTERVALS
| 1970-01-03T00:00:14Z |

SELECT max(ts) FROM bursts WHERE trim(msg) ILIKE 'nothing';
methods: INTERVALS
| NULL |

SELECT max(ts), count(*) FROM bursts WHERE trim(msg) ILIKE 'M%77';
| 1970-01-03T00:00:14.977Z | 150 |

SELECT max(ts) FILTER (WHERE msg = 'm77') FROM bursts WHERE trim(msg) ILIKE 'M%77';
| 1970-01-01T00:00:00.077Z |

SELECT max(ts) FROM bursts WHERE trim(msg) ILIKE 'M%77' LIMIT 0;

SELECT EXISTS (SELECT * FROM t WHERE n + 1 > 7), NOT EXISTS (SELECT 1 FROM t WHERE n + 1 < 0);
methods: PUSHDOWN
| true | true |

EXPLAIN SELECT EXISTS (SELECT * FROM t WHERE n + 1 > 7);
contains: first 1

-- A statement that writes reads all times at once, or it would find its own rows.
CREATE TABLE own (ts TIMESTAMP TIME INDEX, msg STRING);

INSERT INTO own SELECT i + i / 30000 * 86400000, 'm' FROM range(40000) AS r(i);

INSERT INTO own SELECT ts + INTERVAL '1 hour', msg FROM own WHERE trim(msg) ILIKE 'M' ORDER BY ts LIMIT 1000000;
affected: 40000

-- Tools for charts wrap a statement. What does more than choose columns needs all of its rows.
SELECT m + 1 FROM (SELECT * FROM (SELECT n FROM t WHERE trim(msg) ILIKE '%full%' ORDER BY ts DESC LIMIT 4 OFFSET 1) AS a(m)) AS b LIMIT 3;
methods: INTERVALS
| 90008 |
| 60008 |
| 30008 |

SELECT count(*) FROM (SELECT n FROM t WHERE trim(msg) ILIKE '%full%' ORDER BY ts DESC LIMIT 9);
| 5 |

SELECT * FROM (SELECT n FROM t WHERE trim(msg) ILIKE '%full%' ORDER BY ts DESC LIMIT 5) LIMIT 1 OFFSET 4;
| 7 |

SELECT * FROM (SELECT n FROM t WHERE trim(msg) ILIKE '%full%' ORDER BY ts DESC LIMIT 5) WHERE n < 9;
| 7 |

-- A key that can be null lies in no interval.
CREATE TABLE shifts (ts TIMESTAMP TIME INDEX, n BIGINT, began TIMESTAMP);

INSERT INTO shifts SELECT i + i / 5000 * 86400000, i, CASE WHEN i <> 7 THEN TIMESTAMP '1970-01-01' END FROM range(15000) AS r(i);

SELECT n FROM shifts WHERE n::VARCHAR ~ '^(7|14999)$' ORDER BY date_bin('1 second', ts, began) DESC NULLS FIRST LIMIT 3;
| 7 |
| 14999 |

SELECT n FROM shifts WHERE n::VARCHAR ~ '^(7|14999)$' ORDER BY date_bin('1 second', ts, TRY_CAST('x' AS TIMESTAMP)) DESC, n LIMIT 3;
| 7 |
| 14999 |

SELECT n FROM shifts WHERE n::VARCHAR ~ '^(7|14999)$' ORDER BY date_bin('1 second', ts, TIMESTAMP '1970-01-01') DESC LIMIT 3;
methods: INTERVALS
| 14999 |
| 7 |

SET time_zone = 'Europe/Berlin';

SELECT n FROM shifts WHERE n::VARCHAR ~ '^(7|14999)$' ORDER BY date_trunc('day', ts + INTERVAL 5 MINUTE) DESC LIMIT 3;
methods: INTERVALS
| 14999 |
| 7 |
