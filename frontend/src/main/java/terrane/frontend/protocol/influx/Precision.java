package terrane.frontend.protocol.influx;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

/// The unit of the timestamps of one request.
public enum Precision {
    NANOSECONDS(1L),
    MICROSECONDS(1_000L),
    MILLISECONDS(1_000_000L),
    SECONDS(1_000_000_000L),
    MINUTES(60_000_000_000L),
    HOURS(3_600_000_000_000L),

    /// InfluxDB 3's default: the largest unit up to seconds that puts a timestamp before June 2128.
    AUTO(0);

    private static final long AUTO_SECONDS_MAX = 5_000_000_000L;

    private final long nanos;

    Precision(long nanos) {
        this.nanos = nanos;
    }

    /// How many nanoseconds one unit of this timestamp has.
    public long nanos(long timestamp) {
        if (this != AUTO) {
            return nanos;
        }
        long unit = SECONDS.nanos;
        for (long rest = timestamp / AUTO_SECONDS_MAX; rest != 0 && unit > 1; rest /= 1_000) {
            unit /= 1_000;
        }
        return unit;
    }

    /// Reads the parameter `precision` of any version of the API; empty means nanoseconds.
    ///
    /// @throws TerraneException.Rejected for anything else
    public static Precision parse(String text) {
        return switch (text) {
            case "", "ns", "n", "nanosecond" -> NANOSECONDS;
            case "us", "u", "µ", "µs", "microsecond" -> MICROSECONDS;
            case "ms", "millisecond" -> MILLISECONDS;
            case "s", "second" -> SECONDS;
            case "m" -> MINUTES;
            case "h" -> HOURS;
            case "auto" -> AUTO;
            default ->
                    throw TerraneException.rejected(
                            ErrorCode.INVALID_ARGUMENT,
                            "unknown precision %s (one of ns, us, ms, s, m, h, auto; example:"
                                    + " precision=ms)",
                            TerraneException.quoted(text));
        };
    }
}
