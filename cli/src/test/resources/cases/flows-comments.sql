CREATE TABLE s (ts TIMESTAMP TIME INDEX);

CREATE FLOW noted SINK TO comment COMMENT 'first' EVAL INTERVAL '1h' AS SELECT count(*) AS comment FROM s;

COMMENT ON FLOW noted IS 'it''s AS new';

SHOW CREATE FLOW noted;
| noted | CREATE FLOW noted SINK TO comment EVAL INTERVAL '1h' COMMENT 'it''s AS new' AS SELECT count(*) AS comment FROM s |

SELECT comment FROM information_schema.flows WHERE flow_name = 'noted';
| it's AS new |

COMMENT ON FLOW noted IS NULL;

SHOW CREATE FLOW noted;
| noted | CREATE FLOW noted SINK TO comment EVAL INTERVAL '1h' AS SELECT count(*) AS comment FROM s |

SELECT comment FROM information_schema.flows WHERE flow_name = 'noted';
| '' |

DROP FLOW noted;

COMMENT ON FLOW noted IS 'gone';
error: does not exist
