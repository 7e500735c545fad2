-- The options downsample and retention. All samples are of 1970.
CREATE TABLE greptime_physical_table (greptime_timestamp TIMESTAMP TIME INDEX, greptime_value DOUBLE)
ENGINE = metric WITH (physical_metric_table = '', retention = 'nothing{a="x, y"} for 30d');

LOAD EVERY 1m
  steady_total 0+60x240
  ended 0+1x90
  paused 0+1x70 stale _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ _ 100+1x40
  debug{job="test"} 1x10
  debug{job="test",keep="yes"} 1x10
  debug{job="prod"} 1x10;

LOAD FROM 2200-01-01T00:00:00Z EVERY 1m
  debug{job="test"} 1x10;

ADMIN flush_table('greptime_physical_table');

ALTER TABLE greptime_physical_table
SET downsample = '5m after 7d, 1h after 90d', retention = '{job="test"} for 7d, {keep="yes"} for 200y';

SHOW CREATE TABLE greptime_physical_table;
contains: downsample = '5m after 7d, 1h after 90d'
contains: retention = '{job="test"} for 7d, {keep="yes"} for 200y'

ADMIN compact_table('greptime_physical_table');

-- The longest time of the rules that select a series holds. Young samples stay whole.
SELECT job, keep, year(greptime_timestamp), count(*) FROM debug GROUP BY ALL;
| prod | NULL | 1970 | 3 |
| test | yes | 1970 | 3 |
| test | NULL | 2200 | 11 |

SELECT list((greptime_value / 60)::INT ORDER BY greptime_timestamp)::TEXT FROM steady_total;
| [0, 1, 60, 61, 120, 121, 180, 181, 240] |

-- Counters are interpolated, whatever the window.
PROMQL FROM 10m TO 240m STEP 46m rate(steady_total[2m]);
| {} | 1 | 1 | 1 | 1 | 1 | 1 |

PROMQL AT 200m sum(increase(steady_total[170m]));
| {} | 10200 |

PROMQL AT 100m irate(steady_total[1m]);
| {} | 1 |

-- A selector looks back within an interval, but not beyond the end of a series or a stale marker.
PROMQL FROM 70m TO 130m STEP 15m {__name__=~"ended|paused"};
| ended{} | 61 | 61 | _ | _ | _ |
| paused{} | 70 | _ | 100 | 101 | 121 |

PROMQL FROM 70m TO 130m STEP 15m max_over_time(paused[2m]);
| {} | 70 | _ | 100 | 101 | 121 |

PROMQL FROM 70m TO 130m STEP 15m increase(paused[2m]);
| {} | 2 | _ | _ | 2 | 2 |

-- A late sample replaces a kept one, and is thinned with its day.
LOAD FROM 60m EVERY 10s
  ended 59 59 59 59;

ADMIN flush_table('ended');

ADMIN compact_table('ended');

SELECT list(greptime_value::INT ORDER BY greptime_timestamp)::TEXT FROM ended;
| [0, 1, 59, 59, 90] |

-- Native histograms stay whole, and no float is carried across them.
LOAD EVERY 1m
  mixed 1x10 {{sum:0}}+{{sum:60 buckets:[60]}}x9 stale _ _ _ _ _ _ _ _ _ _ 2x20;

ADMIN flush_table('mixed');

ADMIN compact_table('mixed');

SELECT count(greptime_histogram), count(greptime_value) FROM mixed;
| 10 | 6 |

PROMQL FROM 8m TO 48m STEP 10m histogram_sum(mixed);
| {} | _ | 420 | _ | _ | _ |

PROMQL FROM 8m TO 48m STEP 10m max_over_time(mixed[2m]);
| {} | 1 | _ | _ | 2 | 2 |

POST /v1/prometheus/api/v1/admin/tsdb/delete_series application/x-www-form-urlencoded
  match[]=mixed;

SELECT count(*) FROM mixed;
| 0 |

-- A clone has the options. Without them, queries still know which times were thinned.
CREATE TABLE copied CLONE greptime_physical_table;

SHOW CREATE TABLE copied;
contains: downsample = '5m after 7d, 1h after 90d'

ALTER TABLE greptime_physical_table UNSET downsample, retention;

LOAD FROM 30m EVERY 1m
  steady_total 1800;

ADMIN flush_table('ended');

ADMIN compact_table('ended');

PROMQL FROM 40m TO 160m STEP 1h steady_total;
| steady_total{} | 1800 | 3660 | 7260 |

-- Mistakes.
ALTER TABLE copied SET downsample = '5m';
error: expected an interval, the word after, and an age

ALTER TABLE copied SET downsample = '7m after 1d';
error: divide a day

ALTER TABLE copied SET downsample = '30d after 1h';
error: divide a day

ALTER TABLE copied SET downsample = '1d after 2h';
error: must not be shorter than the interval

ALTER TABLE copied SET downsample = '1h after 1d, 5m after 7d';
error: a multiple of its interval

ALTER TABLE copied SET downsample = '5m after 1d with histograms';
error: write ', with histograms' once

ALTER TABLE copied SET downsample = '5m after 1d, with histograms, 1h after 7d';
error: write ', with histograms' once

ALTER TABLE copied SET downsample = 'with histograms';
error: write ', with histograms' once

ALTER TABLE copied SET downsample = '';
error: remove it with UNSET

ALTER TABLE copied SET retention = 'up for 6m';
error: m stands for minutes

ALTER TABLE copied SET retention = '30d';
error: for all series set ttl

ALTER TABLE copied SET retention = 'up, down for 30d';
error: expected a selector, the word for, and a time

ALTER TABLE copied SET retention = 'up # {job="a"} for 30d';
error: leave comments out

ALTER TABLE copied SET retention = '{job=~".*"} for 30d';
error: at least one non-empty matcher

ALTER TABLE copied SET retention = 'up for 1d, {__name__="up"} for 2d';
error: give each selector once

ALTER TABLE copied SET ttl = '30d';
error: the ttl removes all samples before

CREATE TABLE plain (ts TIMESTAMP TIME INDEX, v DOUBLE) WITH (downsample = '5m after 7d');
error: only a physical table

CREATE TABLE logical (greptime_timestamp TIMESTAMP TIME INDEX, greptime_value DOUBLE)
ENGINE = metric WITH (on_physical_table = 'greptime_physical_table', retention = 'up for 1d');
error: only a physical table

ALTER TABLE ended SET downsample = '5m after 7d';
error: set options on its physical table

ALTER DATABASE thinning SET downsample = '5m after 7d';
error: options of a physical table

-- No rule removes samples of a metric by a name that it no longer has.
ALTER TABLE ended RENAME precious;

ALTER TABLE greptime_physical_table SET retention = 'ended for 1d';
error: by its first name 'ended'

ALTER TABLE greptime_physical_table SET retention = 'paused for 200y';

ALTER TABLE paused RENAME other;
error: by its first name 'paused'
