-- A LIMIT holds also where DuckDB expects fewer rows than there are.
CREATE TABLE t (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v INT);

INSERT INTO t SELECT 'h' || (n % 3), n::TIMESTAMP, n FROM range(50) AS numbers (n);

ADMIN flush_table('t');

SELECT count(*) FROM (SELECT host FROM t WHERE v > ANY (SELECT min(v) FROM t) LIMIT 3);
methods: PUSHDOWN
| 3 |

SELECT 1 FROM t WHERE v > ALL (SELECT min(v) FROM t) LIMIT 2;
methods: PUSHDOWN
| 1 |
| 1 |

SELECT count(*) FROM (SELECT v FROM t LEFT JOIN (SELECT v AS w FROM t WHERE v < 0) ON v = w LIMIT 3);
methods: PUSHDOWN
| 3 |

WITH low AS MATERIALIZED (SELECT min(v) AS m FROM t)
SELECT count(*) FROM (SELECT v FROM t WHERE v > (SELECT min(m) FROM low) AND v < (SELECT max(m) + 30 FROM low) LIMIT 3);
methods: PUSHDOWN
| 3 |

SELECT count(*) FROM (SELECT a, b, c FROM (SELECT min(v) AS a, max(v) AS b, sum(v) AS c FROM t) GROUP BY CUBE (a, b, c) LIMIT 3);
methods: PUSHDOWN
| 3 |

SELECT count(*) FROM (SELECT n FROM range(50) AS numbers (n) WHERE n > ANY (SELECT 1) LIMIT 3);
methods: FRONTEND
| 3 |
