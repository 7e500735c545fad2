-- Rules that depend on a type hold wherever the value comes from.
CREATE TABLE whole (k STRING, ts TIMESTAMP(3) TIME INDEX, n INT, d DATE, s STRING, PRIMARY KEY (k))
PARTITION ON COLUMNS (k) (k < 'm', k >= 'm');
CREATE TABLE fraction (k STRING, ts TIMESTAMP(0) TIME INDEX, n DOUBLE, d TIMESTAMP, PRIMARY KEY (k));
INSERT INTO whole VALUES ('a', 2000, 9, '2024-06-30', '8.6'), ('z', 4000, 5, '2024-07-01', '5');
INSERT INTO fraction VALUES ('a', 7, 9, '2024-06-30T02:00:00Z');

SELECT n / 2, coalesce(n, 0) / 2, CASE WHEN n > 0 THEN n END / 2, n / nullif(2, 0), n / 2.0
FROM whole WHERE k = 'a';
columns: (n / 2) | (COALESCE(n, 0) / 2) | (CASE  WHEN ((n > 0)) THEN (n) ELSE NULL END / 2) | (n / "nullif"(2, 0)) | (n / 2.0)
| 4 | 4 | 4 | 4 | 4.5 |

SELECT row_number() OVER (ORDER BY k) / 2, sum(n) OVER () / 4, avg(n) OVER () / 2 FROM whole ORDER BY k;
| 0 | 3 | 3.5 |
| 1 | 3 | 3.5 |

SELECT f.n / 2, w.n / 2, f.ts::BIGINT, w.ts::BIGINT FROM fraction f JOIN whole w ON f.k = w.k;
| 4.5 | 4 | 7 | 2000 |

SELECT n / 2 FROM (SELECT n FROM whole WHERE k = 'a' UNION ALL SELECT n FROM fraction);
| 4.5 |
| 4.5 |

SELECT n / 2 FROM whole JOIN fraction USING (n);
| 4 |

SELECT n / 2 FROM whole RIGHT JOIN fraction USING (n);
| 4.5 |

SELECT (SELECT w.n / 2), (SELECT n / 2 FROM fraction), x / 2 FROM whole w, LATERAL (SELECT w.n + 2) l(x) WHERE k = 'a';
| 4 | 4.5 | 5 |

WITH RECURSIVE halves(n) AS (SELECT 9 UNION ALL SELECT n / 2 FROM halves WHERE n > 1) SELECT sum(n) FROM halves;
| 16 |

WITH whole AS (SELECT * FROM fraction) SELECT n / 2 FROM whole;
| 4.5 |

SELECT x / 2, y / 2, i / 2 FROM (VALUES (3, 3.0)) v(x, y), range(5, 6) r(i);
| 1 | 1.5 | 2 |

SELECT u / 2 FROM whole, unnest([n]) t(u) WHERE k = 'a';
| 4 |

SELECT n / 2, half / 2 FROM (SELECT * REPLACE (n * 1.0::DOUBLE AS n), n AS half FROM whole WHERE k = 'a');
| 4.5 | 4 |

SELECT "sum(n)" / 4, n_1 / 2 FROM (SELECT sum(n) FROM whole), (SELECT 1.0 AS n, 3 AS n);
| 3 | 1 |

SELECT list_transform([n, 3], lambda x: x / 2)[2], {'a': n}.a / 2, n.abs() / 2, COLUMNS('^n$') / 2, whole.n / 2 FROM whole WHERE k = 'a';
| 1 | 4 | 4 | 4 | 4 |

SELECT a / 2 FROM (SELECT k, n FROM whole) PIVOT (max(n) FOR k IN ('a', 'z'));
| 4 |

-- An alias comes after a column, except in HAVING.
SELECT n + 2 AS m, m / 2, n * 1.0::DOUBLE AS n, n / 2 FROM whole WHERE m / 2 = 5;
| 11 | 5 | 9.0 | 4 |

SELECT k, avg(n) AS n FROM whole GROUP BY k HAVING n / 2 > 4 AND sum(n / 2) = 4;
| a | 9.0 |

SELECT n / 2, count(*) FROM whole GROUP BY n / 2 ORDER BY n / 2;
| 2 | 1 |
| 4 | 1 |

-- Each of several columns goes by its own type.
SELECT COLUMNS(*) / 2 FROM (SELECT 1 AS a, 1.0::DOUBLE AS b);
columns: a | b
| 0 | 0.5 |

SELECT max(COLUMNS('(a|b)x') / 2) AS 'half_\1', 7 AS c FROM (SELECT 3 AS ax, 3.0::DOUBLE AS bx, 'x' AS y);
columns: half_a | half_b | c
| 1 | 1.5 | 7 |

SELECT COLUMNS(s.* EXCLUDE (y))::VARCHAR FROM (SELECT 1 AS a, DATE '2025-03-01' AS d, 2 AS y) s, (SELECT 5 AS a) t ORDER BY ALL;
columns: a | d
| 1 | 2025-03-01 |

SELECT a FROM (VALUES (1, 1.0::DOUBLE), (3, 2.0), (2, 2.0)) v(a, b) WHERE COLUMNS(*) / 2 + COLUMNS(*) - COLUMNS(*) = 1 AND a > 2;
| 3 |

SELECT a FROM (VALUES (1, 2), (3, 4), (5, 6)) v(a, b) WHERE COLUMNS('a') / 2 > 0 AND COLUMNS(* EXCLUDE (a)) < 6;
| 3 |

-- Nothing is guessed.
SELECT 1 FROM (SELECT 1 AS a, 1.0::DOUBLE AS b) ORDER BY COLUMNS(*) / 2;
error: the result depends on the type of

SELECT nope / 2 FROM whole;
error: "nope" not found

-- Text and integers
SELECT k FROM whole WHERE n = '8.6' OR n IN ('4.9', '9.4') OR n = s;
| z |

SELECT k FROM whole WHERE n > '8.6';
| a |

SELECT m = '8.604', m < '8.604', m = '8.6' FROM (SELECT 8.6::DECIMAL(4, 2) AS m);
| false | true | true |

SELECT 7.9::INT, '12'::INT, TRY_CAST('7.9' AS INT), TRY_CAST(s AS INT) FROM whole WHERE k = 'a';
| 8 | 12 | NULL | NULL |

SELECT s::INT FROM whole;
error: the text '8.6' is no integer

SELECT TRY(coalesce(s::INT, 5)), TRY('7.5'::INT), TRY(replace(s, '.', '')::INT / 2) FROM whole WHERE k = 'a';
| NULL | NULL | 43 |

SELECT 1 / 0;
error: to return NULL for this expression (TRN-008)

-- Calls whose operands must agree with each other, or have certain values, have types too.
SELECT array_agg(DISTINCT r.i ORDER BY i DESC)[1] / 2, sum(DISTINCT i + 1 ORDER BY i + 1) / 4,
  string_agg(DISTINCT (i % 2)::STRING, ',' ORDER BY (i % 2)::STRING) = '0,1', quantile_disc(i, 95 / 100.0) / 2 FROM range(4) r(i);
| 1 | 2 | true | 1 |

SELECT fill(v) OVER (ORDER BY i) / 2 FROM (VALUES (1, 1), (2, NULL), (3, 5)) t(i, v) ORDER BY i;
| 0 |
| 1 |
| 2 |

SELECT greatest(*COLUMNS(*)) / 2, coalesce(*COLUMNS(*)) / 2 FROM (SELECT NULL::INT AS a, 3 AS b, 7::BIGINT AS c);
| 3 | 1 |

SELECT 'a_b' LIKE p, 'axb' LIKE p, 'A_B' ILIKE p FROM (SELECT 'a\_b' AS p);
| true | false | true |

-- An integer beside a time is in its unit, unless the time was computed from another unit.
SELECT k FROM whole GROUP BY k HAVING max(ts) > 3000;
| z |

SELECT k FROM (SELECT k, coalesce(ts, ts) AS t FROM whole) WHERE t < 1000 * 3;
| a |

SELECT k FROM whole WHERE date_trunc('second', ts) > 3000;
error: explicit cast

-- A day is a day wherever it comes from.
SET time_zone = '-07:00';

SELECT date_format(w.d, '%F %H'), date_format(coalesce(w.d, w.d) + 1, '%F'), date_format(f.d, '%F %H')
FROM whole w JOIN fraction f ON w.k = f.k;
| 2024-06-30 00 | 2024-07-01 | 2024-06-29 19 |

-- Every function that writes a time as text goes by the session's zone.
SELECT format('{} {}', t, 1), printf('%s', t) FROM (SELECT TIMESTAMP '2024-06-30 01:02:03.000000004' AS t);
| 2024-06-30 01:02:03.000000004 1 | 2024-06-30 01:02:03.000000004 |

SELECT string_agg(ts, ';' ORDER BY ts) = string_agg(ts::STRING, ';' ORDER BY ts),
  group_concat(DISTINCT ts ORDER BY ts DESC) = string_agg(ts::STRING, ',' ORDER BY ts DESC) FROM whole;
| true | true |

SELECT listagg(ts) OVER (ORDER BY ts ROWS CURRENT ROW) = ts::STRING FROM whole WHERE k = 'a';
| true |

-- The rules hold in the keys of PIVOT and in the values of UNPIVOT.
CREATE VIEW noon AS SELECT TIMESTAMP '2024-06-30 12:00' AS t, 7 AS n;

SELECT * FROM noon PIVOT (sum(n) FOR hour(t) IN (12, 19));
| 7 | NULL |

SELECT * FROM noon PIVOT (count(*) FOR (n / 2) IN (3) t IN ('2024-06-30 12:00:00', '2024-06-30 19:00:00'));
| 1 | 0 |

SELECT * FROM noon PIVOT (sum(n) FOR t IN (TIMESTAMP '2024-06-30 12:00'));
| 7 |

SELECT * FROM (UNPIVOT noon ON hour(t), n / 2 INTO NAME name VALUE v);
| t | 12 |
| n | 3 |

SELECT a / 2 FROM (SELECT s.* FROM (SELECT {'a': n} AS s FROM noon));
| 3 |

SELECT count(*) FROM (SELECT 1 AS a, 2::BIGINT AS b, 0.5 AS c) WHERE COLUMNS(*) > 0 AND COLUMNS('a|b') / 3 = 0;
| 1 |

SELECT s[1] FROM string_to_array('a,b', ',') s;
| a |

SELECT hex('ä\x00'::BYTEA);
| C3A400 |

-- An ENUM sorts by its definition, and comes back as text.
SELECT s::ENUM('low', 'high') AS level, s FROM (VALUES ('high'), ('low')) v(s) ORDER BY level;
columns: level | s
| low | low |
| high | high |

SELECT CAST(k AS ENUM('b', 'a')), n::VARCHAR::ENUM('7', '1') IS NULL AS e FROM (SELECT k, 7 AS n FROM whole WHERE k = 'a');
| a | false |
