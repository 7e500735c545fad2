-- The catalog of PostgreSQL, as its clients read it, over the tables of information_schema.
-- A table's OID is its id in Terrane; types have PostgreSQL's OIDs. A table's rows are unique by tags
-- and time, which is shown as its primary key. The key's OID is the table's plus 2147483648.
-- Parameters of macros begin with an underscore. So do the columns of their subqueries, which would
-- otherwise take the place of an argument's columns. KeyRole names the columns that tell which table
-- a row describes. Each definition ends with a semicolon at the end of a line.

-- Functions.

CREATE MACRO version() AS 'PostgreSQL 16.0 (Terrane 0.1)';
CREATE MACRO current_schemas(_implicit) AS
  CASE WHEN _implicit THEN ['pg_catalog', current_schema()] ELSE [current_schema()] END;
CREATE MACRO schema_oid(_name) AS
  CASE _name WHEN 'pg_catalog' THEN CAST(11 AS BIGINT) WHEN 'public' THEN 2200
    WHEN 'information_schema' THEN 13000
    ELSE CAST(16384 + hash(_name) % 2000000000 AS BIGINT) END;
CREATE MACRO type_oid(_type) AS
  CAST(CASE _type WHEN 'Boolean' THEN 16 WHEN 'Binary' THEN 17 WHEN 'Int64' THEN 20
    WHEN 'UInt32' THEN 20 WHEN 'Int8' THEN 21 WHEN 'UInt8' THEN 21 WHEN 'Int16' THEN 21
    WHEN 'UInt16' THEN 23 WHEN 'Int32' THEN 23 WHEN 'Json' THEN 114 WHEN 'Float32' THEN 700
    WHEN 'Float64' THEN 701 WHEN 'Date' THEN 1082 WHEN 'UInt64' THEN 1700
    ELSE CASE WHEN _type LIKE 'Timestamp%'
      THEN CASE current_setting('zoned_times') WHEN 'on' THEN 1184 ELSE 1114 END
      WHEN _type LIKE 'Decimal%' THEN 1700
      ELSE 25 END END AS BIGINT);
CREATE MACRO type_length(_oid) AS
  CAST(CASE _oid WHEN 16 THEN 1 WHEN 20 THEN 8 WHEN 21 THEN 2 WHEN 23 THEN 4 WHEN 700 THEN 4
    WHEN 701 THEN 8 WHEN 1082 THEN 4 WHEN 1114 THEN 8 WHEN 1184 THEN 8 ELSE -1 END AS SMALLINT);
CREATE MACRO format_type(_oid, _modifier) AS
  CASE CAST(_oid AS BIGINT) WHEN 16 THEN 'boolean' WHEN 17 THEN 'bytea' WHEN 18 THEN '"char"'
    WHEN 19 THEN 'name' WHEN 20 THEN 'bigint' WHEN 21 THEN 'smallint' WHEN 23 THEN 'integer'
    WHEN 24 THEN 'regproc' WHEN 25 THEN 'text' WHEN 26 THEN 'oid' WHEN 114 THEN 'json'
    WHEN 700 THEN 'real' WHEN 701 THEN 'double precision' WHEN 705 THEN 'unknown'
    WHEN 1042 THEN 'character' WHEN 1043 THEN 'character varying' WHEN 1082 THEN 'date'
    WHEN 1083 THEN 'time without time zone' WHEN 1114 THEN 'timestamp without time zone'
    WHEN 1184 THEN 'timestamp with time zone' WHEN 1186 THEN 'interval'
    WHEN 1700 THEN 'numeric' || CASE WHEN CAST(_modifier AS INTEGER) > 4
      THEN '(' || CAST((CAST(_modifier AS INTEGER) - 4) // 65536 AS VARCHAR) || ','
        || CAST((CAST(_modifier AS INTEGER) - 4) % 65536 AS VARCHAR) || ')' ELSE '' END
    WHEN 1000 THEN 'boolean[]' WHEN 1005 THEN 'smallint[]' WHEN 1007 THEN 'integer[]'
    WHEN 1009 THEN 'text[]' WHEN 1015 THEN 'character varying[]' WHEN 1016 THEN 'bigint[]'
    WHEN 1021 THEN 'real[]' WHEN 1022 THEN 'double precision[]' WHEN 1028 THEN 'oid[]'
    WHEN 2205 THEN 'regclass' WHEN 2206 THEN 'regtype' WHEN 2278 THEN 'void' WHEN 2950 THEN 'uuid'
    WHEN 3802 THEN 'jsonb' ELSE CASE WHEN _oid IS NOT NULL THEN '???' END END;
CREATE MACRO regclass_name(_oid) AS
  coalesce((SELECT any_value(_table)
    FROM (SELECT oid AS _id, relname AS _table FROM pg_catalog.pg_class) AS _all WHERE _id = _oid),
    CAST(_oid AS VARCHAR));
CREATE MACRO regtype_name(_oid) AS format_type(_oid, NULL);
CREATE MACRO regnamespace_name(_oid) AS
  coalesce((SELECT any_value(_schema)
    FROM (SELECT oid AS _id, nspname AS _schema FROM pg_catalog.pg_namespace) AS _all WHERE _id = _oid),
    CAST(_oid AS VARCHAR));
CREATE MACRO to_regclass(_name) AS
  (SELECT min(_id)
  FROM (SELECT oid AS _id, relname AS _table, relnamespace AS _schema FROM pg_catalog.pg_class) AS _all
  WHERE _table IN (_name, parse_ident(_name)[-1])
    AND _schema = schema_oid(coalesce(parse_ident(_name)[-2], current_schema())));
CREATE MACRO to_regtype(_name) AS
  (SELECT min(_id)
  FROM (SELECT oid AS _id, typname AS _short, format_type(oid, NULL) AS _long FROM pg_catalog.pg_type) AS _types
  WHERE parse_ident(_name)[-1] IN (_short, _long));
-- A name without a database means a table of the current one.
CREATE MACRO pg_table_is_visible(_oid) AS
  CASE WHEN _oid IS NOT NULL THEN CAST(_oid AS BIGINT) % 2147483648 IN (SELECT table_oid
    FROM information_schema.terrane_relations WHERE table_schema = current_schema()) END;
-- There are no such locks, so a session never has one. Pools call this for each connection they take back.
CREATE MACRO pg_advisory_unlock_all() AS CAST(NULL AS VARCHAR);
CREATE MACRO pg_get_userbyid(_oid) AS 'greptime';
CREATE MACRO pg_encoding_to_char(_encoding) AS 'UTF8';
CREATE MACRO pg_get_expr(_expression, _relation) AS CAST(_expression AS VARCHAR);
CREATE MACRO pg_get_expr(_expression, _relation, _pretty) AS CAST(_expression AS VARCHAR);
CREATE MACRO pg_get_constraintdef(_oid) AS
  (SELECT any_value('PRIMARY KEY (' || array_to_string(_names, ', ') || ')')
    FROM pg_catalog.terrane_key_names WHERE _id = _oid);
CREATE MACRO pg_get_constraintdef(_oid, _pretty) AS pg_get_constraintdef(_oid);
CREATE MACRO pg_get_indexdef(_oid) AS
  (SELECT any_value('CREATE UNIQUE INDEX ' || _table || '_pkey ON ' || _schema || '.'
      || _table || ' USING btree (' || array_to_string(_names, ', ') || ')')
    FROM pg_catalog.terrane_key_names WHERE _id = _oid);
CREATE MACRO pg_get_indexdef(_oid, _column, _pretty) AS
  CASE WHEN _column = 0 THEN pg_get_indexdef(_oid)
    ELSE (SELECT any_value(_names[_column]) FROM pg_catalog.terrane_key_names WHERE _id = _oid) END;
CREATE MACRO pg_get_partkeydef(_oid) AS CAST(NULL AS VARCHAR);
CREATE MACRO pg_get_viewdef(_oid) AS
  (SELECT any_value(_definition)
  FROM (SELECT table_id AS _id, view_definition AS _definition
    FROM information_schema.tables JOIN information_schema.views USING (table_schema, table_name)) AS _views
  WHERE _id = _oid);
CREATE MACRO pg_get_viewdef(_oid, _pretty) AS pg_get_viewdef(_oid);
CREATE MACRO pg_get_ruledef(_oid) AS CAST(NULL AS VARCHAR);
CREATE MACRO pg_get_triggerdef(_oid) AS CAST(NULL AS VARCHAR);
CREATE MACRO pg_get_function_result(_oid) AS CAST(NULL AS VARCHAR);
CREATE MACRO pg_get_function_arguments(_oid) AS CAST(NULL AS VARCHAR);
CREATE MACRO pg_get_function_identity_arguments(_oid) AS CAST(NULL AS VARCHAR);
CREATE MACRO pg_get_statisticsobjdef_columns(_oid) AS CAST(NULL AS VARCHAR);
CREATE MACRO pg_get_serial_sequence(_table, _column) AS CAST(NULL AS VARCHAR);
CREATE MACRO pg_partition_ancestors(_oid) AS unnest(CAST([] AS BIGINT[]));
CREATE MACRO pg_relation_is_publishable(_oid) AS false;
CREATE MACRO pg_is_in_recovery() AS false;
CREATE MACRO pg_relation_size(_oid) AS CAST(NULL AS BIGINT);
CREATE MACRO pg_table_size(_oid) AS CAST(NULL AS BIGINT);
CREATE MACRO pg_indexes_size(_oid) AS CAST(NULL AS BIGINT);
CREATE MACRO pg_total_relation_size(_oid) AS CAST(NULL AS BIGINT);
CREATE MACRO pg_database_size(_oid) AS CAST(NULL AS BIGINT);
CREATE MACRO pg_stat_get_numscans(_oid) AS CAST(NULL AS BIGINT);
CREATE MACRO obj_description(_oid, _catalog) AS
  CASE WHEN _catalog = 'pg_class' THEN obj_description(_oid) END;
CREATE MACRO obj_description(_oid) AS
  col_description(_oid, 0);
CREATE MACRO shobj_description(_oid, _catalog) AS CAST(NULL AS VARCHAR);
CREATE MACRO col_description(_table, _column) AS
  (SELECT any_value(_text)
  FROM (SELECT objoid AS _id, objsubid AS _place, description AS _text FROM pg_catalog.pg_description) AS _all
  WHERE _id = _table AND _place = _column);
CREATE MACRO quote_ident(_name) AS
  CASE WHEN regexp_full_match(_name, '[a-z_][a-z0-9_$]*') THEN _name
    ELSE '"' || replace(_name, '"', '""') || '"' END;
CREATE MACRO quote_literal(_text) AS
  '''' || replace(CAST(_text AS VARCHAR), '''', '''''') || '''';
CREATE MACRO parse_ident(_name) AS
  list_transform(regexp_extract_all(_name, '"(?:[^"]|"")*"|[^".]+'), lambda part:
    CASE WHEN part LIKE '"%' THEN replace(part[2:-2], '""', '"') ELSE lower(part) END);
-- As a macro it may stand in FROM.
CREATE MACRO string_to_array(_text, _separator) AS string_to_array(_text, _separator);
CREATE MACRO array_lower(_array, _dimension) AS CASE WHEN len(_array) > 0 THEN 1 END;
CREATE MACRO array_upper(_array, _dimension) AS nullif(len(_array), 0);
CREATE MACRO _pg_expandarray(_array) AS
  unnest(list_transform(_array, lambda element, place: {'x': element, 'n': place}));

-- A client sees only tables that it may read.

CREATE MACRO allows(_privilege) AS
  regexp_matches(lower(_privilege), '^(select|usage|connect)')
    OR current_setting('terrane.can_write') = 'true';
CREATE MACRO has_table_privilege(_table, _privilege) AS allows(_privilege);
CREATE MACRO has_table_privilege(_user, _table, _privilege) AS allows(_privilege);
CREATE MACRO has_any_column_privilege(_table, _privilege) AS allows(_privilege);
CREATE MACRO has_any_column_privilege(_user, _table, _privilege) AS allows(_privilege);
CREATE MACRO has_column_privilege(_table, _column, _privilege) AS allows(_privilege);
CREATE MACRO has_column_privilege(_user, _table, _column, _privilege) AS allows(_privilege);
CREATE MACRO has_schema_privilege(_schema, _privilege) AS allows(_privilege);
CREATE MACRO has_schema_privilege(_user, _schema, _privilege) AS allows(_privilege);
CREATE MACRO has_database_privilege(_database, _privilege) AS allows(_privilege);
CREATE MACRO has_database_privilege(_user, _database, _privilege) AS allows(_privilege);

-- Tables. Dropped tables, which information_schema shows in a schema of their own, are left out.

CREATE VIEW pg_catalog.terrane_key_positions AS
SELECT table_oid + 2147483648 AS key_oid, table_oid, table_schema, table_name,
  CAST(string_split(key_positions, ',') AS SMALLINT[]) AS positions
FROM information_schema.terrane_relations WHERE key_positions IS NOT NULL;

CREATE VIEW pg_catalog.terrane_key_names AS
SELECT table_oid + 2147483648 AS _id, table_schema AS _schema, table_name AS _table,
  list_transform(from_json(key_names, '["VARCHAR"]'), lambda part: quote_ident(part)) AS _names
FROM information_schema.terrane_key_columns;

-- No other view reads it, but clients may.
CREATE VIEW pg_catalog.terrane_keys AS
SELECT key_oid, table_oid, table_schema, table_name, _names AS names, positions
FROM pg_catalog.terrane_key_positions JOIN pg_catalog.terrane_key_names ON _id = key_oid;

CREATE VIEW pg_catalog.pg_namespace AS
SELECT schema_oid(nspname) AS oid, nspname, CAST(10 AS BIGINT) AS nspowner,
  CAST(NULL AS VARCHAR[]) AS nspacl
FROM (SELECT schema_name AS nspname FROM information_schema.schemata
  UNION ALL SELECT 'pg_catalog') AS names;

CREATE VIEW pg_catalog.pg_database AS
SELECT schema_oid(schema_name) AS oid, schema_name AS datname, CAST(10 AS BIGINT) AS datdba,
  6 AS encoding, 'c' AS datlocprovider, false AS datistemplate, true AS datallowconn,
  -1 AS datconnlimit, CAST(0 AS BIGINT) AS datfrozenxid, CAST(0 AS BIGINT) AS datminmxid,
  CAST(1663 AS BIGINT) AS dattablespace, 'C' AS datcollate, 'C' AS datctype,
  CAST(NULL AS VARCHAR) AS daticulocale, CAST(NULL AS VARCHAR) AS daticurules,
  CAST(NULL AS VARCHAR) AS datcollversion, CAST(NULL AS VARCHAR[]) AS datacl
FROM information_schema.schemata WHERE schema_name NOT IN ('information_schema', 'greptime_private');

CREATE VIEW pg_catalog.pg_class AS
SELECT oid, relname, relnamespace, CAST(0 AS BIGINT) AS reltype, CAST(0 AS BIGINT) AS reloftype,
  CAST(10 AS BIGINT) AS relowner, relam, oid AS relfilenode, CAST(0 AS BIGINT) AS reltablespace,
  0 AS relpages, CAST(-1 AS FLOAT) AS reltuples, 0 AS relallvisible, CAST(0 AS BIGINT) AS reltoastrelid,
  relhasindex, false AS relisshared, 'p' AS relpersistence, relkind, CAST(relnatts AS SMALLINT) AS relnatts,
  CAST(0 AS SMALLINT) AS relchecks, false AS relhasrules, false AS relhastriggers,
  false AS relhassubclass, false AS relrowsecurity, false AS relforcerowsecurity,
  true AS relispopulated, CASE relkind WHEN 'i' THEN 'n' ELSE 'd' END AS relreplident,
  false AS relispartition, CAST(0 AS BIGINT) AS relrewrite, CAST(0 AS BIGINT) AS relfrozenxid,
  CAST(0 AS BIGINT) AS relminmxid, CAST(NULL AS VARCHAR[]) AS relacl,
  CAST(NULL AS VARCHAR[]) AS reloptions, CAST(NULL AS VARCHAR) AS relpartbound
FROM (
  SELECT table_oid AS oid, table_name AS relname, schema_oid(table_schema) AS relnamespace,
    CAST(2 AS BIGINT) AS relam, key_positions IS NOT NULL AS relhasindex,
    CASE WHEN is_view THEN 'v' ELSE 'r' END AS relkind, column_count AS relnatts
  FROM information_schema.terrane_relations
  UNION ALL SELECT key_oid, table_name || '_pkey', schema_oid(table_schema), 403, false, 'i', len(positions)
  FROM pg_catalog.terrane_key_positions) AS relations;

CREATE VIEW pg_catalog.pg_attribute AS
SELECT attrelid, attname, atttypid, -1 AS attstattarget, type_length(atttypid) AS attlen,
  CAST(ordinal_position AS SMALLINT) AS attnum, 0 AS attndims, -1 AS attcacheoff,
  CASE WHEN greptime_data_type LIKE 'Decimal%'
    THEN CAST(numeric_precision * 65536 + numeric_scale + 4 AS INTEGER) ELSE -1 END AS atttypmod,
  type_length(atttypid) > 0 AS attbyval, 'i' AS attalign,
  CASE WHEN type_length(atttypid) > 0 THEN 'p' ELSE 'x' END AS attstorage, '' AS attcompression,
  is_nullable = 'NO' AS attnotnull, column_default IS NOT NULL AS atthasdef, false AS atthasmissing,
  '' AS attidentity, '' AS attgenerated, false AS attisdropped, true AS attislocal, 0 AS attinhcount,
  CAST(CASE atttypid WHEN 25 THEN 100 ELSE 0 END AS BIGINT) AS attcollation,
  CAST(NULL AS VARCHAR[]) AS attacl, CAST(NULL AS VARCHAR[]) AS attoptions,
  CAST(NULL AS VARCHAR[]) AS attfdwoptions, CAST(NULL AS VARCHAR) AS attmissingval
FROM (
  SELECT t.table_oid AS attrelid, c.column_name AS attname,
    type_oid(c.greptime_data_type) AS atttypid, c.*
  FROM information_schema.columns c
    JOIN information_schema.terrane_relations t USING (table_schema, table_name)) AS attributes;

CREATE VIEW pg_catalog.pg_attrdef AS
SELECT table_oid * 65536 + place AS oid, table_oid AS adrelid, CAST(place AS SMALLINT) AS adnum,
  column_default AS adbin
FROM information_schema.terrane_remarks WHERE column_default IS NOT NULL;

CREATE VIEW pg_catalog.pg_description AS
SELECT table_oid AS objoid, CAST(1259 AS BIGINT) AS classoid, CAST(place AS INTEGER) AS objsubid,
  description
FROM information_schema.terrane_remarks WHERE description IS NOT NULL;

CREATE VIEW pg_catalog.pg_index AS
SELECT key_oid AS indexrelid, table_oid AS indrelid, CAST(len(positions) AS SMALLINT) AS indnatts,
  CAST(len(positions) AS SMALLINT) AS indnkeyatts, true AS indisunique, false AS indnullsnotdistinct,
  true AS indisprimary, false AS indisexclusion, true AS indimmediate, false AS indisclustered,
  true AS indisvalid, false AS indcheckxmin, true AS indisready, true AS indislive,
  false AS indisreplident, positions AS indkey,
  list_transform(positions, lambda position: CAST(0 AS BIGINT)) AS indcollation,
  list_transform(positions, lambda position: CAST(0 AS BIGINT)) AS indclass,
  list_transform(positions, lambda position: CAST(0 AS SMALLINT)) AS indoption,
  CAST(NULL AS VARCHAR) AS indexprs, CAST(NULL AS VARCHAR) AS indpred
FROM pg_catalog.terrane_key_positions;

CREATE VIEW pg_catalog.pg_constraint AS
SELECT key_oid AS oid, table_name || '_pkey' AS conname, schema_oid(table_schema) AS connamespace,
  'p' AS contype, false AS condeferrable, false AS condeferred, true AS convalidated,
  table_oid AS conrelid, CAST(0 AS BIGINT) AS contypid, key_oid AS conindid,
  CAST(0 AS BIGINT) AS conparentid, CAST(0 AS BIGINT) AS confrelid, '' AS confupdtype,
  '' AS confdeltype, '' AS confmatchtype, true AS conislocal, 0 AS coninhcount,
  true AS connoinherit, positions AS conkey, CAST(NULL AS SMALLINT[]) AS confkey,
  CAST(NULL AS BIGINT[]) AS conpfeqop, CAST(NULL AS BIGINT[]) AS conexclop,
  CAST(NULL AS VARCHAR) AS conbin
FROM pg_catalog.terrane_key_positions;

CREATE VIEW pg_catalog.terrane_types AS
SELECT * FROM (VALUES
  (16, 'bool', 1, 'B', 1000, 'boolin'), (17, 'bytea', -1, 'U', 1001, 'byteain'),
  (18, 'char', 1, 'Z', 1002, 'charin'), (19, 'name', 64, 'S', 1003, 'namein'),
  (20, 'int8', 8, 'N', 1016, 'int8in'), (21, 'int2', 2, 'N', 1005, 'int2in'),
  (23, 'int4', 4, 'N', 1007, 'int4in'), (24, 'regproc', 4, 'N', 1008, 'regprocin'),
  (25, 'text', -1, 'S', 1009, 'textin'), (26, 'oid', 4, 'N', 1028, 'oidin'),
  (114, 'json', -1, 'U', 199, 'json_in'), (700, 'float4', 4, 'N', 1021, 'float4in'),
  (701, 'float8', 8, 'N', 1022, 'float8in'), (1033, 'aclitem', 12, 'U', 1034, 'aclitemin'),
  (1042, 'bpchar', -1, 'S', 1014, 'bpcharin'),
  (1043, 'varchar', -1, 'S', 1015, 'varcharin'), (1082, 'date', 4, 'D', 1182, 'date_in'),
  (1083, 'time', 8, 'D', 1183, 'time_in'), (1114, 'timestamp', 8, 'D', 1115, 'timestamp_in'),
  (1184, 'timestamptz', 8, 'D', 1185, 'timestamptz_in'),
  (1186, 'interval', 16, 'T', 1187, 'interval_in'), (1700, 'numeric', -1, 'N', 1231, 'numeric_in'),
  (2205, 'regclass', 4, 'N', 2210, 'regclassin'), (2206, 'regtype', 4, 'N', 2211, 'regtypein'),
  (2950, 'uuid', 16, 'U', 2951, 'uuid_in'), (3802, 'jsonb', -1, 'U', 3807, 'jsonb_in')
) AS types(id, name, length, category, array_id, input);

CREATE VIEW pg_catalog.pg_type AS
SELECT CAST(id AS BIGINT) AS oid, name AS typname, CAST(11 AS BIGINT) AS typnamespace,
  CAST(10 AS BIGINT) AS typowner, CAST(length AS SMALLINT) AS typlen,
  length BETWEEN 1 AND 8 AS typbyval, 'b' AS typtype, category AS typcategory,
  id IN (16, 25, 26, 701, 1184, 1186) AS typispreferred, true AS typisdefined, ',' AS typdelim,
  CAST(0 AS BIGINT) AS typrelid, '-' AS typsubscript, CAST(element AS BIGINT) AS typelem,
  CAST(array_id AS BIGINT) AS typarray, input AS typinput, replace(input, 'in', 'out') AS typoutput,
  CAST(CASE category WHEN 'A' THEN 2400 ELSE 0 END AS BIGINT) AS typreceive, '-' AS typsend,
  '-' AS typmodin, '-' AS typmodout, '-' AS typanalyze, 'i' AS typalign, 'x' AS typstorage,
  false AS typnotnull, CAST(0 AS BIGINT) AS typbasetype, -1 AS typtypmod, 0 AS typndims,
  CAST(CASE category WHEN 'S' THEN 100 ELSE 0 END AS BIGINT) AS typcollation,
  CAST(NULL AS VARCHAR) AS typdefaultbin, CAST(NULL AS VARCHAR) AS typdefault,
  CAST(NULL AS VARCHAR[]) AS typacl
FROM (
  SELECT id, name, length, category, array_id, input, 0 AS element FROM pg_catalog.terrane_types
  UNION ALL SELECT array_id, '_' || name, -1, 'A', 0, 'array_in', id FROM pg_catalog.terrane_types
) AS types;

CREATE VIEW pg_catalog.pg_tables AS
SELECT table_schema AS schemaname, table_name AS tablename, 'greptime' AS tableowner,
  CAST(NULL AS VARCHAR) AS tablespace, true AS hasindexes, false AS hasrules, false AS hastriggers,
  false AS rowsecurity
FROM information_schema.tables WHERE table_type <> 'VIEW';

CREATE VIEW pg_catalog.pg_views AS
SELECT table_schema AS schemaname, table_name AS viewname, 'greptime' AS viewowner,
  view_definition AS definition
FROM information_schema.views;

CREATE VIEW pg_catalog.pg_indexes AS
SELECT table_schema AS schemaname, table_name AS tablename, table_name || '_pkey' AS indexname,
  CAST(NULL AS VARCHAR) AS tablespace, pg_get_indexdef(key_oid) AS indexdef
FROM pg_catalog.terrane_key_positions;

CREATE VIEW pg_catalog.pg_stat_user_tables AS
SELECT CAST(table_id AS BIGINT) AS relid, table_schema AS schemaname, table_name AS relname,
  CAST(NULL AS BIGINT) AS seq_scan, CAST(NULL AS BIGINT) AS n_live_tup,
  CAST(NULL AS BIGINT) AS n_dead_tup
FROM information_schema.tables;

CREATE VIEW pg_catalog.pg_stat_activity AS
SELECT schema_oid(schemas) AS datid, schemas AS datname,
  TRY_CAST(regexp_extract(id, '[0-9]+$') AS BIGINT) AS pid, "user" AS usename,
  '' AS application_name, client AS client_addr, start_timestamp AS query_start, 'active' AS state,
  query, 'client backend' AS backend_type
FROM information_schema.process_list;

CREATE VIEW pg_catalog.pg_settings AS
SELECT name, setting, CAST(NULL AS VARCHAR) AS unit, '' AS category, '' AS short_desc,
  CAST(NULL AS VARCHAR) AS extra_desc, 'user' AS context, 'string' AS vartype, 'session' AS source,
  CAST(NULL AS VARCHAR) AS min_val, CAST(NULL AS VARCHAR) AS max_val,
  CAST(NULL AS VARCHAR[]) AS enumvals, setting AS boot_val, setting AS reset_val,
  false AS pending_restart
FROM pg_catalog.terrane_settings;

CREATE VIEW pg_catalog.pg_roles AS
SELECT CAST(10 AS BIGINT) AS oid, 'greptime' AS rolname, true AS rolsuper, true AS rolinherit,
  true AS rolcreaterole, true AS rolcreatedb, true AS rolcanlogin, false AS rolreplication,
  -1 AS rolconnlimit, CAST(NULL AS VARCHAR) AS rolpassword,
  CAST(NULL AS TIMESTAMP) AS rolvaliduntil, false AS rolbypassrls,
  CAST(NULL AS VARCHAR[]) AS rolconfig;

CREATE VIEW pg_catalog.pg_user AS
SELECT rolname AS usename, oid AS usesysid, rolcreatedb AS usecreatedb, rolsuper AS usesuper,
  rolpassword AS passwd, rolvaliduntil AS valuntil, rolconfig AS useconfig
FROM pg_catalog.pg_roles;

CREATE VIEW pg_catalog.pg_am AS
SELECT * FROM (VALUES (CAST(2 AS BIGINT), 'heap', 'heap_tableam_handler', 't'),
  (403, 'btree', 'bthandler', 'i')) AS methods(oid, amname, amhandler, amtype);

CREATE VIEW pg_catalog.pg_collation AS
SELECT CAST(100 AS BIGINT) AS oid, 'default' AS collname, CAST(11 AS BIGINT) AS collnamespace,
  CAST(10 AS BIGINT) AS collowner, 'd' AS collprovider, true AS collisdeterministic,
  -1 AS collencoding, CAST(NULL AS VARCHAR) AS collcollate, CAST(NULL AS VARCHAR) AS collctype;

CREATE VIEW pg_catalog.pg_tablespace AS
SELECT CAST(1663 AS BIGINT) AS oid, 'pg_default' AS spcname, CAST(10 AS BIGINT) AS spcowner,
  CAST(NULL AS VARCHAR[]) AS spcacl, CAST(NULL AS VARCHAR[]) AS spcoptions;

CREATE VIEW pg_catalog.pg_proc AS
SELECT CAST(2400 AS BIGINT) AS oid, 'array_recv' AS proname, CAST(11 AS BIGINT) AS pronamespace,
  CAST(10 AS BIGINT) AS proowner, CAST(12 AS BIGINT) AS prolang, 'f' AS prokind,
  false AS proretset, CAST(2277 AS BIGINT) AS prorettype, CAST([] AS BIGINT[]) AS proargtypes,
  CAST(NULL AS BIGINT[]) AS proallargtypes, CAST(NULL AS VARCHAR[]) AS proargmodes,
  CAST(NULL AS VARCHAR[]) AS proargnames, CAST(NULL AS VARCHAR) AS proargdefaults,
  CAST(0 AS SMALLINT) AS pronargs, '' AS prosrc, CAST(NULL AS VARCHAR[]) AS proacl;

CREATE VIEW pg_catalog.pg_get_keywords AS
SELECT unnest(['clone', 'kill', 'snapshot', 'undrop']) AS word,
  'U' AS catcode, 'unreserved' AS catdesc;

-- Clients read these and find nothing, because Terrane has no such things.

CREATE VIEW pg_catalog.pg_extension AS
SELECT 0::oid AS oid, '' AS extname, 0::oid AS extowner, 0::oid AS extnamespace,
  false AS extrelocatable, '' AS extversion WHERE false;
CREATE VIEW pg_catalog.pg_enum AS
SELECT 0::oid AS oid, 0::oid AS enumtypid, 0::real AS enumsortorder, '' AS enumlabel WHERE false;
CREATE VIEW pg_catalog.pg_range AS
SELECT 0::oid AS rngtypid, 0::oid AS rngsubtype, 0::oid AS rngmultitypid WHERE false;
CREATE VIEW pg_catalog.pg_inherits AS
SELECT 0::oid AS inhrelid, 0::oid AS inhparent, 0 AS inhseqno, false AS inhdetachpending WHERE false;
CREATE VIEW pg_catalog.pg_depend AS
SELECT 0::oid AS classid, 0::oid AS objid, 0 AS objsubid, 0::oid AS refclassid, 0::oid AS refobjid,
  0 AS refobjsubid, '' AS deptype WHERE false;
CREATE VIEW pg_catalog.pg_shdescription AS
SELECT 0::oid AS objoid, 0::oid AS classoid, '' AS description WHERE false;
CREATE VIEW pg_catalog.pg_auth_members AS
SELECT 0::oid AS roleid, 0::oid AS member, 0::oid AS grantor, false AS admin_option WHERE false;
CREATE VIEW pg_catalog.pg_policy AS
SELECT 0::oid AS oid, '' AS polname, 0::oid AS polrelid, '' AS polcmd, false AS polpermissive,
  CAST([] AS BIGINT[]) AS polroles, '' AS polqual, '' AS polwithcheck WHERE false;
CREATE VIEW pg_catalog.pg_statistic_ext AS
SELECT 0::oid AS oid, 0::oid AS stxrelid, '' AS stxname, 0::oid AS stxnamespace, 0::oid AS stxowner,
  0 AS stxstattarget, [''] AS stxkind WHERE false;
CREATE VIEW pg_catalog.pg_publication AS
SELECT 0::oid AS oid, '' AS pubname, 0::oid AS pubowner, false AS puballtables WHERE false;
CREATE VIEW pg_catalog.pg_publication_rel AS
SELECT 0::oid AS oid, 0::oid AS prpubid, 0::oid AS prrelid, '' AS prqual,
  CAST([] AS SMALLINT[]) AS prattrs WHERE false;
CREATE VIEW pg_catalog.pg_publication_namespace AS
SELECT 0::oid AS oid, 0::oid AS pnpubid, 0::oid AS pnnspid WHERE false;
CREATE VIEW pg_catalog.pg_rewrite AS
SELECT 0::oid AS oid, '' AS rulename, 0::oid AS ev_class, '' AS ev_type WHERE false;
CREATE VIEW pg_catalog.pg_trigger AS
SELECT 0::oid AS oid, 0::oid AS tgrelid, 0::oid AS tgparentid, '' AS tgname, 0::oid AS tgfoid,
  '' AS tgenabled, false AS tgisinternal WHERE false;
CREATE VIEW pg_catalog.pg_foreign_table AS
SELECT 0::oid AS ftrelid, 0::oid AS ftserver, [''] AS ftoptions WHERE false;
CREATE VIEW pg_catalog.pg_foreign_server AS
SELECT 0::oid AS oid, '' AS srvname, 0::oid AS srvowner, 0::oid AS srvfdw WHERE false;
CREATE VIEW pg_catalog.pg_partitioned_table AS
SELECT 0::oid AS partrelid, '' AS partstrat, 0::smallint AS partnatts WHERE false;
CREATE VIEW pg_catalog.pg_sequence AS
SELECT 0::oid AS seqrelid, 0::oid AS seqtypid, 0::bigint AS seqstart, 0::bigint AS seqincrement,
  0::bigint AS seqmax, 0::bigint AS seqmin, 0::bigint AS seqcache, false AS seqcycle WHERE false;
CREATE VIEW pg_catalog.pg_opclass AS
SELECT 0::oid AS oid, 0::oid AS opcmethod, '' AS opcname, 0::oid AS opcnamespace, 0::oid AS opcowner,
  0::oid AS opcfamily, 0::oid AS opcintype, false AS opcdefault, 0::oid AS opckeytype WHERE false;
CREATE VIEW pg_catalog.pg_replication_slots AS
SELECT '' AS slot_name, '' AS plugin, '' AS slot_type WHERE false;
CREATE VIEW pg_catalog.pg_matviews AS
SELECT '' AS schemaname, '' AS matviewname, '' AS matviewowner, '' AS definition WHERE false;
CREATE VIEW pg_catalog.pg_language AS
SELECT 0::oid AS oid, '' AS lanname WHERE false;
CREATE VIEW pg_catalog.pg_event_trigger AS
SELECT 0::oid AS oid, '' AS evtname, '' AS evtevent WHERE false;
CREATE VIEW pg_catalog.pg_locks AS
SELECT '' AS locktype, 0::oid AS database, 0::oid AS relation, 0 AS pid, '' AS mode, false AS granted
WHERE false;
