package terrane.query.sql.rewrite;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.sql.analyze.Site;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.search.TextSearchParser;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;

import java.util.List;
import java.util.Optional;

/// The functions of text whose meaning depends on the types or the number of their arguments.
final class TextRules {
    private TextRules() {}

    static Optional<Expr> octetLength(Expr call, Site site) {
        return site.type(call.argument(0)).equals(SqlType.BLOB)
                ? Optional.empty()
                : Optional.of(call.withCall("strlen", call.arguments()));
    }

    /// MySQL's `format(number, digits)`; that of text is DuckDB's.
    static Optional<Expr> format(Expr call, Site site) {
        if (call.arguments().size() == 2) {
            var type = site.type(call.argument(0));
            if (type.isInteger() || type.isFractional()) {
                return Optional.of(call.withCall("format_number", call.arguments()));
            }
        }
        return LocalTimes.concatenation(call, site);
    }

    /// Connector/J makes text of numbers by `UPPER(CASE …)`.
    static Optional<Expr> upper(Expr call, Site site) {
        return call.argument(0).is(Kind.CASE) && !site.type(call.argument(0)).equals(SqlType.TEXT)
                ? Optional.of(Expr.call("upper", call.argument(0).cast("VARCHAR")))
                : Optional.empty();
    }

    /// An empty separator leaves the text whole; DuckDB would split it into characters.
    static Optional<Expr> split(Expr call, Site site) {
        var separator = site.binder().value(call.argument(1));
        return separator.filter(text -> !text.isEmpty()).isPresent()
                ? Optional.empty()
                : Optional.of(call.withCall("__string_to_array", call.arguments()));
    }

    /// Writes times as a cast to text does. A separator that is null joins without one; DuckDB
    /// would return null.
    static Optional<Expr> joined(Expr call, Site site) {
        // With DISTINCT, the key of the order must be the argument itself.
        var values =
                call.isDistinct() && call.isOrdered()
                        ? call.operands()
                        : call.arguments().stream().limit(1).toList();
        var times = new Times(site);
        values.forEach(value -> site.replace(value, times.readable(value)));
        if (call.arguments().size() != 2) {
            return Optional.empty();
        }
        var separator = call.argument(1);
        return separator.is(Kind.CONSTANT) && site.binder().value(separator).isEmpty()
                ? Optional.of(call.withArguments(List.of(call.argument(0), Expr.ofText(""))))
                : Optional.empty();
    }

    static Optional<Expr> encode(Expr call, Site site) {
        String sql =
                switch (encoding(call, site)) {
                    case "hex" -> "lower(hex(__bytes($1)))";
                    case "base64" -> "rtrim(base64(__bytes($1)), '=')";
                    case "base64pad" -> "base64(__bytes($1))";
                    default ->
                            throw TerraneException.rejected(
                                    ErrorCode.INVALID_QUERY,
                                    "encode needs the constant 'hex', 'base64' or 'base64pad' as"
                                            + " its encoding");
                };
        return new Template(sql).apply(call, site);
    }

    /// Any other second argument tells DuckDB what to do with bytes that are not UTF-8.
    static Optional<Expr> decode(Expr call, Site site) {
        return switch (encoding(call, site)) {
            case "hex" -> new Template("unhex($1::VARCHAR)").apply(call, site);
            case "base64", "base64pad" ->
                    new Template(
                                    "from_base64($1::VARCHAR || repeat('=', 3 -"
                                            + " (length($1::VARCHAR) + 3) % 4))")
                            .apply(call, site);
            default -> Optional.empty();
        };
    }

    private static String encoding(Expr call, Site site) {
        return site.binder().value(call.argument(1)).orElse("");
    }

    static Optional<Expr> matches(Expr call, Site site) {
        var column = call.argument(0);
        String condition = site.binder().value(call.argument(1)).orElse("");
        boolean hasIndex = site.typed(column).hasWordIndex();
        return Optional.of(Expr.of(TextSearchParser.parse(column.unnamed(), condition, hasIndex)));
    }

    /// `elt(2, a, b)` is `b`, `field('x', a, b)` the position of `'x'`.
    ///
    /// @param template over the first argument and the list of the others
    static Rule choice(String template) {
        return (call, site) -> {
            var arguments = call.arguments();
            if (arguments.size() < 2) {
                return Optional.empty();
            }
            var others = Expr.call("list_value", arguments.stream().skip(1).toArray(Expr[]::new));
            return Optional.of(
                    Template.fill(template, List.of(arguments.getFirst(), others), site));
        };
    }
}
