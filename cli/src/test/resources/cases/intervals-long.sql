-- An interval of more than 292 years comes with days in the place of hours.
CREATE TABLE t (k STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, hours BIGINT)
PARTITION ON COLUMNS (k) (k < 'm', k >= 'm');

INSERT INTO t VALUES ('a', 1, 2400000), ('a', 2, 2400001), ('z', 3, 49);

SELECT k, sum(to_hours(hours)) AS total, -sum(hours) * INTERVAL '1 hour' FROM t GROUP BY k ORDER BY total;
| z | P0D PT49H | P0D PT-49H |
| a | P200000D PT1H | P-200000D PT-1H |

SELECT * FROM (SELECT to_hours(s::BIGINT) FROM (SELECT sum(hours) AS s FROM t));
| P200002D PT2H |

SELECT INTERVAL '4800001 hours', NULL::INTERVAL;
| P200000D PT1H | NULL |

-- Planning changes the name of this column.
SELECT to_hours(intervals_long.t.hours) FROM intervals_long.t WHERE k = 'z';
| P0D PT49H |
