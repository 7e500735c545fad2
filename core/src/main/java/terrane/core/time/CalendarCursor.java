package terrane.core.time;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.zone.ZoneRules;
import java.util.TreeMap;

/// Reads one [CalendarField] of many times. It knows the range around the last one that has the
/// same value, so times in order cost a comparison each. For one thread.
public final class CalendarCursor {
    private static final long DAY_SECONDS = 86_400;

    /// Calendars differ in how they count the years before the first.
    private static final long FIRST_SECOND = LocalDate.of(1, 1, 1).toEpochDay() * DAY_SECONDS;

    private static final long END_SECOND = LocalDate.of(100_000, 1, 1).toEpochDay() * DAY_SECONDS;

    /// Those of five centuries with daylight saving.
    private static final int OFFSETS_MAX = 1_024;

    private final CalendarField field;
    private final long unitsPerSecond;
    private final long stepUnits;
    private final ZoneRules rules;

    /// By their beginnings.
    private final TreeMap<Long, Offset> offsets = new TreeMap<>();

    private Offset offset = new Offset(1, 0, 0);
    private long from = 1;
    private long to;
    private long value;

    /// Of the range: the number of its step, the zone's offset, and the last time that has this.
    private long step;

    private int offsetSeconds;
    private long evenUntil = Long.MIN_VALUE;

    /// That of a zone from one second to another.
    private record Offset(long from, long to, int seconds) {
        boolean holdsAt(long second) {
            return second >= from && second <= to;
        }
    }

    /// @param unitsPerSecond of the times
    public CalendarCursor(CalendarField field, long unitsPerSecond, ZoneId zone) {
        this.field = field;
        this.unitsPerSecond = unitsPerSecond;
        this.stepUnits = inUnits(field.stepSeconds(), unitsPerSecond);
        this.rules = zone.getRules();
    }

    /// Whether a time is known to have the [#value].
    public boolean covers(long time) {
        return time >= from && time <= to;
    }

    public long value() {
        return value;
    }

    /// The last time that it [#covers].
    public long last() {
        return to;
    }

    /// @return false, and stays where it is, outside of the years 1 to 99,999
    public boolean moveTo(long time) {
        // The next step needs no division. The differences may have 64 bits.
        if (time > to
                && evenUntil > to
                && Long.compareUnsigned(time - to, stepUnits) <= 0
                && Long.compareUnsigned(evenUntil - to, stepUnits) >= 0) {
            from = to + 1;
            to += stepUnits;
            value = field.of(++step, offsetSeconds);
            return true;
        }
        return jumpTo(time);
    }

    private boolean jumpTo(long time) {
        long second = Math.floorDiv(time, unitsPerSecond);
        if (second < FIRST_SECOND - DAY_SECONDS || second > END_SECOND + DAY_SECONDS) {
            return false;
        }
        if (!offset.holdsAt(second)) {
            offset = offsetAt(second);
        }
        long local = second + offset.seconds();
        if (local < FIRST_SECOND || local >= END_SECOND) {
            return false;
        }
        long length = field.stepSeconds();
        step = Math.floorDiv(local, length);
        long start = step * length - offset.seconds();
        offsetSeconds = offset.seconds();
        value = field.of(step, offsetSeconds);
        evenUntil =
                inUnits(Math.min(offset.to(), END_SECOND - DAY_SECONDS) + 1, unitsPerSecond) - 1;
        from = inUnits(Math.max(start, offset.from()), unitsPerSecond);
        to = inUnits(Math.min(start + length - 1, offset.to()) + 1, unitsPerSecond) - 1;
        return true;
    }

    /// The least or greatest integer if it does not fit.
    static long inUnits(long second, long unitsPerSecond) {
        long units = second * unitsPerSecond;
        if (Math.multiplyHigh(second, unitsPerSecond) == units >> (Long.SIZE - 1)) {
            return units;
        }
        return second < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
    }

    private Offset offsetAt(long second) {
        var known = offsets.floorEntry(second);
        if (known != null && known.getValue().holdsAt(second)) {
            return known.getValue();
        }
        var instant = Instant.ofEpochSecond(second);
        var last = rules.previousTransition(instant.plusSeconds(1));
        var next = rules.nextTransition(instant);
        var found =
                new Offset(
                        last == null ? Long.MIN_VALUE : last.toEpochSecond(),
                        next == null ? Long.MAX_VALUE : next.toEpochSecond() - 1,
                        rules.getOffset(instant).getTotalSeconds());
        if (offsets.size() == OFFSETS_MAX) {
            offsets.clear();
        }
        offsets.put(found.from(), found);
        return found;
    }
}
