-- PromQL within SQL: its bounds, its columns, and the series of ordinary tables.
CREATE TABLE m (ts TIMESTAMP(3) TIME INDEX, zone STRING, job STRING, val DOUBLE, PRIMARY KEY (zone, job));

-- An empty tag and a null tag are the same label. The second appears when the first has a file.
INSERT INTO m VALUES (0, '', 'a', 10), (7200000, '', 'a', 20), (7220000, '', 'a', 40);

ADMIN flush_table('m');

INSERT INTO m VALUES (7210000, NULL, 'a', 30), (7230000, NULL, 'a', 50), (7230000, 'eu', 'b', 7);

TQL EVAL (7210, 7230, '10s') m{job="a"} AS v;
| 30.0 | NULL | a | 1970-01-01T02:00:10Z |
| 40.0 | NULL | a | 1970-01-01T02:00:20Z |
| 50.0 | NULL | a | 1970-01-01T02:00:30Z |

TQL EVAL (7230, 7230, '1s') count(m) * 100 + sum(count_over_time(m[3h])) + sum(resets(m[3h]));
| 1970-01-01T02:00:30Z | 206.0 |

ADMIN flush_table('m');

TQL EVAL (7230, 7230, '1s') idelta(m{zone=""}[1m]) + count_over_time(m[3h]) AS v;
| 15.0 | NULL | a | 1970-01-01T02:00:30Z |

PROMQL AT 7230s sum_over_time(m{job="a"}[3h]);
| {job="a"} | 150 |

-- This rule puts the two into different regions. Of two samples at one time the greater counts.
CREATE TABLE split (ts TIMESTAMP(0) TIME INDEX, zone STRING PRIMARY KEY, val DOUBLE)
PARTITION ON COLUMNS (zone) (zone < '', zone >= '');

INSERT INTO split VALUES (10, '', 1), (20, NULL, 2), (30, '', 4), (30, NULL, 3), (30, 'eu', 100);

TQL EVAL (20, 30, '10s') sum(split) * 10 + count(split);
| 1970-01-01T00:00:20Z | 21.0 |
| 1970-01-01T00:00:30Z | 1042.0 |

TQL EVAL (30, 30, '1s') sum_over_time(split[1m]) AS v;
| 7.0 | NULL | 1970-01-01T00:00:30Z |
| 100.0 | eu | 1970-01-01T00:00:30Z |

-- The order of columns
TQL EVAL (-1, -1, '1s') m;
columns: ts | zone | job | val

TQL EVAL (-1, -1, '1s') 5 < m unless m;
columns: ts | zone | job | val

TQL EVAL (-1, -1, '1s') m{__field__="val"};
columns: val | zone | job | ts

TQL EVAL (-1, -1, '1s') split;
columns: val | zone | ts

TQL EVAL (-1, -1, '1s') m + m;
columns: zone | job | ts | val

TQL EVAL (-1, -1, '1s') m > m;
columns: ts | val | zone | job

TQL EVAL (-1, -1, '1s') rate(m[1m]) > 1 and m;
columns: ts | val | zone | job

TQL EVAL (-1, -1, '1s') m or m;
columns: ts | job | val | zone

TQL EVAL (-1, -1, '1s') histogram_quantile(0.5, sum by (job, le) (m));
columns: job | ts | val

TQL EVAL (-1, -1, '1s') count_values by (job) ("level", m);
columns: val | job | ts | level

-- Bounds are times, dates, intervals or seconds.
TQL EVAL (DATE '1970-01-02', INTERVAL '25 hours', INTERVAL '1 hour') "text";
| 1970-01-02T00:00:00Z | text |
| 1970-01-02T01:00:00Z | text |

TQL EVAL (0, 60, INTERVAL '1 month') 1;
error: duration

-- The result is a relation like any other.
WITH a AS (TQL EVAL (7220, 7230, '10s') m AS v), b AS (TQL EVAL (7230, 7230, '1s') count(m) AS n)
SELECT a.job, a.v, b.n, m.val FROM a JOIN b USING (ts) JOIN m ON m.ts = a.ts AND m.job = a.job
WHERE a.ts > '1970-01-01 02:00:25' ORDER BY 1;
| a | 50.0 | 2.0 | 50.0 |
| b | 7.0 | 2.0 | 7.0 |

SELECT ts, job, last_value(v) RANGE '1m' FROM (TQL EVAL (7200, 7230, '10s') m AS v) r
ALIGN '1m' ORDER BY job;
| 1970-01-01T02:00:00Z | a | 50.0 |
| 1970-01-01T02:00:00Z | b | 7.0 |

DELETE FROM m WHERE val IN (SELECT v FROM (TQL EVAL (0, 0, '1s') m AS v));
error: cannot have TQL

-- Ties do not depend on the order of regions.
CREATE TABLE tied (k STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v DOUBLE) PARTITION ON COLUMNS (k) (k >= 'b', k < 'b');

INSERT INTO tied VALUES ('b', 0, 1), ('a', 0, 1), ('c', 0, 1);

TQL EVAL (0, 0, '1s') topk(1, tied);
| 1.0 | c | 1970-01-01T00:00:00Z |

TQL EVAL (0, 0, '1s') bottomk(1, tied);
| 1.0 | a | 1970-01-01T00:00:00Z |

PROMQL AT 0 topk(1, tied);
| tied{k="a"} | 1 |

-- Steps from the clock lie on seconds, and see a sample of this moment.
INSERT INTO tied VALUES ('n', now(), 7);

WITH s AS (TQL EVAL (now() - INTERVAL '1m', now(), '1m') tied AS v) SELECT v, epoch_ms(ts) % 1000 FROM s;
| 7.0 | 0 |

TQL EVAL (0, 0, '1s') label_replace(tied{k="a"}, "none", "", "k", ".*");
columns: ts | v | k
| 1970-01-01T00:00:00Z | 1.0 | a |
