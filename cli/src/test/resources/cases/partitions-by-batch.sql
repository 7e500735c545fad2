-- Each statement is one batch, which goes whole to any region. So a series has rows in several.
CREATE TABLE events (job STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v DOUBLE)
PARTITION BY BATCH PARTITIONS 4 WITH (append_mode = 'true');

INSERT INTO events VALUES ('a', 300000, 50), ('b', 0, 1);

INSERT INTO events VALUES ('a', 0, 0);

INSERT INTO events VALUES ('a', 120000, 20), ('b', 60000, 2);

INSERT INTO events VALUES ('a', 60000, 10);

ADMIN flush_table('events');

INSERT INTO events VALUES ('a', 240000, 40), ('b', 60000, 2);

INSERT INTO events VALUES ('a', 180000, 30);

POST /v1/influxdb/write?precision=s
  events,job=c v=7 30;

SHOW CREATE TABLE events;
contains: PARTITION BY BATCH PARTITIONS 4

SELECT DISTINCT partition_method FROM information_schema.partitions WHERE table_schema = 'partitions_by_batch';
| BATCH |

SELECT job, count(*), sum(v), max(v) FROM events GROUP BY job ORDER BY job;
methods: AGGREGATES DISTRIBUTED
| a | 6 | 150.0 | 50.0 |
| b | 3 | 5.0 | 2.0 |
| c | 1 | 7.0 | 7.0 |

SELECT job, median(v), count(DISTINCT v), last_value(v ORDER BY ts) FROM events GROUP BY job HAVING count(*) > 2 ORDER BY job;
| a | 25.0 | 6 | 50.0 |
| b | 2.0 | 2 | 2.0 |

SELECT DISTINCT ON (job) job, v FROM events ORDER BY job, ts DESC;
methods: ROWS
| a | 50.0 |
| b | 2.0 |
| c | 7.0 |

SELECT v - lag(v) OVER (PARTITION BY job ORDER BY ts) AS step FROM events WHERE job = 'a' ORDER BY ts DESC LIMIT 2;
| 10.0 |
| 10.0 |

PROMQL AT 5m sum_over_time(events{job="a"}[4m]);
| {job="a"} | 140 |

PROMQL AT 5m sum(delta(events{job="a"}[4m]));
| {} | 40 |

PROMQL AT 5m events{job="a"} * 2;
| {job="a"} | 100 |

TRUNCATE TABLE events;

SELECT count(*) FROM events;
| 0 |

-- A table without a primary key can have them too.
CREATE TABLE lines (ts TIMESTAMP TIME INDEX, line STRING) PARTITION BY BATCH PARTITIONS 2 WITH (append_mode = 'true');

INSERT INTO lines VALUES (1, 'x'), (1, 'x');

SELECT line FROM lines;
| x |
| x |

CREATE TABLE versions (ts TIMESTAMP TIME INDEX, v INT) PARTITION BY BATCH PARTITIONS 2;
error: partitions by batch need append_mode

CREATE TABLE keyless (ts TIMESTAMP TIME INDEX, v INT) PARTITION BY HASH PARTITIONS 2 WITH (append_mode = 'true');
error: PARTITION BY BATCH
