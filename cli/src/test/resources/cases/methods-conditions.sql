-- Regions read only the times that a condition allows, and this changes no result.
CREATE TABLE t (k STRING, ts TIMESTAMP(3) TIME INDEX, v INT, d DOUBLE, u BIGINT UNSIGNED, PRIMARY KEY (k))
PARTITION ON COLUMNS (k) (k < 'm', k >= 'm');

INSERT INTO t VALUES
  ('a', '2025-03-29T22:59:59.999Z', 1, 0.1, 0),
  ('z', '2025-03-29T23:00:00Z', 2, 0.3, 18446744073709551615),
  ('a', '2025-03-30T21:59:59.999Z', 4, -0.0, 1),
  ('z', '2025-03-30T22:00:00Z', 10, NULL, NULL);

ADMIN flush_table('t');

-- Constants that a column cannot hold
SELECT v FROM t WHERE ts = '2025-03-29 22:59:59.9995';
methods: ROWS

SELECT v FROM t WHERE ts > '2025-03-29 22:59:59.9995' AND ts <= '2025-03-30 21:59:59.9999';
methods: ROWS
| 2 |
| 4 |

SELECT count(*) FROM t WHERE v = '9.6';
| 0 |

SELECT v FROM t WHERE v = '10' OR v IN ('1.5', '2');
| 2 |
| 10 |

SELECT v FROM t WHERE v > 1.5 AND v < 99999999999 AND u > -1;
| 2 |
| 4 |

SELECT v FROM t WHERE d IN (0.1, 0.3, 0);
methods: ROWS
| 1 |
| 2 |
| 4 |

SELECT v FROM t WHERE d > 0.1 AND u >= 1;
methods: ROWS
| 2 |

-- The ways to write a time
SET direct_scan = false;

EXPLAIN SELECT v FROM t WHERE ts >= '2025-03-30' AND ts < TIMESTAMP '2025-03-31 00:00:00';
contains: t from 2025-03-30T00:00:00Z to 2025-03-30T23:59:59.999Z

EXPLAIN SELECT v FROM t WHERE ts BETWEEN 1000 AND 2000;
contains: t from 1970-01-01T00:00:01Z to 1970-01-01T00:00:02Z

EXPLAIN SELECT v FROM t WHERE ts >= from_unixtime(60) AND ts <= to_timestamp_millis(120001);
contains: t from 1970-01-01T00:01:00Z to 1970-01-01T00:02:00.001Z

EXPLAIN SELECT v FROM t WHERE ts >= TIMESTAMP '2025-03-30 00:00:00' - INTERVAL '90 minutes';
contains: t from 2025-03-29T22:30:00Z

EXPLAIN SELECT v FROM t WHERE ts > now() - INTERVAL '1 day';
contains: t from 2

EXPLAIN SELECT v FROM t WHERE ts > now() - '5m'::INTERVAL;
contains: t from 2

EXPLAIN SELECT v FROM t WHERE ts >= date_trunc('day', now());
contains: t from 2

SET time_zone = 'Europe/Berlin';

EXPLAIN SELECT v FROM t WHERE ts >= DATE '2025-03-30' AND ts < '2025-03-31'::DATE;
contains: t from 2025-03-29T23:00:00Z to 2025-03-30T21:59:59.999Z

EXPLAIN SELECT v FROM t WHERE ts >= '2025-03-30' AND ts < TIMESTAMPTZ '2025-03-31 00:00:00';
contains: t from 2025-03-29T23:00:00Z to 2025-03-30T21:59:59.999Z

EXPLAIN SELECT v FROM t WHERE ts < TIMESTAMP '2025-03-30 00:00:00' + INTERVAL '1 day';
contains: t to 2025-03-30T21:59:59.999Z

EXPLAIN SELECT v FROM t WHERE ts > now() - INTERVAL '1 day';
contains: t from 2

EXPLAIN SELECT v FROM t WHERE ts > now() - INTERVAL 1 MONTH;
contains: t from 2

EXPLAIN SELECT v FROM t WHERE ts >= current_date;
contains: t from 2

SET direct_scan = true;

SELECT v FROM t WHERE ts >= DATE '2025-03-30' AND ts < TIMESTAMP '2025-03-30 00:00:00' + INTERVAL '1 day';
| 2 |
| 4 |

SELECT v FROM t WHERE ts > TIMESTAMP '2025-04-30 00:00:00' - INTERVAL '1 month' AND ts <= from_unixtime(1743372000);
| 4 |
| 10 |

-- A condition on the side of a join that may be missing
SELECT a.v, b.v FROM t a LEFT JOIN t b ON a.k = b.k AND b.ts >= DATE '2025-03-31' WHERE a.ts < '2025-03-30 12:00';
| 1 | NULL |
| 2 | 10 |

-- An integer has the unit of the column, also beside a finer constant.
SELECT v FROM t WHERE ts BETWEEN 1743289200000 AND TIMESTAMP '2025-03-30 23:59:59.9995';
methods: ROWS
| 2 |
| 4 |

SELECT v FROM t WHERE ts IN ('2025-03-30 00:00:00.000000001', TIMESTAMPTZ '2025-03-31 00:00:00');
| 10 |
