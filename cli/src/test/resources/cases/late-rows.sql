-- A repeated row counts once, also if a query has compared the parts of the memtable before it came.
CREATE TABLE repeated (k STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v INT);

INSERT INTO repeated VALUES ('a', 5, 1), ('b', 10, 1);

INSERT INTO repeated VALUES ('a', 1, 1);

INSERT INTO repeated VALUES ('a', 10, 1);

SELECT count(*), sum(v) FROM repeated;
| 4 | 4 |

INSERT INTO repeated VALUES ('b', 10, 2);

SELECT count(*), sum(v) FROM repeated;
| 4 | 5 |

-- A row a second, for a week on each side of a Monday at which periods of all widths begin.
CREATE TABLE divided (ts TIMESTAMP(0) TIME INDEX, v INT);

INSERT INTO divided SELECT make_timestamp(i * 1000000), 1 FROM range(6998400, 7603200) r(i);

ADMIN flush_table('divided');

INSERT INTO divided SELECT make_timestamp(i * 1000000), 1 FROM range(7603200, 8208000) r(i);

ADMIN flush_table('divided');

-- With rows of many years, the next flush writes one file for both weeks. It deletes rows and replaces others.
DELETE FROM divided WHERE epoch(ts)::BIGINT % 86400 = 1;
affected: 14

INSERT INTO divided SELECT make_timestamp(i * 86400000000), 2 FROM range(2000) r(i);

ADMIN flush_table('divided');

SELECT v, count(*) FROM divided GROUP BY v;
| 1 | 1209572 |
| 2 | 2000 |

ADMIN compact_table('divided');

SELECT v, count(*) FROM divided GROUP BY v;
| 1 | 1209572 |
| 2 | 2000 |
