package terrane.engine.page;

import terrane.core.table.ColumnType;

/// Converts between the unit of a time index and milliseconds.
///
/// @param factor units in a millisecond: 1, 1,000 or 1,000,000; 0 for seconds
public record MilliScale(long factor) {
    public static MilliScale of(ColumnType time) {
        return new MilliScale(time.unitsPerSecond() / 1_000);
    }

    public long millis(long time) {
        if (factor <= 1) {
            return factor == 1 ? time : time * 1_000;
        }
        // The compiler makes a multiplication of a division by a constant.
        return factor == 1_000 ? Math.floorDiv(time, 1_000L) : Math.floorDiv(time, 1_000_000L);
    }

    /// Converts the first times of an array where they stand.
    public void toMillis(long[] times, int count) {
        for (int i = 0; factor != 1 && i < count; i++) {
            times[i] = millis(times[i]);
        }
    }

    /// The first time that is not before a millisecond, or an earlier one if the unit has none.
    public long units(long millis) {
        if (factor <= 1) {
            return factor == 1 ? millis : Math.ceilDiv(millis, 1_000);
        }
        long most = Long.MAX_VALUE / factor;
        return millis < -most ? Long.MIN_VALUE : Math.min(millis, most) * factor;
    }
}
