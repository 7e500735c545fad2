-- Functions, operators and types of GreptimeDB that rules turn into DuckDB's.
CREATE TABLE m (host STRING PRIMARY KEY, ts TIMESTAMP(3) TIME INDEX, n BIGINT);

INSERT INTO m VALUES ('a', 0, 1), ('a', 5000, 5), ('a', 15000, NULL), ('b', 0, 2);
affected: 4

select 7 / 2, 7 / 2.0, 1 / 0.0 > 5, n / 2 from m where n = 5;
| 3 | 3.5 | true | 2 |

select n from m where host = 'a' order by n desc;
| NULL |
| 5 |
| 1 |

select a / 2 from (select n + 1 as a from m where n = 2) s;
| 1 |

select first_value(n), last_value(n) from m where host = 'a';
| 1 | NULL |

select last_value(n order by n) from m where host = 'a';
| NULL |

select date_add('2023-12-06'::date, '3 month 5 day')::varchar;
| 2024-03-11 |

select (date '2000-10-30' + interval '1 day')::varchar, 1 + 1;
| 2000-10-31 | 2 |

select n from m where n = 5 order by 'text', n;
| 5 |

select date_sub(ts, interval '1 second')::bigint from m where n = 5;
| 4000 |

select date_format(ts, '%M:%S:%3f') from m where n = 5;
| 00:05:000 |

select date_format(ts, '%S%.3f') from m where n = 5;
| 05.000 |

select to_char(ts, '%Y-%m-%d %S') from m where n = 5;
| 1970-01-01 05 |

select date_bin('4s', ts)::timestamp_ms::bigint from m where n = 5;
| 4000 |

select to_unixtime('1970-01-01T08:00:05+08:00'), to_unixtime(7);
| 5 | 7 |

select 5::TimestampSecond::int64;
| 5 |

select arrow_cast(5, 'Timestamp(ms)')::varchar;
| 1970-01-01 00:00:00.005 |

select '1.5'::FLOAT64, arrow_cast('3', 'Int64');
| 1.5 | 3 |

select elt(2, 'a', 'b'), field('b', 'a', 'b'), field('c', 'a');
| b | 2 | 0 |

select 'a_b' like '%\_%', 'ab' not like '%\_%';
| true | true |

select octet_length('é'), isnull(null), insert('abc', 2, 1, 'x');
| 2 | true | axc |

select format(12345.678, 2), format('{}', 1);
| 12,345.68 | 1 |

select matches_term('a cat', 'cat'), 'concat' @@ 'cat';
| true | false |

select matches('a b c', 'x OR (a AND c)'), matches('a b', 'a -b');
| true | false |

select approx_distinct(host), count_hash(host), approx_median(n) from m;
| 2 | 2 | 2.0 |

select approx_percentile_cont(0.5) within group (order by n) from m;
| 2.0 |

select json_get_int('{"a": {"b": true}}', 'a["b"]');
| 1 |

select vec_to_string(vec_add('[1, 2]', '[0.5, 1]')), vec_dim('[1]');
| [1.5,3] | 1 |

select vec_to_string(vec_sum(v)) from (values ('[1]'), ('[2]')) t(v);
| [3] |

select approx_percentile_cont_with_weight(w, 0.5) within group (order by v) from (values (10.0,2), (20, 3), (null, 9), (30, 1)) t(v, w);
| 18.333333333333332 |

select approx_percentile_cont_with_weight(n, 1, 1) from m;
| 5 |

select approx_percentile_cont_with_weight(n, 0, 0.5) from m;
| NULL |

select round(anomaly_score_zscore(n) over (), 2) from m order by n limit 1;
| 0.98 |

select round(anomaly_score_mad(n) over (order by n), 2) from m order by n;
| NULL |
| NULL |
| 2.02 |
| NULL |

select anomaly_score_iqr(n, 0.25) over () from m order by n;
| 0.0 |
| 0.0 |
| 0.5 |
| NULL |

select (interval 'P1DT2H')::varchar, '-PT1.5S'::interval::varchar;
| 1 day 02:00:00 | -00:00:01.5 |

select json_get('["a", 2]', '[0]')::int, json_get('["a", 2]', '[1]')::int;
| NULL | 2 |

select json_path_match('{"a": [10]}', '$.a[0] >= 9'), json_path_match('{"a": "x"}', '$.a != "x"');
| true | false |

select arrow_typeof(n), len(string_to_array('ab', '')) from m limit 1;
| Int64 | 1 |

select count(*), max(number) from numbers;
| 100 | 99 |

select number from numbers limit 2;
| 0 |
| 1 |

select count(*) from (select number from numbers limit 2000) x;
| 2000 |

with numbers as (select 1 as a) select * from numbers;
| 1 |

SELECT host, ts, min(n) RANGE '5s' FROM m ALIGN '5s' ORDER BY host, ts;
| a | 1970-01-01T00:00:00Z | 1 |
| a | 1970-01-01T00:00:05Z | 5 |
| a | 1970-01-01T00:00:15Z | NULL |
| b | 1970-01-01T00:00:00Z | 2 |

SELECT host, ts, count(n) RANGE '10s' FROM m ALIGN '5s' ORDER BY host, ts;
| a | 1969-12-31T23:59:55Z | 1 |
| a | 1970-01-01T00:00:00Z | 2 |
| a | 1970-01-01T00:00:05Z | 1 |
| a | 1970-01-01T00:00:10Z | 0 |
| a | 1970-01-01T00:00:15Z | 0 |
| b | 1969-12-31T23:59:55Z | 1 |
| b | 1970-01-01T00:00:00Z | 1 |

SELECT host, ts, min(n) RANGE '5s' FILL PREV FROM m ALIGN '5s' ORDER BY host, ts;
| a | 1970-01-01T00:00:00Z | 1 |
| a | 1970-01-01T00:00:05Z | 5 |
| a | 1970-01-01T00:00:10Z | 5 |
| a | 1970-01-01T00:00:15Z | 5 |
| b | 1970-01-01T00:00:00Z | 2 |

SELECT host, ts, sum(n) RANGE '2s' FILL LINEAR FROM m WHERE n<>2 ALIGN '2s' ORDER BY host, ts;
| a | 1970-01-01T00:00:00Z | 1.0 |
| a | 1970-01-01T00:00:02Z | 3.0 |
| a | 1970-01-01T00:00:04Z | 5.0 |

SELECT host, ts, min(n) RANGE '5s' FROM m ALIGN '5s' FILL 7 ORDER BY host, ts;
| a | 1970-01-01T00:00:00Z | 1 |
| a | 1970-01-01T00:00:05Z | 5 |
| a | 1970-01-01T00:00:10Z | 7 |
| a | 1970-01-01T00:00:15Z | 7 |
| b | 1970-01-01T00:00:00Z | 2 |

SELECT host, ts, (max(n) + min(n)) RANGE '5s' * 2 FROM m ALIGN '5s' ORDER BY host, ts;
| a | 1970-01-01T00:00:00Z | 4 |
| a | 1970-01-01T00:00:05Z | 20 |
| a | 1970-01-01T00:00:15Z | NULL |
| b | 1970-01-01T00:00:00Z | 8 |

SELECT host, ts, max(n) RANGE '5s' FROM m WHERE ts < 5 ALIGN '5s' TO '1970-01-01 00:00:02' ORDER BY host, ts;
| a | 1969-12-31T23:59:57Z | 1 |
| b | 1969-12-31T23:59:57Z | 2 |

SELECT host, ts, max(n) RANGE (INTERVAL '5s') FROM m t ALIGN '5s' BY (t.host) ORDER BY host, ts;
| a | 1970-01-01T00:00:00Z | 1 |
| a | 1970-01-01T00:00:05Z | 5 |
| a | 1970-01-01T00:00:15Z | NULL |
| b | 1970-01-01T00:00:00Z | 2 |

select min(n) from m align '5s';
error: in a query with ALIGN each aggregate needs a RANGE '…'

select min(n) range '0s' from m align '5s';
error: a duration of RANGE and ALIGN is at least one millisecond

select min(n) range '5s' from m align (interval '1 year');
error: a duration of RANGE and ALIGN is in weeks, days, hours, minutes or seconds, because months and years have no fixed length: year

select min(min(n) range '5s') range '5s' from m align '5s';
error: an aggregate with RANGE cannot stand within another aggregate

select 1 range '5s' from m align '5s';
error: RANGE stands behind an aggregate function, and not within another

select min(n) range '5s' fill x from m align '5s';
error: FILL takes NULL, PREV, LINEAR or a constant, not x

select n range '5s' from m;
error: syntax error at or near "'5s'"

select matches(host, '(a') from m;
error: a bracket is not closed in the condition '(a' of matches; write for example 'error AND (disk OR net)'

select arrow_cast(1, 'List(Int64)');
error: arrow_cast does not know the type 'List(Int64)'; use CAST(… AS …)

select min(getenv('HOME')) range '5s' from m align '5s';
error: the function getenv is not allowed: queries read tables, not files or settings

select date_add(getenv('HOME')::date, '1 day');
error: the function getenv is not allowed: queries read tables, not files or settings

-- Nanoseconds mix with times that have a zone.
CREATE TABLE ns (ts TIMESTAMP(9) TIME INDEX, n BIGINT);
INSERT INTO ns VALUES (5000001000, 1);

select n from ns where ts < now();
| 1 |

select n from ns where ts < now() - '5 minutes';
| 1 |

select n from ns where ts < (select current_timestamp());
| 1 |

select n from ns where ts < current_timestamp - interval '1 day';
| 1 |

select n from ns where ts between now() - interval '100 years' and now();
| 1 |

select n from ns where date_trunc('day', now()) > ts;
| 1 |

select n from ns where ts > to_timestamp(5);
| 1 |

select n from ns where ts > '1970-01-01 01:00:05+01'::timestamptz;
| 1 |

select n from ns where now() - ts > interval '1 day';
| 1 |

select n from ns where ts - (now() - now()) > '1970-01-01 00:00:05';
| 1 |

select n from ns where coalesce(ts, now()) > to_timestamp_seconds(5);
| 1 |

select n from ns where date_diff('day', ts, now()) > 1;
| 1 |

select json_get('[true, 3.9]', '[0]')::int8, json_get('[true, 3.9]', '[1]')::bigint;
| 1 | 3 |
