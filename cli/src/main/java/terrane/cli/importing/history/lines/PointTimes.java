package terrane.cli.importing.history.lines;

import terrane.frontend.protocol.influx.Precision;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Turns the times of a file into nanoseconds, and refuses those whose unit is plainly wrong.
///
/// @param defaultNanos for lines without a time
record PointTimes(Precision precision, OptionalLong defaultNanos, boolean allows1970) {
    /// Today's time, read in the next smaller unit, lies within the first year. Only hours that are
    /// read as minutes come close to its end.
    static final long YEAR_NANOS = Duration.ofDays(365).toNanos();

    /// From 1990 to 2100. No number lies there in two units.
    private static final double PLAUSIBLE_NANOS_MIN = 20.0 * YEAR_NANOS;

    private static final double PLAUSIBLE_NANOS_MAX = 130.0 * YEAR_NANOS;

    private static final List<String> UNITS = List.of("ns", "us", "ms", "s", "m", "h");

    long nanos(PointReader.Found found) throws PointParser.Mistake {
        var given = found.point().time();
        if (given.isEmpty()) {
            return defaultNanos.orElseThrow(
                    () -> mistake("the line has no time; give such lines one with --default-time"));
        }
        long time = given.getAsLong();
        if (found.isExported()) {
            return time;
        }
        long nanos = time * precision.nanos(time);
        if (Math.multiplyHigh(time, precision.nanos(time)) != nanos >> 63) {
            throw mistake(
                    "the time %d lies beyond the years 1677 to 2262; %s"
                            .formatted(time, advice(time).orElse("check --precision")));
        }
        if (!allows1970 && nanos > 0 && nanos < YEAR_NANOS && advice(time).isPresent()) {
            throw mistake(
                    "the time %d would be %s; %s. If 1970 is meant, add --allow-1970"
                            .formatted(time, instant(nanos), advice(time).orElseThrow()));
        }
        return nanos;
    }

    private static Optional<String> advice(long time) {
        for (var unit : UNITS) {
            long factor = Precision.parse(unit).nanos(time);
            double nanos = (double) time * factor;
            if (nanos >= PLAUSIBLE_NANOS_MIN && nanos <= PLAUSIBLE_NANOS_MAX) {
                return Optional.of(
                        "with --precision %s it is %s".formatted(unit, instant(time * factor)));
            }
        }
        return Optional.empty();
    }

    static Instant instant(long nanos) {
        return Instant.ofEpochSecond(0, nanos);
    }

    private static PointParser.Mistake mistake(String message) {
        return new PointParser.Mistake(message, 0, false);
    }
}
