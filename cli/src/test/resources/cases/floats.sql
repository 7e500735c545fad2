-- A FLOAT has the same value before and after a flush, whichever protocol wrote it.
CREATE TABLE readings (ts TIMESTAMP TIME INDEX, host STRING PRIMARY KEY, f FLOAT);

POST /v1/influxdb/write?precision=ms
  readings,host=a f=0.1 1
  readings,host=b f=0.555351 2;

SELECT host FROM readings WHERE f = 0.1::FLOAT;
| a |

SELECT host, sum(f), max(f)::DOUBLE FROM readings GROUP BY host;
| a | 0.10000000149011612 | 0.10000000149011612 |
| b | 0.5553510189056396 | 0.5553510189056396 |

ALTER TABLE readings MODIFY COLUMN f DOUBLE;

SELECT f FROM readings;
| 0.10000000149011612 |
| 0.5553510189056396 |

SELECT f FROM readings WHERE host = 'a';
| 0.10000000149011612 |

ADMIN flush_table('readings');

SELECT f FROM readings;
| 0.10000000149011612 |
| 0.5553510189056396 |
