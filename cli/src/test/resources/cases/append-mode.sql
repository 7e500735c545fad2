-- Rows keep their merged meaning when append mode is turned on later.
CREATE TABLE t (k STRING PRIMARY KEY, ts TIMESTAMP(0) TIME INDEX, a INT, b INT)
PARTITION ON COLUMNS (k) (k < 'm', k >= 'm') WITH (merge_mode = 'last_non_null');

INSERT INTO t VALUES ('a', 1, 1, 1), ('a', 2, 2, 2), ('a', 3, 3, 3), ('z', 1, 1, 1);

ADMIN flush_table('t');

DELETE FROM t WHERE ts = 2 OR ts = 3;

-- The only file of its time, with a delete.
INSERT INTO t VALUES ('a', 1, 10, NULL), ('z', 900000, 9, 9);

DELETE FROM t WHERE ts = 900000;

ADMIN flush_table('t');

INSERT INTO t VALUES ('a', 3, NULL, 30), ('z', 1, NULL, 10), ('z', 1, NULL, 20);

-- A statement that fails changes nothing, and deletes go on.
ALTER TABLE t DROP COLUMN nope, SET append_mode = 'true';
error: has no column 'nope'

INSERT INTO t VALUES ('z', 5, 5, 5);

DELETE FROM t WHERE ts = 5;
affected: 1

CREATE FLOW totals SINK TO sink AS SELECT k, date_bin('1 hour', ts) AS w, sum(a) AS a FROM t GROUP BY k, w;

ALTER TABLE sink SET append_mode = 'true';
error: a flow cannot work with append_mode

ALTER TABLE t SET ttl = 'instant';
error: a flow cannot work with ttl = 'instant'

DROP FLOW totals;

ALTER TABLE t SET append_mode = 'true';

SELECT k, ts::BIGINT, a, b FROM t;
| a | 1 | 10 | 1 |
| a | 3 | NULL | 30 |
| z | 1 | 1 | 20 |

INSERT INTO t VALUES ('a', 1, 100, NULL), ('a', 1, 100, NULL);

SELECT k, count(*), sum(a) FROM t GROUP BY k;
| a | 4 | 210 |
| z | 1 | 1 |

ADMIN flush_table('t');

ADMIN compact_table('t');

SELECT k, a, b FROM t;
| a | 10 | 1 |
| a | 100 | NULL |
| a | 100 | NULL |
| a | NULL | 30 |
| z | 1 | 20 |

SHOW CREATE TABLE t;
contains: WITH(\n  append_mode = 'true'\n)

ALTER TABLE t SET append_mode = 'true';

ALTER TABLE t SET append_mode = 'false';
error: append_mode cannot change

ALTER TABLE t UNSET append_mode;
error: append_mode cannot change

ALTER TABLE t SET 'append_mode.prepared' = '1';
error: is not supported

DELETE FROM t WHERE k = 'a';
error: append mode
