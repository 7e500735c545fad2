-- States of hll and uddsketch: made over regions, stored, merged, and kept by a flow.
CREATE TABLE visits (host STRING, person BIGINT, took DOUBLE, ts TIMESTAMP TIME INDEX, PRIMARY KEY (host))
PARTITION ON COLUMNS (host) (host < 'b', host >= 'b');

CREATE FLOW keep SINK TO kept AS
SELECT date_bin('1 second', ts) AS slot, hll(person) AS people, uddsketch_state(128, 0.01, took) AS times
FROM visits GROUP BY slot;

INSERT INTO visits SELECT chr(97 + (i % 3)::INT), i % 50, i + 1, i * 10 FROM range(300) t(i);

INSERT INTO visits VALUES ('a', NULL, NULL, 5000), ('b', NULL, 'NaN'::DOUBLE, 5000);

SELECT hll_count(hll(person)), round(uddsketch_calc(0.5, uddsketch_state(128, 0.01, took))) FROM visits;
types: UInt64 | Float64
| 50 | 151.0 |

SELECT host, hll_count(hll(person % 7)) FROM visits GROUP BY host;
| a | 7 |
| b | 7 |
| c | 7 |

ADMIN flush_flow('keep');

SELECT hll_count(people), round(uddsketch_calc(1, times)) FROM kept ORDER BY slot;
| 50 | 100.0 |
| 50 | 198.0 |
| 50 | 302.0 |
| 0 | NULL |

-- Merged states have the bytes of one state of all values, also after buckets were joined.
SELECT hll_merge(people) = (SELECT hll(person) FROM visits),
  uddsketch_merge(128, 0.01, times) = (SELECT uddsketch_state(128, 0.01, took) FROM visits) FROM kept;
| true | true |

-- More than 256 states, and more values than a sparse state takes.
SELECT abs(hll_count(hll_merge(s))::BIGINT - 20000) < 500, octet_length(hll_merge(s)::BLOB)
FROM (SELECT hll(i) AS s FROM range(20000) t(i) GROUP BY i % 300);
| true | 12291 |

SELECT round(uddsketch_calc(0, s)), uddsketch_calc(0.5, s), round(uddsketch_calc(1, s))
FROM (SELECT uddsketch_state(16, 0.001, x) AS s FROM (VALUES (-20), (0), (30)) t(x));
| -20.0 | 0.0 | 30.0 |

SELECT hll_count(hll_merge(people)), hll_count(NULL) FROM kept WHERE slot > '2000-01-01';
| 0 | NULL |

SELECT hll_count(times) FROM kept;
error: no state of hll

SELECT hll_count(''::BLOB);
error: no state of hll

SELECT uddsketch_calc(0.5, people) FROM kept;
error: no state of a UDDSketch

SELECT uddsketch_merge(64, 0.01, times) FROM kept;
error: made with 128 buckets and the error rate 0.01

SELECT uddsketch_calc(2, times) FROM kept;
error: from 0 to 1

SELECT uddsketch_state(128, 1.5, took) FROM visits;
error: error rate

SELECT uddsketch_state(0, 0.01, took) FROM visits;
error: number of buckets

SELECT ts, hll_count(hll(person) RANGE '2s') FROM visits ALIGN '2s' BY () ORDER BY ts;
| 1970-01-01T00:00:00Z | 50 |
| 1970-01-01T00:00:02Z | 50 |
| 1970-01-01T00:00:04Z | 0 |
