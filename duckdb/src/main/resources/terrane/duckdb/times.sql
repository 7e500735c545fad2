-- Macros for times, under the rules at the top of functions.sql. Every time in DuckDB is an instant,
-- written in UTC. A local time is what the clocks of a zone show at an instant.

CREATE MACRO __to_local(time, zone) AS make_timestamp(__local_micros(epoch_us(time), zone));
CREATE MACRO __from_local(local, zone) AS make_timestamp(__instant_micros(epoch_us(local), zone));

CREATE MACRO date_bin(width, time) AS time_bucket(width::INTERVAL, time, TIMESTAMP '1970-01-01'),
  (width, time, origin) AS time_bucket(width::INTERVAL, time, origin::TIMESTAMP);
CREATE MACRO date_format(time, format) AS strftime(time, replace(replace(replace(replace(replace(
  regexp_replace(format, '%\.([369])f', '.%\1f', 'g'),
  '%3f', '%g'), '%6f', '%f'), '%9f', '%n'), '%F', '%Y-%m-%d'), '%T', '%H:%M:%S'));
CREATE MACRO to_unixtime(time) AS coalesce(TRY_CAST(time::VARCHAR AS BIGINT),
  floor(epoch(TRY_CAST(time::VARCHAR AS TIMESTAMPTZ)))::BIGINT);
CREATE MACRO unix_timestamp(time) AS floor(epoch(time::TIMESTAMP))::BIGINT;
CREATE MACRO __epoch_s(time) AS floor(epoch(time))::BIGINT;
CREATE MACRO to_timestamp_seconds(x) AS make_timestamp(x::BIGINT * 1000000)::TIMESTAMP_S;
CREATE MACRO to_timestamp_millis(x) AS make_timestamp_ms(x::BIGINT)::TIMESTAMP_MS;
CREATE MACRO to_timestamp_micros(x) AS make_timestamp(x::BIGINT);
CREATE MACRO to_timestamp_nanos(x) AS make_timestamp_ns(x::BIGINT);
CREATE MACRO from_unixtime(x) AS make_timestamp(x::BIGINT * 1000000)::TIMESTAMP_S;
