-- Recording rules write series, and alerts go from pending to firing to inactive.
LOAD EVERY 1m
  requests_total{job="api", instance="a"} 0+60x8
  requests_total{job="api", instance="b"} 0+120x8
  requests_total{job="db", instance="a"} 0+30x2 stale
  up{job="api"} 1 0 0 0 1 1 1;

RULES
  groups:
    - name: traffic
      labels: {team: core}
      rules:
        - record: job:requests:sum
          expr: sum by (job) (requests_total)
        # This sees what the rule before has written in the same evaluation.
        - alert: Busy
          expr: job:requests:sum > 600
          annotations: {summary: "{{ $labels.job }} has {{ $value }}"}
    - name: health
      rules:
        - alert: Down
          expr: up == 0
          for: 2m;

EVALUATE AT 1m;
| {alertname="Down", job="api"} | pending |

EVALUATE AT 2m;
| {alertname="Down", job="api"} | pending |

EVALUATE AT 3m;
| {alertname="Down", job="api"} | firing |

EVALUATE AT 4m;
| {alertname="Busy", job="api", team="core"} | firing | api has 720 |
| {alertname="Down", job="api"} | inactive |

-- A series that a rule no longer finds ends at once.
PROMQL FROM 1m TO 4m STEP 1m job:requests:sum;
| job:requests:sum{job="api", team="core"} | 180 | 360 | 540 | 720 |
| job:requests:sum{job="db", team="core"} | 30 | 60 | _ | _ |

PROMQL FROM 1m TO 4m STEP 1m ALERTS{alertname="Down"};
| ALERTS{alertname="Down", alertstate="pending", job="api"} | 1 | 1 | _ | _ |
| ALERTS{alertname="Down", alertstate="firing", job="api"} | _ | _ | 1 | _ |

RULES
  groups:
    - name: late
      query_offset: 2m
      rules:
        - alert: Down
          expr: up == 0
          keep_firing_for: 5m;

EVALUATE AT 5m;
| {alertname="Down", job="api"} | firing |

EVALUATE AT 7m;
| {alertname="Down", job="api"} | firing |

RULES
  groups:
    - name: limited
      limit: 1
      rules:
        - record: copy
          expr: requests_total;

EVALUATE AT 5m;
error: too many series

RULES
  groups:
    - name: wrong
      rules:
        - record: copy
          expr: up[5m];
error: a rule needs an instant vector or a scalar
