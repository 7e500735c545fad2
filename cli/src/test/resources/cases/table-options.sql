-- Options and comments, and how information_schema shows them.
ALTER DATABASE table_options SET sst_format = 'flat', 'compaction.type' = 'twcs';

CREATE TABLE t (k STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v INT COMMENT 'a value') PARTITION ON COLUMNS (k) ()
WITH (comment = 'first', auto_flush_interval = '5m', 'greptime.semantic.signal_type' = 'metric',
  'greptime.semantic.metric.unit' = 'By');

SHOW CREATE TABLE t;
contains: sst_format = 'flat'
contains: auto_flush_interval = '5m'
contains: PARTITION ON COLUMNS ("k") (\n)
lacks: compaction

SELECT partition_method, partition_expression, partition_description FROM information_schema.partitions
WHERE table_schema = 'table_options';
| RANGE | k | NULL |

ALTER TABLE t SET auto_flush_interval = NULL, max_row_group_row_count = 10, 'compaction.twcs.time_window' = '1h';

SHOW CREATE TABLE t;
contains: 'compaction.type' = 'twcs'
contains: max_row_group_row_count = '10'
lacks: auto_flush_interval

ALTER TABLE t SET auto_flush_interval = '0s';
error: expected a time above 0

ALTER TABLE t SET max_row_group_row_count = 0;
error: expected an integer above 0

ALTER TABLE t SET storage = 'S3';
error: is not supported

ALTER TABLE t SPLIT PARTITION (k < 'm') INTO (k < 'c', k >= 'c' AND k < 'm');
error: condition 1 is that of no partition of table 't'

SELECT table_name, signal_type, source, semantic_options FROM information_schema.table_semantics
WHERE table_schema = 'table_options';
| t | metric | NULL | {"metric.unit":"By"} |

COMMENT ON TABLE t IS 'it''s new';

SELECT table_comment, obj_description(table_id, 'pg_class'), obj_description(table_id, 'pg_type'),
  col_description(table_id, 3), create_time BETWEEN now() - INTERVAL 1 HOUR AND now()
FROM information_schema.tables WHERE table_schema = 'table_options';
| it's new | it's new | NULL | a value | true |

COMMENT ON TABLE t IS NULL;

SELECT table_comment FROM information_schema.tables WHERE table_schema = 'table_options';
| NULL |

DESCRIBE information_schema.schemata;
| catalog_name | String | '' | NO | '' | FIELD |
| schema_name | String | '' | NO | '' | FIELD |
| default_character_set_name | String | '' | NO | '' | FIELD |
| default_collation_name | String | '' | NO | '' | FIELD |
| sql_path | String | '' | YES | '' | FIELD |
| options | String | '' | YES | '' | FIELD |

-- A compaction removes expired files, so a longer ttl does not bring their rows back.
INSERT INTO t VALUES ('old', 1000, 1), ('new', now(), 2), ('future', '2200-01-01', 3);

ALTER TABLE t SET ttl = '1d';

ADMIN flush_table('t');

ADMIN compact_table('t');

ALTER TABLE t UNSET ttl;

SELECT k FROM t;
| new |
| future |

-- With 'instant' a table keeps no rows.
ALTER TABLE t SET ttl = 'instant';

SHOW CREATE TABLE t;
contains: ttl = 'instant'

INSERT INTO t VALUES ('lost', now(), 4);
affected: 0

SELECT k FROM t;

SELECT date_bin('1 hour', ts) AS w, count(*) FROM t GROUP BY w;

ADMIN compact_table('t');

ALTER TABLE t UNSET ttl;

SELECT count(*) FROM t;
| 0 |

ALTER DATABASE table_options SET ttl = 'instant';
error: only CREATE TABLE and ALTER TABLE take it

-- A split may choose any tag to lead the hash, and SHOW CREATE TABLE must give a statement that works.
CREATE TABLE by_bytes (id VARBINARY PRIMARY KEY, ts TIMESTAMP TIME INDEX, v INT) PARTITION BY HASH (id) PARTITIONS 3;

INSERT INTO by_bytes VALUES (X'00ff', 1, 1), (X'', 1, 2), (NULL, 1, 3), (X'41', 1, 4), (X'4142', 1, 5);

SELECT v FROM by_bytes WHERE id IN (X'00ff', X'', 'AB');
| 1 |
| 2 |
| 5 |

SELECT v FROM by_bytes WHERE id = 'A';
| 4 |

CREATE TABLE by_price (price DECIMAL(6, 2) PRIMARY KEY, ts TIMESTAMP TIME INDEX, v INT) PARTITION BY HASH (price) PARTITIONS 3;

INSERT INTO by_price VALUES (1.5, 1, 1), (2, 1, 2), (-0.25, 1, 3);

SELECT v FROM by_price WHERE price = 1.50;
| 1 |
