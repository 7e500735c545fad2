package terrane.duckdb.function;

import static org.duckdb.DuckDBColumnType.BIGINT;

import org.duckdb.DuckDBDataChunkReader;
import org.duckdb.DuckDBFunctions;
import org.duckdb.DuckDBWritableVector;

import terrane.core.time.CalendarCursor;
import terrane.core.time.CalendarField;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;

/// What the clocks of a zone show at each time. The zone is a [#number], which DuckDB computes once
/// for a constant: to fetch its name for each row would take longer than all else.
final class LocalMicros {
    private static final long MICROS = 1_000_000;

    /// Above the seconds of any offset.
    private static final int FIRST_REGION = 100_000;

    private static final List<String> REGIONS =
            ZoneId.getAvailableZoneIds().stream().sorted().toList();

    private LocalMicros() {}

    /// It has a meaning only in this process.
    static long number(ZoneId zone) {
        return zone.normalized() instanceof ZoneOffset offset
                ? offset.getTotalSeconds()
                : FIRST_REGION + (long) Collections.binarySearch(REGIONS, zone.getId());
    }

    private static ZoneId zone(long number) {
        if (Math.abs((double) number) <= ZoneOffset.MAX.getTotalSeconds()) {
            return ZoneOffset.ofTotalSeconds((int) number);
        }
        if (number < FIRST_REGION || number >= FIRST_REGION + (long) REGIONS.size()) {
            throw Arguments.refused("no time zone has the number %d", number);
        }
        return ZoneId.of(REGIONS.get((int) number - FIRST_REGION));
    }

    static void register(Connection connection) throws SQLException {
        try (var builder = DuckDBFunctions.scalarFunction()) {
            builder.withName("__micros_in")
                    .withParameters(BIGINT, BIGINT)
                    .withReturnType(BIGINT)
                    .withVectorizedFunction(LocalMicros::apply)
                    .register(connection);
        }
    }

    private static void apply(DuckDBDataChunkReader in, DuckDBWritableVector out) {
        var times = in.vector(0);
        var zones = in.vector(1);
        long number = 0;
        var zone = zone(number);
        var offsets = new CalendarCursor(CalendarField.OFFSET, MICROS, zone);
        for (long row = 0; row < in.rowCount(); row++) {
            if (times.isNull(row) || zones.isNull(row)) {
                out.setNull(row);
                continue;
            }
            if (zones.getLong(row) != number) {
                number = zones.getLong(row);
                zone = zone(number);
                offsets = new CalendarCursor(CalendarField.OFFSET, MICROS, zone);
            }
            long time = times.getLong(row);
            long seconds =
                    offsets.covers(time) || offsets.moveTo(time)
                            ? offsets.value()
                            : zone.getRules()
                                    .getOffset(Instant.ofEpochSecond(Math.floorDiv(time, MICROS)))
                                    .getTotalSeconds();
            try {
                out.setLong(row, Math.addExact(time, seconds * MICROS));
            } catch (ArithmeticException e) {
                throw Arguments.refused("the resulting time is outside of its type");
            }
        }
    }
}
