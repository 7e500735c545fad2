package terrane.core.time;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Period;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Map;

/// The days, weeks, months, quarters or years of a zone. They are known from the year 1000 to 9999.
///
/// @param start a field that [has spans][#hasSpans]
/// @param unitsPerSecond of the times
public record CalendarSpans(CalendarField start, long unitsPerSecond, CalendarZone zone)
        implements Spans {
    private static final Map<CalendarField, Period> LENGTHS =
            Map.of(
                    CalendarField.DATE, Period.ofDays(1),
                    CalendarField.WEEK_START, Period.ofWeeks(1),
                    CalendarField.MONTH_START, Period.ofMonths(1),
                    CalendarField.QUARTER_START, Period.ofMonths(3),
                    CalendarField.YEAR_START, Period.ofYears(1));

    private static final long FIRST_SECOND =
            LocalDateTime.of(1000, 1, 1, 0, 0).toEpochSecond(ZoneOffset.UTC);

    private static final long END_SECOND =
            LocalDateTime.of(10_000, 1, 1, 0, 0).toEpochSecond(ZoneOffset.UTC);

    /// A span, from its first time to its last.
    ///
    /// @param isExact whether these times are all of it and of no other. Some zones have put their
    ///   clocks back across midnight, and so have begun a day twice
    public record Span(long first, long last, boolean isExact) {}

    public static boolean hasSpans(CalendarField field) {
        return LENGTHS.containsKey(field);
    }

    @Override
    public long of(long time) {
        return at(time, zone.resolve()).first();
    }

    @Override
    public long last(long time) {
        return at(time, zone.resolve()).last();
    }

    /// @param resolved the [#zone]
    public Span at(long time, ZoneId resolved) {
        long second = Math.floorDiv(time, unitsPerSecond);
        if (second < FIRST_SECOND || second >= END_SECOND) {
            return second < FIRST_SECOND
                    ? new Span(Long.MIN_VALUE, time, false)
                    : new Span(time, Long.MAX_VALUE, false);
        }
        long day = LocalDate.ofInstant(Instant.ofEpochSecond(second), resolved).toEpochDay();
        var first = LocalDate.ofEpochDay(start.of(day, 0));
        var next = first.plus(LENGTHS.getOrDefault(start, Period.ZERO));
        var end = next.atStartOfDay(resolved);
        boolean endsTwice = beginsTwice(next, resolved);
        long behind = inUnits((endsTwice ? end.withLaterOffsetAtOverlap() : end).toEpochSecond());
        return new Span(
                inUnits(first.atStartOfDay(resolved).toEpochSecond()),
                behind == Long.MAX_VALUE ? behind : behind - 1,
                !endsTwice && !beginsTwice(first, resolved));
    }

    private static boolean beginsTwice(LocalDate day, ZoneId zone) {
        var change = zone.getRules().getTransition(day.atStartOfDay());
        return change != null
                && change.isOverlap()
                && change.getDateTimeAfter().isBefore(day.atStartOfDay());
    }

    private long inUnits(long second) {
        return CalendarCursor.inUnits(second, unitsPerSecond);
    }
}
