-- A table gets equal ranges of a hash in one step.
CREATE TABLE t (host STRING, core INT, ts TIMESTAMP TIME INDEX, v BIGINT, PRIMARY KEY (host, core));

INSERT INTO t SELECT 'h' || (i % 50), i % 4, i, i FROM range(2000) r(i);

ADMIN flush_table('t');

DELETE FROM t WHERE host = 'h7';

ALTER TABLE t PARTITION BY HASH (host) PARTITIONS 5 WITH (dry_run = true);

SHOW CREATE TABLE t;
lacks: PARTITION

ALTER TABLE t PARTITION BY HASH (host) PARTITIONS 5;

SHOW CREATE TABLE t;
contains: PARTITION BY HASH ("host") PARTITIONS 5

EXPLAIN SELECT * FROM t WHERE host = 'h8';
contains: pruned region

INSERT INTO t SELECT 'h' || (i % 50), i % 4, i, 0 FROM range(1000) r(i) WHERE i % 50 <> 7;

DELETE FROM t WHERE host = 'h9';

SELECT count(*), count(DISTINCT host), sum(v) FROM t;
| 1920 | 48 | 1440180 |

-- Several regions into another number.
ALTER TABLE t PARTITION BY HASH (host) PARTITIONS 3;

SELECT count(*), count(DISTINCT host), sum(v) FROM t;
| 1920 | 48 | 1440180 |

SELECT count(*) FROM information_schema.partitions WHERE table_schema = 'repartition' AND table_name = 't';
| 3 |

ALTER TABLE t PARTITION BY HASH (host) PARTITIONS 3;
error: has these partitions already

ALTER TABLE t PARTITION BY HASH (core) PARTITIONS 4;
error: merge them into one first

-- Through one region to another hash.
ALTER TABLE t PARTITION BY HASH (host) PARTITIONS 1;

ALTER TABLE t PARTITION BY HASH (core) PARTITIONS 2;

SELECT count(*), sum(v) FROM t WHERE core = 0;
| 500 | 374500 |

SELECT count(*), count(DISTINCT host), sum(v) FROM t;
| 1920 | 48 | 1440180 |

ALTER TABLE t PARTITION BY HASH (core) PARTITIONS 65;
error: at most 16 regions by at most 64

ALTER TABLE t PARTITION BY HASH (v) PARTITIONS 2;
error: line 1, column 34: partition column 'v' is not part of the PRIMARY KEY

ALTER TABLE t PARTITION BY HASH (core) PARTITIONS 0;
error: PARTITIONS takes a number from 1

ALTER TABLE t PARTITION BY RANGE (core);
error: expected HASH

ALTER TABLE t PARTITION INTO 4;
error: partitions change by PARTITION BY

-- The functions take the options of the statements.
CREATE TABLE f (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX);

ADMIN split_region('f/0') WITH (dry_run = true, wait = true);

ADMIN split_region('f/0') WITH (max_pause = '1ms', wait = true);
error: exceeds max_pause

ADMIN split_region('f/0') WITH (speed = 'high');
error: there are: timeout, wait, max_pause, dry_run

ADMIN flush_table('f') WITH (wait = true);
error: expected ';'

SELECT partition_name FROM information_schema.partitions WHERE table_schema = 'repartition' AND table_name = 'f';
| p0 |

ADMIN split_region('f/0') WITH (wait = true);

ADMIN merge_regions('f/1', 'f/2') WITH (wait = true, timeout = '1m');

SELECT partition_name FROM information_schema.partitions WHERE table_schema = 'repartition' AND table_name = 'f';
| p3 |

-- By batch.
ALTER TABLE f PARTITION BY BATCH PARTITIONS 2;
error: is partitioned by its series

CREATE TABLE lines (ts TIMESTAMP TIME INDEX, line STRING);

ALTER TABLE lines PARTITION BY BATCH PARTITIONS 3;
error: need append_mode

ALTER TABLE lines PARTITION BY HASH PARTITIONS 3;
error: need a primary key

CREATE TABLE appended (ts TIMESTAMP TIME INDEX, line STRING) WITH (append_mode = 'true');

INSERT INTO appended VALUES (1, 'a'), (1, 'a');

ALTER TABLE appended PARTITION BY BATCH PARTITIONS 3;

INSERT INTO appended VALUES (1, 'a');

SELECT count(*) FROM appended;
| 3 |

ALTER TABLE appended PARTITION BY BATCH PARTITIONS 4;
error: has several partitions by batch

-- Metrics.
LOAD EVERY 1m
  up{job="a"} 1 1
  up{job="b"} 1 0
  load{job="a"} 2 3;

ALTER TABLE greptime_physical_table PARTITION BY HASH (__labels) PARTITIONS 4;
error: the metric leads the hash

ALTER TABLE greptime_physical_table PARTITION BY HASH PARTITIONS 4;

ALTER TABLE greptime_physical_table PARTITION BY HASH PARTITIONS 2;

SELECT count(*), sum(greptime_value) FROM up;
| 4 | 3.0 |

SELECT count(*) FROM greptime_physical_table;
| 6 |
