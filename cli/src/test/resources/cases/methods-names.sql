-- A name means the same in each method. The regions lie on two datanodes.
CREATE TABLE t (h STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, n INT, s STRING) PARTITION ON COLUMNS (h) (h < 'b', h >= 'b');

INSERT INTO t VALUES ('a', 1, 1, 'x'), ('a', 2, 2, 'y'), ('b', 1, 3, 'x'), ('b', 2, 4, 'y');

-- In ORDER BY and DISTINCT ON, a column of the result hides one of the table.
SELECT * EXCLUDE (ts) REPLACE (-n AS n) FROM t ORDER BY n LIMIT 1;
methods: DISTRIBUTED
| b | -4 | y |

SELECT * EXCLUDE (ts) REPLACE (-n AS n) FROM t ORDER BY t.n LIMIT 1;
| a | -1 | x |

SELECT * EXCLUDE (ts) RENAME (h AS s, s AS h) FROM t ORDER BY s DESC, n LIMIT 1;
| b | 3 | x |

SELECT DISTINCT ON (h) s AS h, n FROM t ORDER BY h, n;
| x | 1 |
| y | 2 |

SELECT DISTINCT ON (h) * EXCLUDE (ts, s) REPLACE (s AS h) FROM t ORDER BY h, n;
| x | 1 |
| y | 2 |

-- A star that chooses, replaces or renames columns is the list of them.
SELECT * EXCLUDE (ts) REPLACE (n + 1 AS N) RENAME (s AS z) FROM t WHERE z = 'y' AND n > 2;
columns: h | N | z
| b | 5 | y |

SELECT max(xn) FROM (SELECT COLUMNS('^[hn]$') AS 'x\0' FROM t) WHERE xh = 'a';
| 2 |

SELECT * REPLACE (1 AS missing) FROM t;
error: missing

-- A replaced tag is still one for RANGE, and a renamed one is not.
SELECT h, max(n) RANGE '1h' FROM (SELECT * REPLACE (upper(h) AS h) FROM t) ALIGN '1h' ORDER BY h;
| A | 2 |
| B | 4 |

SELECT max(n) RANGE '1h' FROM (SELECT * RENAME (h AS g) FROM t) ALIGN '1h';
| 4 |

-- One key may stand for several columns, and groups need no key.
SELECT n FROM t ORDER BY COLUMNS('^(h|s)$') DESC LIMIT 1;
| 4 |

SELECT -n FROM t ORDER BY COLUMNS(* EXCLUDE (h)) LIMIT 2;
| -1 |
| -3 |

SELECT 1 FROM t GROUP BY ();
| 1 |

SELECT count(*) FROM t GROUP BY GROUPING SETS ((), ());
| 4 |
| 4 |

-- Arguments by name.
SELECT count(*) FROM t WHERE starts_with(search_string := s, string := 'xy');
| 2 |

SELECT arg_min(val := -n, arg := n), sum(nvl(other := 9, x := n)) FROM t;
methods: PUSHDOWN
| 4 | 10 |

SELECT lag(n, "default" := 7) OVER (PARTITION BY h ORDER BY ts) FROM t WHERE h = 'a';
| 7 |
| 1 |

SELECT lag(n, "default" := 7, "offset" := 1) OVER (PARTITION BY h ORDER BY ts) FROM t WHERE h = 'a';
| 7 |
| 1 |

SELECT h.regexp_replace(replacement := 'z', regex := 'a') FROM t WHERE n = 1;
| z |

SELECT regr_slope(nope := n, y := n) FROM t;
error: No function matches

SET time_zone = 'Asia/Tokyo';

SELECT DISTINCT date_trunc("timestamp" := ts::DATE, part := 'year') FROM t;
| 1969-12-31T15:00:00Z |

-- What needs all rows may hide in a star, a subquery or a macro.
SELECT * EXCLUDE (h, ts, s) REPLACE (sum(n) OVER () AS n) FROM t LIMIT 1;
| 10 |

SELECT (SELECT sum(t.n)) FROM t LIMIT 1;
| 10 |

SELECT count(*), wavg(n, n) FROM (SELECT n FROM t UNION ALL SELECT 0 * n + 5 FROM t) GROUP BY ROLLUP (n) ORDER BY 1 DESC LIMIT 1;
| 8 | 4.333333333333333 |

-- Either text may stand for a group with a collation, but it has all of its rows.
SELECT count(*) FROM (SELECT (CASE WHEN n = 1 THEN 'A' ELSE 'a' END) COLLATE NOCASE AS x, count(*) AS c FROM t GROUP BY 1) WHERE ascii(x) = 65 AND c < 4;
| 0 |
