-- What may stand beside a term, in the macro, the direct scan, and the filters of memtables and files.
CREATE TABLE logs (id INT, line STRING FULLTEXT INDEX, ts TIMESTAMP TIME INDEX) WITH (append_mode = 'true');

INSERT INTO logs VALUES (1, '错误error日志', 1), (2, '中国农业银行', 2), (3, '手机号18888888888的key', 3),
  (4, 'エラーログをerrorに', 4), (5, '오류가 발생', 5), (6, 'เกิดข้อผิดพลาดerror', 6), (7, 'café ошибка', 7),
  (8, 'errors 口café', 8), (9, '', 9), (10, NULL, 10);

SELECT id FROM logs WHERE line @@ 'error' ORDER BY ts;
methods: ROWS
| 1 |
| 4 |
| 6 |

SELECT id FROM logs WHERE line @@ '农业';
| 2 |

ADMIN flush_table('logs');

SELECT id FROM logs WHERE matches_term(line, 'error') ORDER BY ts;
methods: ROWS
| 1 |
| 4 |
| 6 |

SELECT id FROM logs WHERE line @@ '业';
| 2 |

SELECT id FROM logs WHERE line @@ '机号1888';
| 3 |

SELECT id FROM logs WHERE line @@ '18888888888';
| 3 |

SELECT id FROM logs WHERE line @@ '1888';

SELECT id FROM logs WHERE matches(line, 'ログ OR 오류 OR ข้อผิด');
| 4 |
| 5 |
| 6 |

SELECT id FROM logs WHERE line @@ 'caf';

SELECT id FROM logs WHERE line @@ 'café';
| 7 |

SELECT id FROM logs WHERE line @@ '';
| 9 |

SELECT id FROM logs WHERE line = '中国农业银行';
| 2 |

SELECT id, matches_term('错误error日志 café', line) FROM logs WHERE id IN (1, 2, 9, 10);
| 1 | true |
| 2 | false |
| 9 | false |
| 10 | NULL |

SELECT matches(t, 'disk AND -full'), matches(t, '-net and -cpu'), matches(t, '+(net disk) AND full'), matches(t, 'cpu or net'),
  matches(t, '"is \"full\""'), matches(t, 'disk AND -(-(full OR x))'), matches(t, 'or')
FROM (SELECT 'error: disk is "full"' AS t);
| false | true | true | false | true | true | true |
