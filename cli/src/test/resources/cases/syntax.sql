-- Syntax of SELECT that GreptimeDB has and DuckDB lacks.
CREATE TABLE t (k STRING, ts TIMESTAMP(3) TIME INDEX, v INT, PRIMARY KEY (k))
PARTITION ON COLUMNS (k) (k < 'm', k >= 'm');

INSERT INTO t VALUES ('a', 1000, NULL), ('a', 2000, 5), ('a', 3000, 7), ('a', 4000, NULL), ('z', 5000, 7);

SELECT k, last_value(v ORDER BY ts) IGNORE NULLS, last_value(v ORDER BY ts) RESPECT NULLS,
  first_value(v) IGNORE NULLS, first_value(abs(v) IGNORE NULLS ORDER BY ts DESC)
FROM t GROUP BY k;
| a | 7 | NULL | 5 | 7 |
| z | 7 | 7 | 7 | 7 |

SELECT -abs(last_value(v) FILTER (WHERE v < 6 OR v IS NULL) IGNORE NULLS),
  last_value(v) IGNORE NULLS FILTER (WHERE k = 'a'), 'last_value(v) IGNORE NULLS' FROM t;
| -5 | 7 | last_value(v) IGNORE NULLS |

SELECT lag(v) IGNORE NULLS OVER w, lag(v) RESPECT NULLS OVER w, lag(v IGNORE NULLS) OVER w
FROM t WINDOW w AS (ORDER BY ts) ORDER BY ts DESC LIMIT 1;
| 7 | NULL | 7 |

SELECT last_value(v) IGNORE NULLS RANGE '1m' FROM t WHERE k = 'a' ALIGN '1m' BY (isnull(k));
| 7 |

SELECT count(DISTINCT *), count(DISTINCT k, v), count(k, v) FROM (SELECT k, v FROM t) s;
| 4 | 3 | 3 |

SELECT count(DISTINCT *) FROM t;
| 5 |

SELECT a.v FROM t a LEFT SEMI JOIN t b ON a.v = b.v AND a.k < b.k;
| 7 |

SELECT count(*) FROM t a LEFT ANTI JOIN t b ON a.v = b.v;
| 2 |

SELECT v FROM t ORDER BY ts LIMIT 1, 2;
| 5 |
| 7 |

SELECT CAST(1 AS INT UNSIGNED) AS a, 1::TINYINT UNSIGNED AS b, CAST(1 AS UNSIGNED) AS unsigned;
columns: a | b | unsigned
types: UInt32 | UInt8 | UInt64
| 1 | 1 | 1 |

SELECT ts + INTERVAL -1 SECOND FROM t WHERE k = 'z';
| 1970-01-01T00:00:04Z |

SELECT sum(v) OVER (ORDER BY ts RANGE BETWEEN '1 second' PRECEDING AND '1s' FOLLOWING)
FROM t ORDER BY ts;
| 5 |
| 12 |
| 12 |
| 14 |
| 7 |
