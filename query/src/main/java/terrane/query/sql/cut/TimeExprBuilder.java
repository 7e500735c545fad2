package terrane.query.sql.cut;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.cut.time.BucketFinder;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The part of a [RowExprBuilder] for the numbers of times, and for their differences.
final class TimeExprBuilder {
    private static final int MICROS_PER_SECOND = 1_000_000;
    private static final long MICROS_PER_DAY = 86_400L * MICROS_PER_SECOND;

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
                    3_600_000_000L);

    private final RowExprBuilder values;
    private final FlatRelation relation;
    private final ScanConstants constants;

    TimeExprBuilder(RowExprBuilder values, FlatRelation relation, ScanConstants constants) {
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

    /// The beginning of the time's bucket, after a cast.
    ///
    /// @param call has the length and the time
    RowExpr bucket(Expr call, ScanType type, Binder binder) {
        var time = call.argument(1);
        var found = new BucketFinder(relation, binder, values::sqlType).find(call);
        unless(
                relation.stored(time).isPresent() && found.isPresent(),
                "the scan does not compute " + call.function());
        var length = found.orElseThrow().length();
        var phase = new RowExpr.WholeValue(found.orElseThrow().phase());
        var number = Rounding.floor(Operation.SUBTRACT.of(values.build(time), phase), length);
        var start =
                Operation.ADD.of(
                        Operation.MULTIPLY.of(number, new RowExpr.WholeValue(length)), phase);
        return values.type(time).convert(start, type);
    }

    boolean isInterval(Expr expression) {
        return !Trees.isNull(expression) && values.sqlType(expression).equals(SqlType.INTERVAL);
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
                "the scan computes date_diff only in hours and below");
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
