-- Rows of columns are compared with constants in the scans, and a null is greater than every value.
CREATE TABLE t (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v INT) PARTITION ON COLUMNS (host) (host < 'm', host >= 'm');

INSERT INTO t VALUES ('a', '2025-01-01 00:00:00', 1), ('a', '2025-01-01 01:00:00', NULL), ('a', '2025-01-01 02:00:00', 9), (NULL, '2025-01-01 00:00:00', 2);

ADMIN flush_table('t');

INSERT INTO t VALUES ('z', '2025-01-01 00:00:00', 4), ('z', '2025-01-01 01:00:00', 2), ('z', '2025-01-01 02:00:00', 3);

SELECT host, ts FROM t WHERE (host, ts) > ('a', '2025-01-01 01:00:00') ORDER BY host, ts LIMIT 10;
methods: PUSHDOWN
| a | 2025-01-01T02:00:00Z |
| z | 2025-01-01T00:00:00Z |
| z | 2025-01-01T01:00:00Z |
| z | 2025-01-01T02:00:00Z |
| NULL | 2025-01-01T00:00:00Z |

SELECT host, ts FROM t WHERE (ts, host) >= ('2025-01-01 01:00:00', 'z') ORDER BY ts, host LIMIT 10;
methods: PUSHDOWN
| z | 2025-01-01T01:00:00Z |
| a | 2025-01-01T02:00:00Z |
| z | 2025-01-01T02:00:00Z |

EXPLAIN SELECT * FROM t WHERE (host, ts) > ('a', '2025-01-01 01:00:00') ORDER BY host, ts LIMIT 10;
contains: the first 10 rows by host, ts of t where

-- With an expression among the columns, or a null among the constants, DuckDB compares the rows itself.
SELECT count(*) FROM t WHERE ((host, v) < ('z', 3)) = ((host, v + 0) < ('z', 3)) AND ((host, v) <= ('a', 1)) = ((host, v + 0) <= ('a', 1))
AND ((host, v) > ('a', 9)) = ((host, v + 0) > ('a', 9)) AND ((v, host) >= (2, 'z')) = ((v + 0, host) >= (2, 'z')) AND ((host, v) = ('a', 1)) = ((host, v + 0) = ('a', 1))
AND ((host, v) IN (('a', 2), ('z', 4))) = ((host, v + 0) IN (('a', 2), ('z', 4)));
methods: PUSHDOWN
| 7 |

SELECT host, v FROM t WHERE (host, v) IN (('a', NULL), ('z', 4)) ORDER BY host;
methods: DISTRIBUTED
| a | NULL |
| z | 4 |

SELECT host, v FROM t WHERE NOT (host, v) IN (('a', 1), ('a', 9), ('z', 4), ('z', 2)) ORDER BY host;
methods: DISTRIBUTED
| a | NULL |
| z | 3 |
| NULL | 2 |

-- Behind an outer join the time is null too.
SELECT h, v FROM (VALUES ('a'), ('b')) AS hosts (h) LEFT JOIN t ON host = h WHERE (ts, v) > ('2025-01-01 01:30:00', 0) ORDER BY h;
methods: PUSHDOWN
| a | 9 |
| b | NULL |

SELECT h FROM (VALUES ('a'), ('b')) AS hosts (h) LEFT JOIN t ON host = h WHERE ts IS NULL;
methods: PUSHDOWN
| b |

SELECT count(*) FROM t WHERE ts IS NULL;
methods: AGGREGATES
| 0 |

SELECT count(*) FROM (SELECT ts FROM t GROUP BY ROLLUP (ts)) WHERE ts IS NULL;
methods: PUSHDOWN
| 1 |

SET time_zone = 'Asia/Tokyo';

SELECT host, v FROM t WHERE (host, ts) = ('z', '2025-01-01 10:00:00');
methods: PUSHDOWN
| z | 2 |

-- Arithmetic on the aggregates of the rows with the same tag.
SELECT host, v FROM t AS o WHERE v > (SELECT avg(v) + stddev(v) / 2 FROM t WHERE host = o.host) ORDER BY host;
methods: PUSHDOWN
| a | 9 |
| z | 4 |

SELECT host, v FROM t AS o WHERE 2 * (SELECT sum(v) / count(*) FROM t WHERE host = o.host) - 4 = v;
methods: PUSHDOWN
| z | 2 |

EXPLAIN SELECT v FROM t AS o WHERE v > 2 * (SELECT median(v) FROM t WHERE host = o.host);
contains: SEMI JOIN

-- These have a value without rows.
SELECT host, v FROM t AS o WHERE v > (SELECT count(*) + 1 FROM t WHERE host = o.host AND v > 100) ORDER BY host, v;
methods: PUSHDOWN
| a | 9 |
| z | 2 |
| z | 3 |
| z | 4 |
| NULL | 2 |

SELECT host, v FROM t AS o WHERE v > coalesce((SELECT max(v) FROM t WHERE host = o.host AND v > 100), 3) ORDER BY host, v;
methods: PUSHDOWN
| a | 9 |
| z | 4 |
