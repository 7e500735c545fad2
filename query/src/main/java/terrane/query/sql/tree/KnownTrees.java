package terrane.query.sql.tree;

import terrane.duckdb.DuckSession;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Parses and prints as [SqlAst] does, and remembers the results. Each call of DuckDB takes more
/// than a millisecond, and dashboards, rules and flows repeat their statements. Thread-safe.
public final class KnownTrees {
    /// With the next limit, some ten megabytes at most.
    private static final int COUNT_MAX = 128;

    /// Of a tree as JSON.
    private static final int LENGTH_MAX = 1 << 15;

    private final Map<String, String> trees = new ConcurrentHashMap<>();
    private final Map<String, String> texts = new ConcurrentHashMap<>();

    /// @return a tree that the caller may change
    public ObjectNode parse(DuckSession session, String sql) throws InterruptedException {
        String json = trees.get(sql);
        if (json == null) {
            json = SqlAst.json(session, sql);
            remember(trees, sql, json);
        }
        return SqlAst.read(sql, json);
    }

    public String print(DuckSession session, JsonNode tree) throws InterruptedException {
        String json = SqlAst.json(tree);
        String sql = texts.get(json);
        if (sql == null) {
            sql = SqlAst.text(session, json);
            remember(texts, json, sql);
        }
        return sql;
    }

    private static void remember(Map<String, String> known, String key, String value) {
        if (key.length() + value.length() <= LENGTH_MAX) {
            if (known.size() >= COUNT_MAX) {
                known.clear();
            }
            known.put(key, value);
        }
    }
}
