# shellcheck shell=bash disable=SC2034,SC2154
# What is new in d27038f2. `record` reads this file.

sql "SELECT * FROM (SELECT host, v FROM rehashed)
    PIVOT (sum(v) FILTER (WHERE v > 1) FOR host IN ('a', 'b'))"
