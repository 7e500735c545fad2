-- So many series that files get an index. One file has an index, one has none, and some rows are in memory.
CREATE TABLE phy (ts TIMESTAMP TIME INDEX, val DOUBLE) ENGINE = metric WITH (physical_metric_table = '');

CREATE TABLE busy (ts TIMESTAMP TIME INDEX, val DOUBLE, host STRING, zone STRING, PRIMARY KEY (host, zone))
ENGINE = metric WITH (on_physical_table = 'phy');

CREATE TABLE idle (ts TIMESTAMP TIME INDEX, val DOUBLE, host STRING PRIMARY KEY) ENGINE = metric WITH (on_physical_table = 'phy');

INSERT INTO busy (ts, val, host, zone) SELECT 0, i, 'h' || i, CASE WHEN i % 1000 = 7 THEN 'z' || i END FROM range(5000) t(i);
affected: 5000

INSERT INTO idle (ts, val, host) VALUES (0, -1, 'h7'), (0, -2, 'say "hi"');

ADMIN flush_table('phy');

INSERT INTO busy (ts, val, host, zone) VALUES (60000, 70, 'h7', 'z7');

ADMIN flush_table('phy');

INSERT INTO busy (ts, val, host, zone) VALUES (120000, 700, 'h7', 'z7'), (0, 80, 'h8', NULL);

SELECT host, zone, val FROM busy WHERE host IN ('h7', 'h8', 'h', 'none');
| h7 | z7 | 7.0 |
| h7 | z7 | 70.0 |
| h7 | z7 | 700.0 |
| h8 | NULL | 80.0 |

SELECT val FROM busy WHERE host = 'h1007' AND zone = 'z1007';
| 1007.0 |

SELECT val FROM busy WHERE host = 'h9' OR zone = 'z2007';
| 9.0 |
| 2007.0 |

SELECT val FROM idle WHERE host IN ('say "hi"', '');
| -2.0 |

SELECT count(*) FROM busy WHERE zone IS NULL AND host <> 'h1';
| 4994 |

SELECT b.host, i.val FROM busy b LEFT JOIN idle i ON i.host = b.host AND i.host = 'h7' WHERE b.host = 'h9';
| h9 | NULL |

PROMQL AT 2m {host="h7"};
| busy{host="h7", zone="z7"} | 700 |
| idle{host="h7"} | -1 |

PROMQL AT 2m sum(busy{host=~"h100.", zone=""});
| {} | 9038 |

PROMQL AT 2m sum(busy{zone!="", zone!~"z(1|2)007"});
| {} | 7714 |

PROMQL AT 2m count(busy{zone=~"z7|", host!="h8"});
| {} | 4995 |

PROMQL AT 2m sum(idle{host="say \"hi\""});
| {} | -2 |

DELETE FROM busy WHERE host = 'h1007';
affected: 1

ADMIN flush_table('phy');

ADMIN compact_table('phy');

PROMQL AT 2m count(busy{zone=~".+"});
| {} | 4 |
