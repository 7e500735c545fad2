-- Times are cut, never rounded up, and keep their nanoseconds.
CREATE TABLE edge (k STRING, ts TIMESTAMP(9) TIME INDEX, v INT, PRIMARY KEY (k))
PARTITION ON COLUMNS (k) (k < 'm', k >= 'm');
INSERT INTO edge VALUES ('a', '1969-12-31T23:59:59.999999999Z', 1), ('z', '2024-02-29T23:59:59.999999999Z', 2);

SELECT ts::TIMESTAMP, ts::TIMESTAMP(3), ts::TIMESTAMP(0), ts::DATE::STRING, ts::TIME::STRING FROM edge ORDER BY v;
| 1969-12-31T23:59:59.999999Z | 1969-12-31T23:59:59.999Z | 1969-12-31T23:59:59Z | 1969-12-31 | 23:59:59.999999 |
| 2024-02-29T23:59:59.999999Z | 2024-02-29T23:59:59.999Z | 2024-02-29T23:59:59Z | 2024-02-29 | 23:59:59.999999 |

SELECT year(ts), extract(second FROM ts), epoch_ms(ts), to_unixtime(ts), date_trunc('day', ts), date_bin('1 hour', ts) FROM edge ORDER BY v;
| 1969 | 59 | -1 | -1 | 1969-12-31T00:00:00Z | 1969-12-31T23:00:00Z |
| 2024 | 59 | 1709251199999 | 1709251199 | 2024-02-29T00:00:00Z | 2024-02-29T23:00:00Z |

SELECT ts + INTERVAL '1 year', date_sub(ts, '1 hour'), date_format(ts, '%T%.9f|%.3f|%.f') FROM edge WHERE v = 2;
| 2025-02-28T23:59:59.999999999Z | 2024-02-29T22:59:59.999999999Z | 23:59:59.999999999\|.999\|.999999999 |

SELECT ts + INTERVAL 1 HOUR + INTERVAL 1 HOUR + INTERVAL 1 HOUR + INTERVAL 1 HOUR + INTERVAL 1 HOUR
  - INTERVAL 1 MINUTE - INTERVAL 1 MINUTE - INTERVAL 1 MINUTE - INTERVAL 1 MINUTE - INTERVAL 1 MINUTE
  + INTERVAL 1 DAY + INTERVAL 1 DAY + INTERVAL 1 DAY + INTERVAL 1 DAY + INTERVAL 1 DAY FROM edge WHERE v = 2;
| 2024-03-06T04:54:59.999999999Z |

SELECT count(*) FROM edge WHERE ts < now() AND ts < '9999-01-01' AND ts > TIMESTAMP '1000-01-01';
| 2 |

SELECT '2024-01-01 00:00:00.9999'::TIMESTAMP(3), s::TIMESTAMP(3), s::TIMESTAMP(9), from_unixtime(1.9), to_timestamp_millis(s)
FROM (SELECT '2024-01-01 02:00:00.999999999+02:00' AS s);
| 2024-01-01T00:00:00.999Z | 2024-01-01T00:00:00.999Z | 2024-01-01T00:00:00.999999999Z | 1970-01-01T00:00:01Z | 2024-01-01T00:00:00.999Z |

SELECT date_bin('1 month', ts, '2020-01-31 12:00'), date_bin('1 year', ts, '2020-07-01') FROM edge WHERE v = 2;
| 2024-02-29T12:00:00Z | 2023-07-01T00:00:00Z |

-- date_trunc and date_bin take a zone. The hour from 02:00 in Berlin comes twice on that day.
SELECT date_trunc('day', t, 'Europe/Berlin'), date_trunc('hour', t, 'Europe/Berlin'), date_bin('1 day', t, '+05:45')
FROM (VALUES (TIMESTAMP '2024-10-27 00:30:00'), ('2024-10-27 01:30:00')) v(t) ORDER BY t;
| 2024-10-26T22:00:00Z | 2024-10-27T00:00:00Z | 2024-10-26T18:15:00Z |
| 2024-10-26T22:00:00Z | 2024-10-27T01:00:00Z | 2024-10-26T18:15:00Z |

SELECT date_trunc('day', ts, 'Mars/Base') FROM edge;
error: unknown time zone 'Mars/Base'

CREATE VIEW leap AS SELECT v, hour(ts) AS h FROM edge WHERE ts >= '2024-02-29 23:00:00';

-- Text, days, parts of a time and the calendar go by the session's zone.
SET time_zone = 'America/New_York';

SELECT v, h FROM leap;
| 2 | 23 |

SELECT hour(ts), extract(day FROM ts), ts::DATE::STRING, ts::STRING, date_format(ts, '%R %z %:z %s'), to_char(ts, 'HH24:MI') FROM edge WHERE v = 2;
| 18 | 29 | 2024-02-29 | 2024-02-29 18:59:59.999999999 | 18:59 -0500 -05:00 1709251199 | 18:59 |

SELECT date_trunc('day', ts), ts::STRING::TIMESTAMP(9) = ts FROM edge WHERE v = 2;
| 2024-02-29T00:00:00Z | true |

SELECT DATE '2024-03-10'::TIMESTAMP, TIMESTAMPTZ '2024-3-10 0:00:00'::TIMESTAMP, make_timestamp(2024, 3, 10, 0, 0, 0),
  strptime('10.3.2024', '%d.%m.%Y'), DATE '2024-03-10' + TIME '00:00', date_trunc('week', DATE '2024-03-10') + INTERVAL '6 days';
| 2024-03-10T05:00:00Z | 2024-03-10T05:00:00Z | 2024-03-10T05:00:00Z | 2024-03-10T05:00:00Z | 2024-03-10T05:00:00Z | 2024-03-10T05:00:00Z |

SELECT t + INTERVAL '1 day', t + INTERVAL '24 hours', t - INTERVAL '1 month', date_diff('day', t, '2024-03-10 23:00'), date_diff('hour', t, '2024-03-11')
FROM (SELECT TIMESTAMP '2024-03-10' AS t);
| 2024-03-11T04:00:00Z | 2024-03-11T05:00:00Z | 2024-02-10T05:00:00Z | 0 | 23 |

SELECT v FROM edge WHERE ts >= DATE '2024-02-29' AND ts < DATE '2024-02-29' + 1 AND ts > (SELECT DATE '2024-02-29' + INTERVAL '18 hours');
| 2 |

SELECT t FROM (SELECT DATE '2024-03-10' AS t UNION SELECT TIMESTAMP '2024-03-10');
| 2024-03-10T05:00:00Z |

SELECT TIMESTAMP '2024-03-10' IN (SELECT * FROM (VALUES (DATE '2024-03-10'))), TIMESTAMP '2024-03-10' = s FROM (SELECT '2024-03-10' AS s);
| true | true |

SELECT hour(t) FROM (SELECT '2024-03-10 07:00' AS t UNION ALL SELECT ts FROM edge WHERE v = 2) ORDER BY t;
| 18 |
| 7 |

SELECT 'never' AS t UNION ALL SELECT ts FROM edge WHERE v = 2;
| never |
| 2024-02-29 18:59:59.999999999 |

SELECT generate_series FROM generate_series(DATE '2024-03-10', DATE '2024-03-11', INTERVAL 1 DAY);
| 2024-03-10T05:00:00Z |
| 2024-03-11T04:00:00Z |

SELECT hour(ts::TIMESTAMPTZ AT TIME ZONE 'Asia/Tokyo'), hour(ts AT TIME ZONE 'UTC' AT TIME ZONE 'Asia/Tokyo') FROM edge WHERE v = 2;
| 8 | 8 |

SELECT to_timestamp('10.03.2024 00:00', '%F', '%d.%m.%Y %R'), to_timestamp_nanos('2024-03-10 00:00:00.000000001', '%F %T%.f'),
  to_timestamp_millis('2024-03-10T00:00:00+01:00', '%FT%T%.f%:z'), from_unixtime(5, 'Asia/Tokyo');
| 2024-03-10T05:00:00Z | 2024-03-10T05:00:00.000000001Z | 2024-03-09T23:00:00Z | 1970-01-01T00:00:05Z |

SELECT to_timestamp('noon', '%F');
error: Could not parse string "noon"

SELECT date_format(t, '%+') FROM (VALUES (TIMESTAMP '2024-07-01 10:00:00.5'), ('2024-07-01 10:00:00'), ('2024-07-01 10:00:00.0001')) v(t);
| 2024-07-01T10:00:00.500-04:00 |
| 2024-07-01T10:00:00-04:00 |
| 2024-07-01T10:00:00.000100-04:00 |

SELECT current_date = now()::DATE, today() = current_date;
| true | true |

DELETE FROM edge WHERE ts::DATE = '2024-03-01';
affected: 0

-- Replies count a time in its unit, so the unit of an average must stay.
SELECT typeof(avg(ts::TIMESTAMP(3))) = typeof(min(ts::TIMESTAMP)), typeof(avg(ts::DATE)) = typeof(min(ts::TIMESTAMP)) FROM edge;
| true | true |
