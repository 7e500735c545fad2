-- first_value and last_value go by the time index, wherever the rows come from.
CREATE TABLE reading (k STRING, ts TIMESTAMP TIME INDEX, v INT, PRIMARY KEY (k))
PARTITION ON COLUMNS (k) (k < 'm', k >= 'm');
CREATE TABLE site (k STRING, ts TIMESTAMP TIME INDEX, name STRING, PRIMARY KEY (k));
INSERT INTO reading VALUES ('a', 4000, 40), ('z', 1000, 10), ('a', 2000, 20), ('z', 3000, 30);
INSERT INTO site VALUES ('a', 1, 'north'), ('z', 2, 'south');
CREATE VIEW renamed AS SELECT k, ts AS t, v FROM reading;
CREATE VIEW timeless AS SELECT k, v FROM reading;

SELECT first_value(v), last_value(v) FROM renamed;
| 10 | 40 |

SELECT first_value(v), last_value(v) FROM timeless;
| 10 | 40 |

SELECT first_value(v), last_value(v) FROM (SELECT v FROM timeless);
| 10 | 40 |

WITH c(x) AS (SELECT v FROM reading) SELECT first_value(x), last_value(x), (SELECT count(*) FROM (SELECT DISTINCT * FROM c)) FROM c;
| 10 | 40 | 4 |

SELECT first_value(v), last_value(v), last_value(name) FROM site JOIN reading ON site.k = reading.k;
| 10 | 40 | south |

SELECT first_value(v), last_value(v) FROM (SELECT * FROM reading WHERE k = 'a' UNION ALL SELECT * FROM reading WHERE k = 'z');
| 10 | 40 |

SELECT first_value(total), last_value(total) FROM (SELECT date_bin('2s', ts) AS w, sum(v) AS total FROM reading GROUP BY w);
| 10 | 40 |

SELECT first_value(v), last_value(v) FROM (SELECT * FROM reading ORDER BY v DESC);
| 40 | 10 |

SELECT t, k, last_value(v) RANGE '10s' FROM renamed ALIGN '10s' ORDER BY k;
| 1970-01-01T00:00:00Z | a | 40 |
| 1970-01-01T00:00:00Z | z | 30 |

WITH c AS (SELECT * FROM reading) SELECT total / 3 FROM (SELECT sum(v) RANGE '10s' AS total FROM c ALIGN '10s' BY ());
| 33 |

SELECT sum(v) RANGE '10s' FROM timeless ALIGN '10s';
error: needs a table with a time index
