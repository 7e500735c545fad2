package terrane.duckdb.function;

import static org.duckdb.DuckDBColumnType.BIGINT;
import static org.duckdb.DuckDBColumnType.VARCHAR;

import org.duckdb.DuckDBColumnType;
import org.duckdb.DuckDBDataChunkReader;
import org.duckdb.DuckDBFunctions;
import org.duckdb.DuckDBReadableVector;
import org.duckdb.DuckDBWritableVector;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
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
        register(connection, "__local_micros", 1, (n, zone) -> toLocal(n[0], zone));
        register(connection, "__instant_micros", 1, (n, zone) -> fromLocal(n[0], zone));
        register(connection, "__window_micros", 2, (n, zone) -> windowStart(n[0], n[1], zone));
        register(connection, "__add_calendar", 4, (n, zone) -> add(n[0], n[1], n[2], n[3], zone));
    }

    private static long offsetMicros(long micros, ZoneId zone) {
        var instant = Instant.ofEpochSecond(Math.floorDiv(micros, MICROS));
        return zone.getRules().getOffset(instant).getTotalSeconds() * MICROS;
    }

    private static long toLocal(long micros, ZoneId zone) {
        return Math.addExact(micros, offsetMicros(micros, zone));
    }

    /// A local time that occurs twice is the earlier one; one that is skipped moves on by the gap.
    private static long fromLocal(long local, ZoneId zone) {
        var time = LocalDateTime.ofEpochSecond(Math.floorDiv(local, MICROS), 0, ZoneOffset.UTC);
        return Math.multiplyExact(time.atZone(zone).toEpochSecond(), MICROS)
                + Math.floorMod(local, MICROS);
    }

    /// The instant at which a window begins that has a time in it. If its local start occurs twice,
    /// that is the one with the time's own offset, so that a repeated hour is a window of its own.
    private static long windowStart(long local, long micros, ZoneId zone) {
        long offset = offsetMicros(micros, zone);
        boolean isMidnight = Math.floorMod(local, 86_400 * MICROS) == 0;
        return !isMidnight && offsetMicros(local - offset, zone) == offset
                ? local - offset
                : fromLocal(local, zone);
    }

    private static long add(long time, long unitsPerSecond, long months, long days, ZoneId zone) {
        if (months == 0 && days == 0) {
            return time;
        }
        var start = Instant.ofEpochSecond(Math.floorDiv(time, unitsPerSecond)).atZone(zone);
        var end = start.with(start.toLocalDate().plusMonths(months).plusDays(days));
        long seconds = end.toEpochSecond() - start.toEpochSecond();
        return Math.addExact(time, Math.multiplyExact(seconds, unitsPerSecond));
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
            throw new IllegalArgumentException("the resulting time is outside of its type", e);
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
                            new IllegalArgumentException(
                                    "unknown time zone '%s'; write one like Europe/Berlin or +08:00"
                                            .formatted(name),
                                    e));
        }
    }
}
