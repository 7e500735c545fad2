-- A delete stays one however many writes follow it, in memory and in files.
CREATE TABLE replaced (k STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v INT) WITH (merge_mode = 'last_row');

INSERT INTO replaced VALUES ('a', 1, 1), ('b', 1, 1);

DELETE FROM replaced WHERE k = 'a';
affected: 1

INSERT INTO replaced VALUES ('c', 2, 2);

INSERT INTO replaced VALUES ('c', 3, 3);

INSERT INTO replaced VALUES ('c', 4, 4);

INSERT INTO replaced VALUES ('c', 5, 5);

INSERT INTO replaced VALUES ('c', 6, 6);

INSERT INTO replaced VALUES ('c', 7, 7);

INSERT INTO replaced VALUES ('c', 8, 8);

INSERT INTO replaced VALUES ('c', 9, 9);

SELECT k, v FROM replaced WHERE ts < 3;
methods: ROWS
| b | 1 |
| c | 2 |

SELECT k, count(*) FROM replaced GROUP BY k;
| b | 1 |
| c | 8 |

SELECT k, last_value(v ORDER BY ts) FROM replaced GROUP BY k;
| b | 1 |
| c | 9 |

ADMIN flush_table('replaced');

SELECT count(*) FROM replaced;
| 9 |

CREATE TABLE merged (k STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v INT) WITH (merge_mode = 'last_non_null');

INSERT INTO merged VALUES ('a', 1, 1), ('b', 1, 1);

ADMIN flush_table('merged');

DELETE FROM merged WHERE k = 'a';
affected: 1

INSERT INTO merged VALUES ('c', 2, 2);

INSERT INTO merged VALUES ('c', 3, 3);

INSERT INTO merged VALUES ('c', 4, 4);

INSERT INTO merged VALUES ('c', 5, 5);

INSERT INTO merged VALUES ('c', 6, 6);

INSERT INTO merged VALUES ('c', 7, 7);

INSERT INTO merged VALUES ('c', 8, 8);

INSERT INTO merged VALUES ('c', 9, 9);

SELECT k, v FROM merged WHERE ts < 3;
methods: ROWS
| b | 1 |
| c | 2 |

SELECT k, count(*) FROM merged GROUP BY k;
| b | 1 |
| c | 8 |

SELECT k, last_value(v ORDER BY ts) FROM merged GROUP BY k;
| b | 1 |
| c | 9 |

ADMIN flush_table('merged');

SELECT count(*) FROM merged;
| 9 |

-- A DELETE selects its keys by any method, and each must pass all types on as they are stored.
CREATE TABLE typed (s STRING, b BOOLEAN, i TINYINT, u BIGINT UNSIGNED, f FLOAT, d DOUBLE, m DECIMAL(10, 2), y DATE, x VARBINARY,
t TIMESTAMP(0), ts TIMESTAMP(9) TIME INDEX, v INT, PRIMARY KEY (s, b, i, u, f, d, m, y, x, t))
PARTITION ON COLUMNS (s) (s < 'm', s >= 'm');

INSERT INTO typed SELECT s, true, -3, 18446744073709551615, 0.1, 'NaN'::DOUBLE, -1.25, DATE '1960-02-03', 'ab'::BLOB,
'2025-03-09T18:30:01Z', '2025-03-09T18:30:00.00000000' || n || 'Z', n FROM range(1, 7) r(n), (VALUES ('ä'), (''), (NULL)) k(s);
affected: 18

SET time_zone = 'Asia/Kolkata';

DELETE FROM typed WHERE v = 1;
affected: 3

DELETE FROM typed WHERE v + i = -1 OR s = 'none';
affected: 3

DELETE FROM typed WHERE md5(v::STRING || ts::STRING) = md5('3' || ts::STRING);
affected: 3

DELETE FROM typed WHERE v = (SELECT min(v) FROM typed);
affected: 3

SET direct_scan = false;

DELETE FROM typed WHERE v = 5;
affected: 3

SELECT v, count(*) FROM typed GROUP BY v;
| 6 | 3 |
