-- A mistake is found while the statement is planned, before any region reads rows or fetches files.
CREATE TABLE t (k STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v INT);

EXPLAIN SELECT nope, count(*) FROM t GROUP BY 1;
error: "nope" not found

EXPLAIN SELECT k FROM t WHERE v > 1 ORDER BY nope;
error: "nope" not found

EXPLAIN SELECT no_such_function(v) FROM t WHERE v > 1;
error: no_such_function does not exist
