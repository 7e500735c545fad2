package terrane.query.plan;

import terrane.core.table.ColumnType;

import java.util.OptionalLong;

/// How to read a number that stands for a time of a joined relation. An infinite time has none.
///
/// @param unitsPerSecond of the number
/// @param addedSeconds make it a time of the table
public record TimeValue(long unitsPerSecond, long addedSeconds) {
    /// The last time of a type that is not later. Beyond its times, the nearest of them.
    ///
    /// @param otherwise stands for no number
    public long floor(OptionalLong number, ColumnType type, long otherwise) {
        return number.isEmpty() ? otherwise : converted(number.getAsLong(), type, false);
    }

    /// As [#floor], the first time that is not earlier.
    public long ceil(OptionalLong number, ColumnType type, long otherwise) {
        return number.isEmpty() ? otherwise : converted(number.getAsLong(), type, true);
    }

    private long converted(long number, ColumnType type, boolean isUp) {
        long units = type.unitsPerSecond();
        long seconds = Math.floorDiv(number, unitsPerSecond) + addedSeconds;
        long rest = Math.floorMod(number, unitsPerSecond) * units;
        long fraction = isUp ? Math.ceilDiv(rest, unitsPerSecond) : rest / unitsPerSecond;
        // Before 1970, the whole seconds of the earliest time are earlier than it.
        long carry = seconds < 0 ? 1 : 0;
        try {
            return Math.addExact(
                    Math.multiplyExact(seconds + carry, units), fraction - carry * units);
        } catch (ArithmeticException e) {
            return seconds < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
        }
    }
}
