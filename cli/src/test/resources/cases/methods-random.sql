-- Datanodes draw random rows themselves, in a scan or in DuckDB.
CREATE TABLE t (k STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v INT) PARTITION ON COLUMNS (k) (k < 'h', k >= 'h' AND k < 'p', k >= 'p');

INSERT INTO t SELECT chr((97 + i % 26)::INT), i, 7 FROM range(52) AS r(i);

SELECT v FROM t ORDER BY random() LIMIT 2;
methods: PUSHDOWN DISTRIBUTED
| 7 |
| 7 |

SELECT k FROM t ORDER BY k DESC, random() LIMIT 2 OFFSET 1;
methods: DISTRIBUTED
| z |
| y |

SELECT v FROM t USING SAMPLE 3;
methods: PUSHDOWN DISTRIBUTED
| 7 |
| 7 |
| 7 |

SELECT v FROM t TABLESAMPLE 0 ROWS;
methods: DISTRIBUTED

SELECT count(*), sum(v) FROM t WHERE k <> 'a' USING SAMPLE 100% (bernoulli);
methods: PUSHDOWN DISTRIBUTED
| 50 | 350 |

-- These need one draw from all rows, or one number in two places.
SELECT count(*) FROM t USING SAMPLE 5;
| 5 |

SELECT count(*) FROM t USING SAMPLE 50% (reservoir);
| 26 |

EXPLAIN SELECT v FROM t WHERE k > 'c' USING SAMPLE reservoir(3 ROWS) REPEATABLE (7);
lacks: random()

EXPLAIN SELECT *, random() AS r FROM t ORDER BY r LIMIT 3;
contains: random may have another result on each datanode
