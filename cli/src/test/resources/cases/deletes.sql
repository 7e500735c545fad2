-- A delete stays one however many writes follow it, in memory and in files.
CREATE TABLE replaced (k STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v INT) WITH (merge_mode = 'last_row');

INSERT INTO replaced VALUES ('a', 1, 1), ('b', 1, 1);

DELETE FROM replaced WHERE k = 'a';
affected: 1

INSERT INTO replaced VALUES ('c', 2, 2);

INSERT INTO replaced VALUES ('c', 3, 3);

INSERT INTO replaced VALUES ('c', 4, 4);

INSERT INTO replaced VALUES ('c', 5, 5);

INSERT INTO replaced VALUES ('c', 6, 6);

INSERT INTO replaced VALUES ('c', 7, 7);

INSERT INTO replaced VALUES ('c', 8, 8);

INSERT INTO replaced VALUES ('c', 9, 9);

SELECT k, v FROM replaced WHERE ts < 3;
methods: ROWS
| b | 1 |
| c | 2 |

SELECT k, count(*) FROM replaced GROUP BY k;
| b | 1 |
| c | 8 |

SELECT k, last_value(v ORDER BY ts) FROM replaced GROUP BY k;
| b | 1 |
| c | 9 |

ADMIN flush_table('replaced');

SELECT count(*) FROM replaced;
| 9 |

CREATE TABLE merged (k STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v INT) WITH (merge_mode = 'last_non_null');

INSERT INTO merged VALUES ('a', 1, 1), ('b', 1, 1);

ADMIN flush_table('merged');

DELETE FROM merged WHERE k = 'a';
affected: 1

INSERT INTO merged VALUES ('c', 2, 2);

INSERT INTO merged VALUES ('c', 3, 3);

INSERT INTO merged VALUES ('c', 4, 4);

INSERT INTO merged VALUES ('c', 5, 5);

INSERT INTO merged VALUES ('c', 6, 6);

INSERT INTO merged VALUES ('c', 7, 7);

INSERT INTO merged VALUES ('c', 8, 8);

INSERT INTO merged VALUES ('c', 9, 9);

SELECT k, v FROM merged WHERE ts < 3;
methods: ROWS
| b | 1 |
| c | 2 |

SELECT k, count(*) FROM merged GROUP BY k;
| b | 1 |
| c | 8 |

SELECT k, last_value(v ORDER BY ts) FROM merged GROUP BY k;
| b | 1 |
| c | 9 |

ADMIN flush_table('merged');

SELECT count(*) FROM merged;
| 9 |
