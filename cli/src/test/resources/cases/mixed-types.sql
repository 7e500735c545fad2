-- The elements of a list meet other values as they would outside of it.
CREATE TABLE marks (ts TIMESTAMP(9) TIME INDEX, n INT, s STRING, d DATE);

INSERT INTO marks VALUES ('2025-03-09T23:59:59.999999999Z', 7, '7.4', '2025-03-10'), ('2025-03-10T16:00:00Z', 9, '9', '2025-03-11');

SELECT list_contains(list(n), '7.4'), list_position(list(n ORDER BY n), '9'), '7.4' = ANY(list(n)), list_has_any(list(n), ['7.4']) FROM marks;
| false | 2 | false | false |

SELECT list_contains(list(s), 7), list_contains(list(s), 9), list(s) && [7], array_remove_all(list(n ORDER BY n), '7.4') FROM marks;
| false | true | false | [7,9] |

SELECT map([7], ['a'])['7.4'], map([7], ['a'])['7'], map_contains(map([7], ['a']), '7.4'), map(['7.4'], ['a'])['7.4'];
| NULL | a | false | a |

SELECT [1, 2] = '[1, 2]', contains('7.4', '7'), replace('a7', '7', 'b'), [n] || [1], list_append([n], '7.4') FROM marks WHERE n = 7;
| true | true | ab | [7,1] | [7.0,7.4] |

SELECT [ts]::TIMESTAMP[], [[ts]]::DATE[][], TRY_CAST([s, '8'] AS INT[]), '[1]'::INT[], []::DATE[], [n]::DOUBLE[1] FROM marks WHERE n = 7;
| ["2025-03-09T23:59:59.999999Z"] | [["2025-03-09"]] | [null,8] | [1] | [] | [7.0] |

SELECT list(s)::INT[] FROM marks;
error: '7.4' is no integer

SELECT list(ts ORDER BY ts)::DATE[], list(ts ORDER BY ts)::TIMESTAMP(3)[], list(n ORDER BY n)::STRING[] FROM marks;
| ["2025-03-09","2025-03-10"] | ["2025-03-09T23:59:59.999Z","2025-03-10T16:00:00Z"] | ["7","9"] |

-- Text beside a decimal keeps its digits.
SELECT m = t, m < t, m IN (t), m IN (SELECT '7.404'), nullif(m, t), nullif(m, '7.404'), nullif(m, '7.4'), ifnull(nullif(m, m), '7.404')
FROM (SELECT 7.4::DECIMAL(10, 2) AS m, s || '04' AS t FROM marks WHERE n = 7);
| false | true | false | false | 7.40 | 7.40 | NULL | 7.404 |

SELECT nullif(n, s), nullif(s, 7), nullif(ts::TIMESTAMP(3), '2025-03-09 23:59:59.9995'), nullif(n, 7.0) FROM marks WHERE n = 7;
| 7 | 7.4 | 2025-03-09T23:59:59.999Z | NULL |

-- A frame keeps nanoseconds.
SELECT n, count(*) OVER (ORDER BY ts RANGE BETWEEN CURRENT ROW AND INTERVAL '16 hours' FOLLOWING) FROM marks;
| 7 | 1 |
| 9 | 1 |

SELECT n, count(*) OVER w, sum(n) OVER w FROM marks WINDOW w AS (ORDER BY ts RANGE INTERVAL '16 hours' PRECEDING);
| 7 | 1 | 7 |
| 9 | 1 | 9 |

SELECT n, count(*) OVER (ORDER BY ts DESC RANGE BETWEEN INTERVAL '1 day' PRECEDING AND CURRENT ROW) FROM marks;
| 7 | 2 |
| 9 | 1 |

SELECT count(*) OVER (ORDER BY t RANGE BETWEEN INTERVAL '1 month' PRECEDING AND CURRENT ROW)
FROM (VALUES ('2025-01-31T23:59:59.999999999Z'::TIMESTAMP(9)), ('2025-03-01T00:00:00Z'::TIMESTAMP(9))) v(t);
| 1 |
| 1 |

SET time_zone = '+08:00';

SELECT list_contains(list(ts), '2025-03-11 00:00:00'), list_contains(list(ts), DATE '2025-03-11'), '2025-03-11 00:00:00' = ANY(list(ts)) FROM marks;
| true | true | true |

SELECT list_has_any(list(ts), list(d)), list_has_all(list(ts), ['2025-03-11']), array_position(list(d ORDER BY d), max(ts)), max(ts) = ANY(list(d)) FROM marks;
| true | true | 2 | true |

SELECT [ts] = [d], [[ts]] = [[d]], list_append([ts], d), CASE WHEN n = 7 THEN [ts] ELSE [d] END FROM marks WHERE n = 9;
| true | true | ["2025-03-10T16:00:00Z","2025-03-10T16:00:00Z"] | ["2025-03-10T16:00:00Z"] |

SELECT list(ts) FROM marks WHERE n = 9 INTERSECT SELECT list(d) FROM marks WHERE n = 9;
| ["2025-03-10T16:00:00Z"] |

SELECT map([ts], [n])['2025-03-11'] FROM marks WHERE n = 9;
| 9 |

SELECT [d]::TIMESTAMP[], ['2025-03-11 00:00']::TIMESTAMP[], [ts]::DATE[], [ts]::STRING[], {'k': ts} = {'k': d} FROM marks WHERE n = 9;
| ["2025-03-10T16:00:00Z"] | ["2025-03-10T16:00:00Z"] | ["2025-03-11"] | ["2025-03-11 00:00:00"] | true |

SELECT avg(d), median(d), quantile_cont(d, 0.5), approx_median(d), approx_quantile(d, 0.5) FROM marks WHERE n = 9;
| 2025-03-10T16:00:00Z | 2025-03-10T16:00:00Z | 2025-03-10T16:00:00Z | 2025-03-10T16:00:00Z | 2025-03-11 |

-- Text of a column is read as a constant is.
SELECT t, t::DATE, TRY_CAST(t AS TIME)::STRING
FROM (VALUES ('2025-03-10T16:00:00Z'), ('2025-03-10 23:00:00 -01:00'), ('2025-03-10 16:00:00'), ('2025-03-10 16:00:00 Asia/Tokyo')) v(t);
| 2025-03-10T16:00:00Z | 2025-03-11 | 00:00:00 |
| 2025-03-10 23:00:00 -01:00 | 2025-03-11 | 08:00:00 |
| 2025-03-10 16:00:00 | 2025-03-10 | 16:00:00 |
| 2025-03-10 16:00:00 Asia/Tokyo | 2025-03-10 | 15:00:00 |

SELECT TRY_CAST(t AS DATE), TRY_CAST(t AS TIME)::STRING FROM (VALUES ('01:02'), ('2025-03-10 01:02 nowhere')) v(t);
| NULL | 01:02:00 |
| NULL | NULL |

SELECT t::TIMESTAMP(9), t::TIMESTAMP(9) = t, count(*)
FROM (VALUES ('2025-03-10 23:00:00 -01:00'), ('2025-03-10 23:00:00-01'), ('2025-03-11 01:00:00 +0100'), ('2025-03-11 00:00:00 UTC'), ('2025-03-11 00:00Z'),
  ('2025-03-11T01:00+01:00'), (' 2025-03-11 08:00 '), ('2025/3/11 9:00:00 Asia/Tokyo'), ('2025-03-11 08:00:00')) v(t) GROUP BY ALL;
| 2025-03-11T00:00:00Z | true | 9 |

-- The earlier of two, as for a constant.
SELECT t::TIMESTAMP FROM (VALUES ('2025-10-26 02:30:00 Europe/Paris')) v(t);
| 2025-10-26T00:30:00Z |

SELECT t::TIMESTAMP FROM (VALUES ('2025-03-10 23:00:00 nowhere')) v(t);
error: unknown time or zone: 2025-03-10 23:00:00 nowhere

SELECT TRY(t::TIMESTAMP) FROM (VALUES ('2025-03-10 23:00:00 nowhere'), ('x')) v(t);
| NULL |
| NULL |

-- A value of JSON is compared and cast as its text is.
SELECT (j->'t') = ts, (j->'t')::TIMESTAMP, (j->'z')::DATE, (j->'n') = n, (j->'n') IN (9), (j->'n') < n, (j->'b') = 1, (j->'i') = 9007199254740993,
  (j->'i') = 9007199254740992, epoch_ns(d) = epoch_ns(ts)
FROM marks, (SELECT '{"t":"2025-03-11 00:00","z":"2025-03-10 15:00:00 -01:00","n":8.6,"b":true,"i":9007199254740993}'::JSON AS j) WHERE n = 9;
| true | 2025-03-10T16:00:00Z | 2025-03-11 | false | false | true | true | true | false | true |

-- So are the parts of structures, rows and maps.
CREATE VIEW packed AS SELECT n, {'a b': ts, 'n': [n]} AS t, {'n': [s], 'a b': d} AS d, (ts, 1) AS r, map([n], [ts]) AS m, map([n], [marks.d]) AS md FROM marks;

SELECT t = d, r = (DATE '2025-03-11', 1), m = md, list_contains([t], d) FROM packed WHERE n = 9;
| true | true | true | true |

SELECT t::STRUCT("a b" TIMESTAMP(3)), r::STRUCT(a DATE, b INT), (m::MAP(INT, DATE))[7], [t]::STRUCT("a b" STRING)[] FROM packed WHERE n = 7;
| {"a b":"2025-03-09T23:59:59.999Z"} | {"a":"2025-03-10","b":1} | 2025-03-10 | [{"a b":"2025-03-10 07:59:59.999999999"}] |

SELECT (CASE WHEN n = 0 THEN t END)::STRUCT("a b" DATE), {'e': 'x'::ENUM('x', 'a,)'), 't': '2025-03-11'}::STRUCT(e STRING, t TIMESTAMP) FROM packed WHERE n = 7;
| NULL | {"e":"x","t":"2025-03-10T16:00:00Z"} |

SELECT k, v FROM (SELECT ts, d FROM marks WHERE n = 9) UNPIVOT (v FOR k IN (ts, d));
| ts | 2025-03-10T16:00:00Z |
| d | 2025-03-10T16:00:00Z |

CREATE TABLE prices (ts TIMESTAMP TIME INDEX, m DECIMAL(10, 2), s STRING);

INSERT INTO prices VALUES (1, 7.4, '7.404'), (2, 8, '8');

SELECT s, m = s, m < s, m IN (SELECT s FROM prices), nullif(m, s) FROM prices;
| 7.404 | false | true | false | 7.40 |
| 8 | true | false | true | NULL |

SELECT count(*) OVER (ORDER BY ts RANGE INTERVAL '200000 days' PRECEDING) FROM marks;
| 1 |
| 2 |

SELECT count(*) FROM marks a CROSS JOIN marks b JOIN (SELECT s AS n FROM marks) USING (n);
error: Ambiguous reference

-- Numbers in quotes
CREATE TABLE quoted (id BIGINT PRIMARY KEY, ts TIMESTAMP TIME INDEX, v DOUBLE, f FLOAT, n TINYINT, i INT, ok BOOLEAN);

INSERT INTO quoted VALUES (7, 0, 0.1, 0.1, 1, 1, true), (-8, 86400000, 2, 16777216, 2, 2, false), (9, 172800000, NULL, NULL, NULL, NULL, NULL);

SELECT max(v + 1), count(*) FROM quoted WHERE id IN ('007', '-8'::TEXT) AND v >= '0.1' AND ok = 't';
methods: PUSHDOWN
| 1.1 | 1 |

SELECT id, f = '0.1', f = '16777217', n < '300', id BETWEEN '-8' AND '7.5', list_contains(['7', '9'], id) FROM quoted ORDER BY id;
| -8 | false | true | true | true | false |
| 7 | true | false | true | true | true |
| 9 | NULL | NULL | NULL | false | true |

SELECT v * '2', '-1.5' * v, id * '2', i + '2', ts + INTERVAL '1 day' * '1.5' FROM quoted WHERE id = '-8';
| 4.0 | -3.0 | -16 | 4 | 1970-01-03T12:00:00Z |

SELECT v * 'two' FROM quoted;
error: TRN-007

SELECT ts + make_interval(days => '2', mins => i, secs => 0.5), ts + make_interval(1, 1, 1), ts + make_interval() FROM quoted WHERE id = 7;
| 1970-01-03T00:01:00.500Z | 1971-02-08T00:00:00Z | 1970-01-01T00:00:00Z |

SELECT id FROM quoted WHERE ts > TIMESTAMPTZ '1970-01-03T00:00:00Z' - make_interval(hours => 23);
| 9 |

SELECT make_interval(minutes => 1);
error: make_interval takes each of these at most once

-- Within a list, a structure or a row they compare as they do alone.
SELECT '07' = 7, ['07'] = [7], {'a': '07'} = {'a': 7}, ('07', 1) = (7, 1), ['08'] = [7];
| true | true | true | true | false |
