package terrane.core.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.TerraneException;

import java.time.DayOfWeek;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.IsoFields;
import java.util.Random;

class CalendarCursorTest {
    private static long expected(CalendarField field, ZonedDateTime time) {
        var day = time.toLocalDate();
        return switch (field) {
            case OFFSET -> time.getOffset().getTotalSeconds();
            case SECOND -> time.toLocalTime().toSecondOfDay() % 60;
            case MINUTE -> time.getMinute();
            case HOUR -> time.getHour();
            case MINUTE_OF_DAY -> time.toLocalTime().toSecondOfDay() / 60;
            case DATE -> day.toEpochDay();
            case ISODOW -> day.getDayOfWeek().getValue();
            case DAY -> day.getDayOfMonth();
            case DAY_OF_YEAR -> day.getDayOfYear();
            case WEEK -> day.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
            case MONTH -> day.getMonthValue();
            case YEAR -> day.getYear();
            case ISOYEAR -> day.get(IsoFields.WEEK_BASED_YEAR);
            case WEEK_START -> day.with(DayOfWeek.MONDAY).toEpochDay();
            case MONTH_START -> day.withDayOfMonth(1).toEpochDay();
            case QUARTER_START -> day.with(IsoFields.DAY_OF_QUARTER, 1).toEpochDay();
            case YEAR_START -> day.withDayOfYear(1).toEpochDay();
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"America/St_Johns", "Australia/Lord_Howe", "Pacific/Apia", "CET"})
    void timesAroundEachChangeOfAZoneHaveTheirValues(String name) {
        var zone = ZoneId.of(name);
        var random = new Random(1);
        for (var field : CalendarField.values()) {
            var cursor = new CalendarCursor(field, 1_000, zone);
            for (var change : zone.getRules().getTransitions()) {
                for (int i = 0; i < 20; i++) {
                    int reach = 1 << random.nextInt(28);
                    long near = change.getInstant().toEpochMilli() + random.nextInt(-reach, reach);
                    long time = walk(cursor, near, random);

                    assertThat(cursor.value())
                            .as("%s at %d", field, time)
                            .isEqualTo(expected(field, Instant.ofEpochMilli(time).atZone(zone)));
                }
            }
        }
    }

    /// Goes to a time, and perhaps into some of the next steps.
    ///
    /// @return where it ends
    private static long walk(CalendarCursor cursor, long first, Random random) {
        long time = first;
        assertThat(cursor.covers(time) || cursor.moveTo(time)).isTrue();
        for (int steps = random.nextInt(4); steps > 0; steps--) {
            time = cursor.last() + 1 + random.nextInt(2) * 999L;
            assertThat(cursor.moveTo(time)).isTrue();
        }
        return time;
    }

    @Test
    void endsOfAllIntegersAreNanosecondsOfADayButNoSeconds() {
        var nanos = new CalendarCursor(CalendarField.YEAR, 1_000_000_000, ZoneOffset.UTC);
        var seconds = new CalendarCursor(CalendarField.YEAR, 1, ZoneId.of("CET"));

        assertThat(nanos.moveTo(Long.MAX_VALUE)).isTrue();
        assertThat(nanos.value()).isEqualTo(2262);
        assertThat(nanos.covers(Long.MIN_VALUE)).isFalse();
        assertThat(nanos.moveTo(Long.MIN_VALUE)).isTrue();
        assertThat(nanos.value()).isEqualTo(1677);
        assertThat(seconds.moveTo(Long.MAX_VALUE)).isFalse();
        assertThat(seconds.moveTo(Long.MIN_VALUE)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "CET, 2024-10-27T12:00:00Z, 2024-10-26T22:00:00Z, 25, true",
        "America/Havana, 2024-11-03T05:30:00Z, 2024-11-03T04:00:00Z, 25, true",
        "America/Sao_Paulo, 2017-10-15T12:00:00Z, 2017-10-15T03:00:00Z, 23, true",
        "America/Sao_Paulo, 2018-02-18T02:30:00Z, 2018-02-17T02:00:00Z, 25, true",
        "Pacific/Apia, 2011-12-30T09:00:00Z, 2011-12-29T10:00:00Z, 24, true",
        "America/St_Johns, 2006-10-28T12:00:00Z, 2006-10-28T02:30:00Z, 25, false",
        "America/St_Johns, 2006-10-29T12:00:00Z, 2006-10-29T02:30:00Z, 25, false"
    })
    void dayHasAllOfItsTimes(ZoneId zone, Instant time, Instant first, int hours, boolean isExact) {
        var days = new CalendarSpans(CalendarField.DATE, 1, CalendarZone.of(zone));
        long from = first.getEpochSecond();

        assertThat(days.at(time.getEpochSecond(), zone))
                .isEqualTo(new CalendarSpans.Span(from, from + 3_600L * hours - 1, isExact));
    }

    @Test
    void zoneWithOtherRulesIsRefused() {
        var paris = CalendarZone.of(ZoneId.of("Europe/Paris"));

        assertThat(paris.resolve()).isEqualTo(ZoneId.of("Europe/Paris"));
        for (String other : new String[] {"Europe/London", "Europe/Atlantis"}) {
            assertThatThrownBy(new CalendarZone(other, paris.rulesHash())::resolve)
                    .isInstanceOf(TerraneException.Rejected.class)
                    .hasMessageContaining("the same JDK");
        }
    }
}
