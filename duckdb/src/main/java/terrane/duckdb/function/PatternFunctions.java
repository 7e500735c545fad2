package terrane.duckdb.function;

import static org.duckdb.DuckDBColumnType.BIGINT;
import static org.duckdb.DuckDBColumnType.VARCHAR;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.ZoneId;

/// What `to_char` becomes if its pattern is one of PostgreSQL.
final class PatternFunctions {
    private PatternFunctions() {}

    static void register(Connection c) throws SQLException {
        new Signature("__pg_time_text", VARCHAR, BIGINT, BIGINT, VARCHAR, VARCHAR)
                .register(c, PatternFunctions::time);
        new Signature("__pg_interval_text", VARCHAR, BIGINT, BIGINT, BIGINT, VARCHAR)
                .register(c, PatternFunctions::interval);
        new Signature("__pg_number_text", VARCHAR, VARCHAR, VARCHAR)
                .register(c, row -> new NumberPattern(row.text(1)).format(row.text(0)));
    }

    /// Takes seconds since 1970, nanoseconds, a zone and the pattern.
    private static String time(Arguments row) {
        var time = Instant.ofEpochSecond(row.integer(0), row.integer(1));
        return TimePattern.format(time.atZone(ZoneId.of(row.text(2))), row.text(3));
    }

    /// Takes months, days, microseconds and the pattern.
    private static String interval(Arguments row) {
        return TimePattern.formatInterval(
                row.integer(0), row.integer(1), row.integer(2), row.text(3));
    }
}
