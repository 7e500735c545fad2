-- Changes at many times share statements, which leave the windows between them alone.
CREATE TABLE s (ts TIMESTAMP TIME INDEX, v BIGINT);

CREATE TABLE own (w TIMESTAMP TIME INDEX, v BIGINT);

INSERT INTO own SELECT TIMESTAMP '2024-01-01 00:30' + INTERVAL (i) HOUR, -1 FROM range(30) r(i);

INSERT INTO s SELECT TIMESTAMP '2024-01-01 00:10' + INTERVAL (i) HOUR, 1 FROM range(30) r(i);

CREATE FLOW f SINK TO own EVAL INTERVAL '1h' AS
SELECT date_bin('1 minute', ts) AS w, sum(v) AS v FROM s GROUP BY w HAVING sum(v) > 0;

ADMIN flush_flow('f');
| 30 |

INSERT INTO s SELECT TIMESTAMP '2024-01-01 00:50' + INTERVAL (i) HOUR, 2 FROM range(30) r(i);

ADMIN flush_flow('f');
| 30 |

INSERT INTO s SELECT TIMESTAMP '2024-01-01 00:10' + INTERVAL (i) HOUR, i % 2 * 3 FROM range(30) r(i);

ADMIN flush_flow('f');
| 15 |

SELECT v, count(*) FROM own GROUP BY v ORDER BY v;
| -1 | 30 |
| 2 | 30 |
| 3 | 15 |

DROP FLOW f;
