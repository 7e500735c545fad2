-- RANGE … ALIGN: where slots begin, what they hold, and what fills the empty ones.
CREATE TABLE t (k STRING, ts TIMESTAMP(3) TIME INDEX, note STRING, v INT, PRIMARY KEY (k))
PARTITION ON COLUMNS (k) (k < 'm', k >= 'm');

INSERT INTO t VALUES
  ('a', -1, 'early', 1), ('a', 0, 'Zero', 2), ('a', 14999, 'late', 4), ('z', 5000, NULL, 8),
  ('spring', '2024-03-10T04:59:59.999Z', NULL, 1), ('spring', '2024-03-10T05:00:00Z', NULL, 2),
  ('spring', '2024-03-11T03:59:59.999Z', NULL, 4), ('spring', '2024-03-11T04:00:00Z', NULL, 8),
  ('fall', '2024-11-03T04:00:00Z', NULL, 1), ('fall', '2024-11-03T05:30:00Z', NULL, 2),
  ('fall', '2024-11-03T06:30:00Z', NULL, 4), ('fall', '2024-11-04T04:59:59.999Z', NULL, 8),
  ('fall', '2024-11-06T05:00:00Z', NULL, 16), ('old', '1965-07-04T03:59:00Z', NULL, 1);

-- A slot holds its beginning and not its end, also before 1970.
SELECT ts, k, sum(v) RANGE '5s' FROM t WHERE k IN ('a', 'z') ALIGN '5s' ORDER BY k, ts;
| 1969-12-31T23:59:55Z | a | 1 |
| 1970-01-01T00:00:00Z | a | 2 |
| 1970-01-01T00:00:10Z | a | 4 |
| 1970-01-01T00:00:05Z | z | 8 |

SELECT ts, sum(v) RANGE '7s', count(*) FILTER (WHERE v > 1) RANGE '2s' FROM t WHERE k IN ('a', 'z')
ALIGN '5s' BY () ORDER BY ts;
| 1969-12-31T23:59:55Z | 3 | 0 |
| 1970-01-01T00:00:00Z | 10 | 1 |
| 1970-01-01T00:00:05Z | 8 | 1 |
| 1970-01-01T00:00:10Z | 4 | 0 |

-- Behind ALIGN, a name means a column of the result first.
SELECT sum(v) RANGE '5s' AS ts FROM t WHERE k IN ('a', 'z') ALIGN '5s' BY ()
HAVING sum(v) RANGE '5s' > 1 ORDER BY ts DESC;
| 8 |
| 4 |
| 2 |

SELECT sum(v) RANGE '1h' + (SELECT max(v) FROM t) FROM t WHERE k = 'z' ALIGN '1h';
| 24 |

SELECT count(DISTINCT *) RANGE '1h' FROM t WHERE k = 'a' AND v > 1 ALIGN '1h';
| 2 |

-- FILL
SELECT ts, max(note) RANGE '5s' FILL 'n/a|It''s' AS a, max(note) RANGE '5s' FILL prev AS b,
  max(note) RANGE '5s' AS c, max(v) RANGE '5s' FILL LINEAR AS d, max(v) RANGE '5s' FILL -1 AS e,
  bool_or(v > 0) RANGE '5s' FILL false AS f, count(v) RANGE '5s' FILL NULL AS g
FROM t WHERE k = 'a' AND v > 1 ALIGN '5s' FILL 'Prev' ORDER BY ts;
| 1970-01-01T00:00:00Z | Zero | Zero | Zero | 2.0 | 2 | true | 1 |
| 1970-01-01T00:00:05Z | n/a\|It's | Zero | Prev | 3.0 | -1 | false | 0 |
| 1970-01-01T00:00:10Z | late | late | late | 4.0 | 4 | true | 1 |

SELECT max(v) RANGE '5s' FILL next FROM t ALIGN '5s';
error: FILL takes NULL, PREV, LINEAR or a constant, not next

-- Durations
SELECT sum(v) RANGE '1H30m', sum(v) RANGE (INTERVAL (2 * 3) SECOND), sum(v) RANGE 'PT5S',
  sum(v) RANGE (INTERVAL '2s' * 3 - INTERVAL '1s'), sum(v) RANGE (INTERVAL '1M')
FROM t WHERE k = 'z' ALIGN '1D';
| 8 | 8 | NULL | NULL | 8 |

SELECT sum(v) RANGE '2M' FROM t ALIGN '1m';
error: may mean months

SELECT sum(v) RANGE '1m' FROM t ALIGN '1h1M';
error: may mean months

SELECT sum(v) RANGE '1y' FROM t ALIGN '1d';
error: no fixed length

SELECT sum(v) RANGE '-5s' FROM t ALIGN '5s';
error: at least one millisecond

SELECT sum(v) RANGE '5' FROM t ALIGN '5s';
error: take a duration

SELECT sum(v) RANGE (now() - INTERVAL '1 day') FROM t ALIGN '5s';
error: take a duration

-- TO
SELECT ts, sum(v) RANGE '1m' FROM t WHERE k = 'z' ALIGN '1m' TO '1901-01-01T00:00:07+01:00';
| 1969-12-31T23:59:07Z | 8 |

SELECT ts, sum(v) RANGE '1m' FROM t WHERE k = 'z' ALIGN '1m' TO 2000;
| 1970-01-01T00:00:02Z | 8 |

SELECT ts, sum(v) RANGE '1d' FROM t WHERE k = 'z'
ALIGN '1d' TO (TIMESTAMP '2030-01-01 06:00:00' - INTERVAL '1 hour');
| 1969-12-31T05:00:00Z | 8 |

SELECT ts, sum(v) RANGE '1d' FROM t WHERE k = 'z' ALIGN '1d' TO (now() - (now() + INTERVAL '2h'));
| 1969-12-31T22:00:00Z | 8 |

SELECT sum(v) RANGE '1d' FROM t WHERE k = 'z' ALIGN '1d' TO now() BY (k);
| 8 |

SELECT sum(v) RANGE '1d' FROM t ALIGN '1d' TO 'noon';
error: TO takes NOW or a time

-- Days begin at the session's midnight, and have 23 or 25 hours when the clocks change.
SET time_zone = 'America/New_York';

SELECT ts, sum(v) RANGE '1d' FROM t WHERE k IN ('spring', 'old') ALIGN '1d' ORDER BY ts;
| 1965-07-03T04:00:00Z | 1 |
| 2024-03-09T05:00:00Z | 1 |
| 2024-03-10T05:00:00Z | 6 |
| 2024-03-11T04:00:00Z | 8 |

SELECT ts, sum(v) RANGE '1d' FILL 0, sum(v) RANGE '2d' FROM t WHERE k = 'fall' ALIGN '1d' ORDER BY ts;
| 2024-11-02T04:00:00Z | 0 | 15 |
| 2024-11-03T04:00:00Z | 15 | 15 |
| 2024-11-04T05:00:00Z | 0 | NULL |
| 2024-11-05T05:00:00Z | 0 | 16 |
| 2024-11-06T05:00:00Z | 16 | 16 |

-- The hour that the clocks repeat has a slot of its own.
SELECT ts, sum(v) RANGE '1h' FROM t WHERE k = 'fall' AND v < 8 ALIGN '1h' ORDER BY ts;
| 2024-11-03T04:00:00Z | 1 |
| 2024-11-03T05:00:00Z | 2 |
| 2024-11-03T06:00:00Z | 4 |

-- A time without an offset is one of the session's clocks; one with an offset is an instant.
SELECT ts, sum(v) RANGE '1d' FROM t WHERE k = 'spring' ALIGN '1d' TO '2020-01-01 06:00' ORDER BY ts;
| 2024-03-09T11:00:00Z | 3 |
| 2024-03-10T10:00:00Z | 12 |

SELECT ts, sum(v) RANGE '1d' FROM t WHERE k = 'spring' ALIGN '1d' TO '2020-01-01T06:00:00-05:00'
ORDER BY ts;
| 2024-03-09T11:00:00Z | 3 |
| 2024-03-10T11:00:00Z | 12 |

SELECT max(ts) RANGE '5s' FILL '2020-01-01 00:00:00', max(note) RANGE '5s' FILL '2020-01-01'
FROM t WHERE k = 'a' AND v > 1 ALIGN '5s' ORDER BY ts;
| 1970-01-01T00:00:00Z | Zero |
| 2020-01-01T05:00:00Z | 2020-01-01 |
| 1970-01-01T00:00:14.999Z | late |

-- Nepal was 5:30 ahead in 1970, and is 5:45 ahead now.
SET time_zone = 'Asia/Kathmandu';

SELECT ts, sum(v) RANGE '1h' FROM t WHERE k = 'z' OR v = 16 ALIGN '1h' ORDER BY ts;
| 1969-12-31T23:30:00Z | 8 |
| 2024-11-06T04:15:00Z | 16 |

SET time_zone = '-09:30';

SELECT ts, sum(v) RANGE '1d' FROM t WHERE k = 'z' ALIGN '1d';
| 1969-12-31T09:30:00Z | 8 |

-- Nanoseconds are never rounded into the next slot.
CREATE TABLE n (ts TIMESTAMP(9) TIME INDEX, v INT);

INSERT INTO n VALUES (-1, 1), ('2024-07-01T21:59:59.999999999Z', 2), ('2024-07-01T22:00:00Z', 4);

SET time_zone = 'Europe/Paris';

SELECT ts, sum(v) RANGE '1d' FROM n ALIGN '1d' ORDER BY ts;
types: TimestampNanosecond | Int64
| 1969-12-31T23:00:00Z | 1 |
| 2024-06-30T22:00:00Z | 2 |
| 2024-07-01T22:00:00Z | 4 |

SET time_zone = 'UTC';

SELECT ts, sum(v) RANGE '1s' FROM n ALIGN '1s' ORDER BY ts;
| 1969-12-31T23:59:59Z | 1 |
| 2024-07-01T21:59:59Z | 2 |
| 2024-07-01T22:00:00Z | 4 |

SELECT ts, sum(v) RANGE '1s' FROM n WHERE v > 1 ALIGN '1s' TO '2000-01-01 00:00:00.000000001';
| 2024-07-01T21:59:59.000000001Z | 6 |

-- Slots that begin between two values of the time index have a finer unit.
CREATE TABLE s (ts TIMESTAMP(0) TIME INDEX, v INT);

INSERT INTO s VALUES (1, 1), (2, 2);

SELECT ts, sum(v) RANGE '1500ms' FROM s ALIGN '1500ms' ORDER BY ts;
types: TimestampMillisecond | Int64
| 1970-01-01T00:00:00Z | 1 |
| 1970-01-01T00:00:01.500Z | 2 |

SELECT ts, sum(v) RANGE '1m' FROM s ALIGN '1m';
types: TimestampSecond | Int64
| 1970-01-01T00:00:00Z | 3 |

-- Columns of two relations are two keys.
SELECT a.k, b.k, sum(a.v) RANGE '1d' FROM t a JOIN (SELECT k FROM t WHERE v = 16) b ON a.k = 'z'
ALIGN '1d' BY (a.k, b.k);
| z | fall | 8 |

-- The time index and the tags pass through views, common table expressions and joins.
CREATE VIEW renamed AS SELECT k AS host, ts AS at_time, v / 2 AS half FROM t WHERE k IN ('a', 'z');

SELECT at_time, host, sum(half) RANGE '1m' FROM renamed ALIGN '1m' ORDER BY host, at_time;
| 1969-12-31T23:59:00Z | a | 0 |
| 1970-01-01T00:00:00Z | a | 3 |
| 1970-01-01T00:00:00Z | z | 4 |

WITH slots AS (SELECT ts, k, sum(v) RANGE '5s' AS total FROM t WHERE ts >= 0 AND ts < 60000 ALIGN '5s')
SELECT ts, last_value(total) RANGE '10s' / 3 FROM slots ALIGN '10s' BY () ORDER BY ts;
| 1970-01-01T00:00:00Z | 2 |
| 1970-01-01T00:00:10Z | 1 |

SELECT t.ts, t.k, sum(t.v * s.v) RANGE '1m' FROM t JOIN s ON s.v = 2 WHERE t.k = 'z' ALIGN '1m';
| 1970-01-01T00:00:00Z | z | 16 |

SELECT max(v) RANGE '1m' FROM (SELECT v FROM t) x ALIGN '1m';
error: time index

-- A view keeps the midnight of its creator.
SET time_zone = '+05:45';

CREATE VIEW days AS SELECT ts, sum(v) RANGE '1d' AS total FROM t WHERE k = 'z' ALIGN '1d';

SELECT date_format(ts, '%F %T'), hour(ts), sum(v) RANGE '1d' FROM t WHERE k = 'z'
ALIGN '1d' TO (DATE '2020-01-01' + INTERVAL '2 hours');
| 1970-01-01 02:00:00 | 2 | 8 |

SET time_zone = 'UTC';

SELECT * FROM days;
| 1969-12-31T18:15:00Z | 8 |
