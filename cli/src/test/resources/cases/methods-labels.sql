-- Conditions and joins choose the series of a logical table by its labels. The index has no term for a text with a backslash.
LOAD EVERY 1m
  load{instance="a",job="node"} 1 2
  load{instance="b\c",job="node"} 3 4
  load{instance="z",job="db"} 5 6
  load{job="none"} 7
  up{instance="a",job="node"} 1 1
  up{instance="b\c",job="node"} 0 1
  up{instance="z",job="db"} 1 0;

CREATE VIEW named AS SELECT instance AS host, greptime_timestamp AS ts, greptime_value AS v FROM load;

SELECT v FROM named WHERE host = 'a';
methods: PUSHDOWN
| 1.0 |
| 2.0 |

SELECT v FROM named WHERE host IN ('z', 'b\c');
methods: PUSHDOWN
| 3.0 |
| 4.0 |
| 5.0 |
| 6.0 |

SELECT v FROM named WHERE host ~ '^[az]$';
methods: PUSHDOWN
| 1.0 |
| 2.0 |
| 5.0 |
| 6.0 |

SELECT v FROM named WHERE coalesce(host, 'a') = 'a';
methods: PUSHDOWN
| 1.0 |
| 2.0 |
| 7.0 |

SELECT v FROM named WHERE upper(host) = 'NONE';
methods: PUSHDOWN

SELECT v FROM named WHERE host ~ '[bz]' ORDER BY v LIMIT 1;
methods: PUSHDOWN
| 3.0 |

SELECT greptime_value FROM load WHERE instance = 'a' OR job = 'none';
methods: PUSHDOWN
| 1.0 |
| 2.0 |
| 7.0 |

SELECT greptime_value FROM load WHERE instance = 'a' OR job = 'db';
methods: PUSHDOWN
| 1.0 |
| 2.0 |
| 5.0 |
| 6.0 |

SELECT ts, sum(v) FROM named WHERE host LIKE 'z%' GROUP BY ts;
methods: PUSHDOWN
| 1970-01-01T00:00:00Z | 5.0 |
| 1970-01-01T00:01:00Z | 6.0 |

SELECT v FROM named WHERE host IN (SELECT instance FROM up WHERE greptime_value = 0);
methods: PUSHDOWN
| 3.0 |
| 4.0 |
| 5.0 |
| 6.0 |

EXPLAIN SELECT v FROM named WHERE host IN (SELECT instance FROM up WHERE greptime_value = 0);
contains: rows of greptime_physical_table where $1

SELECT l.greptime_value FROM load l JOIN up u USING (instance, greptime_timestamp) WHERE u.greptime_value = 0 AND u.job = 'db';
methods: PUSHDOWN
| 6.0 |

SELECT v FROM named o WHERE NOT EXISTS (SELECT 1 FROM up WHERE instance = o.host AND greptime_value = 0);
methods: PUSHDOWN
| 1.0 |
| 2.0 |
| 7.0 |

SELECT u.job, count(*), count(l.job), max(l.greptime_value) FROM up u LEFT JOIN load l ON l.instance = u.instance AND l.job = 'db' GROUP BY 1;
methods: PUSHDOWN
| node | 4 | 0 | NULL |
| db | 4 | 4 | 6.0 |
