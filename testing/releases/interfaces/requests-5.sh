# shellcheck shell=bash disable=SC2034,SC2154
# The statements, routes and commands that came with 430602b0 and 2958507a. The script `record` sources this file
# after requests-3.sh, and it uses the variables of the earlier ones.

# Native histograms and exemplars. In the year 2200, because exemplars expire.
point='"timeUnixNano": "7258118400000000000", "attributes": [{"key": "job", "value": {"stringValue": "api"}}]'
http 4000 POST /v1/otlp/v1/metrics "{\"resourceMetrics\": [{\"scopeMetrics\": [{\"metrics\": [{\"name\": \"waited\",
    \"exponentialHistogram\": {\"aggregationTemporality\": 2, \"dataPoints\": [{$point, \"scale\": 0, \"count\": \"4\",
    \"sum\": 10, \"positive\": {\"offset\": 0, \"bucketCounts\": [\"2\", \"2\"]}, \"exemplars\": [{\"timeUnixNano\":
    \"7258118400000000000\", \"asDouble\": 1.5, \"traceId\": \"5b8efff798038103d269b633813fc60c\"}]}]}}]}]}]}" "$json"
sql 'SELECT job, histogram_count(greptime_histogram), histogram_sum(greptime_histogram),
    histogram_buckets(greptime_histogram) FROM waited'
for query in waited 'histogram_quantile(0.5, waited)' 'histogram_fraction(0, 2, sum(waited * 2))' \
    'histogram_avg(waited)' 'histogram_count(waited </ 2)'; do
    http 4000 POST "$api/query" "query=$(jq -rn --arg query "$query" '$query | @uri')&time=7258118400"
done
fields http 4000 POST "$api/query" 'query=histogram_quantile(2,waited)&time=7258118400'
http 4000 GET "$api/query_exemplars?query=waited&start=7258118000&end=7258119000"
refused http 4000 GET "$api/query_exemplars?query=sum("
fields sql "ALTER TABLE __exemplars SET ttl = '30d'; SELECT * FROM __exemplars"

# The text of queries.
http 4000 POST "$api/format_query" 'query=sum(rate(x[300]))by(job)'
http 4000 POST "$api/parse_query" 'query=sum(rate(x{a="b"}[5m]))by(job)/2'
refused http 4000 POST "$api/parse_query" 'query=sum('

# Removing samples.
sql "CREATE TABLE aging (ts TIMESTAMP TIME INDEX, val DOUBLE) ENGINE = metric
    WITH (physical_metric_table = '', downsample = '5m after 7d, 1h after 90d');
    ALTER TABLE aging SET retention = '{env=\"test\"} for 7d'; SHOW CREATE TABLE aging"
sql "CREATE TABLE ticks_total (ts TIMESTAMP TIME INDEX, val DOUBLE, env STRING PRIMARY KEY)
    ENGINE = metric WITH (on_physical_table = 'aging');
    INSERT INTO ticks_total (ts, val, env) SELECT make_timestamp(60000000 * i), i, env
    FROM range(1, 61) r(i), (VALUES ('prod'), ('test'), ('old')) e(env)"
http 4000 POST "$api/admin/tsdb/delete_series" 'match[]=ticks_total{env="old"}&start=0&end=7200'
refused http 4000 POST "$api/admin/tsdb/delete_series" 'match[]=ticks_total&begin=0'
status sql "ADMIN flush_table('aging'); ADMIN compact_table('aging')"
http 4000 POST "$api/admin/tsdb/clean_tombstones"
sql 'SELECT env, min(val), max(val) FROM ticks_total GROUP BY env'
sql 'ALTER TABLE aging UNSET downsample; ALTER TABLE aging UNSET retention; SHOW CREATE TABLE aging'
refused sql "ALTER TABLE aging SET downsample = '7m after 1d'"

# Files.
sql "COPY visits TO 'shared://five/a.csv.xz' WITH (COMPRESSION_TYPE = 'xz');
    COPY pages FROM 'shared://five/' WITH (PATTERN = '^a')"
refused sql "COPY pages FROM 's3://exports/a.csv' CONNECTION (ENDPOINT = 'http://{{frontend}}')"

# The metrics of all that has run.
for port in 3002 4000 4102; do SOON_SECONDS=0 soon fields http "$port" GET /metrics; done
