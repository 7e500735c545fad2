# shellcheck shell=bash
# The statements, routes and commands that came with d82b49eb. The script `record` sources this file.
#
# docs/testing/releases.md lists what d6dcdb08 has changed, and what is therefore not recorded of d82b49eb.
later() { [ "${format:-}" = 1 ] || "$@"; }
front=(--frontend '{{frontend}}' --output json)
meta=(--metasrv '{{metasrv}}' --output json)
cell=/output/0/records/rows/0

# Tables.
sql "CREATE TABLE cpu (host STRING, dc STRING, ts TIMESTAMP(3) TIME INDEX, usage DOUBLE, PRIMARY KEY (host, dc))
    PARTITION ON COLUMNS (host) (host < 'h', host >= 'h' AND host < 'q', host >= 'q') ENGINE = mito
    WITH (ttl = 'forever', append_mode = 'false')"
sql "CREATE TABLE IF NOT EXISTS greptime.public.events (ts TIMESTAMP NOT NULL, line TEXT NULL, TIME INDEX (ts))
    WITH ('append_mode' = 'true', followers = 1)"
sql "CREATE TABLE merged (k INT PRIMARY KEY, ts TIMESTAMP(0) TIME INDEX, a INT, b INT)
    PARTITION ON COLUMNS (k) (k < 0 OR k >= 10, k >= 0 AND k < 10) WITH (merge_mode = 'last_non_null', ttl = '200y')"
columns=
for type in STRING 'VARCHAR(20)' TEXT 'CHAR(1)' BINARY VARBINARY BLOB BYTEA BOOLEAN BOOL TINYINT SMALLINT INT16 INT \
    INTEGER INT32 BIGINT INT64 UINT8 UTINYINT UINT16 USMALLINT UINT32 UINTEGER UINT64 UBIGINT 'TINYINT UNSIGNED' \
    'SMALLINT UNSIGNED' 'INT UNSIGNED' 'BIGINT UNSIGNED' FLOAT FLOAT32 REAL DOUBLE 'DOUBLE PRECISION' FLOAT64 DATE \
    TIMESTAMP 'TIMESTAMP(0)' 'TIMESTAMP(6)' 'TIMESTAMP(9)' TIMESTAMP_S TIMESTAMP_SEC TIMESTAMPSECOND TIMESTAMP_MS \
    TIMESTAMPMILLISECOND TIMESTAMP_US TIMESTAMPMICROSECOND DATETIME TIMESTAMP_NS TIMESTAMPNANOSECOND; do
    name="${type,,}"
    columns+=", c_${name//[^a-z0-9]/_} $type"
done
sql "CREATE TABLE names (ts TIMESTAMP TIME INDEX$columns); SELECT * FROM names"
sql 'CREATE TABLE types (ts TIMESTAMP(9) TIME INDEX, s STRING, y BINARY, b BOOLEAN, i TINYINT, l BIGINT, u UINT64,
    f FLOAT, d DOUBLE, day DATE)'
sql "CREATE TABLE \"Quoted Name\" (ts TIMESTAMP TIME INDEX, \`Back\` INT); INSERT INTO \"Quoted Name\" VALUES (1, 1)"
for ttl in 500ms 90sec 5min 1h30m '2 hours' 7days 2w 6M '1 month' 1y; do
    sql "CREATE TABLE brief (ts TIMESTAMP TIME INDEX) WITH (ttl = '$ttl'); DROP TABLE brief"
done
sql 'DROP TABLE IF EXISTS brief'
sql 'ALTER TABLE events ADD COLUMN level INT; ALTER TABLE events ADD COLUMN IF NOT EXISTS level INT'
sql 'ALTER TABLE events ADD a DOUBLE, ADD COLUMN source STRING PRIMARY KEY'

# Rows.
sql "INSERT INTO cpu VALUES ('a', 'eu', '2024-01-01 00:00:00', 0.5), ('m', 'eu', '2024-01-01T01:00:00Z', 1),
    ('z', NULL, 1704074400000, -2e3), ('a', 'eu', '2024-01-01T09:00:01.5+08:00', NULL); -- a comment"
sql "INSERT INTO merged (k, ts, a) VALUES (1, 4102444800, 1); INSERT INTO merged (k, ts, b) VALUES (1, 4102444800, 2)"
sql "INSERT INTO events (ts, line) VALUES (1, 'it''s'), (1, 'it''s'); INSERT INTO events (ts) VALUES (now()), (CURRENT_TIMESTAMP)"
sql "INSERT INTO types VALUES ('2024-01-01 00:00:00.123456789', 'ü\\n', X'00ff', TRUE, -128, -9223372036854775808,
    18446744073709551615, 1.5, 1e300, '2024-02-29')"
for query in 'SELECT * FROM cpu ORDER BY host, ts' 'SELECT * FROM merged' 'SELECT * FROM types' \
    'SELECT * FROM "Quoted Name"' 'SELECT line FROM events WHERE line IS NOT NULL' \
    'SELECT host, count(*), avg(usage), max(ts) FROM public.cpu GROUP BY host HAVING count(*) > 0 ORDER BY 1 LIMIT 2' \
    "SELECT time_bucket(INTERVAL '1 hour', ts) AS hour, sum(usage) FROM cpu GROUP BY ALL ORDER BY ALL" \
    "SELECT date_trunc('day', ts) AS d, arg_max(usage, ts) AS u FROM cpu WHERE ts >= '2024-01-01' GROUP BY d" \
    'WITH c AS (SELECT host, row_number() OVER (ORDER BY ts, host) AS n FROM cpu) SELECT * FROM c ORDER BY n' \
    'SELECT a.host, m.a FROM cpu a JOIN merged m ON a.usage = m.k' 'FROM merged SELECT k' 'VALUES (1, 2)' \
    '(SELECT 1 AS n) UNION ALL (SELECT 2) ORDER BY n' 'SELECT * EXCLUDE (ts) FROM merged' \
    "SELECT [1, 2] AS l, {'a': 1} AS s, INTERVAL 1 DAY AS i, TIME '01:02:03' AS t, 1::HUGEINT AS h, 'nan'::DOUBLE AS n" \
    "SELECT epoch_ms(ts) AS e, strftime(ts, '%Y') AS y, to_timestamp(0) AS z, ts::DATE AS d FROM cpu WHERE host = 'm'" \
    "SELECT date_sub('day', DATE '2024-01-01', DATE '2024-01-03') AS days" \
    "SELECT 1000::BIGINT::VARCHAR AS s, '1'::INT AS i, 1::INT8 AS l, '2024-01-01 00:00:00.123456'::TIMESTAMP AS t"; do
    sql "$query"
done
later sql "SELECT 1 AS i, 1.5 AS d, 7 // 2 AS q, 7 % 2 AS r, 5.0 / 2 AS h, 'a' || 'b' AS s, NULL AS n, 2 ** 3 AS p"
later sql "SELECT date_add(DATE '2024-01-01', INTERVAL 1 DAY) AS a, format('{} {}', 1, 'a') AS f, median(usage) AS m FROM cpu"
later fields sql 'EXPLAIN SELECT 1'

# The catalog.
for statement in 'SHOW TABLES' "SHOW TABLES FROM public LIKE 'c%'" 'SHOW TABLES IN information_schema' 'SHOW DATABASES' \
    "SHOW SCHEMAS LIKE 'p%'" 'SHOW CREATE TABLE cpu' 'DESCRIBE cpu' 'DESC TABLE cpu'; do
    fields sql "$statement"
done
sql "SHOW TABLES LIKE 'c%'"
later sql "USE information_schema; SELECT table_name, table_type, engine, region_count FROM tables WHERE table_name = 'cpu'"
later sql "SELECT column_name, ordinal_position, data_type, greptime_data_type, semantic_type, is_nullable, column_key
    FROM information_schema.columns WHERE table_name IN ('cpu', 'types') ORDER BY table_name, ordinal_position"
sql "SELECT partition_name, partition_ordinal_position, partition_method, partition_expression, partition_description
    FROM information_schema.partitions WHERE table_name = 'cpu' ORDER BY 2"

# Line protocol, and the other routes of a frontend.
http 4000 POST '/api/v2/write?bucket=public&org=any&precision=ms' 'mem,host=a used=0.5,free=8i,big=8u,ok=t,s="x" 1' \
    'Authorization: Token any'
http 4000 POST '/v1/influxdb/api/v2/write?precision=s' 'mem,host=b used=1 1' 'Idempotency-Key: once'
http 4000 POST '/write?db=public&precision=u&rp=x&consistency=one&u=any&p=any' 'mem,host=c used=2 1'
http 4000 POST '/v1/influxdb/write?precision=h' 'mem,host=d\ e,Zone=x used=3 1'
sql 'SELECT * FROM mem ORDER BY host'
for path in /ping /v1/influxdb/ping; do http 4000 GET "$path"; done
for path in /health /v1/influxdb/health; do fields http 4000 GET "$path"; done
http 4000 GET '/v1/sql?db=public&format=greptimedb_v1&sql=SELECT+1+AS+one'
http 4000 POST '/v1/sql?db=information_schema' 'sql=SELECT+1+AS+one' 'Authorization: Basic YW55OmFueQ=='
refused http 4000 POST /api/v2/write 'mem used='
refused http 4000 POST /api/v2/write 'mem used="text"'
later refused http 4000 POST '/api/v2/write?bucket=nowhere' 'mem used=1'
if [ "$format" -lt 3 ]; then refused http 4000 GET '/query?q=SHOW+DATABASES'; fi
for statement in 'SELECT * FROM nowhere' 'SELEC 1' 'SELECT nothing FROM cpu' 'CREATE TABLE cpu (ts TIMESTAMP TIME INDEX)' \
    "INSERT INTO cpu VALUES ('a')" 'ALTER TABLE cpu ADD COLUMN usage INT' 'DROP TABLE nowhere' \
    "CREATE TABLE gap (k INT PRIMARY KEY, ts TIMESTAMP TIME INDEX) PARTITION ON COLUMNS (k) (k < 0, k > 0)"; do
    refused sql "$statement"
done

# Moves. Each one starts where the last has ended.
fields sql "ADMIN flush_table('cpu')"
fields sql "SELECT a.greptime_partition_id, b.peer_id, (b.peer_id + 1) % 3 AS other, a.greptime_partition_id >> 32 AS id
    FROM information_schema.partitions a LEFT JOIN information_schema.region_peers b
    ON a.greptime_partition_id = b.region_id WHERE a.table_name = 'cpu' ORDER BY 1 LIMIT 1"
keep region "$cell/0"
keep here "$cell/1"
keep there "$cell/2"
keep table "$cell/3"
away='/admin/region-migration?region_id={{region}}&from_peer_id={{here}}&to_peer_id={{there}}&replay_timeout=5m'
fields http 3002 GET "$away&dry_run=true&wait=true&max_pause=1m"
fields http 3002 GET "$away&request_id=first"
keep procedure /procedure_id
fields cli region watch '{{procedure}}' "${meta[@]}"
http 3002 POST "$away"
fields http 3002 GET '/admin/procedure?procedure_id={{procedure}}'
fields sql "ADMIN procedure_state('{{procedure}}')"
fields sql 'ADMIN migrate_region({{region}}, {{there}}, {{here}}, 60)'
keep procedure "$cell/0"
status cli region watch '{{procedure}}' --metasrv '{{metasrv}}'
[ "${format:-}" = 1 ] && watch=(--watch) || watch=()
fields cli region migrate '{{region}}' --from '{{here}}' --to '{{there}}' --replay-timeout 1m "${watch[@]}" "${meta[@]}"
refused http 3002 POST '/admin/procedure/cancel?procedure_id={{procedure}}'
for parameters in 'region_id={{region}}' 'region_id={{region}}&from_peer_id=1&to_peer_id=1&replay_timeout=5m' \
    'region_id=1&from_peer_id=0&to_peer_id=1&replay_timeout=5m' \
    'region_id={{region}}&from_peer_id={{there}}&to_peer_id=9&replay_timeout=5m'; do
    refused http 3002 GET "/admin/region-migration?$parameters"
done
refused http 3002 POST '/admin/region/skip?region_id={{region}}&offset=0'
refused http 3002 POST '/admin/member/replace?id=0'

# What operators read.
http 3002 GET /admin/health
status http 3002 GET /admin/leader
status http 3002 GET /admin/backup
status http 4102 GET /health
for path in 'route?table_id={{table}}' 'route?region_id={{region}}&format=json' \
    'route?catalog=greptime&schema=public&table=cpu' procedures node-lease formation members quarantine; do
    fields http 3002 GET "/admin/$path"
done
soon fields http 3002 GET /admin/heartbeat
for table in tables columns partitions region_peers cluster_info procedure_info region_migrations; do
    fields sql "SELECT * FROM information_schema.$table LIMIT 1"
done
for port in 3002 4000 4102; do SOON_SECONDS=0 soon fields http "$port" GET /metrics; done
fields cli sql -e 'SELECT * FROM cpu' --db public "${front[@]}"
cli sql -e 'SELECT host, usage FROM cpu ORDER BY ts' --frontend '{{frontend}}'
fields cli region list --table cpu "${front[@]}"
fields cli node list "${front[@]}"
fields cli procedure list "${meta[@]}"
fields cli procedure show '{{procedure}}' "${meta[@]}"
fields cli metasrv backup '{{data}}/metadata' "${meta[@]}"
status cli metasrv restore '{{data}}/metadata' --set 'metasrv.folder={{data}}/restored'
refused cli sql -e 'SELECT * FROM nowhere' "${front[@]}"
refused cli region migrate
refused cli datanode --set datanode.nothing=1
