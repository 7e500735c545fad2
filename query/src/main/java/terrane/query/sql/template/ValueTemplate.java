package terrane.query.sql.template;

import terrane.core.TerraneException;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// A statement with *markers* in the places of the texts and integers that its conditions have
/// behind `name =` and in `name IN (…)`. A marker has the type of its value. Tokens cannot show
/// what such a name is; [ValueConditions] finds that in the tree.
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

    /// They end a condition.
    private static final Set<String> CLAUSES =
            Set.of("SELECT", "GROUP", "HAVING", "QUALIFY", "ORDER");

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

    /// What the tokens within a pair of brackets belong to.
    private enum Place {
        CONDITION,
        /// Those of `IN`, or one that a driver has put into brackets.
        VALUES,
        OTHER
    }

    private static final class Builder {
        private final Cursor cursor;
        private final Predicate<String> isUsed;
        private final StringBuilder text = new StringBuilder();
        private final Map<String, Value> values = new HashMap<>();

        /// By the values as they are written.
        private final Map<String, String> markers = new HashMap<>();

        /// Of the open brackets.
        private final Deque<Place> outerPlaces = new ArrayDeque<>();

        private Place place = Place.OTHER;

        /// Up to here the statement is in the text.
        private int copied;

        Builder(String sql, Predicate<String> isUsed) {
            this.cursor = new Cursor(sql, "");
            this.isUsed = isUsed;
        }

        /// @return empty if it has too many values, or reads the catalog, whose plans are not kept
        Optional<ValueTemplate> build() {
            boolean followsName = false;
            while (cursor.token().kind() != Token.Kind.END) {
                var before = cursor.advance();
                boolean compares = before.is("IN") || (followsName && before.isSymbol("="));
                boolean lists = before.isSymbol("(") || before.isSymbol(",");
                read(before, place == Place.VALUES ? lists : place == Place.CONDITION && compares);
                followsName =
                        before.kind() == Token.Kind.WORD || before.kind() == Token.Kind.QUOTED;
                if (markers.size() > VALUES_MAX
                        || before.is("pg_catalog")
                        || before.is("information_schema")) {
                    return Optional.empty();
                }
            }
            text.append(cursor.sql(), copied, cursor.sql().length());
            return Optional.of(new ValueTemplate(text.toString(), Map.copyOf(values)));
        }

        /// Looks at the token of the cursor.
        private void read(Token before, boolean mayBeValue) {
            var token = cursor.token();
            if (token.isSymbol("(")) {
                outerPlaces.push(place);
                place = mayBeValue ? Place.VALUES : place == Place.VALUES ? Place.OTHER : place;
            } else if (token.isSymbol(")")) {
                place = outerPlaces.isEmpty() ? Place.OTHER : outerPlaces.pop();
            } else if (token.is("WHERE") || token.is("ON")) {
                // Unlike `FILTER (WHERE` and `DISTINCT ON`.
                boolean isClause = !before.isSymbol("(") && !before.is("DISTINCT");
                place = isClause ? Place.CONDITION : Place.OTHER;
            } else if (token.kind() == Token.Kind.WORD && CLAUSES.contains(token.upper())) {
                place = Place.OTHER;
            } else if (mayBeValue) {
                prefix(token).ifPresent(prefix -> mark(token, prefix));
            }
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
