-- Aggregates that DuckDB does not have, and the functions that read their results. Each of these
-- aggregates is a macro around one of DuckDB's, and FunctionKinds has its name. Otherwise the rules
-- at the top of functions.sql hold.

-- DuckDB keeps a group's distinct tokens or its histogram, which grow with the logarithm of its rows.
CREATE MACRO __hll_state(tokens) AS from_base64(__hll_of_tokens(coalesce(tokens::VARCHAR, '')));
CREATE MACRO hll(x) AS __hll_state(list(DISTINCT __hll_token(x::VARCHAR)));
-- An empty value becomes a state that Java refuses.
CREATE MACRO __state_text(state) AS
  CASE WHEN octet_length(state::BLOB) = 0 THEN 'AA==' ELSE base64(state::BLOB) END;
CREATE MACRO hll_count(state) AS __hll_count(__state_text(state));
-- Java merges 256 states at a time, so that a large group is not on the heap.
CREATE MACRO __state_batches(states) AS list_transform([coalesce(states, [])], lambda all_states:
  list_transform(range(0, len(all_states), 256), lambda i:
  coalesce(array_to_string(all_states[i + 1:i + 256], ','), '')))[1];
CREATE MACRO __hll_merged(states) AS from_base64(__hll_of_states(coalesce(array_to_string(
  list_transform(__state_batches(states), lambda batch: __hll_of_states(batch)), ','), '')));
CREATE MACRO hll_merge(state) AS __hll_merged(list(__state_text(state)));

-- See KEY_BASE in QuantileSketch.
CREATE MACRO __uddsketch_key(error_rate, x) AS CASE WHEN x = 0 THEN 0 WHEN isfinite(x)
  THEN sign(x) * (4503599627370496 + ceil(ln(abs(x)) / __uddsketch_step(error_rate))::BIGINT) END;
CREATE MACRO __uddsketch_state(buckets, error_rate, keys) AS
  from_base64(__uddsketch_of_keys(buckets, error_rate, coalesce(keys::VARCHAR, '')));
CREATE MACRO uddsketch_state(buckets, error_rate, x) AS
  __uddsketch_state(buckets, error_rate, histogram(__uddsketch_key(error_rate, x::DOUBLE)));
CREATE MACRO __uddsketch_merged(buckets, error_rate, states) AS from_base64(__uddsketch_of_states(
  buckets, error_rate, coalesce(array_to_string(list_transform(__state_batches(states),
  lambda batch: __uddsketch_of_states(buckets, error_rate, batch)), ','), '')));
CREATE MACRO uddsketch_merge(buckets, error_rate, state) AS
  __uddsketch_merged(buckets, error_rate, list(__state_text(state)));
CREATE MACRO uddsketch_calc(quantile, state) AS __uddsketch_calc(quantile, __state_text(state));

CREATE MACRO geo_path(latitude, longitude, time) AS struct_pack(
  lat := list(latitude::DOUBLE ORDER BY time), lng := list(longitude::DOUBLE ORDER BY time));
CREATE MACRO json_encode_path(latitude, longitude, time) AS
  to_json(list([longitude::DOUBLE, latitude::DOUBLE] ORDER BY time))::VARCHAR;
