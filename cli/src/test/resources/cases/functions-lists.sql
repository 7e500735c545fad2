-- Functions of lists and of text that DuckDB does not have.
SELECT array_positions(l, 2), array_remove(l, 2), array_remove_n(l, 2, 2), array_remove_all(l, 2), array_replace(l, 2, 0),
  array_replace_n(l, 2, 0, 2), array_replace_all(l, 2, 0)
FROM (SELECT [2, 1, 2, NULL, 2] AS l);
| [1,3,5] | [1,2,null,2] | [1,null,2] | [1,null] | [0,1,2,null,2] | [0,1,0,null,2] | [0,1,0,null,0] |

SELECT array_union([3, 1, 3], [2, 1]), array_except([3, 1, 3, 2], [1]), array_repeat('a', 2), array_empty([]), array_ndims([[1]]);
| [3,1,2] | [3,2] | ["a","a"] | true | 2 |

SELECT regexp_count('aAbAa', 'a'), regexp_count('aAbAa', 'a', 2, 'i'), regexp_instr('añb12', '\d+'), regexp_instr('a', 'b'),
  regexp_match('k=7', '(\w)=(\d)'), regexp_match('aB', 'b', 'i'), regexp_match('a', 'b');
| 2 | 3 | 4 | 0 | ["k","7"] | ["B"] | NULL |

SELECT lower(hex(sha224('abc'))), lower(hex(digest('é', 'sha256'))) = sha256('é');
| 23097d223405d8228642a477bda255b32aadbce4bda0b3f7e36c9da7 | true |

SELECT make_array(1, 2), cardinality([[1, 2], [3]]), array_to_string([1, NULL], ',', '*'), string_to_array('a,b', ',', 'b'),
  list_push_front(0, [1]), get_field(named_struct('a b', 1, 'c', 'x'), 'a b'), struct(7, 8).c1;
| [1,2] | 3 | 1,* | ["a",null] | [0,1] | 1 | 8 |

SELECT lpad('a', 2) || '.', rpad('a', 2) || '.', encode('é', 'hex'), encode('ab', 'base64'), decode(decode('YWI', 'base64')),
  decode(decode('c3a9', 'hex')), strcmp('a', 'b'), elt(-1, 'a'), space(NULL), clamp(NULL, 0, 1), if(false, 1);
| ' a.' | a . | c3a9 | YWI | ab | é | -1 | NULL | NULL | NULL | NULL |

SELECT nth_value(i, 2 ORDER BY i DESC), approx_distinct(i), hll_count(hll(i) FILTER (WHERE i > 1995)) FROM range(2000) t(i);
| 1998 | 2000 | 4 |

SELECT string_agg(i::STRING, NULL ORDER BY i), approx_percentile_cont(i, 0.5, 100), to_date('2024-02-29')::STRING,
  to_date(1)::STRING, to_date('29.02.2024', '%d.%m.%Y')::STRING FROM range(3) t(i);
| 012 | 1.0 | 2024-02-29 | 1970-01-02 | 2024-02-29 |

SELECT approx_median(i) AS m, approx_median(i::DOUBLE), approx_percentile_cont(0.5) WITHIN GROUP (ORDER BY i::DOUBLE) FROM range(4) t(i);
| 1.5 | 1.5 | 1.5 |

-- Unsigned integers keep their value inside other values.
CREATE TABLE unsigned (ts TIMESTAMP TIME INDEX, a UINT8, b UINT16, c UINT32, d UINT64, j JSON);

INSERT INTO unsigned (ts, a, b, c, d) VALUES (1, 200, 7, 4000000000, 18446744073709551615), (2, NULL, NULL, NULL, NULL);

SELECT list(a ORDER BY ts), list(b ORDER BY ts), list(c ORDER BY ts), histogram(d) FROM unsigned;
| [200,null] | [7,null] | [4000000000,null] | [{"key":18446744073709551615,"value":1}] |

SELECT {'a': [a], 'b': {'c': c}, 'j': j}, [[b], []], [a, a]::UTINYINT[2], union_value(a := a) FROM unsigned WHERE ts = 1;
| {"a":[200],"b":{"c":4000000000},"j":null} | [[7],[]] | [200,200] | 200 |

-- So do times, also when they are stored.
SET time_zone = '+08:00';

SELECT list(ts ORDER BY ts), [DATE '1969-12-31'], {'t': TIME '01:02:03.5', 'i': INTERVAL '1 day'}, [TIME '24:00:00'] FROM unsigned;
| ["1970-01-01T00:00:00.001Z","1970-01-01T00:00:00.002Z"] | ["1969-12-31"] | {"t":"01:02:03.5","i":"P1D PT0S"} | ["24:00:00"] |

CREATE TABLE stored AS SELECT ts, ts::TIME AS clock, {'at': ts::TIMESTAMPTZ} AS event FROM unsigned WHERE ts = 1;

SELECT clock, event FROM stored;
| 08:00:00.001 | {"at":"1970-01-01T00:00:00.001Z"} |

INSERT INTO unsigned (ts) VALUES (TIME '01:02:03');
error: '01:02:03' is not
