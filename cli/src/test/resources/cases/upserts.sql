-- A clause about conflicts is taken where it says what the table does anyway.
CREATE TABLE r (k STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, a INT, b INT);

INSERT INTO r VALUES ('x', 1, 1, 1);

INSERT INTO r VALUES ('x', 1, 2, NULL), ('y', 1, 1 + 1, 2) ON CONFLICT (ts, k) DO UPDATE SET a = EXCLUDED.a, "b" = excluded.b;
affected: 2

INSERT INTO r (k, ts, a, b) VALUES ('y', 1, 3, 3) ON DUPLICATE KEY UPDATE k = VALUES(k), a = VALUES(a), b = VALUES(`b`);

INSERT INTO r VALUES ('z', 1, 4, 4) AS new ON DUPLICATE KEY UPDATE a = new.a, b = new.b;

INSERT INTO r SELECT r.k, r.ts, a + 10, b FROM r JOIN (SELECT 'z' AS conflict) ON conflict = r.k ON CONFLICT (k, ts) DO UPDATE SET a = EXCLUDED.a, b = EXCLUDED.b;
affected: 1

INSERT INTO r (k, ts, a) VALUES ('y', 1, 9) ON CONFLICT (k, ts) DO UPDATE SET a = EXCLUDED.a;
error: column 'b' cannot be updated so

INSERT INTO r VALUES ('y', 1, 9, 9) ON CONFLICT DO NOTHING;
error: stored rows cannot be kept

INSERT IGNORE INTO r SELECT 'y', 1::TIMESTAMP, 9, 9;
error: stored rows cannot be kept

INSERT INTO r VALUES ('y', 1, 9, 9) ON CONFLICT (k) DO UPDATE SET a = EXCLUDED.a, b = EXCLUDED.b;
error: write ON CONFLICT ("k", "ts")

INSERT INTO r VALUES ('y', 1, 9, 9) ON CONFLICT (k, ts) DO UPDATE SET a = r.a + EXCLUDED.a, b = EXCLUDED.b;
error: can only be set to its new value

INSERT INTO r VALUES ('y', 1, 9, 9) ON DUPLICATE KEY UPDATE a = VALUES(b), b = VALUES(b);
error: can only be set to its new value

INSERT INTO r VALUES ('y', 1, 9, 9) ON CONFLICT (k, ts) DO UPDATE SET a = EXCLUDED.a, b = EXCLUDED.b WHERE r.a < 1;
error: can only be set to its new value

INSERT INTO r VALUES ('y', 1, 9, 9) RETURNING k;
error: leave RETURNING out

SELECT k, a, b FROM r;
| x | 2 | NULL |
| y | 3 | 3 |
| z | 14 | 4 |

CREATE TABLE m (k STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, a INT, b INT) WITH (merge_mode = 'last_non_null');

INSERT INTO m VALUES ('x', 1, 1, 1);

INSERT INTO m (k, ts, a) VALUES ('x', 1, 2) ON CONFLICT (k, ts) DO UPDATE SET a = EXCLUDED.a;

INSERT INTO m VALUES ('x', 1, NULL, 3) ON CONFLICT (k, ts) DO UPDATE SET a = coalesce(EXCLUDED.a, m.a), b = EXCLUDED.b;

INSERT INTO m (k, ts, a) VALUES ('x', 1, nullif(1, 1)) ON CONFLICT (k, ts) DO UPDATE SET a = EXCLUDED.a;
error: column 'a' cannot be updated so

SELECT k, a, b FROM m;
| x | 2 | 3 |

-- CREATE TABLE … AS keeps the key where it tells the rows apart, and every row otherwise.
CREATE TABLE same AS SELECT * FROM r;
affected: 3

DELETE FROM same WHERE k = 'x';
affected: 1

CREATE TABLE IF NOT EXISTS same AS SELECT * FROM r;
affected: 0

CREATE TABLE same AS SELECT * FROM r;
error: exists

SELECT k, a FROM same;
| y | 3 |
| z | 14 |

CREATE TABLE every (t, n) WITH (ttl = '100y') AS SELECT ts, a FROM r;

SELECT n FROM every;
| 2 |
| 3 |
| 14 |

INSERT IGNORE INTO every VALUES (1, 2);
affected: 1

CREATE TABLE hourly AS SELECT date_bin('1 hour', ts) AS hour, k, sum(a) AS total, max(ts) AS latest FROM r GROUP BY 1, 2;

SELECT column_name, semantic_type FROM information_schema.columns WHERE table_name = 'hourly' AND table_schema = 'upserts';
| hour | TIMESTAMP |
| k | TAG |
| total | FIELD |
| latest | FIELD |

CREATE TABLE chosen (TIME INDEX (u), PRIMARY KEY (s)) AS SELECT now() AS t, now() AS u, 'a' AS s WITH NO DATA;

SELECT count(*) FROM chosen;
| 0 |

CREATE TABLE declared (h STRING PRIMARY KEY, t TIMESTAMP(9) TIME INDEX) PARTITION ON COLUMNS (h) (h < 'y', h >= 'y') AS SELECT k, ts FROM r;
affected: 3

CREATE TABLE failed AS SELECT a FROM r;
error: a table needs a time index

CREATE TABLE failed AS SELECT ts, ts FROM r;
error: rename one with AS

CREATE TABLE failed AS SELECT CASE WHEN a > 2 THEN ts END AS t FROM r;
error: NOT NULL

SELECT * FROM failed;
error: failed
