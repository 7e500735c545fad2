-- The frontend computes the rest of a small statement itself, and leaves all that is unusual to DuckDB.
CREATE TABLE m (host STRING, dc STRING, ts TIMESTAMP(3) TIME INDEX, v BIGINT, x DOUBLE, PRIMARY KEY (host, dc))
PARTITION ON COLUMNS (host) (host < 'b', host >= 'b');

INSERT INTO m VALUES ('a', 'east', 0, 1, 1.5), ('a', 'east', 10000, 3, 2.5), ('b', 'east', 5000, 10, 4), ('c', 'west', 0, 9223372036854775807, NULL);

SELECT host, round(avg(x + v), 1) AS mean FROM m WHERE dc = 'east' GROUP BY host HAVING count(*) > 0 ORDER BY mean DESC;
methods: PUSHDOWN
| b | 14.0 |
| a | 4.0 |

EXPLAIN ANALYZE SELECT host, round(avg(x + v), 1) AS mean FROM m WHERE dc = 'east' GROUP BY host HAVING count(*) > 0 ORDER BY mean DESC;
contains: the frontend computes the rest without DuckDB

SELECT count(*) FROM m WHERE v > 5 OR x > 2;
| 3 |

EXPLAIN ANALYZE SELECT count(*) FROM m WHERE v > 5 OR x > 2;
contains: the frontend computes the rest without DuckDB

EXPLAIN ANALYZE SELECT upper(host), max(x + v) FROM m WHERE dc = 'east' GROUP BY host;
contains: DuckDB runs the rest: it calls upper

-- One translation meets ordinary values, and then others.
SELECT max(v) + 1 FROM m WHERE dc = 'east' HAVING count(*) > 0;
| 11 |

SELECT max(v) + 1 FROM m WHERE dc = 'west' HAVING count(*) > 0;
error: Overflow

SELECT max(v) + 1 FROM m WHERE dc = 'north' HAVING count(*) >= 0;
| NULL |
