# shellcheck shell=bash disable=SC2034,SC2154
# The statements, routes and commands that came with d6dcdb08. The script `record` sources this file after
# requests-1.sh, whose tables and variables it uses, and record.sh reads `headers` and `environment`.
json='Content-Type: application/json'
storage=(--set 'storage.local.folder={{data}}/storage')

# Tables, databases, views and flows.
sql "CREATE TABLE Shop (k STRING PRIMARY KEY, ts TIMESTAMP DEFAULT now() TIME INDEX, price DECIMAL(10, 2) NOT NULL DEFAULT
    9.99 COMMENT 'euro', doc JSON, v VECTOR(2), n INT8, small INT2, f FLOAT4, line MEDIUMTEXT FULLTEXT INDEX,
    word STRING SKIPPING INDEX) WITH ('compaction.type' = 'twcs')"
sql "INSERT INTO shop (K, ts, doc, v, n, line) VALUES ('a', 1, '{\"a\": 1}', '[1, 2]', 1 + 1, 'disk full'),
    ('b', 2, NULL, NULL, DEFAULT, 'fine'); REPLACE INTO shop (k, ts) VALUES ('b', 2); SELECT * FROM SHOP ORDER BY k"
for change in 'ADD COLUMN c INT DEFAULT 5 AFTER ts' 'MODIFY COLUMN c BIGINT' 'MODIFY COLUMN c SET DEFAULT 6' \
    'MODIFY COLUMN c DROP DEFAULT' 'RENAME COLUMN c TO d' 'DROP COLUMN f' "SET ttl = '7d'" 'UNSET ttl' \
    'MODIFY COLUMN word SET FULLTEXT INDEX'; do
    sql "ALTER TABLE shop $change"
done
sql "COMMENT ON TABLE shop IS 'goods'; COMMENT ON COLUMN shop.d IS 'more'; SHOW CREATE TABLE shop; DESCRIBE shop"
sql "CREATE TABLE twin LIKE cpu; INSERT INTO twin SELECT * FROM cpu; DELETE FROM twin WHERE host = 'a';
    TRUNCATE TABLE twin; ALTER TABLE twin RENAME second; DROP TABLE second; UNDROP TABLE second AS third; DROP TABLE third NOW"
sql "CREATE DATABASE other WITH (ttl = '30d'); ALTER DATABASE other SET ttl = '7d'; SHOW CREATE DATABASE other; DROP DATABASE other"
sql 'CREATE OR REPLACE VIEW busy AS SELECT host FROM cpu WHERE usage > 0.9; SELECT * FROM busy; SHOW CREATE VIEW busy; SHOW VIEWS'
sql "CREATE FLOW hours SINK TO by_hour EVAL INTERVAL '1h' COMMENT 'c' AS
    SELECT host, date_bin('1 hour', ts) AS hour, max(usage) AS top FROM cpu GROUP BY host, hour; SHOW FLOWS; SHOW CREATE FLOW hours"
fields sql "ADMIN flush_flow('hours')"
sql "CREATE TABLE physical (ts TIMESTAMP TIME INDEX, val DOUBLE) ENGINE = metric WITH (physical_metric_table = '');
    CREATE TABLE load (ts TIMESTAMP TIME INDEX, val DOUBLE, host STRING PRIMARY KEY) ENGINE = metric
    WITH (on_physical_table = 'physical'); INSERT INTO load (ts, val, host) VALUES (0, 1, 'a'), (60000, 3, 'a')"
sql "COPY cpu TO 'cpu.parquet'; COPY (SELECT * FROM cpu) TO 'shared://out/a.csv';
    COPY cpu FROM 'shared://out/' WITH (FORMAT = 'csv', PATTERN = '^a') LIMIT 10"
fields sql 'CREATE SNAPSHOT monday ON cpu; CREATE TABLE cloned CLONE cpu AT SNAPSHOT monday; SHOW SNAPSHOTS'
fields sql "ADMIN flush_region({{region}}); ADMIN compact_region({{region}}); ADMIN compact_table('cpu'); ADMIN build_index('cpu')"

# Queries.
for query in 'SELECT 5 / 2 AS q' "SELECT k FROM shop WHERE line @@ 'disk' AND matches(line, 'disk AND full')" \
    "SELECT json_get_int(doc, 'a') AS a, vec_dot_product(v, '[1, 1]') AS p FROM shop WHERE k = 'a'" \
    "SELECT date_format(ts, '%Y') AS y, to_unixtime(ts) AS u, initcap(host) AS h FROM cpu WHERE ts > 1704070801500" \
    "SELECT ts, host, max(usage) RANGE '1h' FILL NULL AS top FROM cpu ALIGN '1h' BY (host) ORDER BY host, ts" \
    "SET time_zone = '+08:00'; SET query_timeout = '5s'; SET direct_scan = FALSE; SELECT count(*) FROM cpu WHERE ts < '2024-01-01 09:00'" \
    "TQL EVAL (0, 60, '1m') sum(load) AS total"; do
    sql "$query"
done
for statement in 'EXPLAIN SELECT * FROM cpu' 'EXPLAIN ANALYZE SELECT * FROM cpu' "TQL EXPLAIN (0, 60, '1m') load" \
    "TQL ANALYZE (0, 60, '1m') load" 'SHOW FULL PROCESSLIST' 'SHOW FULL TABLES' 'SHOW FULL COLUMNS FROM cpu' \
    'SHOW INDEX FROM cpu' 'SHOW TABLE STATUS' "SHOW VARIABLES LIKE 'time_zone'" 'SHOW CHARSET' 'SHOW COLLATION' 'SHOW ENGINES' \
    'SELECT * FROM greptime_private.slow_queries' 'SELECT * FROM pg_catalog.pg_class LIMIT 1' 'SHOW TABLES FROM dropped'; do
    fields sql "$statement"
done
status sql 'SHOW TABLES FROM information_schema'
for table in $(jq -r '.output[0].records.rows[][0]' "$work/reply"); do
    fields sql "SELECT * FROM information_schema.\"$table\" LIMIT 0"
done
query="sql=SELECT+host,ts,usage+FROM+cpu+WHERE+host=?&params=[%22m%22]"
for form in influxdb_v1\&epoch=s json csv csvWithNames csvWithNamesAndTypes table; do
    http 4000 GET "/v1/sql?$query&limit=5&format=$form" '' 'x-greptime-timeout: 1m' 'x-greptime-db-name: public'
done
for form in arrow\&compression=zstd null; do status http 4000 GET "/v1/sql?$query&format=$form"; done

# Prometheus.
api=/v1/prometheus/api/v1
for path in 'query?query=load&time=60' 'query_range?query=rate(load[2m])&start=0&end=60&step=60' \
    'series?match[]=load&start=0&end=60' 'labels?match[]=load&start=0&end=60' 'label/host/values?match[]=load&start=0&end=60' \
    metadata query_exemplars; do
    http 4000 GET "$api/$path"
done
fields http 4000 GET "$api/status/buildinfo"
refused http 4000 GET "$api/query?query=("
for path in write read; do refused http 4000 POST "/v1/prometheus/$path" 'not snappy' 'Content-Type: application/x-protobuf'; done
fields http 4000 PUT /v1/prometheus/rules/a.yml 'groups: [{name: g, interval: 1s, rules: [{alert: Always, expr: vector(1)}]}]' \
    'Content-Type: application/x-yaml'
http 4000 GET /v1/prometheus/rules/a.yml
soon fields http 4000 GET "$api/alerts"
fields http 4000 GET "$api/rules"
fields http 4000 DELETE /v1/prometheus/rules/a.yml

# Logs and traces.
pipeline='transform: [{field: message, type: string}]'
for path in /v1/pipelines/plain /v1/events/pipelines/spare; do
    fields http 4000 POST "$path" "$pipeline" 'Content-Type: application/x-yaml'
done
for path in /v1/pipelines /v1/pipelines/plain; do fields http 4000 GET "$path"; done
for path in /v1/pipelines/_dryrun /v1/events/pipelines/dryrun; do
    fields http 4000 POST "$path?pipeline_name=plain" line 'Content-Type: text/plain'
done
fields http 4000 DELETE /v1/pipelines/spare
http 4000 POST '/v1/ingest?table=app&custom_time_index=ts;epoch;s&skip_error=true' '[{"ts": 1, "a": {"b": 1}}, {"ts": "x"}]' "$json"
http 4000 POST '/v1/events/logs?table=piped&pipeline_name=plain' line 'Content-Type: text/plain' 'x-greptime-hints: ttl=7d'
for path in /v1/loki/api/v1/push /loki/api/v1/push; do
    http 4000 POST "$path" '{"streams": [{"stream": {"job": "web"}, "values": [["1", "line"]]}]}' "$json"
done
for path in '' /_license; do fields http 4000 GET "/v1/elasticsearch$path"; done
fields http 4000 POST /v1/elasticsearch/_bulk $'{"index": {"_index": "elastic"}}\n{"@timestamp": "2024-01-01T00:00:00Z", "a": 1}' \
    'Content-Type: application/x-ndjson'
resource='"resource": {"attributes": [{"key": "service.name", "value": {"stringValue": "shop"}}]}'
trace=5b8efff798038103d269b633813fc60c
http 4000 POST /v1/otlp/v1/metrics "{\"resourceMetrics\": [{$resource, \"scopeMetrics\": [{\"metrics\": [{\"name\": \"net.io\",
    \"unit\": \"By\", \"gauge\": {\"dataPoints\": [{\"timeUnixNano\": \"1000000\", \"asDouble\": 1}]}}]}]}]}" "$json"
http 4000 POST /v1/logs "{\"resourceLogs\": [{$resource, \"scopeLogs\": [{\"logRecords\": [{\"timeUnixNano\": \"1\",
    \"body\": {\"stringValue\": \"slow\"}}]}]}]}" "$json"
http 4000 POST /v1/traces "{\"resourceSpans\": [{$resource, \"scopeSpans\": [{\"spans\": [{\"traceId\": \"$trace\", \"spanId\":
    \"eee19b7ec3c1b171\", \"name\": \"pay\", \"kind\": 2, \"startTimeUnixNano\": \"7258118400000000000\",
    \"endTimeUnixNano\": \"7258118401000000000\"}]}]}]}" "$json"
for table in app loki_logs elastic net_io_bytes opentelemetry_logs opentelemetry_traces; do sql "SELECT * FROM $table"; done
for path in services services/shop/operations 'operations?service=shop' "traces/$trace" dependencies \
    'traces?service=shop&start=7258118300000000&end=7258118500000000'; do
    http 4000 GET "/v1/jaeger/api/$path"
done

# Operating.
for port in 3002 4000 4102; do SOON_SECONDS=0 soon http "$port" GET /ready; done
for port in 3002 4000; do status http "$port" GET /; done
for path in login balance/policy maintenance/status; do fields http 4000 GET "/admin/$path"; done
status http 4000 GET '/admin/history?since=9999999999999'
fields http 3002 GET /admin/balance/plan
fields http 3002 GET '/admin/balance/explain?region_id=cpu/0'
for path in 'balance/mode?mode=advise' 'balance/policy?moves_max=3' 'balance/pin?table=events&peer_ids=0,1,2' \
    'balance/pin?table=events' maintenance/enable maintenance/disable 'maintenance/begin?owner=ann&for=30m&reason=why&id=mine'; do
    fields http 3002 POST "/admin/$path"
done
fields http 3002 GET /admin/maintenance
fields cli maintenance list "${meta[@]}"
fields http 3002 POST '/admin/maintenance/end?id=mine'
fields cli maintenance begin --for 5m --reason why --owner ann --no-failover "${meta[@]}"
keep mode /id
fields cli maintenance end '{{mode}}' "${meta[@]}"
fields cli balance plan "${meta[@]}"
fields cli balance policy --moves 4 "${meta[@]}"
fields cli balance mode off "${meta[@]}"
fields cli balance pin events 0,1,2 "${meta[@]}"
fields cli balance unpin events "${meta[@]}"
fields cli region explain cpu/0 "${meta[@]}"
fields cli region migrate cpu/0 --from '{{there}}' --to '{{here}}' --no-wait "${meta[@]}"
keep procedure /procedure_id
status cli region watch '{{procedure}}' "${meta[@]}"
fields cli snapshot create tuesday --table cpu "${front[@]}"
fields cli snapshot list "${front[@]}"
fields cli snapshot drop tuesday "${front[@]}"
fields cli storage inspect '{{region}}' --output json "${storage[@]}"
fields cli storage verify '{{region}}' --output json "${storage[@]}"
fields cli backup run '{{data}}/backup' --table cpu "${storage[@]}" "${front[@]}"
fields cli backup list '{{data}}/backup' --output json
fields cli backup verify '{{data}}/backup' --output json
fields cli backup restore '{{data}}/backup' --table cpu --as restored "${storage[@]}" "${front[@]}"
status cli cert create --folder '{{data}}/certs' frontend-0
sql 'DROP SNAPSHOT monday; DROP FLOW hours; DROP VIEW busy; DROP TABLE cloned, restored'
fields http 3002 POST '/admin/drain?peer_id=2&dry_run=true'
fields cli node drain 2 --reason why "${meta[@]}"
fields http 3002 GET /admin/drains
refused http 3002 POST '/admin/node/remove?peer_id=2'
fields cli node undrain 2 "${meta[@]}"
