package terrane.query.export;

import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.types.TimeUnit;
import org.apache.arrow.vector.types.pojo.ArrowType;

import terrane.query.file.FileOption;
import terrane.query.file.FileOptions;
import terrane.query.result.ArrowCells;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Optional;

/// Writes times and days as the options say. Without options they look as DuckDB casts them.
final class ExportTimes {
    /// Seconds beyond this are no day of a calendar.
    private static final long SECONDS_MAX = 1L << 54;

    private static final long SECONDS_PER_DAY = 86_400;

    /// The number that spreadsheets have for 1970-01-01.
    private static final long EXCEL_EPOCH_DAYS = 25_569;

    /// Enough for microseconds.
    private static final int EXCEL_PLACES = 12;

    private final ZoneId zone;
    private final Optional<StrftimeWriter> timestampFormat;
    private final Optional<StrftimeWriter> dateFormat;
    private final Optional<StrftimeWriter> timeFormat;
    private final Optional<String> unit;

    ExportTimes(FileOptions options) {
        zone = options.zone();
        timestampFormat = options.text(FileOption.TIMESTAMP_FORMAT).map(StrftimeWriter::new);
        dateFormat = options.text(FileOption.DATE_FORMAT).map(StrftimeWriter::new);
        timeFormat = options.text(FileOption.TIME_FORMAT).map(StrftimeWriter::new);
        unit = options.text(FileOption.TIME_UNIT);
    }

    /// Whether [#timestamp] gives numbers.
    boolean hasUnit() {
        return unit.isPresent();
    }

    String timestamp(TimeStampVector times, int row) {
        var type = (ArrowType.Timestamp) times.getField().getType();
        long value = times.get(row);
        if (type.getUnit() == TimeUnit.SECOND && (value > SECONDS_MAX || value < -SECONDS_MAX)) {
            return unit.isEmpty() ? Long.toString(value) : number(BigDecimal.valueOf(value));
        }
        var instant = ArrowCells.instant(times, row);
        if (unit.isPresent()) {
            return number(seconds(instant));
        }
        if (type.getUnit() == TimeUnit.MICROSECOND && Math.abs(value) == Long.MAX_VALUE) {
            return value < 0 ? "-infinity" : "infinity";
        }
        var time = instant.atZone(zone);
        return timestampFormat.isPresent()
                ? timestampFormat.get().write(time)
                : plain(time, type.getTimezone() != null);
    }

    private BigDecimal seconds(Instant instant) {
        int offset = isExcel() ? zone.getRules().getOffset(instant).getTotalSeconds() : 0;
        return BigDecimal.valueOf(instant.getEpochSecond() + offset)
                .add(BigDecimal.valueOf(instant.getNano(), 9));
    }

    private boolean isExcel() {
        return unit.filter("excel"::equals).isPresent();
    }

    /// With a fraction if the unit is too coarse.
    private String number(BigDecimal seconds) {
        var number =
                switch (unit.orElseThrow()) {
                    case "s" -> seconds;
                    case "ms" -> seconds.movePointRight(3);
                    case "us" -> seconds.movePointRight(6);
                    case "ns" -> seconds.movePointRight(9);
                    default ->
                            seconds.divide(
                                            BigDecimal.valueOf(SECONDS_PER_DAY),
                                            EXCEL_PLACES,
                                            RoundingMode.HALF_EVEN)
                                    .add(BigDecimal.valueOf(EXCEL_EPOCH_DAYS));
                };
        return number.stripTrailingZeros().toPlainString();
    }

    /// A time that clocks show twice has its offset.
    private static String plain(ZonedDateTime time, boolean hasOffset) {
        var text = new StringBuilder();
        day(time.toLocalDate(), text);
        clock(time.toLocalTime(), text.append(' '));
        if (hasOffset
                || !time.withEarlierOffsetAtOverlap().equals(time.withLaterOffsetAtOverlap())) {
            var offset = time.getOffset().getId();
            text.append(offset.equals("Z") ? "+00" : offset.replaceFirst("^(...):00$", "$1"));
        }
        return text.toString();
    }

    /// @param days since 1970
    String date(int days) {
        if (Math.abs(days) == Integer.MAX_VALUE) {
            return days < 0 ? "-infinity" : "infinity";
        }
        var day = LocalDate.ofEpochDay(days);
        return dateFormat
                .map(format -> format.write(day.atStartOfDay(ZoneOffset.UTC)))
                .orElseGet(() -> day(day, new StringBuilder()).toString());
    }

    /// @param micros since midnight
    String time(long micros) {
        var time = Instant.EPOCH.plusNanos(micros * 1_000).atZone(ZoneOffset.UTC);
        if (timeFormat.isPresent()) {
            return timeFormat.get().write(time);
        }
        return time.getDayOfMonth() > 1
                ? "24:00:00"
                : clock(time.toLocalTime(), new StringBuilder()).toString();
    }

    private static StringBuilder day(LocalDate day, StringBuilder text) {
        boolean isCommonEra = day.getYear() > 0;
        pad(isCommonEra ? day.getYear() : 1 - day.getYear(), 4, text).append('-');
        pad(day.getMonthValue(), 2, text).append('-');
        return pad(day.getDayOfMonth(), 2, text).append(isCommonEra ? "" : " (BC)");
    }

    private static StringBuilder clock(LocalTime time, StringBuilder text) {
        pad(time.getHour(), 2, text).append(':');
        pad(time.getMinute(), 2, text).append(':');
        pad(time.getSecond(), 2, text);
        int fraction = time.getNano();
        int places = 9;
        while (fraction > 0 && fraction % 10 == 0) {
            fraction /= 10;
            places--;
        }
        return fraction == 0 ? text : pad(fraction, places, text.append('.'));
    }

    private static StringBuilder pad(int value, int width, StringBuilder text) {
        var digits = Integer.toString(value);
        return text.repeat('0', Math.max(0, width - digits.length())).append(digits);
    }
}
