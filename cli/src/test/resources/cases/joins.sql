-- USING and NATURAL over keys of different types match what ON matches.
CREATE TABLE numbers (ts TIMESTAMP TIME INDEX, k INT, d DATE);

INSERT INTO numbers VALUES ('2025-03-09T16:00:00Z', 7, '2025-03-10'), ('2025-03-10T00:00:00Z', 8, '2025-03-11');

CREATE TABLE texts (written TIMESTAMP TIME INDEX, k STRING, v INT);

INSERT INTO texts VALUES (1, '7.4', 1), (2, '8', 2), (3, '8.0', 3);

SELECT k, v FROM numbers JOIN texts USING (k);
| 8 | 2 |
| 8 | 3 |

SELECT k, v FROM texts NATURAL JOIN numbers;
types: String | Int32
| 8 | 2 |
| 8.0 | 3 |

SELECT n.k, t.k FROM numbers n LEFT JOIN texts t USING (k);
| 7 | NULL |
| 8 | 8 |
| 8 | 8.0 |

SELECT * FROM (SELECT k FROM numbers) JOIN (VALUES ('7.4', 1), ('8', 2)) t(k, v) USING (k);
| 8 | 2 |

SELECT k FROM numbers JOIN unnest(['7.4', '8']) u(k) USING (k);
| 8 |

SELECT v FROM texts SEMI JOIN numbers USING (k);
| 2 |
| 3 |

SELECT k, v FROM texts LEFT JOIN numbers USING (k);
| 7.4 | 1 |
| 8 | 2 |
| 8.0 | 3 |

SELECT * FROM (SELECT k, v FROM texts) RIGHT JOIN (SELECT k, d FROM numbers) USING (k);
| 7 | NULL | 2025-03-10 |
| 8 | 2 | 2025-03-11 |
| 8 | 3 | 2025-03-11 |

SELECT k / 2, count(*) FROM texts RIGHT JOIN numbers USING (k) GROUP BY k HAVING k > 0 ORDER BY k;
| 3 | 1 |
| 4 | 2 |

SELECT -v AS k FROM texts LEFT JOIN numbers USING (k) ORDER BY k LIMIT 1;
| -3 |

SELECT k, a.v, b.v FROM numbers JOIN texts a USING (k) JOIN texts b USING (k) WHERE a.v < b.v;
| 8 | 2 | 3 |

SELECT * EXCLUDE (ts, d) FROM texts a JOIN (SELECT k FROM texts) b USING (k) JOIN numbers USING (k) WHERE v = 3;
| 1970-01-01T00:00:00.003Z | 8.0 | 3 |

SELECT COLUMNS('^(k|v)$') FROM numbers JOIN texts USING (k);
| 8 | 2 |
| 8 | 3 |

SELECT max(COLUMNS('^(k|v)$')) FROM texts RIGHT JOIN numbers USING (k);
| 8 | 3 |

SELECT v FROM texts JOIN numbers USING (k) WHERE EXISTS (SELECT 1 WHERE k = '8.0');
| 3 |

SELECT * EXCLUDE (written, ts) REPLACE (k / 3 AS v) FROM texts RIGHT JOIN numbers USING (k) WHERE k = 7;
columns: k | v | d
| 7 | 2 | 2025-03-10 |

SELECT t.* EXCLUDE (written) FROM texts t JOIN numbers USING (k) WHERE v = 3;
| 8.0 | 3 |

SELECT * EXCLUDE (written, ts) RENAME (v AS w) FROM texts JOIN numbers USING (k) WHERE v = 3;
columns: k | w | d
| 8.0 | 3 | 2025-03-11 |

SELECT * EXCLUDE (texts.written) FROM texts JOIN numbers USING (k);
error: name the columns, or join with ON

SELECT v FROM texts ANTI JOIN numbers USING (k);
| 1 |

SELECT v, d FROM texts ASOF JOIN numbers USING (k);
| 1 | 2025-03-10 |
| 2 | 2025-03-11 |
| 3 | 2025-03-11 |

SELECT v FROM texts JOIN numbers USING (k, v);
error: does not exist

SELECT k, v FROM (SELECT * FROM texts WHERE v > 1) LEFT JOIN numbers USING (k);
| 8 | 2 |
| 8.0 | 3 |

SELECT ts FROM numbers JOIN (SELECT d AS ts FROM numbers) USING (ts);
| 2025-03-10T00:00:00Z |

-- The schema may stand before a column, also if it does not stand before the table.
SELECT joins.numbers.k / 2, v FROM numbers, texts WHERE joins.texts.v = 1;
| 3 | 1 |
| 4 | 1 |

-- A default keeps its fraction.
SELECT lag(k, 1, '7.6') OVER w, lead(k, 1, 7.6) OVER w, lag(k, 1, 2.0) OVER w FROM numbers WINDOW w AS (ORDER BY ts);
types: Float64 | Float64 | Int32
| 7.6 | 8.0 | 2 |
| 7.0 | 7.6 | 7 |

SET time_zone = '+08:00';

SELECT ts FROM numbers JOIN (SELECT d AS ts FROM numbers) USING (ts);
| 2025-03-09T16:00:00Z |

SELECT * FROM (SELECT ts, k FROM numbers) a FULL JOIN (SELECT d AS ts, k AS n FROM numbers) b USING (ts);
| 2025-03-09T16:00:00Z | 7 | 7 |
| 2025-03-10T00:00:00Z | 8 | NULL |
| 2025-03-10T16:00:00Z | NULL | 8 |

CREATE VIEW matched AS SELECT * FROM (SELECT ts, k FROM numbers) NATURAL JOIN (SELECT '2025-03-10 08:00:00' AS ts);

SELECT k / 3, hour(ts) FROM matched;
| 2 | 8 |

SELECT a.ts FROM numbers a JOIN numbers b ON a.ts = b.d;
| 2025-03-09T16:00:00Z |
