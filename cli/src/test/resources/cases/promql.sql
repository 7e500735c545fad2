-- Selectors, functions and operators of PromQL, over samples that came by remote write.
LOAD EVERY 1m
  requests_total{job="api", instance="a"} 0+60x10
  requests_total{job="api", instance="b"} 0+120x4 60+120x5
  requests_total{job="db", instance="a"} 5x10
  up{job="api"} 1 1 _ 0 stale
  latency_bucket{le="1"} 0+10x10
  latency_bucket{le="2"} 0+30x10
  latency_bucket{le="+Inf"} 0+40x10;

PROMQL AT 150s requests_total{job="api"};
| requests_total{instance="a", job="api"} | 120 |
| requests_total{instance="b", job="api"} | 240 |

PROMQL AT 5m requests_total{job!~"a.*"} offset 1m;
| requests_total{instance="a", job="db"} | 5 |

-- A series lasts for five minutes after its last sample, or until a stale marker.
PROMQL FROM 14m TO 16m STEP 2m requests_total{job="db"};
| requests_total{instance="a", job="db"} | 5 | _ |

PROMQL FROM 0 TO 5m STEP 1m up;
| up{job="api"} | 1 | 1 | 1 | 0 | _ | _ |

PROMQL AT 5m absent(nope{a=~"x|y", a="x", b="x", b=~"x|y"});
| {a="x"} | 1 |

PROMQL AT 5m absent(up{job="api"});
| {job="api"} | 1 |

PROMQL AT 10m sum by (job) (rate(requests_total[3m]));
| {job="api"} | 3 |
| {job="db"} | 0 |

PROMQL AT 10m resets(requests_total{instance="b"}[10m]);
| {instance="b", job="api"} | 1 |

-- A window is open at its beginning.
PROMQL AT 3m count_over_time(requests_total{job="db"}[2m]);
| {instance="a", job="db"} | 2 |

PROMQL AT 10m histogram_quantile(0.5, rate(latency_bucket[5m]));
| {} | 1.5 |

PROMQL AT 1m requests_total * on (job) group_left up;
| {instance="a", job="api"} | 60 |
| {instance="b", job="api"} | 120 |

PROMQL AT 2m topk(1, requests_total);
| requests_total{instance="b", job="api"} | 240 |

PROMQL AT 4m max_over_time(sum(requests_total)[3m:1m]);
| {} | 725 |

PROMQL AT 90s time() / 2;
| 45 |

PROMQL AT 0 rate(up);
error: range vector

SELECT job, count(*) FROM requests_total GROUP BY job;
| api | 22 |
| db | 11 |
