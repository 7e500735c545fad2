package terrane.engine.compaction;

import terrane.core.table.ColumnType;

import java.time.Duration;

/// A time window of 2 h, or of 2, 4, 8, … times as much for files that do not fit into a smaller
/// one. Windows of one width do not overlap.
///
/// @param number windows of one width are numbered; 0 begins in 1970
/// @param doublings how often the width of 2 h was doubled
public record TimeWindow(long number, int doublings) {
    /// Wider windows mean fewer files, but late rows and each merge rewrite more.
    private static final Duration WIDTH = Duration.ofHours(2);

    /// The smallest window that contains both times. Files of one wider window overlap: each has
    /// rows on both sides of its middle.
    ///
    /// @param type of the time index
    public static TimeWindow of(long minTime, long maxTime, ColumnType type) {
        long first = number(minTime, type);
        long last = number(maxTime, type);
        int doublings = Long.SIZE - Long.numberOfLeadingZeros(first ^ last);
        // Only before and after 1970 there is no common window. All such files are in one.
        return doublings == Long.SIZE
                ? new TimeWindow(0, doublings)
                : new TimeWindow(first >> doublings, doublings);
    }

    /// The number of the 2 h window that contains a time.
    public static long number(long time, ColumnType type) {
        return Math.floorDiv(time, WIDTH.toSeconds() * type.unitsPerSecond());
    }

    static Duration width(int doublings) {
        return WIDTH.multipliedBy(1L << doublings);
    }

    /// The first time of a 2 h window.
    public static long start(long number, ColumnType type) {
        return number * WIDTH.toSeconds() * type.unitsPerSecond();
    }

    /// The window of twice the width that contains this one.
    TimeWindow parent() {
        return new TimeWindow(number >> 1, doublings + 1);
    }

    boolean contains(TimeWindow other) {
        return other.doublings <= doublings
                && other.number >> (doublings - other.doublings) == number;
    }

    /// Whether the whole window lies before this time.
    boolean isBefore(long time, ColumnType type) {
        return doublings < Long.SIZE && number(time, type) >> doublings > number;
    }
}
