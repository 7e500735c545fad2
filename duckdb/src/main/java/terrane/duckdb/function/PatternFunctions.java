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
                .register(
                        c,
                        row ->
                                row.parsed(1, NumberPattern.class, NumberPattern::new)
                                        .format(row.text(0)));
    }

    /// Takes seconds since 1970, nanoseconds, a zone and the pattern.
    private static String time(Arguments row) {
        var time = Instant.ofEpochSecond(row.integer(0), row.integer(1));
        return pattern(row).format(time.atZone(row.parsed(2, ZoneId.class, ZoneId::of)));
    }

    /// Takes months, days, microseconds and the pattern.
    private static String interval(Arguments row) {
        return pattern(row).formatInterval(row.integer(0), row.integer(1), row.integer(2));
    }

    private static TimePattern pattern(Arguments row) {
        return row.parsed(3, TimePattern.class, TimePattern::new);
    }
}
