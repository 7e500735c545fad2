package terrane.query.execute.rest;

import terrane.core.table.ColumnType;
import terrane.query.execute.rest.Term.Operation;

import java.time.LocalDate;
import java.util.List;
import java.util.function.DoubleBinaryOperator;
import java.util.function.LongBinaryOperator;

/// Applies an [Operation] to whole columns.
final class Operations {
    /// Up to here a double has every integer.
    private static final long EXACT_MAX = 1L << 53;

    private static final int LONG_DIGITS = 18;
    private static final long DAY_SECONDS = 86_400;
    private static final long DAY_MICROS = DAY_SECONDS * 1_000_000;

    /// Beyond it, in any unit, DuckDB has infinite times, or fails.
    private static final long TIME_MAX = 9_000_000_000_000_000_000L;

    private Operations() {}

    /// @throws ArithmeticException unless all values are ordinary ones
    static CellColumn apply(Operation operation, List<CellColumn> operands, ColumnType type) {
        var a = operands.getFirst();
        var b = operands.getLast();
        return switch (operation) {
            case CAST -> a;
            case CONVERT -> convert(a, type);
            case ADD -> numbers(a, b, type, Math::addExact, Double::sum);
            case SUBTRACT -> numbers(a, b, type, Math::subtractExact, (x, y) -> x - y);
            case MULTIPLY -> numbers(a, b, type, Math::multiplyExact, (x, y) -> x * y);
            case DIVIDE -> numbers(a, b, type, Math::divideExact, (x, y) -> x / y);
            case REMAINDER -> remainder(a, b, type);
            case NEGATE -> numbers(a, a, type, (x, _) -> Math.negateExact(x), (x, _) -> -x);
            case ABS -> numbers(a, a, type, (x, _) -> Math.absExact(x), (x, _) -> Math.abs(x));
            case FLOOR -> reals(a, a, (x, _) -> Math.floor(x));
            case CEIL -> reals(a, a, (x, _) -> Math.ceil(x));
            case SQRT -> reals(a, a, (x, _) -> Math.sqrt(x));
            case ROUND -> reals(a, b, (x, factor) -> roundAway(x * factor) / factor);
            case SPAN -> span(a, operands.get(1), b, type);
            case MONTHS -> words(a, b, type, (x, months) -> firstOfMonths(time(x), (int) months));
            case EPOCH -> words(a, a, type, (x, _) -> bits(exact(x) / 1e6));
            case RETYPE -> words(a, a, type, (x, _) -> time(x));
            case LABEL -> LabelCells.extract(a, b);
            case EQUAL, LESS, SAME -> compare(a, b, operation);
            case NOT -> words(a, a, type, (x, _) -> 1 - x);
            case AND -> connect(a, b, 0);
            case OR -> connect(a, b, 1);
            case IS_NULL -> compare(a, new CellColumn(a.type, a.count()), Operation.SAME);
            case COALESCE -> choose(a.isSet, a, b);
            case IF -> choose(truths(a), operands.get(1), b);
        };
    }

    private static CellColumn words(
            CellColumn a, CellColumn b, ColumnType type, LongBinaryOperator function) {
        var result = new CellColumn(type, a.count());
        long greatest = greatest(type);
        long least = type.kind() == ColumnType.Kind.DECIMAL ? -greatest : -greatest - 1;
        for (int row = 0; row < a.count(); row++) {
            if (a.isSet[row] && b.isSet[row]) {
                long word = function.applyAsLong(a.words[row], b.words[row]);
                check(word >= least && word <= greatest);
                result.set(row, word);
            }
        }
        return result;
    }

    private static long greatest(ColumnType type) {
        return switch (type.kind()) {
            case INT8 -> Byte.MAX_VALUE;
            case INT16 -> Short.MAX_VALUE;
            case INT32, DATE -> Integer.MAX_VALUE;
            case DECIMAL ->
                    type.precision() > LONG_DIGITS ? Long.MAX_VALUE : power(type.precision()) - 1;
            default -> Long.MAX_VALUE;
        };
    }

    private static long power(int digits) {
        return Math.powExact(10L, digits);
    }

    private static CellColumn reals(CellColumn a, CellColumn b, DoubleBinaryOperator function) {
        var result = new CellColumn(ColumnType.FLOAT64, a.count());
        for (int row = 0; row < a.count(); row++) {
            if (a.isSet[row] && b.isSet[row]) {
                result.set(row, bits(function.applyAsDouble(a.real(row), b.real(row))));
            }
        }
        return result;
    }

    private static CellColumn numbers(
            CellColumn a,
            CellColumn b,
            ColumnType type,
            LongBinaryOperator whole,
            DoubleBinaryOperator real) {
        return type.kind() == ColumnType.Kind.FLOAT64
                ? reals(a, b, real)
                : words(a, b, type, whole);
    }

    private static CellColumn remainder(CellColumn a, CellColumn b, ColumnType type) {
        return words(
                a,
                b,
                type,
                (x, y) -> {
                    check(y != -1); // DuckDB fails for the least value of each type
                    return x % y;
                });
    }

    private static CellColumn convert(CellColumn a, ColumnType to) {
        var from = a.type;
        if (from.physical() == ColumnType.Physical.DOUBLE) {
            boolean isNarrow = to.kind() == ColumnType.Kind.FLOAT32;
            return words(
                    a, a, to, (x, _) -> isNarrow ? bits((float) Double.longBitsToDouble(x)) : x);
        }
        if (to.kind() == ColumnType.Kind.FLOAT64) {
            double unit = (double) power(from.scale());
            return words(a, a, to, (x, _) -> bits(exact(x) / unit));
        }
        if (!from.isTimestamp()) {
            long factor = power(to.scale() - from.scale());
            return words(a, a, to, (x, _) -> Math.multiplyExact(x, factor));
        }
        long units = from.unitsPerSecond();
        if (to.kind() == ColumnType.Kind.DATE) {
            return words(a, a, to, (x, _) -> Math.floorDiv(time(x), units * DAY_SECONDS));
        }
        if (to.unitsPerSecond() < units) {
            long length = units / to.unitsPerSecond();
            return words(a, a, to, (x, _) -> divideWithoutRest(time(x), length));
        }
        long factor = to.unitsPerSecond() / units;
        return words(a, a, to, (x, _) -> time(Math.multiplyExact(x, factor)));
    }

    private static long divideWithoutRest(long value, long divisor) {
        check(value % divisor == 0);
        return value / divisor;
    }

    private static CellColumn span(
            CellColumn times, CellColumn lengths, CellColumn phases, ColumnType type) {
        var shifted = words(times, phases, type, (x, phase) -> Math.subtractExact(time(x), phase));
        var behind = words(shifted, lengths, type, Math::floorMod);
        return words(times, behind, type, (x, rest) -> time(Math.subtractExact(x, rest)));
    }

    private static long firstOfMonths(long micros, int months) {
        var day = LocalDate.ofEpochDay(Math.floorDiv(micros, DAY_MICROS));
        int month = day.getMonthValue() - (day.getMonthValue() - 1) % months;
        return LocalDate.of(day.getYear(), month, 1).toEpochDay() * DAY_MICROS;
    }

    /// Halves go away from zero, as in C.
    private static double roundAway(double value) {
        double whole = Math.floor(Math.abs(value));
        return Math.copySign(Math.abs(value) - whole >= 0.5 ? whole + 1 : whole, value);
    }

    private static CellColumn compare(CellColumn a, CellColumn b, Operation operation) {
        var result = new CellColumn(ColumnType.BOOLEAN, a.count());
        for (int row = 0; row < a.count(); row++) {
            if (operation == Operation.SAME) {
                result.set(row, a.isSame(row, b, row) ? 1 : 0);
            } else if (a.isSet[row] && b.isSet[row]) {
                int order = a.compare(row, b, row);
                result.set(row, (operation == Operation.LESS ? order < 0 : order == 0) ? 1 : 0);
            }
        }
        return result;
    }

    /// @param deciding the value of truth that makes the other operand irrelevant
    private static CellColumn connect(CellColumn a, CellColumn b, long deciding) {
        var result = new CellColumn(ColumnType.BOOLEAN, a.count());
        for (int row = 0; row < a.count(); row++) {
            if ((a.isSet[row] && a.words[row] == deciding)
                    || (b.isSet[row] && b.words[row] == deciding)) {
                result.set(row, deciding);
            } else if (a.isSet[row] && b.isSet[row]) {
                result.set(row, 1 - deciding);
            }
        }
        return result;
    }

    private static boolean[] truths(CellColumn conditions) {
        var truths = new boolean[conditions.count()];
        for (int row = 0; row < truths.length; row++) {
            truths[row] = conditions.isTrue(row);
        }
        return truths;
    }

    private static CellColumn choose(boolean[] isFirst, CellColumn first, CellColumn second) {
        var result = new CellColumn(first.type, isFirst.length);
        for (int row = 0; row < isFirst.length; row++) {
            result.set(row, isFirst[row] ? first : second, row);
        }
        return result;
    }

    static long bits(double value) {
        check(Double.isFinite(value));
        return Double.doubleToRawLongBits(value);
    }

    private static double exact(long value) {
        check(value >= -EXACT_MAX && value <= EXACT_MAX);
        return (double) value;
    }

    private static long time(long value) {
        check(value >= -TIME_MAX && value <= TIME_MAX);
        return value;
    }

    static void check(boolean isOrdinary) {
        if (!isOrdinary) {
            throw new ArithmeticException("a value is no ordinary one");
        }
    }
}
