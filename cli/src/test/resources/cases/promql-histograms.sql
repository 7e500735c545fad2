-- PromQL over native histograms, in a physical table of two regions.
CREATE TABLE greptime_physical_table (greptime_timestamp TIMESTAMP TIME INDEX, greptime_value DOUBLE, part STRING PRIMARY KEY)
PARTITION ON COLUMNS (part) (part < 'm', part >= 'm')
ENGINE = metric WITH (physical_metric_table = '');

LOAD EVERY 1m
  latency{pod="a"} {{sum:0}}+{{sum:180 offset:1 buckets:[60 60]}}x5
  latency{pod="b"} {{schema:1}}+{{schema:1 sum:60 offset:1 buckets:[30 30]}}x5
  latency{pod="c"} {{sum:0}}+{{sum:600 offset:4 buckets:[60]}}x5
  restarted {{buckets:[4 4]}} {{buckets:[6 4]}} {{buckets:[20 1]}} {{buckets:[21 2]}} {{buckets:[22 3] hint:reset}}
  signed {{sum:-3 threshold:0.5 zero:2 negative:[0 4] buckets:[0 2]}} stale
  sized{pod="a"} {{sum:30 bounds:[1 5 10] buckets:[2 4 0 2]}}
  sized{pod="b"} {{sum:10 bounds:[5 20] buckets:[1 1]}}
  waiting {{buckets:[5] hint:gauge}} {{buckets:[2] hint:gauge}}
  spoiled {{sum:NaN nans:2 offset:1 buckets:[2]}} {{sum:1}} {{sum:2}}
  turned 1 2 {{sum:1 buckets:[1]}} {{sum:3 buckets:[3]}} 7;

-- Selectors.
PROMQL AT 30s signed;
| signed{} | count:8 sum:-3 [-2,-1):4 [-0.5,0.5]:2 (1,2]:2 |

PROMQL AT 1m signed;

PROMQL AT 0 sized{pod="a"};
| sized{pod="a"} | count:8 sum:30 [-Inf,1]:2 (1,5]:4 (10,+Inf]:2 |

PROMQL FROM 1m TO 4m STEP 90s turned;
| turned{} | 2 | count:1 sum:1 (0.5,1]:1 | 7 |

PROMQL AT 1m latency{pod="b"}[2m];
| latency{pod="b"} | count:0 sum:0 | count:60 sum:60 (1,1.41421]:30 (1.41421,2]:30 |

ADMIN flush_table('greptime_physical_table');

-- Functions over time. A sum has the lower schema.
PROMQL AT 5m sum(rate(latency[3m]));
| {} | count:4 sum:14 (1,2]:2 (2,4]:1 (8,16]:1 |

PROMQL AT 5m avg(irate(latency[3m]) * 3);
| {} | count:4 sum:14 (1,2]:2 (2,4]:1 (8,16]:1 |

PROMQL AT 3m increase(restarted[3m] anchored);
| {} | count:25 sum:0 (0.5,1]:23 (1,2]:2 |

PROMQL FROM 1m TO 4m STEP 1m resets(restarted[5m]);
| {} | 0 | 1 | 1 | 2 |

PROMQL AT 1m idelta(waiting[5m]);
| {} | count:-3 sum:0 (0.5,1]:-3 |

PROMQL AT 1m histogram_count(irate(waiting[5m])) * 60;
| {} | 2 |
| PromQL warning: this native histogram metric is not a counter: "waiting" |

PROMQL AT 3m avg_over_time(turned[2m:1m]);
| {} | count:2 sum:2 (0.5,1]:2 |

PROMQL AT 4m rate(turned[5m]);
| PromQL warning: encountered a mix of histograms and floats for metric name "turned" |

PROMQL AT 3m max_over_time(turned[5m]);
| {} | 2 |
| PromQL info: ignored histograms in a range containing both floats and histograms for metric name "turned" |

PROMQL AT 4m changes(turned[5m]) * 100 + resets(turned[5m]) * 10 + count_over_time(turned[5m]);
| {} | 425 |

-- Statistics.
PROMQL AT 1m histogram_quantiles(latency{pod="a"}, "q", 0, 0.25, 1);
| {pod="a", q="0.0"} | 1 |
| {pod="a", q="0.25"} | 1.4142135623730951 |
| {pod="a", q="1.0"} | 4 |

PROMQL AT 0 histogram_quantiles(signed, "q", 0.25, 0.625);
| {q="0.25"} | -1.4142135623730951 |
| {q="0.625"} | 0 |

PROMQL AT 0 histogram_quantiles(sized{pod="a"}, "q", 0.125, 0.5, 0.9);
| {pod="a", q="0.125"} | 0.5 |
| {pod="a", q="0.5"} | 3 |
| {pod="a", q="0.9"} | 10 |

PROMQL AT 0 histogram_quantile(0.75, spoiled);
| {} | NaN |
| PromQL info: input to histogram_quantile has NaN observations, result is NaN for metric name "spoiled" |

PROMQL AT 0 histogram_quantile(2, signed);
| {} | +Inf |
| PromQL warning: quantile value should be between 0 and 1, got 2 |

PROMQL AT 0 round(histogram_fraction(-2^0.5, 0.25, signed), 0.0001);
| {} | 0.4375 |

PROMQL AT 0 histogram_fraction(3, +Inf, sized{pod="a"});
| {pod="a"} | 0.5 |

PROMQL AT 1m histogram_avg(latency{pod="c"}) + histogram_sum(latency{pod="c"});
| {pod="c"} | 610 |

PROMQL AT 1m histogram_stddev(latency{pod="c"});
| {pod="c"} | 1.3137084989847612 |

PROMQL AT 2m mad_over_time(histogram_sum(spoiled)[3m:1m]);
| {} | NaN |

PROMQL AT 0 histogram_count(turned) or abs(signed) or sort(signed);

-- Aggregations and operators.
PROMQL AT 0 sum(sized);
| {} | count:10 sum:40 [-Inf,5]:7 (5,+Inf]:3 |
| PromQL info: mismatched custom buckets were reconciled during aggregation |

PROMQL AT 0 sum({__name__=~"signed|turned"});
| PromQL warning: encountered a mix of histograms and floats for aggregation |

PROMQL AT 0 sum({__name__=~"signed|sized", pod!="b"});
| PromQL warning: vector contains a mix of histograms with exponential and custom buckets schemas for aggregation |

PROMQL AT 0 topk(5, signed or on (__name__) turned);
| turned{} | 1 |
| PromQL info: ignored histogram in topk aggregation |

PROMQL AT 0 count_values("value", waiting);
| {value="{count:5, sum:0, (0.5,1]:5}"} | 1 |

PROMQL AT 0 -waiting / 2 + restarted;
| {} | count:5.5 sum:0 (0.5,1]:1.5 (1,2]:4 |

PROMQL AT 0 label_replace(waiting == waiting and turned, "a", "b", "", "");
| waiting{a="b"} | count:5 sum:0 (0.5,1]:5 |

PROMQL AT 0 waiting != bool restarted;
| {} | 1 |

PROMQL AT 0 waiting > 1;
| PromQL info: incompatible sample types encountered for binary operator ">": histogram > float |

PROMQL AT 0 waiting - ignoring (pod) sized{pod="a"};
| PromQL warning: incompatible bucket layout encountered for binary operator - |

PROMQL AT 0 signed </ 0;
| signed{} | count:5 sum:-5.90685 [-2,-1):4 [-0.5,0.5]:1 |

PROMQL AT 1m latency{pod="a"} >/ 2^1.5;
| latency{pod="a"} | count:30 sum:100.908 (2,4]:30 |

PROMQL AT 0 sized{pod="a"} >/ on () group_left () (turned * 3);
| sized{pod="a"} | count:4 sum:28 (1,5]:2 (10,+Inf]:2 |

PROMQL AT 0 sized{pod="a"} </ 100;
| sized{pod="a"} | count:6 sum:13 [-Inf,1]:2 (1,5]:4 |

PROMQL AT 0 sized{pod="a"} >/ -1 </ +Inf;
| sized{pod="a"} | count:8 sum:30 [-Inf,1]:2 (1,5]:4 (10,+Inf]:2 |

PROMQL AT 0 turned </ 5;
| PromQL info: incompatible sample types encountered for binary operator "</": float </ float |

PROMQL AT 0 1 </ 5;
error: only native histograms can be trimmed

-- TQL.
TQL EVAL (60, 120, '1m') turned AS v;
| 2.0 | 1970-01-01T00:01:00Z |
| NULL | 1970-01-01T00:02:00Z |

TQL EVAL (300, 300, '1m') histogram_count(sum(rate(latency[3m]))) AS v;
| 4.0 | 1970-01-01T00:05:00Z |

-- Rules.
RULES
  groups:
    - name: latency
      rules:
        - record: all:latency:rate3m
          expr: sum(rate(latency[3m]))
        - alert: Observed
          expr: latency{pod="a"}
          annotations: {summary: "{{ $value }} requests"};

EVALUATE AT 5m;
| {alertname="Observed", pod="a"} | firing | 600 requests |

PROMQL AT 6m all:latency:rate3m;
| all:latency:rate3m{} | count:4 sum:14 (1,2]:2 (2,4]:1 (8,16]:1 |

EVALUATE AT 9m;
| {alertname="Observed", pod="a"} | firing | 600 requests |

PROMQL AT 9m all:latency:rate3m;

RULES
  groups:
    - name: negative
      rules:
        - record: negated
          expr: -latency;

EVALUATE AT 5m;
error: must not have a negative count

-- The routes that only read a query.
POST /v1/prometheus/api/v1/format_query application/x-www-form-urlencoded
  query=rate(latency);
error: parse error

POST /v1/prometheus/api/v1/parse_query application/x-www-form-urlencoded
  query=rate(latency[5m]);

-- Regions compute functions of histograms, unless a series may be a bucket of a classic one.
LOAD EVERY 1m
  kinds{pod="a"} {{sum:3 offset:1 buckets:[2]}}
  kinds{pod="b",le="4"} 2
  kinds{pod="b",le="+Inf"} 2;

PROMQL AT 0 sum(histogram_quantile(1, kinds));
| {} | 6 |

PROMQL AT 5m topk(1, histogram_sum(rate(latency[3m])) * 2);
| {pod="c"} | 20 |
