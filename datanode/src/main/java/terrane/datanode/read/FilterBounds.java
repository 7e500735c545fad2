package terrane.datanode.read;

import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.scan.TimeRange;
import terrane.core.time.CalendarCursor;
import terrane.core.time.CalendarField;
import terrane.core.time.CalendarSpans;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.DoubleBinaryOperator;
import java.util.function.LongBinaryOperator;
import java.util.stream.DoubleStream;
import java.util.stream.LongStream;

/// Finds what a filter may be for the rows of some times. Bounds are known only of what is computed
/// from the time and constants, and so is never null.
///
/// @param time the time index
record FilterBounds(RowExpr time, TimeRange times) {
    private static final Wholes FALSE = new Wholes(0, 0);
    private static final Wholes TRUE = new Wholes(1, 1);

    /// A condition that may also be null.
    private static final Wholes OPEN = new Wholes(0, 1);

    /// No zone is further from UTC.
    private static final long OFFSET_SECONDS_MAX = 86_400;

    private record Wholes(long least, long most) {}

    private record Reals(double least, double most) {}

    /// @return empty unless the filter is true for all rows of these times, or false for all
    Optional<Boolean> decide(RowExpr filter) {
        var truth = condition(filter);
        return truth.equals(OPEN) ? Optional.empty() : Optional.of(truth.equals(TRUE));
    }

    private Wholes condition(RowExpr condition) {
        if (!(condition instanceof RowExpr.Call(var operation, var operands))) {
            return OPEN;
        }
        var first = operands.getFirst();
        var last = operands.getLast();
        return switch (operation) {
            case NOT -> not(condition(first));
            case AND -> and(condition(first), condition(last));
            case OR -> not(and(not(condition(first)), not(condition(last))));
            case LESS -> less(first, last);
            case EQUAL -> and(not(less(first, last)), not(less(last, first)));
            default -> OPEN;
        };
    }

    private static Wholes not(Wholes truth) {
        return new Wholes(1 - truth.most(), 1 - truth.least());
    }

    private static Wholes and(Wholes one, Wholes other) {
        return new Wholes(one.least() & other.least(), one.most() & other.most());
    }

    private Wholes less(RowExpr left, RowExpr right) {
        return wholes(left)
                .flatMap(a ->
                        wholes(right).map(b -> truth(a.most() < b.least(), a.least() >= b.most())))
                .or(() ->
                        reals(left)
                                .flatMap(a ->
                                        reals(right)
                                                .map(b ->
                                                        truth(
                                                                a.most() < b.least(),
                                                                a.least() >= b.most()))))
                .orElse(OPEN);
    }

    private static Wholes truth(boolean isAlways, boolean isNever) {
        return isAlways ? TRUE : isNever ? FALSE : OPEN;
    }

    private Optional<Wholes> wholes(RowExpr value) {
        try {
            return switch (value) {
                case RowExpr.Stored _ when value.equals(time) ->
                        Optional.of(new Wholes(times.from(), times.to()));
                case RowExpr.WholeValue(long whole) -> Optional.of(new Wholes(whole, whole));
                case RowExpr.Narrowed(var inner, long least, long most) ->
                        wholes(inner).filter(all -> all.least() >= least && all.most() <= most);
                case RowExpr.Calendar calendar ->
                        wholes(calendar.time()).flatMap(all -> read(calendar, all));
                case RowExpr.Call(var operation, var operands) -> wholes(operation, operands);
                case RowExpr.Stored _,
                        RowExpr.RealValue _,
                        RowExpr.NullValue _,
                        RowExpr.MathCall _,
                        RowExpr.Draw _,
                        RowExpr.Lookup _,
                        RowExpr.Period _,
                        RowExpr.TextTest _,
                        RowExpr.TextLength _,
                        RowExpr.Label _,
                        RowExpr.LabelTest _,
                        RowExpr.Given _ ->
                        Optional.empty();
            };
        } catch (ArithmeticException e) {
            return Optional.empty(); // the scan says whether a row overflows
        }
    }

    private Optional<Wholes> wholes(Operation operation, List<RowExpr> operands) {
        if (operation == Operation.IF) {
            var truth = condition(operands.getFirst());
            return truth.equals(OPEN)
                    ? Optional.empty()
                    : wholes(operands.get(truth.equals(TRUE) ? 1 : 2));
        }
        LongBinaryOperator apply =
                switch (operation) {
                    case ADD -> Math::addExact;
                    case SUBTRACT -> Math::subtractExact;
                    case MULTIPLY -> Math::multiplyExact;
                    case DIVIDE -> Math::divideExact;
                    default -> null;
                };
        if (apply == null) {
            return Optional.empty();
        }
        return wholes(operands.getLast())
                .filter(b -> operation != Operation.DIVIDE || b.least() > 0)
                .flatMap(b -> wholes(operands.getFirst()).map(a -> corners(apply, a, b)));
    }

    private static Wholes corners(LongBinaryOperator apply, Wholes a, Wholes b) {
        var all =
                LongStream.of(
                                apply.applyAsLong(a.least(), b.least()),
                                apply.applyAsLong(a.least(), b.most()),
                                apply.applyAsLong(a.most(), b.least()),
                                apply.applyAsLong(a.most(), b.most()))
                        .summaryStatistics();
        return new Wholes(all.getMin(), all.getMax());
    }

    private static Optional<Wholes> read(RowExpr.Calendar calendar, Wholes times) {
        var field = calendar.field();
        long perSecond = calendar.unitsPerSecond();
        var zone = calendar.zone().resolve();
        var cursor = new CalendarCursor(field, perSecond, zone);
        if (!cursor.moveTo(times.least())) {
            return Optional.empty();
        }
        if (cursor.covers(times.most())) {
            return Optional.of(new Wholes(cursor.value(), cursor.value()));
        }
        if (field == CalendarField.OFFSET) {
            return Optional.of(new Wholes(-OFFSET_SECONDS_MAX, OFFSET_SECONDS_MAX));
        }
        // A day may step back where the offset changes.
        var change =
                zone.getRules()
                        .nextTransition(
                                Instant.ofEpochSecond(Math.floorDiv(times.least(), perSecond)));
        boolean isEven =
                change == null || change.toEpochSecond() > Math.floorDiv(times.most(), perSecond);
        long slack = isEven ? 0 : Math.multiplyExact(2 * OFFSET_SECONDS_MAX, perSecond);
        if (!(CalendarSpans.hasSpans(field) || field == CalendarField.YEAR)
                || !cursor.moveTo(Math.subtractExact(times.least(), slack))) {
            return Optional.empty();
        }
        long least = cursor.value();
        return cursor.moveTo(Math.addExact(times.most(), slack))
                ? Optional.of(new Wholes(least, cursor.value()))
                : Optional.empty();
    }

    /// Rounding keeps the order, so the extremes lie at the corners.
    private Optional<Reals> reals(RowExpr value) {
        if (value instanceof RowExpr.RealValue(double real)) {
            return finite(DoubleStream.of(real));
        }
        if (!(value instanceof RowExpr.Call(var operation, var operands))) {
            return Optional.empty();
        }
        if (operation == Operation.TO_REAL) {
            return wholes(operands.getFirst())
                    .map(all -> new Reals((double) all.least(), (double) all.most()));
        }
        DoubleBinaryOperator apply =
                switch (operation) {
                    case ADD -> Double::sum;
                    case SUBTRACT -> (a, b) -> a - b;
                    case MULTIPLY -> (a, b) -> a * b;
                    case DIVIDE -> (a, b) -> a / b;
                    case FLOOR -> (a, _) -> Math.floor(a);
                    default -> null;
                };
        if (apply == null) {
            return Optional.empty();
        }
        return reals(operands.getLast())
                .filter(b -> operation != Operation.DIVIDE || b.least() > 0)
                .flatMap(b ->
                        (operands.size() == 1 ? Optional.of(b) : reals(operands.getFirst()))
                                .flatMap(a -> corners(apply, a, b)));
    }

    private static Optional<Reals> corners(DoubleBinaryOperator apply, Reals a, Reals b) {
        return finite(
                DoubleStream.of(
                        apply.applyAsDouble(a.least(), b.least()),
                        apply.applyAsDouble(a.least(), b.most()),
                        apply.applyAsDouble(a.most(), b.least()),
                        apply.applyAsDouble(a.most(), b.most())));
    }

    private static Optional<Reals> finite(DoubleStream values) {
        var all = values.summaryStatistics();
        return Optional.of(new Reals(all.getMin(), all.getMax()))
                .filter(_ -> Double.isFinite(all.getMin()) && Double.isFinite(all.getMax()));
    }
}
