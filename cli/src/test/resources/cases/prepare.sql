-- PREPARE, EXECUTE and DEALLOCATE, as MySQL and PostgreSQL write them.
CREATE TABLE t (k STRING PRIMARY KEY, ts TIMESTAMP(9) TIME INDEX, v INT);

PREPARE put FROM 'INSERT INTO t VALUES (?, ?, ?);';

EXECUTE put USING 'it''s; --', '2025-01-01T00:00:00.000000001Z', -1;
affected: 1

SET @k = 'b', @V := 1 + 1;

EXECUTE put USING @k, TIMESTAMP '2025-01-02 00:00:00', @v;
affected: 1

PREPARE Since (timestamp, int) AS SELECT k, ts, v -$2 FROM t WHERE ts >= $1 ORDER BY ts;

EXECUTE since ('2025-01-01', -5);
| it's; -- | 2025-01-01T00:00:00.000000001Z | 4 |
| b | 2025-01-02T00:00:00Z | 7 |

EXECUTE since ((SELECT max(ts) FROM t), NULL);
| b | 2025-01-02T00:00:00Z | NULL |

PREPARE since AS SELECT 1;
error: already exists

-- A value is neither SQL nor a column, and is computed once.
PREPARE find AS SELECT count(*) FROM t WHERE k = $1 AND '$1?' <> '';

EXECUTE find ('x'' OR ''1''=''1');
| 0 |

EXECUTE find (k);
error: "k"

PREPARE twice AS SELECT $1 = $1 AS same, $2::STRING, $3, $4 + $5;

EXECUTE twice (random(), -1, [1, 2][2], TIMESTAMP '2025-01-01 00:00:00', INTERVAL '1 hour');
| true | -1 | 2 | 2025-01-01T01:00:00Z |

EXECUTE find;
error: parameters=1 values=0

EXECUTE find (1, 2);
error: parameters=1 values=2

EXECUTE find USING @none;
error: @none has no value

EXECUTE find (1) OR (1);
error: expected ';'

-- MySQL's form replaces a statement.
SET @text = 'SELECT ?::INT + 1';

PREPARE find FROM @text;

EXECUTE find USING '41';
| 42 |

PREPARE wrong FROM 'SELECT 1; DROP TABLE t';
error: takes one statement

PREPARE wrong AS SELECT ?, $1;
error: all parameters as ?

PREPARE wrong AS SELECT * FROM nowhere WHERE k = $1;
error: nowhere

PREPARE wrong AS SELEKT 1;
error: expected a statement

PREPARE wrong FROM 'EXECUTE wrong';
error: cannot be prepared

PREPARE remove AS DELETE FROM t WHERE v < $1;

DEALLOCATE PREPARE find;

EXECUTE find USING 1;
error: does not exist

DEALLOCATE find;
error: does not exist

DEALLOCATE ALL;

EXECUTE remove (0);
error: does not exist

-- A time keeps its instant and its nanoseconds, also in the hour that the clocks repeat.
SET time_zone = 'Europe/Paris';

PREPARE same AS SELECT $1, $2, $3 / 2;

EXECUTE same ('2024-10-27T01:30:00.000000001Z'::TIMESTAMP(9), TIMESTAMP '2024-07-01 12:00:00', 2 + 3);
| 2024-10-27T01:30:00.000000001Z | 2024-07-01T10:00:00Z | 2 |

-- Parameters stand where DuckDB needs a type or a constant.
CREATE TABLE nanos (ts TIMESTAMP(9) TIME INDEX, v DOUBLE);

INSERT INTO nanos VALUES ('1970-01-01T00:00:01Z', 1), ('1970-01-01T00:00:02Z', 2), ('1970-01-01T00:00:03Z', 4);

PREPARE late AS SELECT percentile_cont($1) WITHIN GROUP (ORDER BY v) FROM nanos WHERE ts >= to_timestamp($2);

EXECUTE late (0.5, 2);
| 3.0 |

PREPARE spans FROM 'SELECT max(v) RANGE ? FROM nanos ALIGN ?';

EXECUTE spans USING '1h', '1h';
| 4.0 |
