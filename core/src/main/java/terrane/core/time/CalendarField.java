package terrane.core.time;

import java.time.LocalDate;
import java.time.temporal.IsoFields;

/// What a scan reads from the clock or calendar of a zone. Their order is part of the form in which
/// they are sent.
public enum CalendarField {
    /// The seconds by which the zone is ahead of UTC.
    OFFSET,
    SECOND,
    MINUTE,
    HOUR,
    MINUTE_OF_DAY,
    /// Days since 1970, as are the beginnings at the end of this list.
    DATE,
    /// From 1 for Monday.
    ISODOW,
    DAY,
    DAY_OF_YEAR,
    /// By ISO 8601, as is [#ISOYEAR].
    WEEK,
    MONTH,
    YEAR,
    ISOYEAR,
    WEEK_START,
    MONTH_START,
    QUARTER_START,
    YEAR_START;

    /// The length of the steps of local time in which it changes.
    public long stepSeconds() {
        return switch (this) {
            case SECOND -> 1;
            case MINUTE, MINUTE_OF_DAY -> 60;
            case HOUR -> 3_600;
            default -> 86_400;
        };
    }

    /// @param step its number since 1970
    public long of(long step, int offsetSeconds) {
        return switch (this) {
            case OFFSET -> offsetSeconds;
            case SECOND, MINUTE -> Math.floorMod(step, 60);
            case HOUR -> Math.floorMod(step, 24);
            case MINUTE_OF_DAY -> Math.floorMod(step, 1_440);
            case DATE -> step;
            case ISODOW -> Math.floorMod(step + 3, 7) + 1; // 1970 began on a Thursday
            case DAY -> LocalDate.ofEpochDay(step).getDayOfMonth();
            case DAY_OF_YEAR -> LocalDate.ofEpochDay(step).getDayOfYear();
            case WEEK -> LocalDate.ofEpochDay(step).get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
            case MONTH -> LocalDate.ofEpochDay(step).getMonthValue();
            case YEAR -> LocalDate.ofEpochDay(step).getYear();
            case ISOYEAR -> LocalDate.ofEpochDay(step).get(IsoFields.WEEK_BASED_YEAR);
            case WEEK_START -> step + 1 - ISODOW.of(step, 0);
            case MONTH_START -> step + 1 - DAY.of(step, 0);
            case QUARTER_START ->
                    step + 1 - LocalDate.ofEpochDay(step).get(IsoFields.DAY_OF_QUARTER);
            case YEAR_START -> step + 1 - DAY_OF_YEAR.of(step, 0);
        };
    }
}
