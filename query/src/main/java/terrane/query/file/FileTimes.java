package terrane.query.file;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.IsoTimeParser;
import terrane.query.value.TimeFormat;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.Year;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/// Reads the times and days of a file by the format, the unit and the zone that the user names.
final class FileTimes {
    private static final Pattern NUMBER =
            Pattern.compile("[+-]?[0-9]{1,25}(\\.[0-9]{0,30})?([eE][+-]?[0-9]{1,2})?");

    /// Excel's day 0, for days from March 1900 on.
    private static final long EXCEL_EPOCH_DAY = LocalDate.of(1899, 12, 30).toEpochDay();

    private static final ZoneOffset OTHER_OFFSET = ZoneOffset.ofHours(1);

    private final FileOptions options;
    private final ZoneId zone;
    private final String unit;
    private final Optional<TimeFormat> timestampFormat;
    private final Optional<TimeFormat> dateFormat;

    FileTimes(FileOptions options) {
        this.options = options;
        this.zone = options.zone();
        this.unit = options.text(FileOption.TIME_UNIT).orElse("");
        this.timestampFormat = options.text(FileOption.TIMESTAMP_FORMAT).map(TimeFormat::strict);
        this.dateFormat = options.text(FileOption.DATE_FORMAT).map(TimeFormat::strict);
    }

    boolean hasFormat() {
        return timestampFormat.isPresent() || dateFormat.isPresent();
    }

    boolean hasUnit() {
        return !unit.isEmpty();
    }

    /// Reads `2026-03-04 10:00:00.123`, also with `T`, and with `Z` or `+01:00`, without a regular
    /// expression.
    ///
    /// @return null for all other text
    @Nullable Instant plainTime(byte[] text, int from, int to) {
        if (to - from < 19
                || text[from + 4] != '-'
                || text[from + 7] != '-'
                || (text[from + 10] != ' ' && text[from + 10] != 'T')
                || text[from + 13] != ':'
                || text[from + 16] != ':') {
            return null;
        }
        int century = twoDigits(text, from, 99);
        int year = twoDigits(text, from + 2, 99);
        int month = twoDigits(text, from + 5, 12);
        int day = twoDigits(text, from + 8, 31);
        int hour = twoDigits(text, from + 11, 23);
        int minute = twoDigits(text, from + 14, 59);
        int second = twoDigits(text, from + 17, 59);
        if ((century | year | (month - 1) | (day - 1) | hour | minute | second) < 0
                || day > Month.of(month).length(Year.isLeap(100L * century + year))) {
            return null;
        }
        long seconds =
                LocalDate.of(100 * century + year, month, day).toEpochDay() * 86_400
                        + hour * 3_600L
                        + minute * 60L
                        + second;
        int at = from + 19;
        int nanos = 0;
        if (at < to && text[at] == '.') {
            at++;
            for (int place = 100_000_000;
                    at < to && text[at] >= '0' && text[at] <= '9';
                    place /= 10) {
                nanos += (text[at++] - '0') * place;
            }
        }
        return withOffset(Instant.ofEpochSecond(seconds, nanos), text, at, to);
    }

    private @Nullable Instant withOffset(Instant local, byte[] text, int at, int to) {
        if (at == to) {
            return inZone(local);
        }
        if (to - at == 1 && text[at] == 'Z') {
            return local;
        }
        boolean hasMinutes = to - at == 6 && text[at + 3] == ':';
        if ((text[at] != '+' && text[at] != '-') || !(hasMinutes || to - at == 3)) {
            return null;
        }
        int hours = twoDigits(text, at + 1, 17);
        int minutes = hasMinutes ? twoDigits(text, at + 4, 59) : 0;
        long offset = hours * 3_600L + minutes * 60L;
        return (hours | minutes) < 0
                ? null
                : local.minusSeconds(text[at] == '-' ? -offset : offset);
    }

    /// @return -1 if these are no digits, or more than the maximum
    private static int twoDigits(byte[] text, int at, int max) {
        int tens = text[at] - '0';
        int ones = text[at + 1] - '0';
        return tens < 0 || ones < 0 || ones > 9 || 10 * tens + ones > max ? -1 : 10 * tens + ones;
    }

    /// @param local what a clock in the zone shows, as if it were in UTC
    /// @throws TerraneException.Rejected if the clocks show it twice or never
    Instant inZone(Instant local) {
        if (zone instanceof ZoneOffset offset) {
            return local.minusSeconds(offset.getTotalSeconds());
        }
        var time = LocalDateTime.ofInstant(local, ZoneOffset.UTC);
        var offsets = zone.getRules().getValidOffsets(time);
        if (offsets.size() != 1) {
            throw TerraneException.rejected(
                    ErrorCode.TYPE_MISMATCH,
                    "%s %s in %s, whose clocks change then: write the time with its offset, or set"
                            + " a fixed one, as in %s",
                    time,
                    offsets.isEmpty() ? "does not exist" : "happens twice",
                    zone,
                    options.example(FileOption.TIME_ZONE, zone.getRules().getOffset(time).getId()));
        }
        return time.toInstant(offsets.getFirst());
    }

    /// @return empty if neither a format nor ISO's form fits
    Optional<Instant> time(String text) {
        return timestampFormat
                .flatMap(format -> resolved(given -> format.parse(text, given)))
                .or(() ->
                        dateFormat.flatMap(format -> resolved(given -> format.parse(text, given))))
                .or(() ->
                        // 2026-03-25 may be a mistake in a file of '%Y-%d-%m'; with a T it is
                        // ISO's.
                        timestampFormat.isEmpty() || text.contains("T")
                                ? resolved(given -> IsoTimeParser.parseInstant(text, given))
                                : Optional.empty());
    }

    /// A text has an offset of its own if it means the same in two zones.
    private Optional<Instant> resolved(Function<ZoneId, Optional<Instant>> parser) {
        if (zone instanceof ZoneOffset) {
            return parser.apply(zone);
        }
        var inUtc = parser.apply(ZoneOffset.UTC);
        return inUtc.equals(parser.apply(OTHER_OFFSET)) ? inUtc : inUtc.map(this::inZone);
    }

    Optional<LocalDate> day(String text) {
        var formatted =
                dateFormat.or(() -> timestampFormat).flatMap(format -> format.parse(text, zone));
        return formatted
                .map(this::day)
                .or(() ->
                        dateFormat.isPresent()
                                ? Optional.empty()
                                : IsoTimeParser.parseDay(text, zone));
    }

    LocalDate day(Instant time) {
        return LocalDate.ofInstant(time, zone);
    }

    /// Reads a number in [FileOption#TIME_UNIT].
    ///
    /// @return empty without that option, if the text is no number, or beyond a million years
    Optional<Instant> ofNumber(String text) {
        if (!hasUnit() || !NUMBER.matcher(text).matches()) {
            return Optional.empty();
        }
        var number = new BigDecimal(text);
        // Excel's doubles are exact to a few microseconds, and it shows milliseconds.
        var seconds =
                unit.equals("excel")
                        ? number.add(BigDecimal.valueOf(EXCEL_EPOCH_DAY))
                                .multiply(BigDecimal.valueOf(86_400))
                                .setScale(3, RoundingMode.HALF_UP)
                        : number.divide(
                                BigDecimal.valueOf(unitsPerSecond()), 9, RoundingMode.FLOOR);
        if (seconds.abs().compareTo(BigDecimal.valueOf(3e13)) > 0) {
            return Optional.empty();
        }
        var whole = seconds.setScale(0, RoundingMode.FLOOR);
        var time =
                Instant.ofEpochSecond(
                        whole.longValue(), seconds.subtract(whole).movePointRight(9).longValue());
        return Optional.of(unit.equals("excel") ? inZone(time) : time);
    }

    /// Of [FileOption#TIME_UNIT]; 0 without it, and for Excel's days.
    long unitsPerSecond() {
        return switch (unit) {
            case "s" -> 1;
            case "ms" -> 1_000;
            case "us" -> 1_000_000;
            case "ns" -> 1_000_000_000;
            default -> 0;
        };
    }

    /// What helps with a text that is no time or day.
    String advice(String text, boolean isDay) {
        var option = isDay ? FileOption.DATE_FORMAT : FileOption.TIMESTAMP_FORMAT;
        if (options.has(option)) {
            return "it does not fit " + options.example(option, options.text(option).orElseThrow());
        }
        if (NUMBER.matcher(text).matches()) {
            return "%s as in %s (s, ms, us, ns or excel), or its form, as in %s"
                    .formatted(
                            hasUnit() ? "it is out of range; check its unit," : "name its unit,",
                            options.example(FileOption.TIME_UNIT, "s"),
                            options.example(option, "%Y%m%d"));
        }
        return "write '%s', or name its form, as in %s"
                .formatted(
                        isDay ? "2026-03-04" : "2026-03-04 10:00:00",
                        options.example(option, isDay ? "%d.%m.%Y" : "%d.%m.%Y %H:%M:%S"));
    }
}
