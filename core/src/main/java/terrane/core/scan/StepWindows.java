package terrane.core.scan;

/// The times whose samples a query evaluates, in milliseconds: a window for each of its steps.
///
/// @param firstEnd the last time of the first window
/// @param interval from one window to the next; positive
/// @param length of each window
/// @param needsOnlyLast whether a window's other samples have no effect if its last one has a value
public record StepWindows(
        long firstEnd, long interval, int count, long length, boolean needsOnlyLast) {
    /// The first step whose window does not end before a time; [#count] if there is none.
    public int stepOf(long millis) {
        return Math.clamp(Math.ceilDiv(millis - firstEnd, interval), 0, count);
    }

    /// Whether some step needs the sample of a time.
    ///
    /// @param nextMillis of a later sample that has a value; or the greatest time
    public boolean needs(long millis, long nextMillis) {
        int step = stepOf(millis);
        return step < count
                && millis > end(step) - length
                && !(needsOnlyLast && nextMillis <= end(step));
    }

    public long end(int step) {
        return firstEnd + step * interval;
    }
}
