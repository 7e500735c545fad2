package terrane.query.sql.parse;

import terrane.core.ErrorCode;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token;
import terrane.query.sql.lex.Token.Kind;

import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Comments and indexes of columns. Terrane keeps and shows GreptimeDB's indexes with their
/// options. FULLTEXT and SKIPPING give a field with texts filters of its words; the others change
/// no file, because tags are indexed anyway, and row groups have bounds.
public final class ColumnAttributes {
    private ColumnAttributes() {}

    /// An index of GreptimeDB, with its options and their defaults.
    private enum Index {
        FULLTEXT(
                "analyzer",
                "English",
                "backend",
                "bloom",
                "case_sensitive",
                "false",
                "false_positive_rate",
                "0.01",
                "granularity",
                "10240"),
        SKIPPING("false_positive_rate", "0.01", "granularity", "10240", "type", "BLOOM"),
        INVERTED,
        VECTOR(
                "connectivity",
                "16",
                "engine",
                "usearch",
                "expansion_add",
                "128",
                "expansion_search",
                "64",
                "metric",
                "l2sq");

        @SuppressWarnings("ImmutableEnumChecker") // nothing writes to it
        private final String[] defaults;

        Index(String... defaults) {
            this.defaults = defaults;
        }

        String key() {
            return name().toLowerCase(Locale.ROOT) + "_index";
        }

        private SortedMap<String, String> options() {
            var options = new TreeMap<String, String>();
            for (int i = 0; i < defaults.length; i += 2) {
                options.put(defaults[i], defaults[i + 1]);
            }
            return options;
        }
    }

    /// The attributes of a column that has this index with its default options.
    ///
    /// @param name `FULLTEXT`, `SKIPPING` or `INVERTED`
    public static SortedMap<String, String> ofIndex(String name) {
        var index = Index.valueOf(name);
        return new TreeMap<>(Map.of(index.key(), options(new Cursor("", ""), index)));
    }

    /// Parses a comment or an index, if there is one, into `attributes`.
    static boolean parse(Cursor cursor, ColumnType type, SortedMap<String, String> attributes) {
        if (cursor.accept("COMMENT")) {
            if (cursor.token().kind() != Kind.STRING) {
                throw cursor.expected("a comment in '…'");
            }
            attributes.put(Column.COMMENT, cursor.advance().text());
            return true;
        }
        for (var index : Index.values()) {
            var where = cursor.token();
            if (cursor.accept(index.name(), "INDEX")) {
                if (index == Index.FULLTEXT && type != ColumnType.STRING) {
                    throw cursor.rejected(where, "a FULLTEXT INDEX needs a column of type STRING");
                }
                if (index == Index.VECTOR && type != ColumnType.JSON) {
                    throw cursor.rejected(where, "a VECTOR INDEX needs a column of type VECTOR");
                }
                attributes.put(index.key(), options(cursor, index));
                return true;
            }
        }
        return false;
    }

    /// As SQL, so that printing needs no second form.
    private static String options(Cursor cursor, Index index) {
        var options = index.options();
        if (cursor.accept("WITH")) {
            cursor.list(() -> {
                var where = cursor.token();
                String name = cursor.name("an option").toLowerCase(Locale.ROOT);
                if (!options.containsKey(name)) {
                    throw cursor.rejected(
                            where,
                            "a %s INDEX has no option '%s'; there are: %s"
                                    .formatted(index, name, String.join(", ", options.keySet())));
                }
                cursor.expectSymbol("=");
                var value = cursor.token();
                if (value.kind() != Kind.STRING && value.kind() != Kind.NUMBER) {
                    throw cursor.expected("the option's value in '…'");
                }
                check(cursor, name, value);
                return options.put(name, cursor.advance().text());
            });
        }
        if (options.getOrDefault("backend", "").equals("tantivy")) {
            options.remove("false_positive_rate"); // only bloom has these
            options.remove("granularity");
        }
        return options.entrySet().stream()
                .map(option ->
                        option.getKey() + " = " + CreateTablePrinter.string(option.getValue()))
                .collect(Collectors.joining(", "));
    }

    private static void check(Cursor cursor, String name, Token value) {
        String allowed =
                switch (name) {
                    case "analyzer" -> "English|Chinese";
                    case "backend" -> "bloom|tantivy";
                    case "case_sensitive" -> "true|false";
                    case "type" -> "(?i)bloom";
                    case "engine" -> "usearch";
                    case "metric" -> "l2sq|cosine|dot";
                    case "granularity", "connectivity", "expansion_add", "expansion_search" ->
                            "0*[1-9][0-9]{0,9}";
                    default -> "0*\\.0*[1-9][0-9]*|0*1(\\.0*)?"; // above 0, up to 1
                };
        if (!value.text().matches(allowed)) {
            throw cursor.rejected(
                    value,
                    ErrorCode.INVALID_ARGUMENT,
                    "%s cannot be %s; write %s"
                            .formatted(
                                    name,
                                    value.quoteForMessage(),
                                    switch (name) {
                                        case "granularity",
                                                "connectivity",
                                                "expansion_add",
                                                "expansion_search" ->
                                                "a positive integer";
                                        case "false_positive_rate" -> "a number above 0, at most 1";
                                        default -> allowed.replace("(?i)", "").replace("|", " or ");
                                    }));
        }
    }

    /// The attributes as in a definition, each behind a blank.
    static String print(SortedMap<String, String> attributes) {
        var text = new StringBuilder();
        if (attributes.containsKey(Column.COMMENT)) {
            text.append(" COMMENT ")
                    .append(CreateTablePrinter.string(attributes.get(Column.COMMENT)));
        }
        for (var index : Index.values()) {
            var options = attributes.get(index.key());
            if (options != null) {
                text.append(' ').append(index).append(" INDEX");
                text.append(options.isEmpty() ? "" : " WITH(" + options + ")");
            }
        }
        return text.toString();
    }
}
