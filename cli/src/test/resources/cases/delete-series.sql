-- Prometheus' admin API deletes series.
LOAD EVERY 1m
  up{job="api"} 1x5
  up{job="web"} 1 1 1 1 stale
  load{job="api",cpu="0"} 0+1x5
  load{job="web",cpu="0"} 10+1x5;

ADMIN flush_table('up');

LOAD FROM 6m EVERY 1m
  up{job="api"} 1;

-- Both bounds are included.
POST /v1/prometheus/api/v1/admin/tsdb/delete_series application/x-www-form-urlencoded
  match[]=load{job="web"}&start=60&end=1970-01-01T00:03:00Z;

SELECT job, list(greptime_value ORDER BY greptime_timestamp)::TEXT FROM load GROUP BY job;
| api | [0.0, 1.0, 2.0, 3.0, 4.0, 5.0] |
| web | [10.0, 14.0, 15.0] |

-- Several selectors; one without a name; rows in files and in memory; a stale marker.
POST /v1/prometheus/api/v1/admin/tsdb/delete_series application/x-www-form-urlencoded
  match[]={job=~"a.*"}&match[]=up&match[]=missing;

PROMQL AT 6m count_over_time({job=~".+"}[1h]);
| {cpu="0", job="web"} | 3 |

SELECT count(*) FROM up;
| 0 |

-- Later samples arrive, also for a time that was deleted.
LOAD FROM 2m EVERY 10m
  up{job="api"} 7 8;

POST /v1/prometheus/api/v1/admin/tsdb/clean_tombstones
  ;

PROMQL FROM 0 TO 12m STEP 6m sum_over_time(up[6m]);
| {job="api"} | _ | 7 | 8 |

-- What could delete other samples than the client means is refused, and deletes nothing.
POST /v1/prometheus/api/v1/admin/tsdb/delete_series application/x-www-form-urlencoded
  start=0;
error: the parameter 'match[]' is missing

POST /v1/prometheus/api/v1/admin/tsdb/delete_series application/x-www-form-urlencoded
  match[]=up&match[]={job=~".*"};
error: at least one non-empty matcher

POST /v1/prometheus/api/v1/admin/tsdb/delete_series application/x-www-form-urlencoded
  match[]=up offset 1h;
error: no plain selector

POST /v1/prometheus/api/v1/admin/tsdb/delete_series application/x-www-form-urlencoded
  match[]=up{__database__="other"};
error: __database__ is no label

POST /v1/prometheus/api/v1/admin/tsdb/delete_series application/x-www-form-urlencoded
  match[]=up&from=600;
error: unknown parameter 'from'

POST /v1/prometheus/api/v1/admin/tsdb/delete_series?end=5 application/x-www-form-urlencoded
  match[]=up&end=6000;
error: in one place

POST /v1/prometheus/api/v1/admin/tsdb/delete_series application/x-www-form-urlencoded
  match[]=up&start=9&end=8;
error: end must not be before start

POST /v1/prometheus/api/v1/admin/tsdb/delete_series?match%5B%5D=up application/json
  {"end": 5};
error: send the parameters in the URL

CREATE TABLE plain (ts TIMESTAMP TIME INDEX, v DOUBLE);

POST /v1/prometheus/api/v1/admin/tsdb/delete_series application/x-www-form-urlencoded
  match[]=up&match[]=plain;
error: delete its rows with DELETE

SELECT count(*) FROM up;
| 2 |

-- Several regions, nanoseconds, a metric with another name, and more series than are listed.
CREATE TABLE fine (ts TIMESTAMP(9) TIME INDEX, v DOUBLE, p STRING PRIMARY KEY)
PARTITION ON COLUMNS (p) (p < 'm', p >= 'm') ENGINE = metric WITH (physical_metric_table = '');

CREATE TABLE first_name (ts TIMESTAMP(9) TIME INDEX, v DOUBLE, id STRING PRIMARY KEY)
ENGINE = metric WITH (on_physical_table = 'fine');

INSERT INTO first_name (ts, v, id) SELECT '1970-01-01 00:00:01.000000001'::TIMESTAMP(9), 1, 'i' || range FROM range(7000);

ALTER TABLE first_name RENAME many;

POST /v1/prometheus/api/v1/admin/tsdb/delete_series application/x-www-form-urlencoded
  match[]={__name__=~"many|up",id=~"i.*[^7]"}&end=1;

SELECT count(*), count(*) FILTER (id LIKE '%7') FROM many;
| 700 | 700 |

SELECT count(*) FROM up;
| 2 |
