package terrane.frontend.protocol.postgres;

import org.apache.arrow.vector.types.TimeUnit;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.StringJoiner;

/// PostgreSQL's dates and times: microseconds, of which binary values count from 2000 on. Times
/// that PostgreSQL cannot represent are infinite.
final class PostgresTimes {
    private static final int DAYS_UNTIL_2000 = 10_957;
    private static final long MICROS_PER_SECOND = 1_000_000;
    private static final long MICROS_UNTIL_2000 = DAYS_UNTIL_2000 * 86_400L * MICROS_PER_SECOND;

    /// In the year 4713 before Christ.
    private static final long SECONDS_FIRST = -210_866_803_200L;

    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder()
                    .appendPattern("HH:mm:ss")
                    .appendFraction(ChronoField.MICRO_OF_SECOND, 0, 6, true)
                    .toFormatter(java.util.Locale.ROOT);

    private final ZoneId zone;

    PostgresTimes(ZoneId zone) {
        this.zone = zone;
    }

    /// Microseconds since 1970, rounded down.
    static long micros(long time, TimeUnit unit) {
        return switch (unit) {
            case NANOSECOND -> Math.floorDiv(time, 1_000);
            case MICROSECOND -> time;
            case MILLISECOND -> times(time, 1_000);
            case SECOND -> times(time, MICROS_PER_SECOND);
        };
    }

    private static long times(long time, long factor) {
        if (Math.abs(time / 2) > Long.MAX_VALUE / 2 / factor) {
            return time < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
        }
        return time * factor;
    }

    private static boolean isInfinite(long micros) {
        return micros == Long.MAX_VALUE || Math.floorDiv(micros, MICROS_PER_SECOND) < SECONDS_FIRST;
    }

    /// @param micros since 1970
    static long microsSince2000(long micros) {
        if (isInfinite(micros)) {
            return micros < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
        }
        return micros - MICROS_UNTIL_2000;
    }

    private ZoneOffset offset(long micros) {
        return zone instanceof ZoneOffset fixed
                ? fixed
                : zone.getRules()
                        .getOffset(Instant.ofEpochSecond(Math.floorDiv(micros, MICROS_PER_SECOND)));
    }

    /// What clocks in the zone show, as microseconds since their 1970.
    ///
    /// @param micros since 1970
    long local(long micros) {
        return isInfinite(micros)
                ? micros
                : micros + offset(micros).getTotalSeconds() * MICROS_PER_SECOND;
    }

    /// @param micros since 1970
    /// @param hasOffset whether the text says how far the zone is from UTC
    String timestamp(long micros, boolean hasOffset) {
        if (isInfinite(micros)) {
            return micros < 0 ? "-infinity" : "infinity";
        }
        long seconds = Math.floorDiv(micros, MICROS_PER_SECOND);
        int nanos = (int) Math.floorMod(micros, MICROS_PER_SECOND) * 1_000;
        var offset = offset(micros);
        var local = LocalDateTime.ofEpochSecond(seconds, nanos, offset);
        return day(local.toLocalDate())
                + " "
                + TIME.format(local.toLocalTime())
                + (hasOffset ? text(offset) : "")
                + era(local.toLocalDate());
    }

    private static String text(ZoneOffset offset) {
        var id = offset.getId();
        if (id.equals("Z")) {
            return "+00";
        }
        return id.endsWith(":00") && id.length() == 6 ? id.substring(0, 3) : id;
    }

    private static String day(LocalDate day) {
        int year = day.getYear() > 0 ? day.getYear() : 1 - day.getYear();
        return "%s-%02d-%02d"
                .formatted(
                        year < 1_000 ? "%04d".formatted(year) : Integer.toString(year),
                        day.getMonthValue(),
                        day.getDayOfMonth());
    }

    private static String era(LocalDate day) {
        return day.getYear() > 0 ? "" : " BC";
    }

    /// @param days since 1970
    static String date(int days) {
        if (isInfinite(days)) {
            return days < 0 ? "-infinity" : "infinity";
        }
        var day = LocalDate.ofEpochDay(days);
        return day(day) + era(day);
    }

    private static boolean isInfinite(int days) {
        return Math.abs((long) days) >= Integer.MAX_VALUE;
    }

    /// @param days since 1970
    static int daysSince2000(int days) {
        if (isInfinite(days)) {
            return days < 0 ? Integer.MIN_VALUE : Integer.MAX_VALUE;
        }
        return days - DAYS_UNTIL_2000;
    }

    /// @param micros since midnight
    static String time(long micros) {
        return TIME.format(LocalTime.ofNanoOfDay(micros % (86_400L * MICROS_PER_SECOND) * 1_000));
    }

    /// As PostgreSQL writes it: `1 year 2 mons -3 days +04:05:06.5`.
    static String interval(long months, int days, long micros) {
        var text = new StringJoiner(" ");
        long[] counts = {months / 12, months % 12, days};
        var units = List.of(" year", " mon", " day");
        boolean isAfterNegative = false;
        for (int i = 0; i < counts.length; i++) {
            if (counts[i] != 0) {
                String sign = isAfterNegative && counts[i] > 0 ? "+" : "";
                text.add(sign + counts[i] + units.get(i) + (counts[i] == 1 ? "" : "s"));
                isAfterNegative = counts[i] < 0;
            }
        }
        if (micros != 0 || text.length() == 0) {
            long hour = 3_600 * MICROS_PER_SECOND;
            text.add(
                    "%s%02d%s"
                            .formatted(
                                    micros < 0 ? "-" : isAfterNegative ? "+" : "",
                                    Math.abs(micros / hour),
                                    time(Math.abs(micros % hour)).substring(2)));
        }
        return text.toString();
    }

    /// @param micros since 2000
    static String instant(long micros) {
        long seconds = Math.floorDiv(micros, MICROS_PER_SECOND);
        long nanos = Math.floorMod(micros, MICROS_PER_SECOND) * 1_000;
        return Instant.ofEpochSecond(seconds + DAYS_UNTIL_2000 * 86_400L, nanos).toString();
    }

    /// @param days since 2000
    static String day(int days) {
        return LocalDate.ofEpochDay((long) days + DAYS_UNTIL_2000).toString();
    }
}
