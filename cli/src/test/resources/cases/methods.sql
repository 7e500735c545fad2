-- Each method answers the queries that it is made for, and all give the same rows.
CREATE TABLE one (k STRING, ts TIMESTAMP(3) TIME INDEX, v INT, d DOUBLE, PRIMARY KEY (k));

CREATE TABLE many (k STRING, ts TIMESTAMP(9) TIME INDEX, v INT, d DOUBLE, PRIMARY KEY (k))
PARTITION ON COLUMNS (k) (k < 'h', k >= 'h' AND k < 'p', k >= 'p');

INSERT INTO one VALUES ('a', '2025-03-09T18:30:00Z', 1, 0.5), ('a', '2025-03-09T19:00:00Z', 2, NULL);
affected: 2

INSERT INTO many VALUES
  ('a', '2025-03-09T18:30:00.000000001Z', 1, 0.5),
  ('m', '2025-03-10T02:30:00Z', 2, 1.5),
  ('z', '2025-03-10T17:00:00Z', 4, NULL);

ADMIN flush_table('many');

INSERT INTO many VALUES ('m', '2025-03-10T02:45:00Z', 8, 4);

SELECT * FROM one ORDER BY ts DESC;
methods: ROWS DATANODE FRONTEND
columns: k | ts | v | d
types: String | TimestampMillisecond | Int32 | Float64
| a | 2025-03-09T19:00:00Z | 2 | NULL |
| a | 2025-03-09T18:30:00Z | 1 | 0.5 |

SELECT k, ts FROM many ORDER BY ts LIMIT 2;
methods: ROWS DISTRIBUTED FRONTEND
| a | 2025-03-09T18:30:00.000000001Z |
| m | 2025-03-10T02:30:00Z |

SELECT k, count(*), sum(v), avg(d) FROM many GROUP BY k;
methods: AGGREGATES DISTRIBUTED FRONTEND
| a | 1 | 1 | 0.5 |
| m | 2 | 10 | 2.75 |
| z | 1 | 4 | NULL |

SELECT one.v, many.v FROM one JOIN many USING (k) ORDER BY 1;
methods: FRONTEND
| 1 | 1 |
| 2 | 1 |

SELECT v FROM many WHERE k = 'nobody';

EXPLAIN SELECT v FROM many WHERE k = 'm';
contains: pruned region

SELECT nope FROM many;
error: nope
