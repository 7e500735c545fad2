package terrane.query.sql.analyze;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.plan.ScanConditions.Constant;
import terrane.query.value.IsoTimeParser;

import tools.jackson.databind.JsonNode;

import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Evaluates constants in the tree of a query, if comparing them with a column has the same result
/// here as in DuckDB.
public final class ConstantEvaluator {
    private static final Pattern COUNT = Pattern.compile("[0-9]{1,18}");

    /// Where text is a time, it has been converted to this form, in UTC.
    private static final Pattern LOCAL_TIME = Pattern.compile("[0-9 T:.-]{1,40}");

    private static final Set<String> TIME_TYPES =
            Set.of(
                    "TIMESTAMP",
                    "TIMESTAMP_US",
                    "TIMESTAMP_NS",
                    "TIMESTAMP_MS",
                    "TIMESTAMP_S",
                    "DATETIME",
                    "DATE");

    private ConstantEvaluator() {}

    /// @param column that the node is compared with
    /// @return empty for null, and for what is no constant
    static Optional<Constant> evaluate(JsonNode node, Column column) {
        if (column.semantic() == Column.Semantic.TIMESTAMP) {
            return instant(node).map(instant -> time(instant, column.type()));
        }
        String text = node.path("literal").path("text").asString("");
        return switch (constant(node) ? node.path("literal").path("kind").asString("") : "") {
            case "STRING" -> Optional.of(new Constant.Text(text));
            case "INTEGER", "NUMERIC" -> Optional.of(new Constant.Numeral(text));
            case "BOOLEAN" -> Optional.of(new Constant.Bool(text.equalsIgnoreCase("true")));
            default -> Optional.empty();
        };
    }

    private static boolean constant(JsonNode node) {
        return node.path("class").asString("").equals("CONSTANT");
    }

    /// DuckDB may round a time to the column's unit, or to microseconds first, or not at all.
    private static Constant time(Instant instant, ColumnType type) {
        long nanos = 1_000_000_000L / Math.min(type.unitsPerSecond(), 1_000_000L);
        return instant.get(ChronoField.NANO_OF_SECOND) % nanos == 0
                ? Constant.Time.exactly(instant)
                : new Constant.Time(instant.minusNanos(nanos), instant.plusNanos(nanos));
    }

    private static Optional<Instant> instant(JsonNode node) {
        if (constant(node)) {
            return node.path("literal").path("kind").asString("").equals("STRING")
                    ? instant(node.path("literal").path("text").asString(""))
                    : Optional.empty();
        }
        boolean cast =
                node.path("class").asString("").equals("CAST")
                        && !node.has("try_cast")
                        && constant(node.path("child"));
        String type = node.path("type_expr").path("type_name").asString("");
        boolean known = TIME_TYPES.contains(type.toUpperCase(Locale.ROOT));
        boolean day = type.equalsIgnoreCase("DATE");
        if (!cast || !known) {
            return Optional.empty();
        }
        return instant(node.path("child"))
                .filter(instant ->
                        !type.equalsIgnoreCase("TIMESTAMP_S")
                                || instant.get(ChronoField.NANO_OF_SECOND) == 0)
                .filter(instant -> !day || instant.getEpochSecond() % 86_400 == 0);
    }

    private static Optional<Instant> instant(String text) {
        return LOCAL_TIME.matcher(text).matches()
                ? IsoTimeParser.parseInstant(text)
                : Optional.empty();
    }

    /// A number of rows.
    public static Optional<Long> count(JsonNode node) {
        String text = node.path("literal").path("text").asString("");
        return constant(node)
                        && node.path("literal").path("kind").asString("").equals("INTEGER")
                        && COUNT.matcher(text).matches()
                ? Optional.of(Long.parseLong(text))
                : Optional.empty();
    }
}
