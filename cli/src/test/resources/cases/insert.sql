-- What a value means in the column that it is stored in.
CREATE TABLE t (k STRING PRIMARY KEY, ts TIMESTAMP(3) TIME INDEX, ns TIMESTAMP(9), s TIMESTAMP(0), d DATE,
  i INT, u BIGINT UNSIGNED, f DOUBLE, b BOOLEAN);

-- Numbers as text.
INSERT INTO t (k, ts, i, u, f, b) VALUES
  ('text', '1000', ' -7 ', '18446744073709551615', '1.5e1', 'true'), ('text', '2000', '7.0', '1e3', '3', '0');

SELECT ts, i, u, f, b FROM t WHERE k = 'text' ORDER BY ts;
| 1970-01-01T00:00:01Z | -7 | 18446744073709551615 | 15.0 | true |
| 1970-01-01T00:00:02Z | 7 | 1000 | 3.0 | false |

INSERT INTO t (k, ts, i) VALUES ('no', 1, '7.5');
error: '7.5' is not a Int32

INSERT INTO t (k, ts, i) VALUES ('no', 1, '7' || '.5');
error: '7.5' is not a Int32

INSERT INTO t (k, ts, i) SELECT 'no', 1, '1e-99999999';
error: is not a Int32

INSERT INTO t (k, ts, i) VALUES ('no', 1, '');
error: '' is not a Int32

INSERT INTO t (k, ts, i) VALUES ('no', 1, '2147483648');
error: it must be from

INSERT INTO t (k, ts, f) VALUES ('no', 1, '1,5');
error: '1,5' is not a Float64

INSERT INTO t (k, ts) SELECT 'no', '1000.5';
error: '1000.5' is not a TimestampMillisecond

INSERT INTO t (k, ts) VALUES ('no', '10/03/25');
error: is not a TimestampMillisecond

-- Times are cut towards the past, and keep their nanoseconds.
INSERT INTO t (k, ts, ns, s, d) VALUES
  ('cut', '1969-12-31 23:59:59.9999', '1969-12-31 23:59:59.9999999999', '1969-12-31 23:59:59.9', '1969-12-31 23:59:59.9'),
  ('cut', '2025-01-01 23:59:59.9999', '2025-01-01 23:59:59.999999999', '2025-01-01 23:59:59.9', '2025-01-01 23:59:59.9');

INSERT INTO t (k, ts, ns, s, d) SELECT 'copy', ns, ns, ns, ns FROM t WHERE k = 'cut';

SELECT k, ts, ns, s, d::VARCHAR FROM t WHERE k IN ('cut', 'copy');
| cut | 1969-12-31T23:59:59.999Z | 1969-12-31T23:59:59.999999999Z | 1969-12-31T23:59:59Z | 1969-12-31 |
| copy | 1969-12-31T23:59:59.999Z | 1969-12-31T23:59:59.999999999Z | 1969-12-31T23:59:59Z | 1969-12-31 |
| cut | 2025-01-01T23:59:59.999Z | 2025-01-01T23:59:59.999999999Z | 2025-01-01T23:59:59Z | 2025-01-01 |
| copy | 2025-01-01T23:59:59.999Z | 2025-01-01T23:59:59.999999999Z | 2025-01-01T23:59:59Z | 2025-01-01 |

-- Text without a zone and dates go by the session's zone, and a time has its day there.
SET time_zone = '+05:45';

INSERT INTO t (k, ts, ns, s, d) VALUES
  ('zone', '2025/3/10 0:00', DATE '2025-03-10', '2025-03-10 00:00:00 Europe/Berlin', '2025-03-09T18:15:00Z');

INSERT INTO t (k, ts, ns, s, d) SELECT 'select', d, '2025-03-10 00:00:00.000000001', d::VARCHAR, ts FROM t WHERE k = 'zone';

INSERT INTO t (k, ts, d) VALUES ('driver', 0, '2025-03-10 +14');

SELECT k, ts, ns, s, d::VARCHAR FROM t WHERE k IN ('zone', 'select', 'driver');
| zone | 2025-03-09T18:15:00Z | 2025-03-09T18:15:00Z | 2025-03-09T23:00:00Z | 2025-03-10 |
| select | 2025-03-09T18:15:00Z | 2025-03-09T18:15:00.000000001Z | 2025-03-09T18:15:00Z | 2025-03-10 |
| driver | 1970-01-01T00:00:00Z | NULL | NULL | 2025-03-10 |

INSERT INTO t (k, ts, ns, s, d) VALUES
  ('computed', TIMESTAMP '2025-03-01' + INTERVAL '1 month', date_add('2025-03-10 00:00:00.999999999'::TIMESTAMP_NS, '1 hour'),
   DATE '2025-03-09' + 1, TIMESTAMP '2025-03-10 00:30' + INTERVAL '1 minute');

SELECT ts, ns, s, d::VARCHAR FROM t WHERE k = 'computed';
| 2025-03-31T18:15:00Z | 2025-03-09T19:15:00.999999999Z | 2025-03-09T18:15:00Z | 2025-03-10 |

-- Defaults and bounds of partitions keep the zone of their creator, who may set it in the same request.
SELECT 1; SET time_zone = '+14:00'; CREATE TABLE defaults (since TIMESTAMP(0) PRIMARY KEY DEFAULT '2025-01-01 14:00:00.9',
  ts TIMESTAMP(3) TIME INDEX DEFAULT now(), east DATE DEFAULT now(), n INT DEFAULT '5')
PARTITION ON COLUMNS (since) (since < '2025-01-01 14:00', since >= '2025-01-01 14:00');

SET time_zone = '-12:00';

ALTER TABLE defaults ADD COLUMN west DATE DEFAULT current_date,
  ADD COLUMN added TIMESTAMP DEFAULT '2025-01-01', ADD COLUMN given DATE;

SET time_zone = 'UTC';

INSERT INTO defaults (n) VALUES (DEFAULT);

SELECT since, n, added, east = (ts + INTERVAL 14 HOUR)::DATE, west = (ts - INTERVAL 12 HOUR)::DATE FROM defaults;
| 2025-01-01T00:00:00Z | 5 | 2025-01-01T12:00:00Z | true | true |

ALTER TABLE defaults MODIFY COLUMN west SET DEFAULT now(), MODIFY COLUMN given SET DEFAULT now() AT TIME ZONE 'Asia/Tokyo';

SHOW CREATE TABLE defaults;
contains: DEFAULT '2025-01-01 00:00:00+0000'
contains: "east" DATE NULL DEFAULT current_timestamp() AT TIME ZONE '+14:00',
contains: "west" DATE NULL DEFAULT current_timestamp(),
contains: "given" DATE NULL DEFAULT current_timestamp() AT TIME ZONE 'Asia/Tokyo',
contains: since < 1735689600
