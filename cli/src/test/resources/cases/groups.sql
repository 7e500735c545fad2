CREATE TABLE t (k STRING PRIMARY KEY, ts TIMESTAMP(9) TIME INDEX, m STRING, v DOUBLE)
PARTITION ON COLUMNS (k) (k < 'm', k >= 'm');
INSERT INTO t VALUES ('a', '2024-01-01 00:10:00', 'x', 1), ('a', '2024-01-01 01:10:00', 'X', 2),
  ('a', '2024-01-01 01:20:00', 'x', 8), ('z', '2024-01-01 01:30:00', NULL, 4);
affected: 4

-- A key in HAVING does not divide the groups of GROUP BY ALL.
SELECT date_trunc('hour', ts) AS hour, count(*) FROM t GROUP BY ALL HAVING hour > '2024-01-01';
methods: PUSHDOWN
| 2024-01-01T01:00:00Z | 3 |

SELECT to_char(ts, 'HH24'), sum(v) FROM t GROUP BY ALL HAVING to_char(T.TS, 'HH24') = '01' AND sum(v) > 10;
| 01 | 14.0 |

SELECT lower(m) m, count(*) FROM t GROUP BY ALL HAVING m = 'x' OR m IS NULL;
| x | 3 |
| NULL | 1 |

SELECT k, lower(m) AS low, low || '!' AS loud, count(*) AS n, n * 2 AS twice FROM t
GROUP BY ALL HAVING loud = 'x!' AND twice > 2 AND k = 'a';
| a | x | x! | 3 | 6 |

SELECT ts < now() AS past, round(geomean(v), 2) AS mean FROM t GROUP BY ALL HAVING past AND mean > 2;
| true | 2.83 |

-- Any other column there is a further key.
SELECT k, count(*) FROM t GROUP BY ALL HAVING hour(ts) = 1;
| a | 1 |
| a | 1 |
| z | 1 |

SELECT m, count(*) FROM t GROUP BY ALL HAVING v > 0 AND m = 'x';
| x | 1 |
| x | 1 |

-- A key in HAVING is that key, although an alias hides its column.
SELECT floor(v / 4) AS v, count(*) FROM t GROUP BY 1 HAVING floor(v / 4) >= 1;
| 1.0 | 1 |
| 2.0 | 1 |

SELECT to_char(ts, 'HH24') AS ts, count(*) FROM t GROUP BY to_char(ts, 'HH24')
HAVING to_char(ts, 'HH24') = '01' AND ts = '01';
| 01 | 3 |

SELECT floor(v / 4) AS band, sum(v) AS v FROM t GROUP BY band HAVING floor(v / 4) = 0 AND v = 3;
| 0.0 | 3.0 |

SELECT v * 10 AS v FROM t GROUP BY ROLLUP (v * 10) HAVING coalesce(v * 10, 0) < 20;
| 10.0 |
| NULL |

SELECT v * 10 AS v, count(*) FROM t GROUP BY ALL HAVING v * 10 = 20 AND geomean(t.v * 10) > 0;
| 20.0 | 1 |

-- Keys of a ROLLUP that a view computes from one column.
CREATE VIEW pairs AS SELECT t.k, t.k AS same, upper(t.k) AS big FROM t JOIN t u USING (ts);

SELECT k, same, count(*) FROM pairs WHERE k = 'a' GROUP BY ROLLUP (k, same);
| a | a | 3 |
| a | NULL | 3 |
| NULL | NULL | 3 |

SELECT upper(k), big, count(*) FROM pairs WHERE k = 'a' GROUP BY ROLLUP (k, big);
| A | A | 3 |
| A | NULL | 3 |
| NULL | NULL | 3 |
