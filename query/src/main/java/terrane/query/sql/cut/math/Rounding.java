package terrane.query.sql.cut.math;

import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.scan.RowExpr.RealValue;
import terrane.core.scan.RowExpr.WholeValue;

/// Makes DuckDB's kinds of rounding of the operations that the scan has.
public final class Rounding {
    /// Up to so many, a power of ten is exact as a double.
    public static final int DIGITS_MAX = 15;

    private static final RowExpr ZERO = new WholeValue(0);
    private static final RowExpr ONE = new WholeValue(1);

    private Rounding() {}

    /// The quotient, rounded down.
    public static RowExpr floor(RowExpr whole, long divisor) {
        var below = Operation.SUBTRACT.of(truncate(Operation.ADD.of(whole, ONE), divisor), ONE);
        return Operation.IF.of(Operation.LESS.of(whole, ZERO), below, truncate(whole, divisor));
    }

    /// The quotient, rounded up.
    public static RowExpr ceil(RowExpr whole, long divisor) {
        var above = Operation.ADD.of(truncate(Operation.SUBTRACT.of(whole, ONE), divisor), ONE);
        return Operation.IF.of(Operation.LESS.of(ZERO, whole), above, truncate(whole, divisor));
    }

    /// The quotient, rounded towards zero.
    public static RowExpr truncate(RowExpr whole, long divisor) {
        return Operation.DIVIDE.of(whole, new WholeValue(divisor));
    }

    /// The quotient, with halves rounded away from zero.
    public static RowExpr nearest(RowExpr whole, long divisor) {
        var half =
                Operation.IF.of(
                        Operation.LESS.of(whole, ZERO),
                        new WholeValue(-divisor / 2),
                        new WholeValue(divisor / 2));
        return truncate(Operation.ADD.of(whole, half), divisor);
    }

    /// A double without its fraction.
    public static RowExpr truncate(RowExpr real) {
        return Operation.IF.of(
                Operation.LESS.of(real, new RealValue(0)),
                Operation.CEIL.of(real),
                Operation.FLOOR.of(real));
    }

    /// A double with so many digits behind the point. One that is too large for them stays.
    public static RowExpr toDigits(RowExpr real, int digits) {
        var power = new RealValue((double) Math.powExact(10L, digits));
        var scaled = Operation.MULTIPLY.of(real, power);
        var isFinite =
                Operation.LESS.of(
                        Operation.ABS.of(scaled), new RealValue(Double.POSITIVE_INFINITY));
        return Operation.IF.of(
                isFinite, Operation.DIVIDE.of(Operation.ROUND.of(scaled), power), real);
    }
}
