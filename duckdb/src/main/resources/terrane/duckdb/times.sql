-- Macros for times and casts, under the rules at the top of functions.sql. Every time in DuckDB is an
-- instant, written in UTC. A local time is what the clocks of a zone show at an instant.

CREATE MACRO __local_micros(micros, zone) AS
  coalesce(__micros_in(micros, __zone_number(zone)), __micros_by_name(micros, zone));
CREATE MACRO __to_local(time, zone) AS make_timestamp(__local_micros(epoch_us(time), zone));
CREATE MACRO __from_local(local, zone) AS make_timestamp(__instant_micros(epoch_us(local), zone));

-- DuckDB's casts of nanoseconds round. These cut, also before 1970.
CREATE MACRO __nanos(time) AS (epoch_ns(time) % 1000 + 1000) % 1000;
CREATE MACRO __cut_nanos(time) AS make_timestamp((epoch_ns(time) - __nanos(time)) // 1000);
CREATE MACRO __with_nanos(time, original) AS
  make_timestamp_ns(epoch_us(time) * 1000 + __nanos(original));

CREATE MACRO __epoch_s(time) AS epoch_us(date_trunc('second', time::TIMESTAMP)) // 1000000;

-- Calendars
CREATE MACRO __offset(time, zone) AS
  (__local_micros(epoch_us(time), zone) - epoch_us(time)) // 1000000;
-- Whether DuckDB and Java have the same offsets at some seconds, and once a week from 1900 to 2100.
CREATE MACRO __is_known_alike(zone, seconds) AS list_bool_and(list_transform(
  seconds::BIGINT[] || range(-2208988800, 4102444800, 604800), lambda __second:
  timezone(zone, to_timestamp(__second)) = __to_local(make_timestamp(__second * 1000000), zone)));
CREATE MACRO __day_start(local, zone) AS make_timestamp(__first_micros(epoch_us(local), zone));
CREATE MACRO __window_start(local, time, zone) AS
  make_timestamp(__window_micros(epoch_us(local), epoch_us(time), zone));
CREATE MACRO __all_from_local(locals, zone) AS
  list_transform(locals, lambda __local: __from_local(__local, zone));
CREATE MACRO __months(span) AS year(span) * 12 + month(span);
CREATE MACRO __below_days(span) AS span - to_months(__months(span)::INTEGER)
  - to_days(day(span)::INTEGER);
CREATE MACRO __add_time(time, span, zone) AS
  make_timestamp(__add_calendar(epoch_us(time), __months(span), day(span), zone))
  + __below_days(span);
CREATE MACRO __subtract_time(time, span, zone) AS __add_time(time, -span, zone);
CREATE MACRO __date_bin(width, time, origin) AS CASE WHEN __months(width::INTERVAL) > 0
  AND width::INTERVAL = to_months(__months(width::INTERVAL)::INTEGER) THEN make_timestamp(
  __month_bucket(epoch_us(time), epoch_us(origin::TIMESTAMP), __months(width::INTERVAL), 'UTC'))
  ELSE time_bucket(width::INTERVAL, time::TIMESTAMP, origin::TIMESTAMP) END;

-- For RANGE. The span of a number begins at a multiple of its length behind the phase.
CREATE MACRO __span(number, length, phase) AS
  number - (number % length - phase + length + length) % length;
CREATE MACRO __local_nanos(time, zone) AS
  epoch_us(__to_local(__cut_nanos(time), zone)) * 1000 + __nanos(time);

-- Times as text. DuckDB reads the usual forms, because it is faster. It would ignore some zones.
CREATE MACRO __has_zone(text) AS regexp_matches(text, ':[\d:.]+\s*[-+A-Za-z]');
CREATE MACRO __try_time(text, zone) AS coalesce(CASE
  WHEN __has_zone(text) THEN CASE WHEN regexp_matches(text, ':\d\d:[\d.]+(Z|[-+]\d\d(:\d\d)?)$')
    THEN TRY_CAST(text AS TIMESTAMPTZ)::TIMESTAMP END
  WHEN zone IN ('Z', 'UTC') OR regexp_matches(text, '^\s*-?[a-zA-Z]')
  THEN TRY_CAST(text AS TIMESTAMPTZ)::TIMESTAMP
  ELSE __from_local(TRY_CAST(text AS TIMESTAMP), zone) END,
  make_timestamp(__read_micros(text, zone)));
-- The cast fails, and names the text. TRY takes no call of error().
CREATE MACRO __time(text, zone) AS coalesce(__try_time(text, zone),
  (CASE WHEN __has_zone(text) THEN 'unknown time or zone: ' || text ELSE text END)::TIMESTAMP);
CREATE MACRO __with_text_nanos(time, text) AS make_timestamp_ns(epoch_us(time) * 1000
  + rpad(regexp_extract(text, '\.\d{6}(\d{1,3})', 1), 3, '0')::INTEGER);
CREATE MACRO __nine_digits(local, nanos) AS strftime(local, '%f') || lpad(nanos::VARCHAR, 3, '0');
CREATE MACRO __fraction(local, nanos) AS
  regexp_replace('.' || __nine_digits(local, nanos), '\.000000000$|(000){1,2}$', '');
CREATE MACRO __offset_text(seconds, colon) AS CASE WHEN seconds < 0 THEN '-' ELSE '+' END
  || lpad((abs(seconds) // 3600)::VARCHAR, 2, '0') || colon
  || lpad((abs(seconds) // 60 % 60)::VARCHAR, 2, '0');
CREATE MACRO __time_to_char(time, nanos, zone, pattern) AS __pg_time_text(__epoch_s(time),
  (epoch_us(time) - __epoch_s(time) * 1000000) * 1000 + nanos, zone, pattern);
CREATE MACRO __interval_to_char(span, pattern) AS
  __pg_interval_text(__months(span), day(span), epoch_us(__below_days(span)), pattern);

-- Numbers as text. DuckDB's casts to an integer round them.
CREATE MACRO __first_known(x, other) AS coalesce(x, other);
CREATE MACRO __exact_number(text) AS text::DECIMAL(38, 18);
CREATE MACRO __has_fraction(text) AS TRY_CAST(text AS DOUBLE) <> trunc(TRY_CAST(text AS DOUBLE));
CREATE MACRO __without_fraction(text) AS CASE WHEN __has_fraction(text)
  THEN trunc(TRY_CAST(text AS DOUBLE))::VARCHAR ELSE text END;
CREATE MACRO __whole_or_null(text) AS CASE WHEN __has_fraction(text) THEN NULL ELSE text END;
CREATE MACRO __whole(text) AS CASE WHEN __has_fraction(text)
  THEN error('the text ''' || text || ''' is no integer; cast it to DOUBLE first') ELSE text END;

-- Functions of GreptimeDB. Rules have converted their arguments.
CREATE MACRO date_bin(width, time) AS time_bucket(width::INTERVAL, time, TIMESTAMP '1970-01-01'),
  (width, time, origin) AS time_bucket(width::INTERVAL, time, origin::TIMESTAMP);
CREATE MACRO date_format(time, format) AS strftime(time, replace(replace(replace(replace(replace(
  regexp_replace(format, '%\.([369])f', '.%\1f', 'g'),
  '%3f', '%g'), '%6f', '%f'), '%9f', '%n'), '%F', '%Y-%m-%d'), '%T', '%H:%M:%S'));
CREATE MACRO to_unixtime(time) AS coalesce(TRY_CAST(time::VARCHAR AS BIGINT),
  floor(epoch(TRY_CAST(time::VARCHAR AS TIMESTAMPTZ)))::BIGINT);
CREATE MACRO unix_timestamp(time) AS floor(epoch(time::TIMESTAMP))::BIGINT;
CREATE MACRO to_timestamp_seconds(x) AS make_timestamp(x::BIGINT * 1000000)::TIMESTAMP_S;
CREATE MACRO to_timestamp_millis(x) AS make_timestamp_ms(x::BIGINT)::TIMESTAMP_MS;
CREATE MACRO to_timestamp_micros(x) AS make_timestamp(x::BIGINT);
CREATE MACRO to_timestamp_nanos(x) AS make_timestamp_ns(x::BIGINT);
CREATE MACRO from_unixtime(x) AS make_timestamp(x::BIGINT * 1000000)::TIMESTAMP_S;
