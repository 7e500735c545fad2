-- What the aggregates of FunctionTable compute before and after one of DuckDB's aggregates, and the
-- functions that read their results. The rules at the top of functions.sql hold.

-- DuckDB keeps a group's distinct tokens or its histogram, which grow with the logarithm of its rows.
CREATE MACRO __hll_state(tokens) AS from_base64(__hll_of_tokens(coalesce(tokens::VARCHAR, '')));
-- An empty value becomes a state that Java refuses.
CREATE MACRO __state_text(state) AS
  CASE WHEN octet_length(state::BLOB) = 0 THEN 'AA==' ELSE base64(state::BLOB) END;
CREATE MACRO hll_count(state) AS __hll_count(__state_text(state));
-- Java merges 256 states at a time, so that a large group is not on the heap.
CREATE MACRO __state_batches(states) AS list_transform([coalesce(states, [])], lambda all_states:
  list_transform(range(0, len(all_states), 256), lambda i:
  coalesce(array_to_string(all_states[i + 1:i + 256], ','), '')))[1];
CREATE MACRO __hll_merged(states) AS from_base64(__hll_of_states(coalesce(array_to_string(
  CASE WHEN len(states) <= 256 THEN states
  ELSE list_transform(__state_batches(states), lambda batch: __hll_of_states(batch)) END, ','), '')));

-- See KEY_BASE in QuantileSketch.
CREATE MACRO __uddsketch_key(error_rate, x) AS CASE WHEN x = 0 THEN 0 WHEN isfinite(x)
  THEN sign(x) * (4503599627370496 + ceil(ln(abs(x)) / __uddsketch_step(error_rate))::BIGINT) END;
CREATE MACRO __uddsketch_state(buckets, error_rate, keys) AS
  from_base64(__uddsketch_of_keys(buckets, error_rate, coalesce(keys::VARCHAR, '')));
CREATE MACRO __uddsketch_merged(buckets, error_rate, states) AS from_base64(__uddsketch_of_states(
  buckets, error_rate, coalesce(array_to_string(CASE WHEN len(states) <= 256 THEN states
  ELSE list_transform(__state_batches(states),
  lambda batch: __uddsketch_of_states(buckets, error_rate, batch)) END, ','), '')));
CREATE MACRO uddsketch_calc(quantile, state) AS __uddsketch_calc(quantile, __state_text(state));

-- Of the column greptime_histogram.
CREATE MACRO histogram_count(sample_bytes) AS __histogram_count(__state_text(sample_bytes));
CREATE MACRO histogram_sum(sample_bytes) AS __histogram_sum(__state_text(sample_bytes));
CREATE MACRO histogram_buckets(sample_bytes) AS __histogram_buckets(__state_text(sample_bytes));

-- A point is a time, a latitude and a longitude.
CREATE MACRO __geo_path(points) AS struct_pack(
  lat := list_transform(points, lambda p: p[2]), lng := list_transform(points, lambda p: p[3]));
CREATE MACRO __json_path_of(points) AS
  to_json(list_transform(points, lambda p: [p[3], p[2]]))::VARCHAR;

-- An aggregate of partial ones, which are lists of numbers: see PartialFunctions.
CREATE MACRO __covariance(parts, less) AS __covariance_of_text(parts::VARCHAR, less);
