package terrane.query.sql.narrow;

import terrane.core.partition.PartitionExpr.Operator;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.query.plan.ScanConditions;
import terrane.query.plan.ScanConditions.Constant;
import terrane.query.sql.tree.SelectNames;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Finds the times of one table at which a condition may be true.
///
/// @param isTimeIndex whether a part of the condition is that column
/// @param now not later than the query will run
public record TimeBounds(Column timeIndex, Predicate<JsonNode> isTimeIndex, Instant now) {
    /// By the type of a node.
    public static final Map<String, Operator> OPERATORS =
            Map.of(
                    "COMPARE_EQUAL", Operator.EQ,
                    "COMPARE_NOTEQUAL", Operator.NOT_EQ,
                    "COMPARE_LESSTHAN", Operator.LT,
                    "COMPARE_LESSTHANOREQUALTO", Operator.LT_EQ,
                    "COMPARE_GREATERTHAN", Operator.GT,
                    "COMPARE_GREATERTHANOREQUALTO", Operator.GT_EQ);

    /// The functions that make a number of a time, and what it counts.
    private static final Map<String, ChronoUnit> COUNTS =
            Map.of(
                    "year", ChronoUnit.YEARS,
                    "epoch", ChronoUnit.SECONDS,
                    "__epoch_s", ChronoUnit.SECONDS,
                    "epoch_ms", ChronoUnit.MILLIS,
                    "epoch_us", ChronoUnit.MICROS);

    private static final long YEARS_MAX = 10_000;

    public TimeRange of(JsonNode condition) {
        return of(condition, false);
    }

    private TimeRange of(JsonNode node, boolean isNegated) {
        String type = node.path("type").asString("");
        var operator = OPERATORS.get(type);
        if (operator != null) {
            return compared(
                    node.path("left"),
                    isNegated ? negated(operator) : operator,
                    node.path("right"));
        }
        var children = node.path("children").valueStream().toList();
        return switch (type) {
            case "OPERATOR_NOT" -> of(children.getFirst(), !isNegated);
            case "CONJUNCTION_AND", "CONJUNCTION_OR" -> {
                var all = children.stream().map(child -> of(child, isNegated));
                yield type.endsWith("AND") != isNegated ? common(all) : hull(all);
            }
            case "COMPARE_BETWEEN" -> isNegated ? TimeRange.ALL : between(node);
            case "COMPARE_IN" -> isNegated ? TimeRange.ALL : in(children);
            case "OPERATOR_IS_NULL" ->
                    isNegated || !isTimeIndex.test(children.getFirst())
                            ? TimeRange.ALL
                            : new TimeRange(Long.MAX_VALUE, Long.MIN_VALUE);
            default -> TimeRange.ALL;
        };
    }

    private TimeRange between(JsonNode node) {
        var value = node.path("input");
        return common(
                Stream.of(
                        bounded(value, Operator.GT_EQ, node.path("lower")),
                        bounded(value, Operator.LT_EQ, node.path("upper"))));
    }

    private TimeRange in(List<JsonNode> operands) {
        return hull(
                operands.stream()
                        .skip(1)
                        .map(each -> bounded(operands.getFirst(), Operator.EQ, each)));
    }

    private TimeRange compared(JsonNode left, Operator operator, JsonNode right) {
        return common(
                Stream.of(bounded(left, operator, right), bounded(right, flipped(operator), left)));
    }

    private TimeRange bounded(JsonNode value, Operator operator, JsonNode constant) {
        if (isTimeIndex.test(value)) {
            return range(operator, time(constant));
        }
        var arguments =
                value.path("arguments").valueStream().map(each -> each.path("expression")).toList();
        String function = SelectNames.function(value);
        boolean isPart = arguments.size() == 2 && function.matches("date_?part");
        String counted = isPart ? SqlNodes.text(arguments.getFirst()).orElse("") : function;
        var unit = COUNTS.get(counted.toLowerCase(Locale.ROOT));
        if (unit != null && (isPart || arguments.size() == 1)) {
            return shifted(
                    arguments.getLast(), operator, counted(constant, unit), Optional.empty());
        }
        if (function.equals("-")
                && arguments.size() == 2
                && time(arguments.getFirst()).isPresent()) {
            var since = time(arguments.getFirst()).flatMap(end -> before(end, constant));
            return shifted(arguments.getLast(), flipped(operator), since, Optional.empty());
        }
        return shifted(value, operator, time(constant), SqlNodes.text(constant));
    }

    /// @param text see [ShiftedTime#timesOf]
    private TimeRange shifted(
            JsonNode value,
            Operator operator,
            Optional<Constant.Time> constant,
            Optional<String> text) {
        return range(
                operator,
                constant.flatMap(time ->
                        ShiftedTime.of(value)
                                .filter(shifted -> isTimeIndex.test(shifted.column()))
                                .map(shifted -> shifted.timesOf(time, text))));
    }

    private Optional<Constant.Time> time(JsonNode node) {
        return ConstantEvaluator.evaluate(node, timeIndex, now).map(Constant.Time.class::cast);
    }

    /// The times that have a number as their year, or as their count since 1970.
    private static Optional<Constant.Time> counted(JsonNode number, ChronoUnit unit) {
        if (unit == ChronoUnit.YEARS) {
            return ConstantEvaluator.count(number)
                    .filter(year -> year < YEARS_MAX)
                    .map(year -> new Constant.Time(newYear(year), newYear(year + 1)));
        }
        return ConstantEvaluator.count(number)
                .filter(count ->
                        unit != ChronoUnit.SECONDS || count < Instant.MAX.getEpochSecond() / 2)
                .map(count -> Instant.EPOCH.plus(count, unit))
                .map(time -> new Constant.Time(time.minusSeconds(1), time.plusSeconds(1)));
    }

    private static Instant newYear(long year) {
        return LocalDate.of((int) year, 1, 1).atStartOfDay().toInstant(ZoneOffset.UTC);
    }

    /// For an age such as `now() - ts`: the time that has an interval as its age.
    private static Optional<Constant.Time> before(Constant.Time end, JsonNode interval) {
        return ConstantInterval.of(interval)
                .filter(age -> age.months() == 0)
                .map(age -> age.days() * ChronoUnit.DAYS.getDuration().toSeconds() + age.seconds())
                .map(seconds ->
                        new Constant.Time(
                                end.earliest().minusSeconds(seconds),
                                end.latest().equals(Instant.MAX)
                                        ? Instant.MAX
                                        : end.latest().minusSeconds(seconds)));
    }

    private TimeRange range(Operator operator, Optional<Constant.Time> constant) {
        var conditions = new ScanConditions();
        constant.ifPresent(time -> conditions.compare(timeIndex, operator, time));
        return conditions.times();
    }

    /// The times that all ranges have.
    public static TimeRange common(Stream<TimeRange> ranges) {
        return ranges.reduce(
                TimeRange.ALL,
                (a, b) -> new TimeRange(Math.max(a.from(), b.from()), Math.min(a.to(), b.to())));
    }

    /// The least range that has all of them; all times if there is none.
    public static TimeRange hull(Stream<TimeRange> ranges) {
        return ranges.reduce((a, b) ->
                        a.isEmpty() || b.isEmpty()
                                ? (a.isEmpty() ? b : a)
                                : new TimeRange(
                                        Math.min(a.from(), b.from()), Math.max(a.to(), b.to())))
                .orElse(TimeRange.ALL);
    }

    /// With its operands exchanged.
    public static Operator flipped(Operator operator) {
        return switch (operator) {
            case EQ, NOT_EQ -> operator;
            case LT -> Operator.GT;
            case LT_EQ -> Operator.GT_EQ;
            case GT -> Operator.LT;
            case GT_EQ -> Operator.LT_EQ;
        };
    }

    private static Operator negated(Operator operator) {
        return switch (operator) {
            case EQ -> Operator.NOT_EQ;
            case NOT_EQ -> Operator.EQ;
            case LT -> Operator.GT_EQ;
            case LT_EQ -> Operator.GT;
            case GT -> Operator.LT_EQ;
            case GT_EQ -> Operator.LT;
        };
    }
}
