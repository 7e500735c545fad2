package terrane.query.value;

import org.apache.arrow.vector.BaseIntVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.UInt8Vector;

import terrane.core.table.ColumnType;
import terrane.query.result.ArrowCells;

import java.util.Optional;
import java.util.function.IntToDoubleFunction;
import java.util.function.IntToLongFunction;

/// Reads the numbers, truth values and times of a vector as values of a column, with the results of
/// [TypeCoercion] but without its texts. The readers take rows that are not null, and throw
/// [ArithmeticException] for a value of which only that class can decide.
final class ArrowNumbers {
    /// Up to this, every integer is a float, and is printed with all its digits.
    private static final double EXACT_MAX = 1 << 24;

    /// About 1,900 years. The texts of times within them have four digits for the year.
    private static final long DAYS_MAX = 700_000;

    private ArrowNumbers() {}

    /// For a column of physical type LONG.
    static Optional<IntToLongFunction> longs(FieldVector vector, ColumnType type) {
        if (type.isInteger()) {
            long least = TypeCoercion.minValue(type).longValue();
            long most =
                    type == ColumnType.UINT64
                            ? Long.MAX_VALUE
                            : TypeCoercion.maxValue(type).longValue();
            return integers(vector)
                    .or(() -> reals(vector).map(ArrowNumbers::whole))
                    .map(values -> row -> within(values.applyAsLong(row), least, most));
        }
        return switch (vector) {
            case BitVector bits when type == ColumnType.BOOLEAN -> Optional.of(bits::get);
            case DateDayVector days when type == ColumnType.DATE ->
                    Optional.of(row -> within(days.get(row), -DAYS_MAX, DAYS_MAX));
            case TimeStampVector times when type.isTimestamp() -> Optional.of(times(times, type));
            default -> integers(vector).filter(_ -> type.isTimestamp());
        };
    }

    /// For a column of physical type DOUBLE.
    static Optional<IntToDoubleFunction> doubles(FieldVector vector, ColumnType type) {
        var exact =
                reals(vector)
                        .or(() ->
                                integers(vector)
                                        .<IntToDoubleFunction>map(
                                                values -> row -> (double) values.applyAsLong(row)));
        return type == ColumnType.FLOAT64
                ? exact
                : exact.map(values -> row -> single(values.applyAsDouble(row)));
    }

    private static Optional<IntToLongFunction> integers(FieldVector vector) {
        return switch (vector) {
            case UInt8Vector large -> Optional.of(row -> within(large.get(row), 0, Long.MAX_VALUE));
            case BaseIntVector small -> Optional.of(small::getValueAsLong);
            case DecimalVector sums when sums.getScale() == 0 ->
                    Optional.of(row -> sums.getObject(row).longValueExact());
            default -> Optional.empty();
        };
    }

    private static Optional<IntToDoubleFunction> reals(FieldVector vector) {
        return switch (vector) {
            case Float4Vector floats -> Optional.of(floats::get);
            case Float8Vector doubles -> Optional.of(doubles::get);
            default -> Optional.empty();
        };
    }

    private static IntToLongFunction whole(IntToDoubleFunction values) {
        return row -> {
            double value = values.applyAsDouble(row);
            check(Math.rint(value) == value && Math.abs(value) <= EXACT_MAX);
            return (long) value;
        };
    }

    private static IntToLongFunction times(TimeStampVector times, ColumnType type) {
        long given = ArrowCells.unitsPerSecond(times);
        long wanted = type.unitsPerSecond();
        long limit = (long) (DAYS_MAX * 86_400.0 * (double) given);
        return row -> {
            long time = within(times.get(row), -limit, limit);
            return given > wanted
                    ? Math.floorDiv(time, given / wanted)
                    : Math.multiplyExact(time, wanted / given);
        };
    }

    private static float single(double value) {
        check(Float.isFinite((float) value) || !Double.isFinite(value));
        return (float) value;
    }

    private static long within(long value, long least, long most) {
        check(value >= least && value <= most);
        return value;
    }

    private static void check(boolean isPlain) {
        if (!isPlain) {
            throw new ArithmeticException("a value may not fit its column");
        }
    }
}
