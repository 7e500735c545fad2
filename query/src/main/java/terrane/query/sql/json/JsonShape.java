package terrane.query.sql.json;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// What a column of type JSON2 asks of its documents: they are objects, and some paths have a type.
/// Such a column is one of JSON whose attribute has the declaration as it was written.
public record JsonShape(List<Hint> hints) {
    public static final String ATTRIBUTE = "json2";

    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /// The types that a path can have, by DuckDB's names.
    public enum Kind {
        VARCHAR,
        BIGINT,
        UBIGINT,
        DOUBLE,
        BOOLEAN;

        boolean holds(JsonNode value) {
            return switch (this) {
                case VARCHAR -> value.isString();
                case BIGINT -> value.isIntegralNumber() && value.canConvertToLong();
                case UBIGINT ->
                        value.isIntegralNumber()
                                && value.bigIntegerValue().signum() >= 0
                                && value.bigIntegerValue().bitLength() <= Long.SIZE;
                case DOUBLE -> value.isNumber();
                case BOOLEAN -> value.isBoolean();
            };
        }
    }

    /// @param fallback what a document gets that lacks the path
    public record Hint(
            List<String> path, Kind kind, boolean isNullable, Optional<JsonNode> fallback) {}

    /// Empty if the column is not of type JSON2.
    public static Optional<JsonShape> of(Column column) {
        return Optional.ofNullable(column.attributes().get(ATTRIBUTE))
                .map(text -> parse(new Cursor(text, "")));
    }

    /// Reads `JSON2`, or `JSON2(user.id BIGINT NOT NULL, …)`.
    ///
    /// @return the value of the attribute
    public static String declaration(Cursor cursor) {
        int begin = cursor.token().end();
        return "JSON2" + cursor.sql().substring(begin, read(cursor, new ArrayList<>())).strip();
    }

    private static JsonShape parse(Cursor cursor) {
        var hints = new ArrayList<Hint>();
        var _ = read(cursor, hints);
        return new JsonShape(List.copyOf(hints));
    }

    /// @return where the declaration ends in the text
    private static int read(Cursor cursor, List<Hint> hints) {
        int end = cursor.advance().end();
        if (!cursor.acceptSymbol("(")) {
            return end;
        }
        while (!cursor.token().isSymbol(")")) {
            if (cursor.following().isSymbol("=")) {
                skipOption(cursor);
            } else {
                add(cursor, hints);
            }
            if (!cursor.acceptSymbol(",")) {
                break;
            }
        }
        end = cursor.token().end();
        cursor.expectSymbol(")");
        return end;
    }

    /// GreptimeDB's limit of the paths that get columns of their own. Here none does.
    private static void skipOption(Cursor cursor) {
        cursor.expect("MAX_AUTO_EXPANDED_PATHS");
        cursor.expectSymbol("=");
        if (!cursor.token().text().matches("[0-9]+")) {
            throw cursor.expected("a number of paths");
        }
        cursor.advance();
    }

    private static void add(Cursor cursor, List<Hint> hints) {
        var where = cursor.token();
        var hint = hint(cursor);
        if (hints.stream().anyMatch(other -> overlap(other.path(), hint.path()))) {
            throw cursor.rejected(where, "this path, or one within it, has a type already");
        }
        hints.add(hint);
    }

    private static boolean overlap(List<String> a, List<String> b) {
        int size = Math.min(a.size(), b.size());
        return a.subList(0, size).equals(b.subList(0, size));
    }

    private static Hint hint(Cursor cursor) {
        var path = new ArrayList<String>();
        do {
            path.add(cursor.token().text()); // keys keep their case
            var _ = cursor.name("a key");
        } while (cursor.acceptSymbol("."));
        var kind = kind(cursor);
        boolean isNullable = true;
        Optional<JsonNode> fallback = Optional.empty();
        while (cursor.at("NOT") || cursor.at("NULL") || cursor.at("DEFAULT")) {
            if (cursor.accept("DEFAULT")) {
                fallback = Optional.of(constant(cursor, kind));
            } else {
                isNullable = !cursor.accept("NOT");
                cursor.expect("NULL");
            }
        }
        return new Hint(List.copyOf(path), kind, isNullable, fallback);
    }

    private static Kind kind(Cursor cursor) {
        var kind =
                switch (cursor.token().upper()) {
                    case "STRING", "VARCHAR", "TEXT" -> Kind.VARCHAR;
                    case "BIGINT", "INT64", "INT8", "INT", "INTEGER" -> Kind.BIGINT;
                    case "UINT64" -> Kind.UBIGINT;
                    case "DOUBLE", "FLOAT64", "FLOAT" -> Kind.DOUBLE;
                    case "BOOLEAN", "BOOL" -> Kind.BOOLEAN;
                    default ->
                            throw cursor.expected(
                                    "STRING, BIGINT, BIGINT UNSIGNED, DOUBLE or BOOLEAN");
                };
        cursor.advance();
        return kind == Kind.BIGINT && cursor.accept("UNSIGNED") ? Kind.UBIGINT : kind;
    }

    private static JsonNode constant(Cursor cursor, Kind kind) {
        String sign = cursor.acceptSymbol("-") ? "-" : "";
        var token = cursor.token();
        JsonNode value = NODES.missingNode();
        if (token.kind() == Token.Kind.NUMBER && token.text().matches("[0-9]+(\\.[0-9]+)?")) {
            var number = new BigDecimal(sign + token.text());
            value =
                    number.scale() == 0
                            ? NODES.numberNode(number.toBigInteger())
                            : NODES.numberNode(number);
        } else if (token.kind() == Token.Kind.STRING && sign.isEmpty()) {
            value = NODES.stringNode(token.text());
        } else if ((token.is("TRUE") || token.is("FALSE")) && sign.isEmpty()) {
            value = NODES.booleanNode(token.is("TRUE"));
        }
        if (!token.is("NULL") && !kind.holds(value)) {
            throw cursor.expected("a constant of the path's type");
        }
        return cursor.advance().is("NULL") ? NODES.nullNode() : value;
    }

    /// Empty if the path has no hint.
    Optional<Kind> kindOf(List<String> path) {
        return hints.stream().filter(hint -> hint.path().equals(path)).map(Hint::kind).findFirst();
    }

    /// Checks a document, and adds the defaults to it.
    ///
    /// @throws TerraneException.Rejected if it has another shape
    public JsonNode completed(JsonNode document) {
        if (!(document instanceof ObjectNode root)) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "a value of JSON2 is an object; write '{…}', or use the type JSON");
        }
        hints.forEach(hint -> complete(root, hint));
        return root;
    }

    private static void complete(ObjectNode root, Hint hint) {
        JsonNode value = root;
        for (int i = 0; i < hint.path().size(); i++) {
            String key = hint.path().get(i);
            if (!value.isObject() && !value.isMissingNode() && !value.isNull()) {
                throw mismatch(hint, "leads through a value that is no object");
            }
            if (value instanceof ObjectNode parent
                    && !parent.has(key)
                    && hint.fallback().isPresent()) {
                parent.set(
                        key,
                        i == hint.path().size() - 1 ? hint.fallback().get() : NODES.objectNode());
            }
            value = value.path(key);
        }
        boolean isNull = value.isMissingNode() || value.isNull();
        if (isNull ? !hint.isNullable() : !hint.kind().holds(value)) {
            throw mismatch(
                    hint, isNull ? "is NOT NULL and has no value" : "takes only " + hint.kind());
        }
    }

    private static TerraneException mismatch(Hint hint, String reason) {
        return TerraneException.rejected(
                ErrorCode.TYPE_MISMATCH,
                "the path %s %s; write the document as its column of JSON2 declares it",
                TerraneException.quoted(String.join(".", hint.path())),
                reason);
    }
}
