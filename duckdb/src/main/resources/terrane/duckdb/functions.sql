-- Functions of GreptimeDB that DuckDB does not have, as macros. Frontends and datanodes make them
-- when they start; FunctionTable does what a macro cannot.
--
-- A macro here computes a value from its arguments and from nothing else: it calls no aggregate, reads
-- no table, file or setting, and has the same result on every datanode. Each statement ends with a
-- semicolon at the end of a line.

CREATE MACRO version() AS 'Terrane 0.1 (DuckDB 2.0)';
CREATE MACRO database() AS 'public';

-- Text
CREATE MACRO locate(part, text) AS strpos(text, part)::BIGINT,
  (part, text, start) AS CASE WHEN start < 1 OR strpos(substr(text, start), part) = 0 THEN 0
    ELSE strpos(substr(text, start), part) + start - 1 END::BIGINT;
CREATE MACRO space(n) AS repeat(' ', n::BIGINT);
CREATE MACRO initcap(text) AS array_to_string(list_transform(
  regexp_extract_all(text, '[\pL\pN]+|[^\pL\pN]+'), lambda w: upper(w[1]) || lower(w[2:])), '');
CREATE MACRO "insert"(text, start, count, part) AS CASE WHEN count IS NULL OR part IS NULL
  THEN NULL WHEN start < 1 OR start > length(text) THEN text WHEN count < 0 THEN substr(text, 1, start - 1) || part
  ELSE substr(text, 1, start - 1) || part || substr(text, start + count) END;
CREATE MACRO substring_index(text, part, count) AS CASE WHEN count = 0 OR part = '' THEN ''
  WHEN count > 0 THEN array_to_string(string_split(text, part)[:count], part)
  ELSE array_to_string(string_split(text, part)[count:], part) END;
CREATE MACRO find_in_set(text, texts) AS
  coalesce(list_position(string_split(texts, ','), text), 0)::BIGINT;
CREATE MACRO __string_to_array(text, part) AS CASE WHEN part = '' AND text <> '' THEN [text]
  WHEN part IS NULL THEN string_split(text, '') ELSE string_split(text, part) END;
CREATE MACRO btrim(text) AS trim(text), (text, characters) AS trim(text, characters);
CREATE MACRO regexp_like(text, pattern) AS regexp_matches(text, pattern),
  (text, pattern, flags) AS regexp_matches(text, pattern, flags);
CREATE MACRO regexp_count(text, pattern, start := 1, flags := '') AS CASE
  WHEN start < 1 THEN error('regexp_count counts characters from 1')
  ELSE coalesce(len(regexp_extract_all(substr(text, start), pattern, 0, flags)), 0) END;
CREATE MACRO regexp_instr(text, pattern) AS CASE WHEN NOT regexp_matches(text, pattern) THEN 0
  ELSE length(regexp_extract(text, '^((?s:.*?))(?:' || pattern || ')', 1)) + 1 END;
CREATE MACRO regexp_match(text, pattern, flags := '') AS
  __regexp_match(text, CASE WHEN flags = '' THEN pattern ELSE '(?' || flags || ')' || pattern END)::JSON::VARCHAR[];
CREATE MACRO __bytes(x) AS CASE WHEN typeof(x) = 'BLOB' THEN x::BLOB ELSE encode(x::VARCHAR) END;
CREATE MACRO digest(x, algorithm) AS unhex(__digest(hex(__bytes(x)), algorithm));
CREATE MACRO sha224(x) AS digest(x, 'sha224');
CREATE MACRO sha384(x) AS digest(x, 'sha384');
CREATE MACRO sha512(x) AS digest(x, 'sha512');
-- The rules and the ranges are those of terrane.core.scan.Words.
CREATE MACRO __term_boundary(term) AS CASE
  WHEN regexp_matches(term, '[\x{E01}-\x{E3A}\x{E40}-\x{EFF}\x{1000}-\x{109F}\x{1100}-\x{11FF}'
    || '\x{1780}-\x{17FF}\x{3005}-\x{3007}\x{3041}-\x{30FF}\x{3131}-\x{318F}\x{31F0}-\x{31FF}'
    || '\x{3400}-\x{4DBF}\x{4E00}-\x{9FFF}\x{AC00}-\x{D7AF}\x{F900}-\x{FAFF}\x{FF66}-\x{FF9F}'
    || '\x{20000}-\x{3FFFF}]') THEN ''
  WHEN regexp_matches(term, '[^\x00-\x7F\PL]|[^\x00-\x7F\PN]') THEN '[^\pL\pN]'
  ELSE '[^0-9A-Za-z\x{C0}-\x{D6}\x{D8}-\x{F6}\x{F8}-\x{24F}\x{1E00}-\x{1EFF}]' END;
CREATE MACRO matches_term(text, term) AS contains(text, term) AND regexp_matches(text,
  CASE WHEN regexp_matches(term, '^[\pL\pN]') THEN '(^|' || __term_boundary(term) || ')' ELSE '' END
  || CASE WHEN term = '' THEN '^$' ELSE regexp_escape(term) END
  || CASE WHEN regexp_matches(term, '[\pL\pN]$') THEN '($|' || __term_boundary(term) || ')'
  ELSE '' END);

-- Numbers and nulls
CREATE MACRO "isnull"(x) AS x IS NULL;
CREATE MACRO __or_zero(x) AS coalesce(x, 0);
CREATE MACRO nvl(x, other) AS coalesce(x, other);
CREATE MACRO nvl2(x, value, other) AS CASE WHEN x IS NULL THEN other ELSE value END;
CREATE MACRO nanvl(x, other) AS CASE WHEN isnan(x::DOUBLE) THEN other ELSE x END;
CREATE MACRO iszero(x) AS x = 0;
CREATE MACRO signum(x) AS sign(x);
CREATE MACRO clamp(x, least_value, greatest_value) AS CASE WHEN least_value > greatest_value
  THEN error('clamp needs a minimum that is not above the maximum')
  WHEN x < least_value THEN least_value WHEN x > greatest_value THEN greatest_value ELSE x END;
CREATE MACRO clamp_min(x, least_value) AS CASE WHEN x < least_value THEN least_value ELSE x END;
CREATE MACRO clamp_max(x, greatest_value) AS
  CASE WHEN x > greatest_value THEN greatest_value ELSE x END;
CREATE MACRO __bucket_span(low, high, count) AS CASE
  WHEN count < 1 THEN error('width_bucket needs at least one bucket')
  WHEN low = high OR NOT isfinite(high - low)
  THEN error('width_bucket needs two different, finite bounds')
  ELSE high - low END;
CREATE MACRO width_bucket(x, thresholds) AS list_transform([row(x, thresholds)], lambda a:
  CASE WHEN a[1] IS NOT NULL THEN len(list_filter(a[2], lambda t: t <= a[1])) END)[1]::INTEGER;
CREATE MACRO format_number(x, digits) AS
  format('{:,.' || clamp(digits::BIGINT, 0, 30) || 'f}', x::DOUBLE);

-- Network addresses
CREATE MACRO ipv4_num_to_string(n) AS ((n >> 24) & 255) || '.' || ((n >> 16) & 255) || '.'
  || ((n >> 8) & 255) || '.' || (n & 255);
CREATE MACRO inet_ntoa(n) AS ipv4_num_to_string(n);
CREATE MACRO inet_aton(text) AS ipv4_string_to_num(text);
CREATE MACRO ipv4_to_cidr(text) AS __ipv4_usual_network(text),
  (text, bits) AS __ipv4_network(text::VARCHAR, bits);
CREATE MACRO ipv6_string_to_num(text) AS unhex(__ipv6_hex(text));
CREATE MACRO ipv6_num_to_string(n) AS
  __ipv6_text(CASE WHEN typeof(n) = 'BLOB' THEN hex(n) ELSE n::VARCHAR END);
CREATE MACRO ipv6_to_cidr(text) AS __ipv6_usual_network(text),
  (text, bits) AS __ipv6_network(text, bits);

-- Places. Functions in Java return their lists as text.
CREATE MACRO geohash_neighbours(lat, lng, length) AS
  __geohash_neighbours(lat, lng, length)::VARCHAR[];
CREATE MACRO h3_cell_center_latlng(cell) AS __h3_center(cell)::DOUBLE[];
CREATE MACRO h3_cell_to_children(cell, resolution) AS __h3_children(cell, resolution)::UBIGINT[];
CREATE MACRO h3_grid_disk(cell, k) AS __h3_disk(cell, k)::UBIGINT[];
CREATE MACRO h3_grid_disk_distances(cell, k) AS h3_grid_disk(cell, k);
CREATE MACRO h3_grid_path_cells(first, last) AS __h3_path(first, last)::UBIGINT[];
CREATE MACRO h3_cells_contains(cells, cell) AS __h3_contains(cells::VARCHAR, cell::VARCHAR);

-- JSON. A path with wildcards or filters is searched in Java, and DuckDB reads what was found.
CREATE MACRO __json_source(j, path) AS
  CASE WHEN __json_is_search(path) THEN __json_search(j::VARCHAR, path) ELSE j::VARCHAR END;
CREATE MACRO parse_json(text) AS json(text);
CREATE MACRO json_to_string(j) AS json(j)::VARCHAR;
CREATE MACRO __json_type(j, path) AS json_type(__json_source(j, path), __json_path(path));
CREATE MACRO json_field(j, path) AS json_extract_string(__json_source(j, path), __json_path(path));
CREATE MACRO json_get_string(j, path) AS
  CASE WHEN __json_type(j, path) NOT IN ('OBJECT', 'ARRAY') THEN json_field(j, path) END;
CREATE MACRO json_get(j, path) AS json_get_string(j, path);
CREATE MACRO __json_numeral(text) AS CASE text WHEN 'true' THEN '1' WHEN 'false' THEN '0' ELSE text END;
CREATE MACRO json_get_int(j, path) AS CASE WHEN __json_type(j, path) IN ('BOOLEAN', 'BIGINT', 'UBIGINT')
  THEN TRY_CAST(__json_numeral(json_field(j, path)) AS BIGINT) END;
CREATE MACRO json_get_float(j, path) AS CASE WHEN __json_type(j, path) <> 'VARCHAR'
  THEN TRY_CAST(__json_numeral(json_field(j, path)) AS DOUBLE) END;
CREATE MACRO json_get_bool(j, path) AS
  CASE WHEN __json_type(j, path) = 'BOOLEAN' THEN json_field(j, path) = 'true' END;
CREATE MACRO __json_truth(j, path) AS CASE WHEN __json_type(j, path) IN ('BIGINT', 'UBIGINT', 'DOUBLE')
  THEN json_field(j, path)::DOUBLE <> 0 ELSE TRY_CAST(json_field(j, path) AS BOOLEAN) END;
CREATE MACRO json_get_object(j, path) AS
  CASE WHEN __json_type(j, path) = 'OBJECT' THEN json_field(j, path)::JSON END;
CREATE MACRO json_path_exists(j, path) AS CASE WHEN j IS NOT NULL AND path IS NOT NULL
  THEN coalesce(json_exists(__json_source(j, path), __json_path(path)), false) END;
CREATE MACRO json_path_match(j, condition) AS __json_match(j::VARCHAR, condition);
CREATE MACRO json_object_keys(j) AS CASE WHEN json_type(j) = 'OBJECT' THEN json_keys(j) END;
CREATE MACRO json_is_null(j) AS json_type(j) = 'NULL';
CREATE MACRO json_is_bool(j) AS json_type(j) = 'BOOLEAN';
CREATE MACRO json_is_int(j) AS json_type(j) IN ('BIGINT', 'UBIGINT');
CREATE MACRO json_is_float(j) AS json_type(j) IN ('BIGINT', 'UBIGINT', 'DOUBLE');
CREATE MACRO json_is_string(j) AS json_type(j) = 'VARCHAR';
CREATE MACRO json_is_array(j) AS json_type(j) = 'ARRAY';
CREATE MACRO json_is_object(j) AS json_type(j) = 'OBJECT';

-- Vectors, which are text such as '[1.0, 2.0]' or lists
CREATE MACRO parse_vec(text) AS text::FLOAT[];
CREATE MACRO vec_to_string(v) AS '[' || array_to_string(
  list_transform(v::FLOAT[], lambda x: regexp_replace(x::VARCHAR, '\.0$', '')), ',') || ']';
CREATE MACRO vec_dim(v) AS len(v::FLOAT[]);
CREATE MACRO vec_kth_elem(v, k) AS (v::FLOAT[])[k + 1];
CREATE MACRO vec_subvector(v, first, last) AS (v::FLOAT[])[first + 1:last];
CREATE MACRO vec_elem_sum(v) AS list_sum(v::FLOAT[])::FLOAT;
CREATE MACRO vec_elem_avg(v) AS list_avg(v::FLOAT[])::FLOAT;
CREATE MACRO vec_elem_product(v) AS list_product(v::FLOAT[])::FLOAT;
CREATE MACRO __vec_zip(v, w) AS CASE WHEN len(v::FLOAT[]) <> len(w::FLOAT[])
  THEN error('the vectors have different lengths') ELSE list_zip(v::FLOAT[], w::FLOAT[]) END;
CREATE MACRO vec_add(v, w) AS list_transform(__vec_zip(v, w), lambda p: p[1] + p[2]);
CREATE MACRO vec_sub(v, w) AS list_transform(__vec_zip(v, w), lambda p: p[1] - p[2]);
CREATE MACRO vec_mul(v, w) AS list_transform(__vec_zip(v, w), lambda p: p[1] * p[2]);
CREATE MACRO vec_div(v, w) AS list_transform(__vec_zip(v, w), lambda p:
  CASE WHEN p[2] = 0 THEN p[1] * 'infinity'::FLOAT ELSE p[1] / p[2] END);
CREATE MACRO vec_scalar_add(x, v) AS list_transform(v::FLOAT[], lambda y: (y + x)::FLOAT);
CREATE MACRO vec_scalar_mul(x, v) AS list_transform(v::FLOAT[], lambda y: (y * x)::FLOAT);
CREATE MACRO vec_dot_product(v, w) AS
  coalesce(list_sum(list_transform(__vec_zip(v, w), lambda p: p[1] * p[2])), 0)::FLOAT;
CREATE MACRO vec_l2sq_distance(v, w) AS coalesce(list_sum(
  list_transform(__vec_zip(v, w), lambda p: (p[1] - p[2]) * (p[1] - p[2]))), 0)::FLOAT;
CREATE MACRO vec_cos_distance(v, w) AS CASE WHEN vec_dot_product(v, v) = 0
  OR vec_dot_product(w, w) = 0 THEN 1 ELSE list_cosine_distance(v::FLOAT[], w::FLOAT[]) END::FLOAT;
CREATE MACRO vec_norm(v) AS
  list_transform(v::FLOAT[], lambda x: (x / sqrt(vec_dot_product(v, v))::FLOAT)::FLOAT);
CREATE MACRO __vec_sum(vs) AS list_reduce(vs, lambda v, w: vec_add(v, w));
CREATE MACRO __vec_product(vs) AS list_reduce(vs, lambda v, w: vec_mul(v, w));
CREATE MACRO __vec_avg(vs) AS vec_scalar_mul(1.0 / len(vs), __vec_sum(vs));

-- Statistics. FunctionTable computes the aggregates that these take as arguments.
CREATE MACRO __anomaly_score(x, distance, spread, n, least_n) AS CASE
  WHEN x IS NULL OR n < least_n THEN NULL WHEN distance <= 0 THEN 0
  WHEN spread = 0 THEN 'infinity'::DOUBLE ELSE distance / spread END::DOUBLE;
CREATE MACRO __anomaly_score_zscore(x, n, mean, deviation) AS
  __anomaly_score(x, abs(x - mean), deviation, n, 2);
-- With this factor the median deviation of a normal distribution is its standard deviation.
CREATE MACRO __anomaly_score_mad(x, n, middle, deviation) AS
  __anomaly_score(x, abs(x - middle), 1.4826::DOUBLE * deviation, n, 3);
CREATE MACRO __anomaly_score_iqr(x, n, low, high, k) AS __anomaly_score(
  x, greatest(low - k * (high - low) - x, x - high - k * (high - low)), high - low, n, 3);
-- Finds the point whose weight covers the rank, and interpolates towards its neighbours, as a
-- t-digest does. Points are [value, weight]; the search keeps [index, weight before it, found].
CREATE MACRO __weighted_at(ps, i, share) AS clamp(ps[i][1] + (share - 0.5)
  * (ps[least(i + 1, len(ps))][1] - ps[greatest(i - 1, 1)][1])
  / CASE WHEN i = 1 OR i = len(ps) THEN 1 ELSE 2 END,
  ps[greatest(i - 1, 1)][1], ps[least(i + 1, len(ps))][1]);
CREATE MACRO __weighted_search(weights, wanted, before) AS list_reduce(
  list_transform(weights[:-2], lambda w: [w]),
  lambda s, p: CASE WHEN s[3] = 1 OR wanted < s[2] + p[1] THEN [s[1], s[2], 1]
  ELSE [s[1] + 1, s[2] + p[1], 0] END, [1, before, 0]::DOUBLE[]);
-- Steps are slow, and a lambda copies the lists that it uses for each element. So the search keeps
-- a sixteenth of the weights a few times. A part is (weights, how many lie before them, their sum).
CREATE MACRO __weighted_part(part, wanted) AS list_transform([part], lambda t:
  list_transform([greatest(32, 1 + len(t[1]) // 16)], lambda size:
  list_transform([__weighted_search(list_transform(range(0, len(t[1]), size),
  lambda i: list_sum(t[1][i + 1:i + size])), wanted, t[3])], lambda hit:
  row(t[1][(hit[1]::BIGINT - 1) * size + 1:hit[1]::BIGINT * size],
  t[2] + (hit[1]::BIGINT - 1) * size, hit[2]))[1])[1])[1];
CREATE MACRO __weighted_rank(ps, ws, wanted) AS list_transform([__weighted_part(__weighted_part(
  __weighted_part(row(ws, 0::BIGINT, 0::DOUBLE), wanted), wanted), wanted)],
  lambda t: list_transform([__weighted_search(t[1], wanted, t[3])], lambda hit:
  __weighted_at(ps, t[2] + hit[1]::BIGINT, (wanted - hit[2]) / t[1][hit[1]::BIGINT]))[1])[1];
CREATE MACRO __weighted_quantile(points, q) AS list_transform(
  [list_sort(list_filter(points, lambda p: p[1] IS NOT NULL AND p[2] > 0))], lambda sorted:
  CASE WHEN q < 0 OR q > 1 THEN error('a percentile is a number from 0 to 1')
  WHEN q = 0 THEN sorted[1][1] WHEN q = 1 THEN sorted[-1][1] WHEN len(sorted) > 0
  THEN list_transform([q * list_sum(list_transform(sorted, lambda w: w[2]))], lambda rank:
  __weighted_rank(sorted, list_transform(sorted, lambda w: w[2]), rank))[1] END)[1];

-- Types
CREATE MACRO arrow_typeof(x) AS CASE typeof(x)
  WHEN 'BOOLEAN' THEN 'Boolean' WHEN 'VARCHAR' THEN 'Utf8' WHEN 'BLOB' THEN 'Binary'
  WHEN 'TINYINT' THEN 'Int8' WHEN 'SMALLINT' THEN 'Int16' WHEN 'INTEGER' THEN 'Int32'
  WHEN 'BIGINT' THEN 'Int64' WHEN 'UTINYINT' THEN 'UInt8' WHEN 'USMALLINT' THEN 'UInt16'
  WHEN 'UINTEGER' THEN 'UInt32' WHEN 'UBIGINT' THEN 'UInt64' WHEN 'FLOAT' THEN 'Float32'
  WHEN 'DOUBLE' THEN 'Float64' WHEN 'DATE' THEN 'Date32' WHEN 'TIMESTAMP_S' THEN 'Timestamp(s)'
  WHEN 'TIMESTAMP_MS' THEN 'Timestamp(ms)' WHEN 'TIMESTAMP' THEN 'Timestamp(µs)'
  WHEN 'TIMESTAMP_NS' THEN 'Timestamp(ns)' WHEN 'INTERVAL' THEN 'Interval(MonthDayNano)'
  ELSE regexp_replace(typeof(x), '^DECIMAL\((\d+),(\d+)\)$', 'Decimal128(\1, \2)') END;
