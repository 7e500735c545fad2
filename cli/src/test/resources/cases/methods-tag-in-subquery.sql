-- A scan of rows gets the texts of a subquery, and reads only their series.
CREATE TABLE t (host STRING, rack INT, ts TIMESTAMP TIME INDEX, v INT, PRIMARY KEY (host, rack))
PARTITION ON COLUMNS (host) (host < 'm', host >= 'm');

INSERT INTO t VALUES ('a', 1, 1, 1), ('a', 1, 2, 7), ('A', 1, 1, 2), ('', 2, 1, 3), (NULL, 2, 1, 4), ('z''ü', 3, 1, 9), ('1', 1, 1, 0);

ADMIN flush_table('t');

INSERT INTO t VALUES ('z''ü', 3, 2, 5);

SELECT host, v FROM t WHERE host IN (SELECT host FROM t GROUP BY host ORDER BY max(v) DESC LIMIT 2);
methods: PUSHDOWN
| a | 1 |
| a | 7 |
| z'ü | 5 |
| z'ü | 9 |

EXPLAIN SELECT host, v FROM t WHERE host IN (SELECT host FROM t GROUP BY host ORDER BY max(v) DESC LIMIT 2);
contains: rows of t where $1

SELECT v FROM t WHERE (SELECT min(host) FROM t WHERE v > 6) = host ORDER BY v DESC LIMIT 1;
methods: PUSHDOWN
| 7 |

-- A null equals nothing, and the empty text is no null.
SELECT v FROM t WHERE host IN (SELECT host FROM t WHERE rack = 2);
methods: PUSHDOWN
| 3 |

SELECT v FROM t WHERE host IN (SELECT host FROM t WHERE v > 99);
methods: PUSHDOWN

SELECT v FROM t WHERE host = (SELECT host FROM t WHERE v = 4);
methods: PUSHDOWN

WITH chosen AS (SELECT 'A' AS h UNION ALL SELECT 'A') SELECT v FROM t WHERE host IN (FROM chosen) AND v > 0;
methods: PUSHDOWN
| 2 |

SELECT a.v, b.v FROM t a LEFT JOIN t b ON a.host = b.host AND b.v = 7 WHERE a.host IN (SELECT 'a' UNION SELECT 'A');
| 1 | 7 |
| 7 | 7 |
| 2 | NULL |

-- These stay with DuckDB.
SELECT v FROM t WHERE v > 0 AND host IN (SELECT 'a' COLLATE NOCASE);
| 1 |
| 2 |
| 7 |

SELECT v FROM t WHERE v > 4 AND host NOT IN (SELECT 'a');
| 5 |
| 9 |

SELECT v FROM t WHERE v > 4 AND host > ANY (SELECT 'a');
| 5 |
| 9 |

SELECT v FROM t o WHERE v > 0 AND host IN (SELECT host FROM t i WHERE i.v = o.v + 4);
| 5 |

SELECT v FROM t WHERE host IN (SELECT 'h' || range FROM range(100000) UNION ALL SELECT 'A');
| 2 |

SELECT v FROM t WHERE host = (SELECT host FROM t);
error: More than one row

SELECT v FROM t WHERE host IN (SELECT host, v FROM t);
error: 2 columns

-- A common table expression has the same rows for all of its readers.
CREATE TABLE many (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v INT);

INSERT INTO many SELECT 'h' || range, 1, 1 FROM range(200);

WITH some_hosts AS (SELECT 'h' || range AS h FROM range(200) ORDER BY random() LIMIT 5)
SELECT count(*) FROM (SELECT host FROM many WHERE v > 0 AND host IN (SELECT h FROM some_hosts) LIMIT 99) JOIN some_hosts ON host = h;
| 5 |
