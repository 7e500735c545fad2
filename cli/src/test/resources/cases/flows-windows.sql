-- Windows of flows in zones and calendars. New York has a day of 25 hours on 3 November 2024.
CREATE TABLE s (ts TIMESTAMP(9) TIME INDEX, v INT, seen TIMESTAMP(3));

INSERT INTO s VALUES ('2024-11-03T04:00:00Z', 1, NULL), ('2024-11-04T04:30:00Z', 2, 1000), ('2024-12-20T12:00:00Z', 4, 1000);

CREATE FLOW days SINK TO days EVAL INTERVAL '1h' AS
SELECT time_bucket(INTERVAL '1 day', ts::TIMESTAMPTZ, 'America/New_York') AS day, sum(v) AS total FROM s GROUP BY day;

-- A flow keeps the zone of its creator.
SET time_zone = '+09:00';

CREATE FLOW later SINK TO later EVAL INTERVAL '1h' AS SELECT sum(v) AS total FROM s WHERE ts >= '2024-11-04 13:30:00';

SET time_zone = 'UTC';

ADMIN flush_flow('later');

SELECT total FROM later;
| 6 |

ADMIN flush_flow('days');

-- A late row early in the day makes a run read its last hour too.
INSERT INTO s VALUES ('2024-11-03T05:00:00Z', 8, NULL);

ADMIN flush_flow('days');
| 1 |

SELECT day, total FROM days;
| 2024-11-03T04:00:00Z | 11 |
| 2024-12-20T05:00:00Z | 4 |

-- A compaction removes the deleted rows before the flow runs.
ADMIN flush_table('s');

ADMIN flush_flow('days');

DELETE FROM s WHERE v = 4;

ADMIN flush_table('s');

ADMIN compact_table('s');

ADMIN flush_flow('days');

SELECT day, total FROM days;
| 2024-11-03T04:00:00Z | 11 |

-- A time that may be NULL is a tag.
CREATE FLOW sightings SINK TO sightings EVAL INTERVAL '1h' AS SELECT seen, count(*) AS n FROM s GROUP BY seen;

ADMIN flush_flow('sightings');

SELECT seen, n FROM sightings;
| NULL | 2 |
| 1970-01-01T00:00:01Z | 1 |

-- An integer is a time in the unit of the sink.
CREATE TABLE seconds (t TIMESTAMP(0) TIME INDEX, n BIGINT);

CREATE FLOW seconds SINK TO seconds EVAL INTERVAL '1h' AS SELECT v * 60 AS t, count(*) AS n FROM s GROUP BY t;

ADMIN flush_flow('seconds');

SELECT t FROM seconds;
| 1970-01-01T00:01:00Z |
| 1970-01-01T00:02:00Z |
| 1970-01-01T00:08:00Z |

-- Windows that begin between the times of the source get a finer unit.
CREATE FLOW shifted SINK TO shifted EVAL INTERVAL '1h' AS
SELECT date_bin('1 hour', t, '1970-01-01T00:00:00.25Z') AS w, sum(n) AS n FROM seconds GROUP BY w;

ADMIN flush_flow('shifted');

SELECT w, n FROM shifted;
| 1970-01-01T00:00:00.250Z | 3 |

DROP FLOW shifted;

-- The sink of nanoseconds has seconds.
CREATE TABLE coarse (w TIMESTAMP(0) TIME INDEX, n BIGINT);

CREATE FLOW coarse SINK TO coarse EVAL INTERVAL '1h' AS
SELECT date_trunc('day', ts::TimestampSecond, 'America/New_York') AS day, count(*) FROM s GROUP BY day;

ADMIN flush_flow('coarse');

SELECT w, n FROM coarse;
| 2024-11-03T04:00:00Z | 3 |

DROP FLOW coarse;

-- One flow stores states, and another merges them.
CREATE FLOW states SINK TO states EVAL INTERVAL '1h' AS
SELECT date_bin('1 hour', ts) AS hour, hll(v::STRING) AS seen FROM s GROUP BY ALL;

CREATE FLOW months SINK TO months EVAL INTERVAL '1h' AS
SELECT date_trunc('month', hour) AS month, hll_merge(seen) AS seen FROM states GROUP BY ALL;

ADMIN flush_flow('states');

ADMIN flush_flow('months');

SELECT month, hll_count(seen) FROM months;
| 2024-11-01T00:00:00Z | 3 |

-- The results of expired rows stay, and old windows are not computed.
CREATE FLOW recent SINK TO recent EXPIRE AFTER '1d' EVAL INTERVAL '1h' AS
SELECT date_bin('1 minute', ts) AS minute, sum(v) AS total FROM s GROUP BY minute;

ALTER TABLE s SET ttl = '30d';

INSERT INTO s VALUES (now(), 16, NULL), (now() - INTERVAL '5 days', 32, NULL);

ADMIN flush_flow('recent');

ADMIN flush_flow('days');

SELECT total FROM recent;
| 16 |

SELECT total FROM days ORDER BY day;
| 11 |
| 32 |
| 16 |

DROP FLOW days;

DROP FLOW later;

DROP FLOW sightings;

DROP FLOW seconds;

DROP FLOW states;

DROP FLOW months;

DROP FLOW recent;
