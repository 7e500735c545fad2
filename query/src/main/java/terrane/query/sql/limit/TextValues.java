package terrane.query.sql.limit;

import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Set;

/// Takes values from the result of one statement into the next, as DuckDB's texts of them.
final class TextValues {
    private static final Set<String> OTHERS =
            Set.of("VARCHAR", "JSON", "BLOB", "BOOLEAN", "DATE", "TIME", "INTERVAL", "UUID");

    private TextValues() {}

    /// Whether each value of a type comes back from its text unchanged.
    static boolean isExact(SqlType type) {
        return !type.isList()
                && (type.isInteger()
                        || type.isFractional()
                        || type.isTimestamp()
                        || OTHERS.contains(type.name()));
    }

    /// A collation belongs to an expression, and is not in its type's name.
    static boolean hasCollation(QueryNode query) {
        return query.node().findValue("collation") != null;
    }

    /// DuckDB would cut a constant of a tree off at a NUL.
    static Expr constant(String text) {
        if (text.indexOf(0) < 0) {
            return Expr.ofText(text);
        }
        var hex = Expr.ofText(HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8)));
        return Expr.call("decode", Expr.call("unhex", hex));
    }

    /// @param type for which [#isExact] holds
    static Expr read(Expr text, SqlType type, Binder binder) {
        return type.equals(SqlType.TEXT)
                ? text
                : binder.parse("CAST(x AS %s)".formatted(type.name())).withChild(text);
    }
}
