package terrane.duckdb.function;

import static org.duckdb.DuckDBColumnType.BIGINT;
import static org.duckdb.DuckDBColumnType.VARCHAR;

import org.duckdb.DuckDBColumnType;
import org.duckdb.DuckDBDataChunkReader;
import org.duckdb.DuckDBFunctions;
import org.duckdb.DuckDBReadableVector;
import org.duckdb.DuckDBWritableVector;
import org.jspecify.annotations.Nullable;

import terrane.core.time.IsoTimeParser;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.util.Arrays;
import java.util.stream.LongStream;

/// Calendar arithmetic by the rules of `java.time`, for the macros in `times.sql`. DuckDB's own
/// knows no offsets with minutes as zones, rounds nanoseconds, and has other rules for the hours
/// that daylight saving skips or repeats.
///
/// Each function takes integers and, last, the name of a zone.
final class TimeFunctions {
    private static final long MICROS = 1_000_000;

    private TimeFunctions() {}

    private interface Calculation {
        long apply(long[] numbers, ZoneId zone);
    }

    static void register(Connection connection) throws SQLException {
        new Signature("__zone_number", BIGINT, VARCHAR)
                .register(connection, row -> number(row.text(0)));
        register(
                connection,
                "__micros_by_name",
                1,
                (n, zone) -> Math.addExact(n[0], offsetMicros(n[0], zone)));
        LocalMicros.register(connection);
        register(connection, "__instant_micros", 1, (n, zone) -> fromLocal(n[0], zone));
        register(connection, "__window_micros", 2, (n, zone) -> windowStart(n[0], n[1], zone));
        register(connection, "__add_calendar", 3, (n, zone) -> add(n[0], n[1], n[2], zone));
        register(connection, "__first_micros", 1, (n, zone) -> firstAt(n[0], zone));
        register(connection, "__month_bucket", 3, (n, zone) -> monthBucket(n[0], n[1], n[2], zone));
        new Signature("__read_micros", BIGINT, VARCHAR, VARCHAR)
                .register(connection, row -> read(row.text(0), ZoneId.of(row.text(1))));
    }

    /// @return null for a wrong name, which is an error only beside a time
    private static @Nullable Long number(String zone) {
        try {
            return LocalMicros.number(zone(zone));
        } catch (BadArgumentException e) {
            return null;
        }
    }

    /// Reads text as a constant is read.
    ///
    /// @return null if it names no time that DuckDB can hold
    private static @Nullable Long read(String text, ZoneId zone) {
        return IsoTimeParser.parseInstantOfAnyYear(text, zone)
                .filter(time -> Math.abs(time.getEpochSecond()) < Long.MAX_VALUE / MICROS - 1)
                .map(time -> time.getEpochSecond() * MICROS + time.getNano() / 1_000)
                .orElse(null);
    }

    private static long offsetMicros(long micros, ZoneId zone) {
        var instant = Instant.ofEpochSecond(Math.floorDiv(micros, MICROS));
        return zone.getRules().getOffset(instant).getTotalSeconds() * MICROS;
    }

    /// A local time that occurs twice is the earlier one; one that is skipped moves on by the gap.
    private static long fromLocal(long local, ZoneId zone) {
        return Math.multiplyExact(dateTime(local).atZone(zone).toEpochSecond(), MICROS)
                + Math.floorMod(local, MICROS);
    }

    /// The first instant at which the clocks show a local time or a later one.
    private static long firstAt(long local, ZoneId zone) {
        var change = zone.getRules().getTransition(dateTime(local));
        return change != null && change.isGap()
                ? change.toEpochSecond() * MICROS
                : fromLocal(local, zone);
    }

    /// When a window of less than a day begins. If its local start occurs twice, that is the one
    /// with the offset of the time in it, so that a repeated hour is a window of its own.
    private static long windowStart(long local, long micros, ZoneId zone) {
        long offset = offsetMicros(micros, zone);
        return offsetMicros(local - offset, zone) == offset ? local - offset : firstAt(local, zone);
    }

    private static long add(long micros, long months, long days, ZoneId zone) {
        var start = Instant.ofEpochSecond(Math.floorDiv(micros, MICROS)).atZone(zone);
        var end = start.with(start.toLocalDate().plusMonths(months).plusDays(days));
        long seconds = end.toEpochSecond() - start.toEpochSecond();
        return Math.addExact(micros, Math.multiplyExact(seconds, MICROS));
    }

    /// The last time that is a multiple of some months from the origin, and not after a given one.
    private static long monthBucket(long micros, long origin, long months, ZoneId zone) {
        long between =
                dateTime(micros).getLong(ChronoField.PROLEPTIC_MONTH)
                        - dateTime(origin).getLong(ChronoField.PROLEPTIC_MONTH);
        long count = Math.floorDiv(between, months) * months;
        long start = add(origin, count, 0, zone);
        return start <= micros ? start : add(origin, count - months, 0, zone);
    }

    private static LocalDateTime dateTime(long micros) {
        return LocalDateTime.ofEpochSecond(Math.floorDiv(micros, MICROS), 0, ZoneOffset.UTC);
    }

    private static void register(
            Connection connection, String name, int numberCount, Calculation calculation)
            throws SQLException {
        var parameters = new DuckDBColumnType[numberCount + 1];
        Arrays.fill(parameters, BIGINT);
        parameters[numberCount] = VARCHAR;
        try (var builder = DuckDBFunctions.scalarFunction()) {
            builder.withName(name)
                    .withParameters(parameters)
                    .withReturnType(BIGINT)
                    .withVectorizedFunction((in, out) -> apply(calculation, in, out))
                    .register(connection);
        }
    }

    private static void apply(
            Calculation calculation, DuckDBDataChunkReader in, DuckDBWritableVector out) {
        var columns =
                LongStream.range(0, in.columnCount())
                        .mapToObj(in::vector)
                        .toArray(DuckDBReadableVector[]::new);
        var numbers = new long[columns.length - 1];
        String name = "UTC";
        ZoneId zone = ZoneOffset.UTC;
        for (long row = 0; row < in.rowCount(); row++) {
            if (hasNull(columns, row)) {
                out.setNull(row);
                continue;
            }
            for (int i = 0; i < numbers.length; i++) {
                numbers[i] = columns[i].getLong(row);
            }
            String next = columns[numbers.length].getString(row);
            if (!next.equals(name)) {
                zone = zone(next);
                name = next;
            }
            out.setLong(row, calculate(calculation, numbers, zone));
        }
    }

    private static boolean hasNull(DuckDBReadableVector[] columns, long row) {
        for (var column : columns) {
            if (column.isNull(row)) {
                return true;
            }
        }
        return false;
    }

    private static long calculate(Calculation calculation, long[] numbers, ZoneId zone) {
        try {
            return calculation.apply(numbers, zone);
        } catch (ArithmeticException | DateTimeException e) {
            throw Arguments.refused("the resulting time is outside of its type");
        }
    }

    private static ZoneId zone(String name) {
        try {
            return ZoneId.of(name);
        } catch (DateTimeException e) {
            return ZoneId.getAvailableZoneIds().stream()
                    .filter(name::equalsIgnoreCase)
                    .findFirst()
                    .map(ZoneId::of)
                    .orElseThrow(() ->
                            Arguments.refused(
                                    "unknown time zone '%s'; write one like Europe/Berlin or"
                                            + " +08:00",
                                    name));
        }
    }
}
