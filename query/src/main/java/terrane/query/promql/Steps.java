package terrane.query.promql;

/// The times at which an expression is evaluated.
///
/// @param interval 0 if all are the same time
public record Steps(long start, long interval, int count) {
    /// Prometheus' limit for a range query.
    private static final int COUNT_MAX = 11_001;

    public static Steps instant(long time) {
        return new Steps(time, 0, 1);
    }

    /// @throws TerraneException.Rejected if there are none or too many
    public static Steps of(long start, long end, long interval) {
        if (end < start) {
            throw PromValues.invalid("end timestamp must not be before start time");
        }
        if (interval <= 0) {
            throw PromValues.invalid(
                    "zero or negative query resolution step widths are not accepted. Try a positive"
                            + " integer");
        }
        if ((end - start) / interval >= COUNT_MAX) {
            throw PromValues.invalid(
                    "exceeded maximum resolution of 11,000 points per timeseries. Try decreasing"
                            + " the query resolution (?step=XX)");
        }
        return new Steps(start, interval, (int) ((end - start) / interval + 1));
    }

    public long time(int step) {
        return start + step * interval;
    }

    public long end() {
        return time(count - 1);
    }

    public long[] times() {
        long[] times = new long[count];
        for (int step = 0; step < count; step++) {
            times[step] = time(step);
        }
        return times;
    }
}
