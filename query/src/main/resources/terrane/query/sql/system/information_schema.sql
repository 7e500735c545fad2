-- Views of information_schema. Within its own definition, the name of a view means the table that
-- Terrane provides in Java (InformationSchemaTable). What Terrane does not know is null.
-- Each definition ends with a semicolon at the end of a line.

CREATE VIEW information_schema.tables AS
SELECT table_catalog, table_schema, table_name, table_type, table_id,
  CAST(NULL AS UBIGINT) AS data_length, CAST(NULL AS UBIGINT) AS max_data_length,
  CAST(NULL AS UBIGINT) AS index_length, CAST(NULL AS UBIGINT) AS max_index_length,
  CAST(NULL AS UBIGINT) AS avg_row_length, engine, CAST(NULL AS UBIGINT) AS version,
  CAST(NULL AS VARCHAR) AS row_format, CAST(NULL AS UBIGINT) AS table_rows,
  CAST(NULL AS UBIGINT) AS data_free, CAST(NULL AS UBIGINT) AS auto_increment,
  CAST(create_time AS TIMESTAMP_S) AS create_time, CAST(NULL AS TIMESTAMP_S) AS update_time,
  CAST(NULL AS TIMESTAMP_S) AS check_time, 'utf8_bin' AS table_collation,
  CAST(NULL AS UBIGINT) AS checksum, create_options, table_comment,
  'N' AS temporary, region_count
FROM information_schema.tables;

CREATE VIEW information_schema.columns AS
SELECT table_catalog, table_schema, table_name, column_name, ordinal_position,
  CASE WHEN greptime_data_type IN ('String', 'Binary', 'Json') THEN CAST(2147483647 AS BIGINT) END
    AS character_maximum_length,
  CASE WHEN greptime_data_type IN ('String', 'Binary', 'Json') THEN CAST(2147483647 AS BIGINT) END
    AS character_octet_length,
  CAST(CASE greptime_data_type
    WHEN 'Int8' THEN 3 WHEN 'UInt8' THEN 3 WHEN 'Int16' THEN 5 WHEN 'UInt16' THEN 5
    WHEN 'Int32' THEN 10 WHEN 'UInt32' THEN 10 WHEN 'Int64' THEN 19 WHEN 'UInt64' THEN 20
    WHEN 'Float32' THEN 12 WHEN 'Float64' THEN 22
    ELSE TRY_CAST(regexp_extract(greptime_data_type, '^Decimal.([0-9]+)', 1) AS INTEGER)
    END AS BIGINT) AS numeric_precision,
  CAST(CASE WHEN greptime_data_type LIKE '%Int%' THEN 0
    ELSE TRY_CAST(regexp_extract(greptime_data_type, '^Decimal.*, ([0-9]+)', 1) AS INTEGER)
    END AS BIGINT) AS numeric_scale,
  CAST(CASE greptime_data_type
    WHEN 'TimestampSecond' THEN 0 WHEN 'TimestampMillisecond' THEN 3
    WHEN 'TimestampMicrosecond' THEN 6 WHEN 'TimestampNanosecond' THEN 9
    END AS BIGINT) AS datetime_precision,
  CASE WHEN greptime_data_type = 'String' THEN 'utf8' END AS character_set_name,
  CASE WHEN greptime_data_type = 'String' THEN 'utf8_bin' END AS collation_name,
  column_key, '' AS extra, 'select,insert' AS privileges, '' AS generation_expression,
  greptime_data_type, data_type, semantic_type, column_default, upper(is_nullable) AS is_nullable,
  data_type AS column_type, column_comment, CAST(NULL AS BIGINT) AS srs_id, indexes
FROM information_schema.columns;

CREATE VIEW information_schema.partitions AS
SELECT * REPLACE (CAST(create_time AS TIMESTAMP_S) AS create_time),
  CAST(NULL AS TIMESTAMP_S) AS update_time, CAST(NULL AS VARCHAR) AS subpartition_name,
  CAST(NULL AS BIGINT) AS subpartition_ordinal_position,
  CAST(NULL AS VARCHAR) AS subpartition_method, CAST(NULL AS VARCHAR) AS subpartition_expression,
  CAST(NULL AS BIGINT) AS table_rows, CAST(NULL AS BIGINT) AS avg_row_length,
  CAST(NULL AS BIGINT) AS data_length, CAST(NULL AS BIGINT) AS max_data_length,
  CAST(NULL AS BIGINT) AS index_length, CAST(NULL AS BIGINT) AS data_free,
  CAST(NULL AS TIMESTAMP_S) AS check_time, CAST(NULL AS BIGINT) AS checksum,
  CAST(NULL AS VARCHAR) AS partition_comment, CAST(NULL AS VARCHAR) AS nodegroup,
  CAST(NULL AS VARCHAR) AS tablespace_name
FROM information_schema.partitions;

CREATE VIEW information_schema.procedure_info AS
SELECT *, CAST(NULL AS VARCHAR) AS lock_keys FROM information_schema.procedure_info;

CREATE VIEW information_schema.region_statistics AS
SELECT *, CAST(NULL AS UBIGINT) AS query_cpu_time_millis,
  CAST(NULL AS UBIGINT) AS query_scanned_bytes
FROM information_schema.region_statistics;

CREATE VIEW information_schema.cluster_info AS
SELECT *, CAST(NULL AS VARCHAR) AS peer_hostname, CAST(NULL AS BIGINT) AS total_cpu_millicores,
  CAST(NULL AS BIGINT) AS total_memory_bytes, CAST(NULL AS BIGINT) AS cpu_usage_millicores,
  CAST(NULL AS BIGINT) AS memory_usage_bytes, CAST(NULL AS VARCHAR) AS git_commit,
  CAST(NULL AS VARCHAR) AS uptime, CAST(NULL AS VARCHAR) AS active_time
FROM information_schema.cluster_info;

CREATE VIEW information_schema.schemata AS
SELECT 'greptime' AS catalog_name, schema_name, 'utf8' AS default_character_set_name,
  'utf8_bin' AS default_collation_name, CAST(NULL AS VARCHAR) AS sql_path, options
FROM (
  SELECT unnest(['greptime_private', 'information_schema']) AS schema_name, '' AS options
  UNION ALL SELECT * FROM information_schema.schemata) AS names;

CREATE VIEW information_schema.views AS
SELECT *, CAST(NULL AS VARCHAR) AS check_option, false AS is_updatable,
  CAST(NULL AS VARCHAR) AS definer, 'INVOKER' AS security_type, 'utf8' AS character_set_client,
  'utf8_bin' AS collation_connection
FROM information_schema.views;

CREATE VIEW information_schema.statistics AS
SELECT table_catalog, table_schema, table_name, non_unique, table_schema AS index_schema, index_name,
  seq_in_index, column_name, 'A' AS collation, CAST(NULL AS BIGINT) AS cardinality,
  CAST(NULL AS BIGINT) AS sub_part, CAST(NULL AS VARCHAR) AS packed,
  CASE WHEN is_nullable = 'YES' THEN 'YES' ELSE '' END AS nullable, index_type, '' AS comment,
  '' AS index_comment, 'YES' AS is_visible, CAST(NULL AS VARCHAR) AS expression, greptime_index_type
FROM (
  SELECT *, 0 AS non_unique, 'PRIMARY' AS index_name, 'PRIMARY' AS index_type,
    row_number() OVER (PARTITION BY table_schema, table_name ORDER BY ordinal_position)
      AS seq_in_index,
    'dense' AS greptime_index_type
  FROM information_schema.columns WHERE column_key = 'PRI'
  UNION ALL SELECT *, 1, 'TIME INDEX', 'TIME', 1, NULL
  FROM information_schema.columns WHERE column_key = 'TIME INDEX'
  UNION ALL SELECT * EXCLUDE (kind), 1, upper(kind) || '_INDEX_' || column_name, upper(kind), 1,
    CASE kind WHEN 'fulltext' THEN 'fulltext_bloom' WHEN 'skipping' THEN 'bloom_filter' ELSE kind END
  FROM (
    SELECT *, unnest(string_split(indexes, ' ')) AS kind
    FROM information_schema.columns WHERE indexes <> '') AS given) AS entries;

CREATE VIEW information_schema.table_constraints AS
SELECT DISTINCT 'def' AS constraint_catalog, table_schema AS constraint_schema,
  index_name AS constraint_name, table_catalog, table_schema, table_name,
  CASE index_name WHEN 'PRIMARY' THEN 'PRIMARY KEY' ELSE index_name END AS constraint_type,
  'YES' AS enforced
FROM information_schema.statistics WHERE index_name IN ('PRIMARY', 'TIME INDEX');

CREATE VIEW information_schema.key_column_usage AS
SELECT 'def' AS constraint_catalog, table_schema AS constraint_schema, index_name AS constraint_name,
  'def' AS table_catalog, table_catalog AS real_table_catalog, table_schema, table_name, column_name,
  CAST(seq_in_index AS UINTEGER) AS ordinal_position,
  CAST(NULL AS UINTEGER) AS position_in_unique_constraint,
  CAST(NULL AS VARCHAR) AS referenced_table_schema, CAST(NULL AS VARCHAR) AS referenced_table_name,
  CAST(NULL AS VARCHAR) AS referenced_column_name, greptime_index_type
FROM information_schema.statistics WHERE index_name IN ('PRIMARY', 'TIME INDEX');

CREATE VIEW information_schema.engines AS
SELECT 'mito' AS engine, 'DEFAULT' AS support, 'Storage engine for time-series data' AS comment,
  'NO' AS transactions, 'NO' AS xa, 'NO' AS savepoints
UNION ALL SELECT 'metric', 'YES', 'Many small tables in the regions of one', 'NO', 'NO', 'NO';

CREATE VIEW information_schema.build_info AS
SELECT CAST(NULL AS VARCHAR) AS git_branch, CAST(NULL AS VARCHAR) AS git_commit,
  CAST(NULL AS VARCHAR) AS git_commit_short, CAST(NULL AS VARCHAR) AS git_clean,
  '0.1.0' AS pkg_version;

CREATE VIEW information_schema.character_sets AS
SELECT 'utf8' AS character_set_name, 'utf8_bin' AS default_collate_name,
  'UTF-8 Unicode' AS description, CAST(4 AS BIGINT) AS maxlen;

CREATE VIEW information_schema.collations AS
SELECT 'utf8_bin' AS collation_name, 'utf8' AS character_set_name, CAST(1 AS BIGINT) AS id,
  'Yes' AS is_default, 'Yes' AS is_compiled, CAST(1 AS BIGINT) AS sortlen;

CREATE VIEW information_schema.collation_character_set_applicability AS
SELECT collation_name, character_set_name FROM information_schema.collations;

CREATE VIEW information_schema.global_variables AS
SELECT variable_name, variable_value FROM information_schema.session_variables;

-- Clients read these and find nothing, because Terrane has no such things.

CREATE VIEW information_schema.check_constraints AS
SELECT '' AS constraint_catalog, '' AS constraint_schema, '' AS constraint_name, '' AS check_clause
WHERE false;

CREATE VIEW information_schema.referential_constraints AS
SELECT '' AS constraint_catalog, '' AS constraint_schema, '' AS constraint_name,
  '' AS unique_constraint_catalog, '' AS unique_constraint_schema, '' AS unique_constraint_name,
  '' AS match_option, '' AS update_rule, '' AS delete_rule, '' AS table_name,
  '' AS referenced_table_name WHERE false;

CREATE VIEW information_schema.routines AS
SELECT '' AS specific_name, '' AS routine_catalog, '' AS routine_schema, '' AS routine_name,
  '' AS routine_type, '' AS data_type, '' AS routine_definition, '' AS routine_comment WHERE false;

CREATE VIEW information_schema.parameters AS
SELECT '' AS specific_catalog, '' AS specific_schema, '' AS specific_name,
  CAST(0 AS BIGINT) AS ordinal_position, '' AS parameter_mode, '' AS parameter_name, '' AS data_type,
  '' AS routine_type WHERE false;

CREATE VIEW information_schema.triggers AS
SELECT '' AS trigger_catalog, '' AS trigger_schema, '' AS trigger_name, '' AS event_manipulation,
  '' AS event_object_schema, '' AS event_object_table, '' AS action_statement, '' AS action_timing
WHERE false;

CREATE VIEW information_schema.column_statistics AS
SELECT '' AS schema_name, '' AS table_name, '' AS column_name, '' AS histogram WHERE false;

CREATE VIEW information_schema.column_privileges AS
SELECT '' AS grantee, '' AS table_catalog, '' AS table_schema, '' AS table_name, '' AS column_name,
  '' AS privilege_type, '' AS is_grantable WHERE false;

CREATE VIEW information_schema.optimizer_trace AS
SELECT '' AS query, '' AS trace, CAST(0 AS BIGINT) AS missing_bytes_beyond_max_mem_size,
  CAST(0 AS BIGINT) AS insufficient_privileges WHERE false;

CREATE VIEW information_schema.session_status AS
SELECT '' AS variable_name, '' AS variable_value WHERE false;

CREATE VIEW information_schema.global_status AS
SELECT '' AS variable_name, '' AS variable_value WHERE false;
