-- USING and NATURAL over keys of different types match what ON matches, or refuse.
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
error: '7.4' is no integer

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
error: join with ON

SELECT a.ts FROM numbers a JOIN numbers b ON a.ts = b.d;
| 2025-03-09T16:00:00Z |
