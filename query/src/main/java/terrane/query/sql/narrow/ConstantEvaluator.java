package terrane.query.sql.narrow;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.plan.ScanConditions.Constant;

import tools.jackson.databind.JsonNode;

import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.Optional;
import java.util.regex.Pattern;

/// Evaluates constants in the tree of a query, if comparing them with a column has the same result
/// here as in DuckDB.
public final class ConstantEvaluator {
    private static final Pattern COUNT = Pattern.compile("[0-9]{1,18}");

    private ConstantEvaluator() {}

    /// @param column that the node is compared with
    /// @param now not later than the query will run
    /// @return empty for null, and for what is no constant
    public static Optional<Constant> evaluate(JsonNode node, Column column, Instant now) {
        if (column.semantic() == Column.Semantic.TIMESTAMP) {
            return ConstantTime.of(node, now).map(time -> bounds(time, column.type()));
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
    private static Constant bounds(ConstantTime constant, ColumnType type) {
        var time = constant.time();
        long nanos = 1_000_000_000L / Math.min(type.unitsPerSecond(), 1_000_000L);
        long beyond = time.get(ChronoField.NANO_OF_SECOND) % nanos;
        var earliest = time.minusNanos(beyond);
        if (!constant.isExact()) {
            return new Constant.Time(earliest, Instant.MAX);
        }
        return new Constant.Time(earliest, beyond == 0 ? time : earliest.plusNanos(nanos));
    }

    /// The value of a constant time, if it is certain without DuckDB.
    public static Optional<Instant> exactTime(JsonNode node) {
        return ConstantTime.of(node, Instant.EPOCH)
                .filter(ConstantTime::isExact)
                .map(ConstantTime::time);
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
