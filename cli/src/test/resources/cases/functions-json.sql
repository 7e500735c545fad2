-- Fields of JSON by dots, the type JSON2, and paths with filters.
CREATE TABLE calls (
  app STRING, ts TIMESTAMP TIME INDEX, plain JSON,
  attrs JSON2 (took DOUBLE, user.Name STRING DEFAULT 'nobody', "a.b" BIGINT UNSIGNED),
  PRIMARY KEY (app)
) PARTITION ON COLUMNS (app) (app < 'm', app >= 'm');

INSERT INTO calls VALUES
  ('a', 1, '{"k": {"n": 1}, "n": 3.14}', '{"took": 9, "code": 200, "ok": true, "items": [{"id": 9007199254740993}], "a.b": 7}'),
  ('n', 2, '[1]', '{"took": 10.5, "code": "500", "ok": 0, "user": {"Name": "Ann"}}'),
  ('z', 3, NULL, '{"code": {"x": 1}, "app": "inner"}');

SHOW CREATE TABLE calls;
contains: JSON2(took DOUBLE, user.Name STRING DEFAULT 'nobody', "a.b" BIGINT UNSIGNED) NULL

SELECT attrs.code, attrs.took, calls.attrs.user.Name, attrs."a.b", attrs.items[0].id, plain.k.n FROM calls ORDER BY ts;
columns: attrs.code | attrs.took | attrs.user.Name | attrs.a.b | attrs.items[0].id | plain.k.n
types: String | Float64 | String | UInt64 | String | String
| 200 | 9.0 | nobody | 7 | 9007199254740993 | 1 |
| 500 | 10.5 | Ann | NULL | NULL | NULL |
| {"x":1} | NULL | nobody | NULL | NULL | NULL |

SELECT attrs.code::INT, attrs.ok::BOOLEAN, json_get(attrs, 'ok')::BIGINT, arrow_cast(attrs.code, 'Float64') FROM calls ORDER BY ts;
| 200 | true | 1 | 200.0 |
| 500 | false | 0 | 500.0 |
| NULL | NULL | NULL | NULL |

SELECT plain.n::BIGINT, attrs.items[0].id::BIGINT, arrow_cast(attrs.ok, 'Int64') FROM calls WHERE app = 'a';
| 3 | 9007199254740993 | 1 |

SELECT app FROM calls WHERE attrs.code > 300 OR attrs.ok;
| a |
| n |

SELECT app FROM calls WHERE attrs.code BETWEEN 30 AND 300 AND attrs.items[0].id <> 9007199254740992;
| a |

SELECT attrs.user.Name, sum(attrs.code), max(attrs.took) FROM calls GROUP BY attrs.user.Name;
| nobody | 200.0 | 9.0 |
| Ann | 500.0 | 10.5 |

-- Through a view, a subquery with another name, and a join.
CREATE VIEW documents AS SELECT app, attrs AS doc, attrs.code AS code FROM calls;

SELECT d.doc.app, code, c.attrs.code.x FROM (SELECT * FROM documents) d JOIN calls c ON c.app = d.app WHERE c.app = 'z';
| inner | {"x":1} | 1 |

-- A table's column comes before a key.
SELECT attrs.app, attrs.attrs.app FROM calls attrs WHERE ts = 3;
| z | inner |

INSERT INTO calls (app, ts, attrs) VALUES ('a', 4, '[1]');
error: a value of JSON2 is an object

INSERT INTO calls (app, ts, attrs) VALUES ('a', 4, '{"took": "long"}');
error: the path 'took' takes only DOUBLE

INSERT INTO calls (app, ts, attrs) VALUES ('a', 4, '{"user": 1}');
error: no object

CREATE TABLE twice (ts TIMESTAMP TIME INDEX, j JSON2 (a BIGINT, a.b STRING));
error: has a type already

SELECT json_get_string(j, '$.items[*]?(@.price < 10 && exists(@.name)).name'), json_get_int(j, 'items[last]:price'),
  json_field(j, 'items[0 to last - 1, 2].price'), json_path_exists(j, '$.*[*]?(@.price > 99)'),
  json_path_match(j, '$.items[1 to last].price >= 20'), json_path_match(j, '$.items'), json_get_int(j, '["a:b"]')
FROM (SELECT '{"items": [{"name": "pen", "price": 2}, {"price": 5}, {"name": "ink", "price": 20}], "a:b": 3}' AS j);
| pen | 20 | [2,5,20] | false | true | NULL | 3 |

SELECT json_path_match('{}', '$.a[0 to');
error: cannot be read at character 9
