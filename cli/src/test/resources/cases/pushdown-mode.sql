-- The commonest value of all is not the commonest of any region.
CREATE TABLE t (k STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, n INT, d DOUBLE, s STRING)
PARTITION ON COLUMNS (k) (k < 'm', k >= 'm');

INSERT INTO t SELECT k, i, n, if(n = 2, (i % 2 - 0.5)::DOUBLE * 0, n), 'a,' || n FROM (
  SELECT if(i <= 8, 'a', 'z') AS k, i, [1, 1, 1, 2, 2, NULL, NULL, NULL, 3, 3, 3, 2, 2, NULL, NULL][i] AS n
  FROM range(1, 16) r(i));

SELECT mode(n), abs(mode(d)), mode(s), mode(k), mode(n > 2) FROM t;
methods: PUSHDOWN FRONTEND
| 2 | 0.0 | a,2 | a | false |

SELECT k, mode(n), mode(n) FILTER (n < 3), mode(s) FILTER (reverse(s) > '3') FROM t GROUP BY k;
methods: PUSHDOWN
| a | 1 | 1 | NULL |
| z | 3 | 2 | a,3 |

SELECT mode(n) FROM t WHERE n > 9;
| NULL |

SELECT mode(coalesce(n, 7)) FROM range(1, 9) r(i) LEFT JOIN t ON n = i;
| 7 |

-- The two rarer values have one hash.
SELECT mode([0, 5, -1][n]::HUGEINT)::INT FROM t;
| 5 |

SELECT mode([INTERVAL 1 DAY, INTERVAL 5 HOUR, INTERVAL 1 MONTH][n])::STRING FROM t;
| 05:00:00 |
