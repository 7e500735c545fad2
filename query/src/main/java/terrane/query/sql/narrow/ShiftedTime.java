package terrane.query.sql.narrow;

import terrane.query.plan.ScanConditions.Constant;
import terrane.query.sql.tree.SelectNames;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;

import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// An expression whose value stays near that of one column of times, such as its day or its local
/// time, after the rules have rewritten it. A bound on the value is then one on the column.
///
/// @param least the least seconds by which the value is later than the column's; may be negative
/// @param most the most seconds
public record ShiftedTime(JsonNode column, long least, long most) {
    private static final long HOUR = 3_600;
    private static final long DAY = 24 * HOUR;

    /// No zone differs more from UTC.
    private static final long OFFSET_MAX = 18 * HOUR;

    /// The longest of each part.
    private static final Map<String, Long> PARTS =
            Map.of(
                    "millisecond",
                    1L,
                    "second",
                    1L,
                    "minute",
                    60L,
                    "hour",
                    HOUR,
                    "day",
                    DAY,
                    "week",
                    7 * DAY,
                    "month",
                    31 * DAY,
                    "quarter",
                    92 * DAY,
                    "year",
                    366 * DAY);

    /// Larger shifts could lead beyond the times that Java has.
    private static final long SHIFT_MAX = 10_000 * 366 * DAY;

    public boolean isColumn() {
        return least == 0 && most == 0;
    }

    /// @return empty if the expression has another form
    public static Optional<ShiftedTime> of(JsonNode node) {
        if (SelectNames.isA(node, "COLUMN_REF")) {
            return Optional.of(new ShiftedTime(node, 0, 0));
        }
        if (SelectNames.isA(node, "CAST") && !node.has("try_cast")) {
            String type =
                    node.path("type_expr").path("type_name").asString("").toUpperCase(Locale.ROOT);
            return type.equals("DATE") || type.startsWith("TIMESTAMP")
                    ? of(node.path("child"), type.equals("DATE") ? -DAY : -1, 1)
                    : Optional.empty();
        }
        var first = argument(node, 0);
        var second = argument(node, 1);
        return switch (SelectNames.function(node) + ":" + node.path("arguments").size()) {
            case "__cut_nanos:1", "__with_nanos:2" -> of(first, -1, 1);
            case "__to_local:2", "__from_local:2" -> of(first, -OFFSET_MAX, OFFSET_MAX);
            case "date_trunc:2", "datetrunc:2" ->
                    part(first).map(PARTS::get).flatMap(length -> of(second, -length, 1));
            case "date_bin:2", "date_bin:3", "__date_bin:3", "time_bucket:2" ->
                    ConstantInterval.ofArgument(first)
                            .map(width -> seconds(width, true))
                            .filter(width -> width > 0)
                            .flatMap(width -> of(second, -width - 1, 1));
            case "+:2" -> sum(node, 1, 1);
            case "-:2" -> sum(node, -1, 1);
            case "__add_time:3" -> sum(node, 1, 2 * OFFSET_MAX);
            case "__subtract_time:3" -> sum(node, -1, 2 * OFFSET_MAX);
            default -> Optional.empty();
        };
    }

    private static Optional<ShiftedTime> of(JsonNode operand, long least, long most) {
        return of(operand)
                .map(inner -> new ShiftedTime(inner.column, inner.least + least, inner.most + most))
                .filter(shifted -> shifted.least > -SHIFT_MAX && shifted.most < SHIFT_MAX);
    }

    private static JsonNode argument(JsonNode call, int index) {
        return call.path("arguments").path(index).path("expression");
    }

    private static Optional<String> part(JsonNode name) {
        return SqlNodes.text(name).map(text -> text.toLowerCase(Locale.ROOT));
    }

    private static Optional<ShiftedTime> sum(JsonNode call, int sign, long slack) {
        return ConstantInterval.of(argument(call, 1))
                .map(interval -> interval.times(sign))
                .flatMap(step ->
                        of(
                                argument(call, 0),
                                seconds(step, false) - slack,
                                seconds(step, true) + slack));
    }

    /// The most that an interval adds, or else the least.
    private static long seconds(ConstantInterval interval, boolean isMost) {
        long monthDays = isMost == (interval.months() > 0) ? 31 : 28;
        return (interval.months() * monthDays + interval.days()) * DAY + interval.seconds();
    }

    /// The times of the column at which the value may be a constant.
    ///
    /// @param text of the constant, if it is a bare one. Beside a day, DuckDB drops its time of day
    ///   and its offset
    Constant.Time timesOf(Constant.Time constant, Optional<String> text) {
        boolean mayBeCut =
                most - least >= DAY
                        && text.filter(t -> t.length() > "2000-01-01".length()).isPresent();
        long slack = mayBeCut ? DAY + OFFSET_MAX : 1;
        return new Constant.Time(
                constant.earliest().minusSeconds(most + slack),
                constant.latest().equals(Instant.MAX)
                        ? Instant.MAX
                        : constant.latest().plusSeconds(slack - least));
    }
}
