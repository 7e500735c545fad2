# shellcheck shell=bash disable=SC2034,SC2154
# The statements, routes and commands that came with de933d69. The script `record` sources this file after
# requests-5.sh, and it uses the variables of the earlier ones.

# Partitions, splits and merges.
hosts='(host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v INT)'
sql "CREATE TABLE hashed $hosts PARTITION BY HASH (host) PARTITIONS 2; SHOW CREATE TABLE hashed;
    INSERT INTO hashed SELECT 'h' || i, TIMESTAMP '2024-01-01', i FROM range(100) r(i)"
fields http 3002 POST '/admin/region/split?region_id=hashed/0&wait=true'
fields http 3002 POST '/admin/region/merge?region_id=hashed/2&other_region_id=hashed/3&wait=true'
status cli region split hashed/1 --max-pause 1m --metasrv '{{metasrv}}'
status cli region merge hashed/5 hashed/6 --metasrv '{{metasrv}}'
sql 'SELECT count(*), sum(v) FROM hashed'
sql "CREATE TABLE divided $hosts; ALTER TABLE divided PARTITION ON COLUMNS (host) (host < 'm', host >= 'm')"
sql "ALTER TABLE divided SPLIT PARTITION (host < 'm') INTO (host < 'f', host >= 'f' AND host < 'm')"
fields sql "ALTER TABLE divided MERGE PARTITION (host < 'f', host >= 'f' AND host < 'm') WITH (dry_run = true)"
sql "ALTER TABLE divided REPARTITION (host >= 'f' AND host < 'm', host >= 'm') INTO (host >= 'f' AND host < 's', host >= 's')"
sql 'SHOW CREATE TABLE divided'
refused sql 'ADMIN split_region(1)'
fields http 3002 POST '/admin/wal/topics?count=5'
fields http 3002 GET /admin/wal/topics

# Followers.
sql "SET read_preference = 'follower_preferred'; SET max_staleness = '10s'; SHOW max_staleness; SELECT count(*) FROM hashed"
refused sql 'SELECT count(*) FROM hashed' 'x-greptime-read-preference: follower'

# Series.
sql "CREATE DATABASE limited WITH (max_series = 10, max_new_series_per_metric = '5, up = 7');
    ALTER DATABASE limited SET partitions = 2, partition_by = 'host', max_regions = 4; SHOW CREATE DATABASE limited"
fields http 4000 GET "$api/status/tsdb?limit=2&start=0&end=3600"
fields sql 'SELECT * FROM information_schema.metric_statistics LIMIT 0; SELECT * FROM information_schema.label_statistics LIMIT 0'

# A file in one request.
for step in preview file; do
    fields http 4000 POST "/v1/import/$step?table=divided&name=a.csv" $'host,ts,v\na,2024-01-01T00:00:00Z,1' 'Content-Type: text/csv'
done
