package terrane.query.sql.band;

import terrane.query.sql.analyze.Binder;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;

import java.util.Optional;

/// A column, or one to which a constant interval without months is added. Its caller must know that
/// the column has times.
///
/// @param roundsNanos whether it is exact only for a column without nanoseconds
public record ExactShift(Expr column, long micros, boolean roundsNanos) {
    /// A double holds each microsecond of so many seconds, which are three years.
    private static final double SECONDS_MAX = 1e8;

    public static Optional<ExactShift> of(Expr value, Binder binder) {
        if (Trees.isName(value)) {
            return Optional.of(new ExactShift(value, 0, false));
        }
        if (!isCall(value, "__with_nanos", 2)) {
            return sum(value, binder).filter(shift -> Trees.isName(shift.column));
        }
        // The rules add to a time in nanoseconds so.
        var column = value.argument(1);
        return sum(value.argument(0), binder)
                .filter(shift ->
                        Trees.isName(column)
                                && isCall(shift.column, "__cut_nanos", 1)
                                && shift.column.argument(0).path().equals(column.path()))
                .map(shift -> new ExactShift(column, shift.micros, false));
    }

    private static boolean isCall(Expr value, String function, int argumentCount) {
        return value.function().equals(function)
                && value.arguments().size() == argumentCount
                && !value.hasNamedArgument();
    }

    /// Has its first operand in the place of the column.
    private static Optional<ExactShift> sum(Expr value, Binder binder) {
        int sign = isCall(value, "+", 2) ? 1 : isCall(value, "-", 2) ? -1 : 0;
        return Optional.of(value)
                .filter(_ -> sign != 0 && binder.isConstant(value.argument(1)))
                .flatMap(_ -> new LinearReader(binder).read(value.argument(1)))
                .filter(step -> step.unit() == LinearValue.Unit.INTERVAL)
                .filter(step -> Math.abs(step.most()) <= SECONDS_MAX)
                .map(step ->
                        new ExactShift(
                                value.argument(0), sign * Math.round(step.most() * 1e6), true));
    }
}
