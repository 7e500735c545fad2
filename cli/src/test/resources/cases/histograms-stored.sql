-- Native histograms in their tables. The physical table has rows, a file and two regions before the first comes.
CREATE TABLE greptime_physical_table (greptime_timestamp TIMESTAMP TIME INDEX, greptime_value DOUBLE, part STRING PRIMARY KEY)
PARTITION ON COLUMNS (part) (part < 'm', part >= 'm')
ENGINE = metric WITH (physical_metric_table = '');

LOAD EVERY 1m
  up{job="a"} 1 1
  took{job="a"} 5;

ADMIN flush_table('up');

-- A scale of 9 is reduced to 8. OpenTelemetry's bucket 0 is (1, 2] at scale 0. The last point is a stale marker.
POST /v1/otlp/v1/metrics application/json
  {"resourceMetrics":[{"scopeMetrics":[{"metrics":[{"name":"took","exponentialHistogram":{"aggregationTemporality":2,"dataPoints":[
    {"attributes":[{"key":"job","value":{"stringValue":"a"}}],"timeUnixNano":"60000000000","count":4,"sum":2,"zeroCount":1,
     "positive":{"bucketCounts":[2]},"negative":{"offset":1,"bucketCounts":[1]}},
    {"attributes":[{"key":"job","value":{"stringValue":"a"}}],"timeUnixNano":"120000000000","count":3,"sum":6,"scale":9,
     "positive":{"offset":510,"bucketCounts":[1,2]}},
    {"attributes":[{"key":"job","value":{"stringValue":"a"}}],"timeUnixNano":"150000000000","count":0,"scale":-5},
    {"attributes":[{"key":"job","value":{"stringValue":"a"}}],"timeUnixNano":"180000000000","flags":1}]}}]}]}]};

SELECT * FROM up LIMIT 0;
columns: greptime_timestamp | greptime_value | job

SELECT * FROM took LIMIT 0;
columns: greptime_histogram | greptime_timestamp | greptime_value | job

CREATE VIEW shown AS SELECT greptime_timestamp, job, greptime_value, histogram_count(greptime_histogram) AS n,
  histogram_sum(greptime_histogram) AS total FROM took;

SELECT * FROM shown;
| 1970-01-01T00:00:00Z | a | 5.0 | NULL | NULL |
| 1970-01-01T00:01:00Z | a | NULL | 4.0 | 2.0 |
| 1970-01-01T00:02:00Z | a | NULL | 3.0 | 6.0 |
| 1970-01-01T00:03:00Z | a | NULL | NULL | NULL |

ADMIN flush_table('took');

ADMIN compact_table('took');

SELECT histogram_buckets(greptime_histogram) FROM took WHERE greptime_histogram IS NOT NULL AND job = 'a' ORDER BY greptime_timestamp;
| [{"lower":-4.0,"upper":-2.0,"count":1.0},{"lower":-1.0E-128,"upper":1.0E-128,"count":1.0},{"lower":1.0,"upper":2.0,"count":2.0}] |
| [{"lower":1.9945921121709402,"upper":2.0,"count":3.0}] |

-- A float replaces a histogram of its time.
LOAD FROM 2m EVERY 1m
  took{job="a"} 7;

SELECT greptime_value, n FROM shown WHERE greptime_timestamp = '1970-01-01T00:02:00Z';
| 7.0 | NULL |

-- Histograms pass through files and INSERT.
CREATE TABLE copied (greptime_histogram BINARY, greptime_timestamp TIMESTAMP TIME INDEX, greptime_value DOUBLE, job STRING PRIMARY KEY)
ENGINE = metric WITH (on_physical_table = 'greptime_physical_table');

COPY took TO 'histograms-stored.csv';

COPY copied FROM 'histograms-stored.csv';
affected: 4

SELECT count(*) FROM (SELECT * FROM took INTERSECT SELECT * FROM copied);
| 4 |

ALTER TABLE up ADD COLUMN greptime_histogram BINARY;

INSERT INTO up SELECT * FROM took WHERE greptime_histogram IS NOT NULL;

SELECT greptime_value, histogram_count(greptime_histogram) FROM up;
| 1.0 | NULL |
| NULL | 4.0 |

INSERT INTO copied VALUES (X'0102', 0, NULL, 'a');
error: takes only what such a column has returned

INSERT INTO copied SELECT greptime_histogram, greptime_timestamp, 1, job FROM took;
error: a value or a histogram

SELECT histogram_count(X'0102');
error: no native histogram

DELETE FROM copied WHERE histogram_count(greptime_histogram) > 0;
affected: 1

-- What SHOW CREATE TABLE prints of a physical table with histograms can be run.
CREATE TABLE second LIKE greptime_physical_table;

SHOW CREATE TABLE second;
contains: greptime_histogram
