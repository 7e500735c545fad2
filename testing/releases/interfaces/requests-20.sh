# shellcheck shell=bash disable=SC2034,SC2154
# What is new in df2b7b52. `record` reads this file.

sql "CREATE TABLE rehashed (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v DOUBLE);
    INSERT INTO rehashed VALUES ('a', 1000, 1), ('b', 1000, 2), ('a', 3000, 4)"
status sql 'ALTER TABLE rehashed PARTITION BY HASH (host) PARTITIONS 3'
sql 'SHOW CREATE TABLE rehashed'
sql 'SELECT percentile_cont(0.5) WITHIN GROUP (ORDER BY to_seconds(v)) AS middle FROM rehashed'
