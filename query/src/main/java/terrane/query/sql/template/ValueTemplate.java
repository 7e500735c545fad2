package terrane.query.sql.template;

import terrane.core.TerraneException;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// A statement with *markers* in the places of the texts and integers behind `name =` and in `name
/// IN (…)`. A marker has the type of its value. Tokens cannot show what such a name is;
/// [ValueConditions] finds that in the tree.
///
/// @param values by their markers. Equal ones share a marker
public record ValueTemplate(String sql, Map<String, Value> values) {
    /// Markers are one of these and a number of three digits.
    private static final String OF_TEXT = "__terrane_value_";

    private static final String OF_INTEGER = "918273";
    private static final String OF_BIGINT = "918273645";

    private static final int VALUES_MAX = 1_000;

    /// Finds the markers in a text.
    static final Pattern MARKER =
            Pattern.compile(
                    "%s\\d{3}|(?<!\\d)(%s|%s)\\d{3}(?!\\d)"
                            .formatted(OF_TEXT, OF_INTEGER, OF_BIGINT));

    private static final Pattern INTEGER = Pattern.compile("0|[1-9]\\d{0,17}");

    /// Such a text is written alike in SQL and in the JSON of labels.
    private static final Pattern PLAIN_TEXT = Pattern.compile("[^'\"\\\\\\p{Cntrl}]++");

    private static final List<String> TEXT_TYPES = List.of("TEXT", "VARCHAR");

    /// @param text without quotes
    /// @param count how often the statement has its marker
    public record Value(String text, int count) {}

    public static ValueTemplate of(String sql) {
        return of(sql, _ -> true);
    }

    /// @param isUsed chooses among the markers that [#of(String)] gives
    public static ValueTemplate of(String sql, Predicate<String> isUsed) {
        var plain = new ValueTemplate(sql, Map.of());
        try {
            return sql.contains(OF_TEXT) || sql.contains(OF_INTEGER)
                    ? plain
                    : new Builder(sql, isUsed).build().orElse(plain);
        } catch (TerraneException.Rejected e) {
            return plain; // planning says what is wrong
        }
    }

    /// Puts the values into a text of the template's plan.
    String fill(String text) {
        return MARKER.matcher(text)
                .replaceAll(found -> {
                    var value = values.get(found.group());
                    return value == null ? "$0" : value.text().replace("$", "\\$");
                });
    }

    long fill(long number) {
        var value = values.get(Long.toString(number));
        return value == null ? number : Long.parseLong(value.text());
    }

    private static final class Builder {
        private final Cursor cursor;
        private final Predicate<String> isUsed;
        private final StringBuilder text = new StringBuilder();
        private final Map<String, Value> values = new HashMap<>();

        /// By the values as they are written.
        private final Map<String, String> markers = new HashMap<>();

        /// Up to here the statement is in the text.
        private int copied;

        Builder(String sql, Predicate<String> isUsed) {
            this.cursor = new Cursor(sql, "");
            this.isUsed = isUsed;
        }

        /// @return empty if it has too many values, or reads the catalog, whose plans are not kept
        Optional<ValueTemplate> build() {
            while (cursor.token().kind() != Token.Kind.END && markers.size() <= VALUES_MAX) {
                if (cursor.at("pg_catalog") || cursor.at("information_schema")) {
                    return Optional.empty();
                }
                var kind = cursor.advance().kind();
                if (kind == Token.Kind.WORD || kind == Token.Kind.QUOTED) {
                    readComparison();
                }
            }
            text.append(cursor.sql(), copied, cursor.sql().length());
            return Optional.of(new ValueTemplate(text.toString(), Map.copyOf(values)))
                    .filter(_ -> markers.size() <= VALUES_MAX);
        }

        private void readComparison() {
            if (cursor.acceptSymbol("=")) {
                readValue();
            } else if (cursor.accept("IN") && cursor.acceptSymbol("(")) {
                do {
                    readValue();
                } while (markers.size() <= VALUES_MAX && cursor.acceptSymbol(","));
            }
        }

        /// Drivers put a value into brackets, or cast it.
        private void readValue() {
            boolean hasBracket = cursor.acceptSymbol("(");
            var token = cursor.token();
            var prefix = prefix(token);
            if (prefix.isEmpty()) {
                return;
            }
            mark(cursor.advance(), prefix.get());
            if (cursor.acceptSymbol("::")) {
                var _ = TEXT_TYPES.stream().anyMatch(cursor::accept);
            }
            var _ = hasBracket && cursor.acceptSymbol(")");
        }

        /// @return empty if no marker can stand for the token
        private Optional<String> prefix(Token token) {
            if (token.kind() == Token.Kind.NUMBER && INTEGER.matcher(token.text()).matches()) {
                boolean isSmall = Long.parseLong(token.text()) <= Integer.MAX_VALUE;
                return Optional.of(isSmall ? OF_INTEGER : OF_BIGINT);
            }
            boolean isPlainText =
                    token.kind() == Token.Kind.STRING
                            && written(token).equals("'" + token.text() + "'")
                            && PLAIN_TEXT.matcher(token.text()).matches();
            return isPlainText ? Optional.of(OF_TEXT) : Optional.empty();
        }

        private String written(Token token) {
            return cursor.sql().substring(token.begin(), token.end());
        }

        private void mark(Token token, String prefix) {
            String number = Integer.toString(VALUES_MAX + markers.size()).substring(1);
            String marker = markers.computeIfAbsent(written(token), _ -> prefix + number);
            if (!isUsed.test(marker)) {
                return;
            }
            values.merge(
                    marker,
                    new Value(token.text(), 1),
                    (known, _) -> new Value(known.text(), known.count() + 1));
            int quote = token.kind() == Token.Kind.STRING ? 1 : 0;
            text.append(cursor.sql(), copied, token.begin() + quote).append(marker);
            copied = token.end() - quote;
        }
    }
}
