# shellcheck shell=bash disable=SC2034,SC2154
# The statements, routes and commands that came with 8dfb49db. The script `record` sources this file after
# requests-2.sh, whose tables and variables it uses.

# Queries.
sql "CREATE TABLE visits (page STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, person STRING, took DOUBLE);
    INSERT INTO visits VALUES ('a', 0, 'ann', 1), ('a', 60000, 'bob', 3), ('b', 72000000, 'ann', NULL)"
sql "PREPARE slow (double precision) AS SELECT page FROM visits WHERE took > \$1; EXECUTE slow (2); DEALLOCATE slow"
sql 'SELECT hll_count(hll(person)), round(uddsketch_calc(0.5, uddsketch_state(128, 0.01, took))) FROM visits'
sql 'SELECT geohash(59.9, 10.7, 5), h3_latlng_to_cell(59.9, 10.7, 3), s2_latlng_to_cell(59.9, 10.7)'
sql "SELECT date_trunc('day', ts, 'Asia/Shanghai'), date_bin('1 day', ts, 'Asia/Shanghai') FROM visits ORDER BY ts"
sql "SELECT matches_term('中国农业银行', '农业'), coalesce(7, 0) / 2"

# Writes and files.
sql "INSERT INTO visits VALUES ('a', 0, 'eve', 2) ON CONFLICT (page, ts) DO UPDATE SET person = EXCLUDED.person,
    took = EXCLUDED.took; CREATE TABLE pages AS SELECT * FROM visits; SELECT * FROM pages ORDER BY ts"
sql "COPY visits TO 'shared://three/a.csv.gz' WITH (DELIMITER = ';', DECIMAL_SEPARATOR = ',');
    COPY pages FROM 'shared://three/a.csv.gz' WITH (DELIMITER = ';', DECIMAL_SEPARATOR = ',')"
http 4000 POST '/query?q=CREATE+DATABASE+telegraf'
http 4000 POST '/api/v3/write_lp?db=telegraf&precision=second' 'disk,host=a free=1 1'
fields sql "COPY DATABASE telegraf TO 'shared://three/all/'; COPY DATABASE telegraf FROM 'shared://three/all/'"
refused http 4000 POST '/write?db=telegraf&precision=s' 'disk,host=a free="none" 2
disk,host=a free=3 3'
sql 'SELECT * FROM telegraf.disk ORDER BY ALL'
fields sql 'SELECT * FROM information_schema.refused_rows'
status cli import '{{data}}/storage/copy/three/a.csv.gz' --table pages --dry-run --delimiter ";" --decimal-separator , --frontend '{{frontend}}'
cli sql -e 'SELECT page, person FROM visits ORDER BY ts' --output csv --frontend '{{frontend}}'

# Operating.
fields http 3002 GET /admin/format
fields cli backup run '{{data}}/whole' "${storage[@]}" "${front[@]}"
status cli backup prune '{{data}}/whole' --older-than 30d
