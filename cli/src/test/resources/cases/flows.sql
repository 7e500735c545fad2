-- A flow's sink equals its query after each run. Flows with EVAL INTERVAL '1h' run only when flushed.
CREATE TABLE s (k STRING, ts TIMESTAMP(3) TIME INDEX, v INT, PRIMARY KEY (k))
PARTITION ON COLUMNS (k) (k < 'b', k >= 'b');

INSERT INTO s VALUES ('a', '2024-05-01T00:00:10Z', 1), ('b', '2024-05-01T00:00:10Z', 2),
  (NULL, '2024-05-01T00:01:10Z', 4), ('a', '2024-05-01T05:02:10Z', 8);

-- Groups within a view within a common table expression.
CREATE VIEW minutes AS SELECT k, date_bin('1 minute', ts) AS w, sum(v) AS t FROM s GROUP BY ALL;

CREATE FLOW nested SINK TO nested_sink EVAL INTERVAL '1h' AS
WITH c(host, minute, total) AS (SELECT * FROM minutes WHERE t < 20) SELECT * FROM c;

DESCRIBE nested_sink;
| host | String | PRI | YES | '' | TAG |
| minute | TimestampMillisecond | PRI | NO | '' | TIMESTAMP |
| total | Int64 | '' | YES | '' | FIELD |
| update_at | TimestampMillisecond | '' | YES | '' | FIELD |

ADMIN flush_flow('nested');
| 4 |

-- Only the window of a late row is computed.
INSERT INTO s VALUES ('a', '2024-05-01T05:02:00Z', 3);

ADMIN flush_flow('nested');
| 1 |

SELECT host, minute, total FROM nested_sink;
| a | 2024-05-01T00:00:00Z | 1 |
| b | 2024-05-01T00:00:00Z | 2 |
| NULL | 2024-05-01T00:01:00Z | 4 |
| a | 2024-05-01T05:02:00Z | 11 |

-- The greatest time tells the window that is not selected.
CREATE FLOW latest SINK TO latest_sink EVAL INTERVAL '1h' AS
SELECT k, max(ts) AS ts, sum(v) AS t FROM s GROUP BY k, date_bin('1 minute', s.ts) HAVING sum(v) < 20;

ADMIN flush_flow('latest');

-- Nothing tells these rows apart, so the sink numbers them.
CREATE FLOW unkeyed SINK TO unkeyed_sink EVAL INTERVAL '1h' AS
SELECT date_trunc('day', ts) AS day, count(*) AS n FROM s GROUP BY k, day;

ADMIN flush_flow('unkeyed');

SELECT day, n, __row_number FROM unkeyed_sink;
| 2024-05-01T00:00:00Z | 1 | 1 |
| 2024-05-01T00:00:00Z | 1 | 2 |
| 2024-05-01T00:00:00Z | 3 | 3 |

-- Conditions stop holding, and groups vanish.
INSERT INTO s VALUES ('a', '2024-05-01T05:02:30Z', 30);

DELETE FROM s WHERE k IS NULL;

ADMIN flush_flow('nested');

ADMIN flush_flow('latest');

ADMIN flush_flow('unkeyed');

SELECT host, total FROM nested_sink;
| a | 1 |
| b | 2 |

SELECT k, ts, t FROM latest_sink;
| a | 2024-05-01T00:00:10Z | 1 |
| b | 2024-05-01T00:00:10Z | 2 |

SELECT n FROM unkeyed_sink;
| 1 |
| 4 |

-- A view that is replaced changes all windows.
CREATE OR REPLACE VIEW minutes AS SELECT k, date_bin('1 hour', ts) AS w, min(v)::BIGINT AS t FROM s GROUP BY ALL;

ADMIN flush_flow('nested');

SELECT host, minute, total FROM nested_sink;
| a | 2024-05-01T00:00:00Z | 1 |
| b | 2024-05-01T00:00:00Z | 2 |
| a | 2024-05-01T05:00:00Z | 3 |

-- RANGE has a row for each slot and each value of BY.
CREATE FLOW ranged SINK TO ranged_sink EVAL INTERVAL '1h' AS
SELECT ts, v % 2 AS odd, sum(v) RANGE '1h' AS t FROM s ALIGN '1h' BY (v % 2);

ADMIN flush_flow('ranged');

SELECT * EXCLUDE (update_at) FROM ranged_sink;
| 2024-05-01T00:00:00Z | 0 | 2 |
| 2024-05-01T00:00:00Z | 1 | 1 |
| 2024-05-01T05:00:00Z | 0 | 38 |
| 2024-05-01T05:00:00Z | 1 | 3 |

-- A sink with too short a key is good until two rows meet.
CREATE TABLE narrow (k STRING, w TIMESTAMP(0) TIME INDEX, t BIGINT);

CREATE FLOW narrowed SINK TO narrow EVAL INTERVAL '1h' AS
SELECT k, date_bin('1 hour', ts) AS w, sum(v) AS t FROM s WHERE v > 1 GROUP BY k, w;

ADMIN flush_flow('narrowed');
| 2 |

INSERT INTO s VALUES ('c', '2024-05-01T00:30:00Z', 5);

ADMIN flush_flow('narrowed');
error: the key of the sink is too short

INSERT INTO s VALUES ('a', '2024-05-01T09:00:00Z', 5);

ADMIN flush_flow('narrowed');
error: key=[w]

SELECT status FROM information_schema.flows WHERE flow_name = 'narrowed';
| FAILED |

DROP FLOW narrowed;

-- A table that had rows before its flow keeps those outside the windows of the source.
INSERT INTO narrow VALUES ('old', '2020-01-01T00:00:00Z', 7);

CREATE FLOW guest SINK TO narrow EVAL INTERVAL '1h' AS
SELECT 'all' AS k, date_bin('1 hour', ts) AS w, sum(v) AS t FROM s GROUP BY w;

ADMIN flush_flow('guest');

SELECT k, t FROM narrow ORDER BY w;
| old | 7 |
| all | 8 |
| all | 41 |
| all | 5 |

-- After TRUNCATE only the new rows count.
ADMIN flush_flow('nested');

TRUNCATE s;

INSERT INTO s VALUES ('z', '2024-06-01T00:00:00Z', 6);

ADMIN flush_flow('nested');

ADMIN flush_flow('latest');

SELECT host, total FROM nested_sink UNION ALL SELECT k, t FROM latest_sink;
| z | 6 |
| z | 6 |

-- A source gains a tag and a field, and a field gets wider.
CREATE FLOW copied SINK TO copied_sink EVAL INTERVAL '1h' AS SELECT * FROM s;

CREATE FLOW picked SINK TO picked_sink EVAL INTERVAL '1h' AS SELECT k, ts, v FROM s;

ADMIN flush_flow('copied');

ADMIN flush_flow('picked');

ALTER TABLE s ADD COLUMN rack STRING PRIMARY KEY, ADD COLUMN weight DOUBLE DEFAULT 1.5, MODIFY COLUMN v BIGINT;

INSERT INTO s (k, ts, v, rack) VALUES ('z', '2024-06-01T00:00:00Z', 5000000000, 'r1');

ADMIN flush_flow('copied');

ADMIN flush_flow('picked');

SELECT k, rack, v, weight FROM copied_sink;
| z | NULL | 6 | 1.5 |
| z | r1 | 5000000000 | 1.5 |

SELECT k, v FROM picked_sink;
| z | 6 |
| z | 5000000000 |

-- A flow whose query slides with the clock keeps its earlier results.
CREATE FLOW counted SINK TO counted_sink EVAL INTERVAL '1h' AS
SELECT k, ts, v FROM s WHERE ts < now() AND rack = 'r1';

ADMIN flush_flow('counted');

DELETE FROM s WHERE rack = 'r1';

ADMIN flush_flow('counted');

SELECT v FROM counted_sink;
| 5000000000 |

-- TQL.
CREATE FLOW doubled SINK TO doubled_sink EVAL INTERVAL '1h' AS
TQL EVAL (1717200000, 1717200060, '1m') sum by (k) (s{__field__="v"} * 2) AS twice;

ADMIN flush_flow('doubled');

SELECT k, ts, twice FROM doubled_sink;
| z | 2024-06-01T00:00:00Z | 12.0 |
| z | 2024-06-01T00:01:00Z | 12.0 |

-- What could not run is refused, and leaves no sink.
CREATE FLOW broken SINK TO broken_sink AS SELECT date_bin('0 seconds', ts) AS w, count(*) AS n FROM s GROUP BY w;
error: TRN-

SELECT * FROM broken_sink;
error: broken_sink

CREATE FLOW broken SINK TO broken_sink AS SELECT a.k, b.k FROM s AS a, s AS b;
error: rename one with AS

CREATE FLOW broken SINK TO s AS SELECT * FROM s;
error: cannot write to a table that it reads

CREATE FLOW broken SINK TO broken_sink AS SELECT 1;
error: a flow reads a table

DROP FLOW nested;

DROP FLOW latest;

DROP FLOW unkeyed;

DROP FLOW ranged;

DROP FLOW guest;

DROP FLOW copied;

DROP FLOW picked;

DROP FLOW counted;

DROP FLOW doubled;

-- A sink that its user has typed takes what a plain INSERT would refuse.
CREATE TABLE halves (ts TIMESTAMP TIME INDEX, v DOUBLE);

CREATE TABLE wholes (mean INT, seen BOOLEAN, w TIMESTAMP TIME INDEX);

CREATE FLOW cutting SINK TO wholes AS SELECT avg(v) AS mean, count(*) AS seen, date_bin('1 hour', ts) AS w FROM halves GROUP BY w;

INSERT INTO halves VALUES (1, 1.5), (2, 2);

ADMIN flush_flow('cutting');

SELECT mean, seen FROM wholes;
| 1 | true |
