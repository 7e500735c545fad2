package terrane.query.sql.rewrite;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.ColumnType;
import terrane.core.time.IsoTimeParser;
import terrane.query.sql.analyze.Site;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.tree.Expr;
import terrane.query.value.SqlValue;
import terrane.query.value.TypeCoercion;

import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.util.Optional;
import java.util.regex.Pattern;

/// Reads and writes constants that are times, so that they mean the same as in an INSERT. DuckDB by
/// itself ignores the zone in such text, and rounds it.
final class TimeText {
    /// Text that begins with a date, as DuckDB reads dates.
    private static final Pattern DATED =
            Pattern.compile("\\s*[-+]?\\d+([-/\\\\ ])\\d+\\1\\d+(.*)", Pattern.DOTALL);

    /// What follows a date if there is no zone.
    private static final Pattern ZONELESS =
            Pattern.compile("(?:[ T]\\s*\\d+:\\d+(?::\\d+(?:\\.(\\d+))?)?)?\\s*");

    /// DuckDB reads text as microseconds, of which 64 bits hold so many seconds.
    private static final long LAST_SECOND = Long.MAX_VALUE / 1_000_000L;

    /// The first second of the year 1.
    private static final long FIRST_SECOND = -62_135_596_800L;

    private static final long NANOS = 1_000_000_000L;

    private TimeText() {}

    /// Whether an expression is a constant that begins with a date.
    static boolean isDated(Expr value) {
        return value.text().filter(text -> DATED.matcher(text).matches()).isPresent();
    }

    /// Whether it is such a constant, and more than a time of day follows the date.
    static boolean hasZone(Expr value) {
        var dated = DATED.matcher(value.text().orElse(""));
        return dated.matches() && !ZONELESS.matcher(dated.group(2)).matches();
    }

    /// Whether it is such a constant, and DuckDB would read another time than [#read].
    static boolean isMisread(Expr value, Site site) {
        return isDated(value)
                && (hasZone(value)
                        || !new Times(site).isUtc()
                        || value.text().orElse("").contains("."));
    }

    /// @return empty unless the value is a constant that begins with a date
    /// @throws TerraneException.Rejected if it is, but names no time
    static Optional<Instant> read(Expr value, Site site) {
        var time = tryRead(value, site);
        if (time.isEmpty() && hasZone(value)) {
            refuseAsInsertDoes(value, ColumnType.TIMESTAMP_MICROSECOND);
        }
        return time;
    }

    static Optional<Instant> tryRead(Expr value, Site site) {
        return value.text()
                .filter(_ -> isDated(value))
                .flatMap(text -> IsoTimeParser.parseInstantOfAnyYear(text, site.zone()));
    }

    static void refuseAsInsertDoes(Expr text, ColumnType type) {
        var _ =
                TypeCoercion.toColumn(
                        new SqlValue.Text(text.text().orElse("")), type, Instant.EPOCH);
    }

    /// The time that an integer names in the unit of a type.
    ///
    /// @throws TerraneException.Rejected if DuckDB has no such time
    static Instant ofUnits(String digits, SqlType type) {
        var nanos =
                new BigInteger(digits).multiply(BigInteger.valueOf(NANOS / type.unitsPerSecond()));
        var seconds = nanos.divideAndRemainder(BigInteger.valueOf(NANOS));
        if (seconds[0].bitLength() >= Long.SIZE
                || seconds[0].longValue() < FIRST_SECOND
                || seconds[0].longValue() >= LAST_SECOND) {
            throw TerraneException.rejected(
                    ErrorCode.TYPE_MISMATCH,
                    "%s is not a %s that can be compared: write one between the years 1 and 294246",
                    digits,
                    type.timestamp().orElseThrow().label());
        }
        return Instant.ofEpochSecond(seconds[0].longValue(), seconds[1].longValue());
    }

    /// Whether 64 bits hold it as nanoseconds.
    static boolean fitsNanos(Instant time) {
        return TypeCoercion.inUnit(time, ColumnType.TIMESTAMP_NANOSECOND).isPresent();
    }

    /// Without what a type cannot hold.
    static Instant cut(Instant time, SqlType type) {
        long unit = NANOS / type.unitsPerSecond();
        return time.minusNanos(time.getLong(ChronoField.NANO_OF_SECOND) % unit);
    }

    /// A constant in microseconds, or in nanoseconds if it has some.
    static Expr exact(Instant time) {
        boolean needsNanos = !cut(time, SqlType.MICROS).equals(time) && fitsNanos(time);
        return typed(time, needsNanos ? SqlType.NANOS : SqlType.MICROS);
    }

    static Expr typed(Instant time, SqlType type) {
        return text(cut(time, type)).cast(type.name());
    }

    /// In UTC and without a zone, which DuckDB reads rightly.
    static Expr text(Instant time) {
        String text = LocalDateTime.ofInstant(time, ZoneOffset.UTC).toString();
        return Expr.ofText(text.replace('T', ' ').replace("+", ""));
    }
}
