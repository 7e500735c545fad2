package terrane.duckdb.function;

import static terrane.duckdb.function.Arguments.refused;

import org.jspecify.annotations.Nullable;

import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.IsoFields;
import java.time.temporal.JulianFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Writes times and intervals by the patterns of PostgreSQL's `to_char`, in English. `FF7` to `FF9`
/// go beyond them.
final class TimePattern {
    /// Longer keywords come first. They are written in upper or in lower case.
    private static final String KEYWORDS =
            "A\\.D\\.|A\\.M\\.|AD|AM|B\\.C\\.|BC|CC|DAY|DDD|DD|DY|D|FF[1-9]|FX|HH24|HH12|HH"
                    + "|IDDD|ID|IW|IYYY|IYY|IY|I|J|MI|MM|MONTH|MON|MS|OF|P\\.M\\.|PM|Q|RM|SSSSS"
                    + "|SSSS|SS|TZH|TZM|TZ|US|WW|W|Y,YYY|YYYY|YYY|YY|Y";

    private static final Pattern PART =
            Pattern.compile(
                    "(FM|fm|TM|tm)?(Day|Dy|Month|Mon|%s|%s)(TH|th)?(?:SP)?"
                                    .formatted(KEYWORDS, KEYWORDS.toLowerCase(Locale.ROOT))
                            + "|FM|fm|TM|tm|\\\\\"|\"((?:[^\"\\\\]|\\\\.?)*+)\"?",
                    Pattern.DOTALL);

    private static final Pattern ESCAPE = Pattern.compile("\\\\(.)", Pattern.DOTALL);
    private static final DateTimeFormatter ZONE = DateTimeFormatter.ofPattern("zzz", Locale.US);
    private static final int NAME_WIDTH = 9;

    private final List<Function<Fields, String>> parts = new ArrayList<>();

    private record Keyword(
            @Nullable String prefix, String written, String upper, @Nullable String suffix) {}

    /// What times and intervals both have. The parts of an interval may be negative.
    private record Clock(
            long year, long month, long day, long hour, long minute, long second, long nanos) {}

    /// Gives the text of a keyword in upper case.
    private interface Fields {
        String text(String keyword, boolean isPadded);
    }

    TimePattern(String pattern) {
        int end = 0;
        for (var found : PART.matcher(pattern).results().toList()) {
            String before = pattern.substring(end, found.start());
            parts.add(_ -> before);
            parts.add(part(found));
            end = found.end();
        }
        String rest = pattern.substring(end);
        parts.add(_ -> rest);
    }

    String format(ZonedDateTime time) {
        var clock =
                new Clock(
                        yearOfEra(time.getYear()),
                        time.getMonthValue(),
                        time.getDayOfMonth(),
                        time.getHour(),
                        time.getMinute(),
                        time.getSecond(),
                        time.getNano());
        return format((keyword, isPadded) -> calendarField(time, clock, keyword, isPadded));
    }

    String formatInterval(long months, long days, long micros) {
        long seconds = micros / 1_000_000;
        var clock =
                new Clock(
                        months / 12,
                        months % 12,
                        days,
                        seconds / 3600,
                        seconds / 60 % 60,
                        seconds % 60,
                        micros % 1_000_000 * 1000);
        return format((keyword, isPadded) -> clockField(clock, keyword, isPadded));
    }

    private String format(Fields fields) {
        var text = new StringBuilder();
        parts.forEach(part -> text.append(part.apply(fields)));
        return text.toString();
    }

    private static Function<Fields, String> part(MatchResult found) {
        String written = found.group(2);
        if (written == null) {
            String literal =
                    found.group(4) != null
                            ? ESCAPE.matcher(found.group(4)).replaceAll("$1")
                            : found.group().startsWith("\\") ? "\"" : "";
            return _ -> literal;
        }
        var keyword =
                new Keyword(
                        found.group(1), written, written.toUpperCase(Locale.ROOT), found.group(3));
        return fields -> text(keyword, fields);
    }

    private static String text(Keyword part, Fields fields) {
        String keyword = part.upper();
        String written = part.written();
        boolean isName = keyword.equals("DAY") || keyword.equals("MONTH");
        String prefix = part.prefix();
        String text =
                fields.text(keyword, prefix == null || (prefix.equalsIgnoreCase("TM") && !isName));
        if (text.isEmpty()) {
            return text;
        }
        if (Character.isDigit(text.charAt(text.length() - 1))) {
            String suffix = part.suffix();
            return suffix != null && !keyword.startsWith("TZ") && !keyword.equals("OF")
                    ? text + NumberPattern.ordinal(text, suffix)
                    : text;
        }
        String lower = text.toLowerCase(Locale.ROOT);
        return written.equals(keyword)
                ? text
                : Character.isLowerCase(written.charAt(0))
                        ? lower
                        : text.charAt(0) + lower.substring(1);
    }

    private static int yearOfEra(int year) {
        return year > 0 ? year : 1 - year;
    }

    private static String calendarField(
            ZonedDateTime time, Clock clock, String keyword, boolean isPadded) {
        int week = time.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
        int weekday = time.getDayOfWeek().getValue();
        int offset = time.getOffset().getTotalSeconds();
        return switch (keyword) {
            case "AD", "BC" -> time.getYear() > 0 ? "AD" : "BC";
            case "A.D.", "B.C." -> time.getYear() > 0 ? "A.D." : "B.C.";
            case "MONTH" -> name(time.getMonth().name(), isPadded ? NAME_WIDTH : 0);
            case "MON" -> time.getMonth().name().substring(0, 3);
            case "DAY" -> name(time.getDayOfWeek().name(), isPadded ? NAME_WIDTH : 0);
            case "DY" -> time.getDayOfWeek().name().substring(0, 3);
            case "RM" -> name(NumberPattern.roman(time.getMonthValue()), isPadded ? 4 : 0);
            case "DDD" -> number(time.getDayOfYear(), 3, isPadded);
            case "IDDD" -> number((week - 1) * 7L + weekday, 3, isPadded);
            case "D" -> Integer.toString(weekday % 7 + 1);
            case "ID" -> Integer.toString(weekday);
            case "W" -> Integer.toString((time.getDayOfMonth() - 1) / 7 + 1);
            case "WW" -> number((time.getDayOfYear() - 1) / 7 + 1, 2, isPadded);
            case "IW" -> number(week, 2, isPadded);
            case "Q" -> Integer.toString(time.get(IsoFields.QUARTER_OF_YEAR));
            case "J" -> Long.toString(time.getLong(JulianFields.JULIAN_DAY));
            case "CC" ->
                    number(
                            ((clock.year() - 1) / 100 + 1) * (time.getYear() > 0 ? 1 : -1),
                            2,
                            isPadded);
            case "IYYY", "IYY", "IY", "I" ->
                    year(yearOfEra(time.get(IsoFields.WEEK_BASED_YEAR)), keyword, isPadded);
            case "TZ" ->
                    time.getZone() instanceof ZoneOffset
                            ? (offset == 0 ? "UTC" : offset(offset, true))
                            : ZONE.format(time).toUpperCase(Locale.ROOT);
            case "TZH" -> offset(offset, true).substring(0, 3);
            case "TZM" -> number(Math.abs(offset) / 60 % 60, 2, true);
            case "OF" -> offset(offset, isPadded);
            default -> clockField(clock, keyword, isPadded);
        };
    }

    private static String clockField(Clock clock, String keyword, boolean isPadded) {
        return switch (keyword) {
            case "FX" -> "";
            case "AM", "PM" -> clock.hour() % 24 < 12 ? "AM" : "PM";
            case "A.M.", "P.M." -> clock.hour() % 24 < 12 ? "A.M." : "P.M.";
            case "HH", "HH12" ->
                    number(clock.hour() % 12 == 0 ? 12 : clock.hour() % 12, 2, isPadded);
            case "HH24" -> number(clock.hour(), 2, isPadded);
            case "MI" -> number(clock.minute(), 2, isPadded);
            case "SS" -> number(clock.second(), 2, isPadded);
            case "SSSS", "SSSSS" ->
                    Long.toString(clock.hour() * 3600 + clock.minute() * 60 + clock.second());
            case "MS" -> fraction(clock, 3);
            case "US" -> fraction(clock, 6);
            case "FF1", "FF2", "FF3", "FF4", "FF5", "FF6", "FF7", "FF8", "FF9" ->
                    fraction(clock, keyword.charAt(2) - '0');
            case "MM" -> number(clock.month(), 2, isPadded);
            case "DD" -> number(clock.day(), 2, isPadded);
            case "YYYY", "YYY", "YY", "Y" -> year(clock.year(), keyword, isPadded);
            case "Y,YYY" -> clock.year() / 1000 + "," + number(clock.year() % 1000, 3, true);
            default ->
                    throw refused(
                            "an interval has no %s; use YYYY, MM, DD, HH24, MI and SS", keyword);
        };
    }

    private static String fraction(Clock clock, int digits) {
        return number(clock.nanos() / Math.powExact(10L, 9 - digits), digits, true);
    }

    private static String year(long year, String keyword, boolean isPadded) {
        int digits = keyword.length();
        return number(digits == 4 ? year : year % Math.powExact(10L, digits), digits, isPadded);
    }

    private static String offset(int seconds, boolean isPadded) {
        int minutes = Math.abs(seconds) / 60;
        return (seconds < 0 ? "-" : "+")
                + number(minutes / 60, 2, isPadded)
                + (minutes % 60 == 0 ? "" : ":" + number(minutes % 60, 2, true));
    }

    private static String number(long value, int width, boolean isPadded) {
        String digits = Long.toString(Math.abs(value));
        return (value < 0 ? "-" : "")
                + "0".repeat(isPadded ? Math.max(0, width - digits.length()) : 0)
                + digits;
    }

    private static String name(String name, int width) {
        return name + " ".repeat(Math.max(0, width - name.length()));
    }
}
