package terrane.query.sql.cut;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.PieceRequest.TimeSpans;
import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.table.Column;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.cut.math.Rounding;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.ScanAbility;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.cut.time.BucketFinder;
import terrane.query.sql.cut.time.CalendarCalls;
import terrane.query.sql.cut.time.CalendarKeys;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The part of a [RowExprBuilder] for the numbers of times, and for their differences.
final class TimeExprBuilder {
    private static final int MICROS_PER_SECOND = 1_000_000;
    private static final long SECONDS_PER_DAY = 86_400;
    private static final long MICROS_PER_DAY = SECONDS_PER_DAY * MICROS_PER_SECOND;

    /// DuckDB refuses a day that is little further from 1970.
    private static final long DAYS_MAX = 2_000_000_000;

    /// Their lengths in microseconds.
    private static final Map<String, Long> UNITS =
            Map.of(
                    "millisecond",
                    1_000L,
                    "second",
                    1_000_000L,
                    "minute",
                    60_000_000L,
                    "hour",
                    3_600_000_000L,
                    "day",
                    MICROS_PER_DAY);

    private final RowExprBuilder values;
    private final FlatRelation relation;
    private final ScanConstants constants;
    private final Binder binder;
    private final Optional<CalendarCalls> calendar;

    TimeExprBuilder(
            RowExprBuilder values, FlatRelation relation, ScanConstants constants, CutScope scope) {
        this.binder = scope.binder();
        this.calendar =
                Optional.of(new CalendarCalls(binder, values::sqlType, values::build))
                        .filter(_ -> scope.ability().has(ScanAbility.TEXTS));
        this.values = values;
        this.relation = relation;
        this.constants = constants;
    }

    /// @return empty if it is no function of times
    Optional<RowExpr> call(Expr call) {
        var arguments = call.arguments();
        return Optional.ofNullable(
                switch (call.function() + ":" + arguments.size()) {
                    case "epoch_ns:1" ->
                            values.build(arguments.getFirst(), ScanType.of(SqlType.NANOS));
                    case "epoch_us:1" ->
                            isInterval(arguments.getFirst())
                                    ? duration(arguments.getFirst())
                                    : values.build(
                                            arguments.getFirst(), ScanType.of(SqlType.MICROS));
                    case "epoch_ms:1" ->
                            values.build(arguments.getFirst(), ScanType.of(SqlType.MILLIS));
                    case "date_diff:3", "datediff:3" -> crossings(arguments);
                    case "epoch:1" -> seconds(arguments.getFirst());
                    case "date_part:2" ->
                            part(arguments.getFirst().text().orElse(""), arguments.getLast());
                    case "__epoch_s:1" ->
                            Rounding.floor(micros(arguments.getFirst()), MICROS_PER_SECOND);
                    default -> null;
                });
    }

    /// A day, bucket or other part of a time, or a shifted time.
    ///
    /// @param type that of the expression
    /// @return empty if it has another form
    Optional<RowExpr> build(Expr expression, ScanType type) {
        if (expression.function().equals("__cut_nanos")) {
            return Optional.of(micros(expression));
        }
        if (expression.function().equals("__with_nanos")) {
            return withNanos(expression.argument(0), expression.argument(1));
        }
        return dayOrBucket(expression, type)
                .or(() ->
                        calendar.flatMap(calls -> calls.of(expression))
                                .map(own -> ScanType.of(own.type()).convert(own.number(), type)))
                .or(() -> shifted(expression, type));
    }

    Optional<CalendarCalls.Name> name(Expr call) {
        return calendar.flatMap(calls -> calls.name(call));
    }

    /// See [CalendarKeys#ofWholeDate].
    List<RowExpr> ofWholeDate(Expr call) {
        return keys().map(keys -> keys.ofWholeDate(call)).orElse(List.of());
    }

    /// See [CalendarKeys#of].
    List<RowExpr> deciding(Expr call) {
        return keys().map(keys -> keys.of(call)).orElse(List.of());
    }

    private Optional<CalendarKeys> keys() {
        return calendar.map(
                _ -> new CalendarKeys(relation, binder, values::sqlType, values::build));
    }

    /// The rules shift a time without its nanoseconds, and then give it these back.
    private Optional<RowExpr> withNanos(Expr sum, Expr time) {
        return shifted(sum, ScanType.of(SqlType.MICROS))
                .filter(_ -> sum.argument(0).isSameCall(Expr.call("__cut_nanos", time)))
                .map(_ ->
                        sign(sum)
                                .of(
                                        values.build(time, ScanType.of(SqlType.NANOS)),
                                        Operation.MULTIPLY.of(
                                                duration(sum.argument(1)),
                                                new RowExpr.WholeValue(1_000))));
    }

    private static Operation sign(Expr sum) {
        return sum.function().equals("+") ? Operation.ADD : Operation.SUBTRACT;
    }

    /// A time with an interval that has no months, a day with a number, or the days between two.
    private Optional<RowExpr> shifted(Expr call, ScanType type) {
        if (!call.function().matches("[-+]") || call.arguments().size() != 2) {
            return Optional.empty();
        }
        var operation = sign(call);
        var time = call.argument(0);
        var by = call.argument(1);
        if (time.is(Kind.CONSTANT) || time.isNull() || by.isNull()) {
            return Optional.empty();
        }
        if (values.sqlType(time).equals(SqlType.DATE) && !isInterval(by)) {
            var other = values.sqlType(by);
            return other.equals(SqlType.DATE) || other.isInteger()
                    ? Optional.of(
                            new RowExpr.Narrowed(
                                    operation.of(values.build(time), values.build(by)),
                                    -DAYS_MAX,
                                    DAYS_MAX))
                    : Optional.empty();
        }
        boolean isEven =
                type.sql().equals(SqlType.MICROS)
                        && !values.sqlType(time).hasNanos()
                        && isInterval(by)
                        && binder.value(Expr.call("__months", by)).equals(Optional.of("0"));
        return isEven
                ? Optional.of(operation.of(values.build(time, type), duration(by)))
                : Optional.empty();
    }

    /// Of the time index: its day in UTC, or its bucket of a fixed length.
    private Optional<RowExpr> dayOrBucket(Expr expression, ScanType type) {
        if (expression.is(Kind.CAST) && type.family() == ScanType.Family.DATE) {
            return timeIndex(expression.child())
                    .filter(_ -> !values.sqlType(expression.child()).hasNanos())
                    .map(time ->
                            Rounding.floor(
                                    values.build(time),
                                    SECONDS_PER_DAY * values.sqlType(time).unitsPerSecond()));
        }
        boolean isBucket =
                expression.function().matches("date_trunc|date_bin|time_bucket")
                        && expression.arguments().size() == 2
                        && values.sqlType(expression).equals(SqlType.MICROS);
        var spans =
                isBucket
                        ? new BucketFinder(relation, binder, values::sqlType).find(expression)
                        : Optional.<TimeSpans>empty();
        return spans.flatMap(_ -> timeIndex(expression.argument(1)))
                .map(time -> {
                    var start = start(time, spans.orElseThrow());
                    return values.sqlType(time).hasNanos()
                            ? Rounding.floor(start, 1_000)
                            : values.type(time).convert(start, type);
                });
    }

    /// The column within the conversions that bring it to microseconds.
    private Optional<Expr> timeIndex(Expr time) {
        if (time.is(Kind.CAST) && values.sqlType(time).equals(SqlType.MICROS)) {
            return timeIndex(time.child()).filter(_ -> !values.sqlType(time.child()).hasNanos());
        }
        var column = time.function().equals("__cut_nanos") ? time.argument(0) : time;
        return relation.stored(column)
                .filter(stored -> stored.semantic() == Column.Semantic.TIMESTAMP)
                .map(_ -> column);
    }

    /// The beginning of the time's bucket, after a cast.
    ///
    /// @param call has the length and the time
    RowExpr bucket(Expr call, ScanType type) {
        boolean isCut = call.argument(1).function().equals("__cut_nanos");
        var time = isCut ? call.argument(1).argument(0) : call.argument(1);
        var found = new BucketFinder(relation, binder, values::sqlType).find(call);
        unless(
                relation.stored(time).isPresent() && found.isPresent(),
                "the scan does not compute " + call.function());
        var start = start(time, found.orElseThrow());
        return isCut
                ? ScanType.of(SqlType.MICROS).convert(Rounding.floor(start, 1_000), type)
                : values.type(time).convert(start, type);
    }

    private RowExpr start(Expr time, TimeSpans spans) {
        var phase = new RowExpr.WholeValue(spans.phase());
        var count = values.build(time);
        var number =
                Rounding.floor(
                        spans.phase() == 0 ? count : Operation.SUBTRACT.of(count, phase),
                        spans.length());
        return Operation.ADD.of(
                Operation.MULTIPLY.of(number, new RowExpr.WholeValue(spans.length())), phase);
    }

    boolean isInterval(Expr expression) {
        return !expression.isNull() && values.sqlType(expression).equals(SqlType.INTERVAL);
    }

    /// The microseconds of an interval that is a constant, or the difference of two times. A month
    /// has 30 days, as it has where DuckDB compares intervals.
    RowExpr duration(Expr interval) {
        unless(isInterval(interval), "an interval is compared with something else");
        if (constants.isConstant(interval)) {
            return constants.value(Expr.call("epoch_us", Trees.copy(interval)), ScanType.BIGINT);
        }
        unless(
                isDifference(interval),
                "the scan computes no interval but the difference of two times");
        return Operation.SUBTRACT.of(micros(interval.argument(0)), micros(interval.argument(1)));
    }

    /// Whether it subtracts two times without a zone. The result has whole days and microseconds.
    boolean isDifference(Expr expression) {
        return expression.is(Kind.FUNCTION)
                && expression.function().equals("-")
                && expression.arguments().size() == 2
                && !relation.hasForeignName(expression)
                && expression.arguments().stream()
                        .map(values::sqlType)
                        .allMatch(
                                type -> type.isTimestamp() && !type.hasZone() && !type.hasNanos());
    }

    /// `date_diff` counts the ends of a unit between two times.
    private RowExpr crossings(List<Expr> arguments) {
        var micros =
                arguments
                        .getFirst()
                        .text()
                        .map(TableReference::lower)
                        .map(name -> UNITS.get(name.replaceFirst("s$", "")));
        unless(
                micros.isPresent()
                        && arguments.stream()
                                .skip(1)
                                .map(values::sqlType)
                                .noneMatch(type -> type.hasZone() || type.hasNanos()),
                "the scan computes date_diff only in days and below");
        return Operation.SUBTRACT.of(
                Rounding.floor(micros(arguments.get(2)), micros.orElseThrow()),
                Rounding.floor(micros(arguments.get(1)), micros.orElseThrow()));
    }

    private RowExpr part(String name, Expr value) {
        if (name.equals("epoch")) {
            return seconds(value);
        }
        unless(
                name.matches("year|month|day") && isDifference(value),
                "the scan does not compute date_part");
        return name.equals("day")
                ? Operation.DIVIDE.of(duration(value), new RowExpr.WholeValue(MICROS_PER_DAY))
                : Operation.MULTIPLY.of(duration(value), new RowExpr.WholeValue(0));
    }

    private RowExpr seconds(Expr time) {
        return Operation.DIVIDE.of(
                Operation.TO_REAL.of(isInterval(time) ? duration(time) : micros(time)),
                new RowExpr.RealValue(MICROS_PER_SECOND));
    }

    private RowExpr micros(Expr time) {
        boolean isCut = time.is(Kind.FUNCTION) && time.function().equals("__cut_nanos");
        var given = isCut ? time.argument(0) : time;
        unless(
                values.type(given).family() == ScanType.Family.TIME,
                "the scan has epochs only of times");
        return isCut
                ? Rounding.floor(values.build(given, ScanType.of(SqlType.NANOS)), 1_000)
                : values.build(given, ScanType.of(SqlType.MICROS));
    }
}
