package terrane.query.export;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.IsoFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;

/// Writes times by a format of `strftime`, in the dialect of Rust's chrono, which GreptimeDB has.
final class StrftimeWriter {
    private static final Pattern PART =
            Pattern.compile("(?s)%([-_0]?)(\\.?[369]?f|[:#]?z|.|$)|[^%]+");

    private static final Map<String, String> SHORT_FORMS =
            Map.of(
                    "F", "%Y-%m-%d",
                    "T", "%H:%M:%S",
                    "X", "%H:%M:%S",
                    "R", "%H:%M",
                    "r", "%I:%M:%S %p",
                    "D", "%m/%d/%y",
                    "x", "%m/%d/%y",
                    "v", "%e-%b-%Y",
                    "c", "%a %b %e %H:%M:%S %Y",
                    "+", "%Y-%m-%dT%H:%M:%S%.f%:z");

    private final List<Function<ZonedDateTime, String>> parts = new ArrayList<>();
    private boolean hasOffset;

    /// @throws TerraneException.Rejected if the format has an unknown part
    StrftimeWriter(String format) {
        add(format);
    }

    private void add(String format) {
        for (var found = PART.matcher(format); found.find(); ) {
            var text = found.group();
            var code = found.group(2);
            if (code == null) {
                parts.add(_ -> text);
            } else if (SHORT_FORMS.containsKey(code)) {
                add(SHORT_FORMS.get(code));
            } else {
                hasOffset |= code.endsWith("z");
                parts.add(part(code, text.substring(1, text.length() - code.length())));
            }
        }
    }

    private static Function<ZonedDateTime, String> part(String code, String flag) {
        return switch (code) {
            case "Y" -> number(ZonedDateTime::getYear, 4, flag);
            case "y" -> number(time -> Math.floorMod(time.getYear(), 100), 2, flag);
            case "G" -> number(time -> time.get(IsoFields.WEEK_BASED_YEAR), 4, flag);
            case "V" -> number(time -> time.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR), 2, flag);
            case "m" -> number(ZonedDateTime::getMonthValue, 2, flag);
            case "d" -> number(ZonedDateTime::getDayOfMonth, 2, flag);
            case "e" -> part("d", flag.isEmpty() ? "_" : flag);
            case "j" -> number(ZonedDateTime::getDayOfYear, 3, flag);
            case "u" -> number(time -> time.getDayOfWeek().getValue(), 1, flag);
            case "w" -> number(time -> time.getDayOfWeek().getValue() % 7, 1, flag);
            case "H" -> number(ZonedDateTime::getHour, 2, flag);
            case "k" -> part("H", flag.isEmpty() ? "_" : flag);
            case "I" -> number(time -> (time.getHour() + 11) % 12 + 1, 2, flag);
            case "l" -> part("I", flag.isEmpty() ? "_" : flag);
            case "M" -> number(ZonedDateTime::getMinute, 2, flag);
            case "S" -> number(ZonedDateTime::getSecond, 2, flag);
            case "s" -> number(ZonedDateTime::toEpochSecond, 1, flag);
            case "b", "h" -> pattern("MMM");
            case "B" -> pattern("MMMM");
            case "a" -> pattern("EEE");
            case "A" -> pattern("EEEE");
            case "p" -> time -> time.getHour() < 12 ? "AM" : "PM";
            case "P" -> time -> time.getHour() < 12 ? "am" : "pm";
            case "f", "9f" -> pattern("SSSSSSSSS");
            case "6f" -> pattern("SSSSSS");
            case "3f" -> pattern("SSS");
            case ".3f", ".6f", ".9f" -> part(code.substring(1), flag).andThen("."::concat);
            case ".f" -> part(".9f", flag).andThen(all -> all.replaceFirst("\\.?(000)+$", ""));
            case "z", "#z" -> pattern("xx");
            case ":z" -> pattern("xxx");
            case "Z" -> pattern("zzz").andThen(name -> name.equals("Z") ? "UTC" : name);
            case "t" -> _ -> "\t";
            case "n" -> _ -> "\n";
            case "%" -> _ -> "%";
            default ->
                    throw TerraneException.rejected(
                            ErrorCode.INVALID_ARGUMENT,
                            "a format of times has the unknown part %%%s; write one such as"
                                    + " '%%d.%%m.%%Y %%H:%%M:%%S%%.f'",
                            code);
        };
    }

    private static Function<ZonedDateTime, String> pattern(String pattern) {
        return DateTimeFormatter.ofPattern(pattern, Locale.ENGLISH)::format;
    }

    private static Function<ZonedDateTime, String> number(
            ToLongFunction<ZonedDateTime> field, int width, String flag) {
        var padding = flag.equals("-") ? "" : flag.equals("_") ? " " : "0";
        return time -> {
            long value = field.applyAsLong(time);
            var digits = Long.toString(Math.abs(value));
            return (value < 0 ? "-" : "")
                    + padding.repeat(Math.max(0, width - digits.length()))
                    + digits;
        };
    }

    String write(ZonedDateTime given) {
        // An offset is written in minutes, but those of old times may have seconds.
        int offset = given.getOffset().getTotalSeconds();
        var time =
                hasOffset && offset % 60 != 0
                        ? given.withZoneSameInstant(ZoneOffset.ofTotalSeconds(offset / 60 * 60))
                        : given;
        var text = new StringBuilder();
        parts.forEach(part -> text.append(part.apply(time)));
        return text.toString();
    }
}
