package terrane.query.sql.cut.time;

import terrane.core.scan.PieceRequest;
import terrane.core.table.ColumnType;

import java.math.BigInteger;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.stream.Stream;

/// Spans of time, in nanoseconds, within each of which an expression of the time has one value.
///
/// @param phase a time at which a span begins, from 0 to before `length`
/// @param isZoned whether it holds only from [#STANDARD_TIMES] on
public record TimeGrain(long length, long phase, boolean isZoned) {
    /// Since then the offsets of zones are whole minutes, and nearly all quarter hours.
    private static final Instant STANDARD_TIMES = Instant.parse("1980-01-01T00:00:00Z");

    private static final long SECOND = 1_000_000_000L;

    public static final TimeGrain EXACT = of(1, 0);

    static TimeGrain of(long length, long origin) {
        return new TimeGrain(length, Math.floorMod(origin, length), false);
    }

    static TimeGrain of(ChronoUnit unit) {
        return of(unit.getDuration().toNanos(), 0);
    }

    /// Spans within which two expressions have one value each.
    public TimeGrain and(TimeGrain other) {
        long common = gcd(gcd(length, other.length), phase - other.phase);
        return new TimeGrain(common, phase % common, isZoned || other.isZoned);
    }

    private static long gcd(long one, long other) {
        return BigInteger.valueOf(one).gcd(BigInteger.valueOf(other)).longValueExact();
    }

    /// Takes these as spans of a zone's local time, and returns spans of instants.
    TimeGrain in(ZoneId zone) {
        var rules = zone.getRules();
        long offset = rules.getOffset(STANDARD_TIMES).getTotalSeconds();
        var changes =
                Stream.concat(
                                rules.getTransitions().stream()
                                        .filter(change ->
                                                change.getInstant().isAfter(STANDARD_TIMES)),
                                rules.getTransitionRules().stream()
                                        .map(rule -> rule.createTransition(2100)))
                        .toList();
        if (changes.isEmpty()) {
            return new TimeGrain(
                    length,
                    Math.floorMod(phase - offset * SECOND, length),
                    isZoned || !rules.isFixedOffset());
        }
        long seconds = gcd(ChronoUnit.DAYS.getDuration().toSeconds(), offset);
        for (var change : changes) {
            seconds =
                    gcd(
                            gcd(seconds, change.toEpochSecond()),
                            change.getOffsetAfter().getTotalSeconds());
        }
        return and(new TimeGrain(seconds * SECOND, 0, true));
    }

    /// In the unit of a time index.
    public PieceRequest.TimeSpans spans(ColumnType type) {
        long unit = SECOND / type.unitsPerSecond();
        return length % unit != 0
                ? new PieceRequest.TimeSpans(1, 0, Long.MIN_VALUE)
                : new PieceRequest.TimeSpans(
                        length / unit,
                        Math.ceilDiv(phase, unit) % (length / unit),
                        isZoned
                                ? STANDARD_TIMES.getEpochSecond() * type.unitsPerSecond()
                                : Long.MIN_VALUE);
    }
}
