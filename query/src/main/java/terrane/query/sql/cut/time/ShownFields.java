package terrane.query.sql.cut.time;

import terrane.core.time.CalendarField;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds fields of a time that decide its text in some format.
final class ShownFields {
    private static final Pattern SPECIFIER = Pattern.compile("%-?(.?)", Pattern.DOTALL);

    /// Of `strftime`.
    private static final Map<String, CalendarField> SPECIFIERS =
            Map.of(
                    "S", CalendarField.SECOND,
                    "M", CalendarField.MINUTE,
                    "[HIp]", CalendarField.HOUR,
                    "[aAuw]", CalendarField.ISODOW,
                    "d", CalendarField.DAY,
                    "[bBm]", CalendarField.MONTH,
                    "[yY]", CalendarField.YEAR,
                    "[GV]", CalendarField.WEEK_START,
                    "[jUW]", CalendarField.DATE);

    /// Of `to_char`, where each stands as a word of its own.
    private static final Map<String, CalendarField> KEYWORDS =
            Map.of(
                    "SS", CalendarField.SECOND,
                    "MI", CalendarField.MINUTE,
                    "HH|HH12|HH24|AM|PM", CalendarField.HOUR,
                    "D|ID|DY|DAY", CalendarField.ISODOW,
                    "DD", CalendarField.DAY,
                    "MM|MON|MONTH|Q", CalendarField.MONTH,
                    "YY|YYYY", CalendarField.YEAR,
                    "IYYY|IW", CalendarField.WEEK_START,
                    "YYYYMM", CalendarField.MONTH_START,
                    "DDD|WW|YYYYMMDD", CalendarField.DATE);

    private ShownFields() {}

    /// @return empty if it may show anything else
    static Optional<Set<CalendarField>> ofStrftime(String format) {
        return fields(SPECIFIER.matcher(format).results().map(each -> each.group(1)), SPECIFIERS);
    }

    /// @return empty if it may show anything else
    static Optional<Set<CalendarField>> ofToChar(String format) {
        var words =
                Pattern.compile("[-/:, ]+")
                        .splitAsStream(format)
                        .filter(word -> !word.isEmpty())
                        .map(word -> word.toUpperCase(Locale.ROOT).replaceFirst("^FM", ""));
        return fields(words, KEYWORDS);
    }

    private static Optional<Set<CalendarField>> fields(
            Stream<String> words, Map<String, CalendarField> known) {
        var fields = EnumSet.noneOf(CalendarField.class);
        for (String word : words.toList()) {
            var field =
                    known.entrySet().stream().filter(each -> word.matches(each.getKey())).findAny();
            if (field.isEmpty()) {
                return Optional.empty();
            }
            fields.add(field.get().getValue());
        }
        return Optional.of(joined(fields)).filter(all -> !all.isEmpty());
    }

    /// As few fields as have the same value at the same times.
    static Set<CalendarField> joined(Set<CalendarField> all) {
        var fields = EnumSet.noneOf(CalendarField.class);
        fields.addAll(all);
        join(fields, CalendarField.MINUTE_OF_DAY, CalendarField.HOUR, CalendarField.MINUTE);
        join(fields, CalendarField.YEAR_START, CalendarField.YEAR, CalendarField.YEAR);
        join(fields, CalendarField.MONTH_START, CalendarField.YEAR_START, CalendarField.MONTH);
        join(fields, CalendarField.WEEK_START, CalendarField.ISOYEAR, CalendarField.WEEK);
        join(fields, CalendarField.DATE, CalendarField.MONTH_START, CalendarField.DAY);
        join(fields, CalendarField.DATE, CalendarField.YEAR_START, CalendarField.DAY_OF_YEAR);
        join(fields, CalendarField.DATE, CalendarField.WEEK_START, CalendarField.ISODOW);
        return fields;
    }

    private static void join(
            Set<CalendarField> fields, CalendarField both, CalendarField one, CalendarField other) {
        if (fields.contains(one) && fields.contains(other)) {
            fields.remove(one);
            fields.remove(other);
            fields.add(both);
        }
    }
}
