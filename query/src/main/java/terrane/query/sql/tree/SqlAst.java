package terrane.query.sql.tree;

import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.core.TerraneException;
import terrane.duckdb.DuckParser;
import terrane.duckdb.DuckSession;
import terrane.query.sql.lex.SqlPosition;

import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// Converts a SELECT to the syntax tree of DuckDB's own parser, and back.
public final class SqlAst {
    /// DuckDB ends at 1,000 levels of an expression; each is up to three of the tree.
    private static final int DEPTH_MAX = 4_000;

    private static final JsonMapper JSON =
            JsonMapper.builder(
                            JsonFactory.builder()
                                    .streamReadConstraints(
                                            StreamReadConstraints.builder()
                                                    .maxNestingDepth(DEPTH_MAX)
                                                    .build())
                                    .streamWriteConstraints(
                                            StreamWriteConstraints.builder()
                                                    .maxNestingDepth(DEPTH_MAX)
                                                    .build())
                                    .build())
                    .build();

    private SqlAst() {}

    /// @return the whole document: `statements`, of which there is one
    /// @throws TerraneException.Rejected if the text is not one SELECT
    public static ObjectNode parse(DuckSession session, String sql) throws InterruptedException {
        return read(sql, json(session, sql));
    }

    static String json(DuckSession session, String sql) throws InterruptedException {
        return session.run(() -> DuckParser.parse(session.connection(), sql));
    }

    /// As [#parse], but returns the node of the query.
    public static ObjectNode query(DuckSession session, String sql) throws InterruptedException {
        return (ObjectNode) parse(session, sql).path("statements").path(0).path("node");
    }

    /// @param json what DuckDB has made of the text
    /// @throws TerraneException.Rejected as [#parse]
    public static ObjectNode read(String sql, String json) {
        var tree = (ObjectNode) JSON.readTree(json);
        if (tree.path("error").asBoolean(false)) {
            throw refused(sql, tree);
        }
        if (tree.path("statements").size() != 1) {
            throw TerraneException.rejected(ErrorCode.INVALID_SQL, "send one SELECT at a time");
        }
        return tree;
    }

    private static TerraneException refused(String sql, JsonNode tree) {
        String message = tree.path("error_message").asString("it cannot be parsed");
        if (tree.path("error_type").asString("").equals("not implemented")) {
            return TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "this form of a query is not supported: write it as SELECT … FROM …");
        }
        String position = tree.path("position").asString("");
        if (position.isEmpty()) {
            return new TerraneException.Rejected(ErrorCode.INVALID_SQL, message, null);
        }
        int offset = Math.clamp(Long.parseLong(position), 0, sql.length());
        return SqlPosition.rejected(sql, offset, ErrorCode.INVALID_SQL, message);
    }

    public static String print(DuckSession session, JsonNode tree) throws InterruptedException {
        return text(session, json(tree));
    }

    static String json(JsonNode tree) {
        return JSON.writeValueAsString(tree);
    }

    /// DuckDB plans a statement with a parameter twice.
    static String text(DuckSession session, String json) throws InterruptedException {
        String sql = "SELECT json_deserialize_sql(%s) AS text".formatted(Quoting.text(json));
        return session.run(() -> {
            try (var statement = session.statement();
                    var result = statement.executeQuery(sql)) {
                result.next();
                return result.getString(1);
            }
        });
    }
}
