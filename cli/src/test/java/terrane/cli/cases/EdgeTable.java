package terrane.cli.cases;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// A table over two regions with rows at, just before and just after the times at which days and
/// offsets change. Half of its rows are in files, and half in memory.
///
/// @param unit of the time index
record EdgeTable(String name, ChronoUnit unit, List<Row> rows) {
    /// Midnights and changes of the clocks in all [Dice#ZONES], also before 1970.
    static final List<Instant> EDGES = edges();

    /// @param k decides about the region
    /// @param v the number of the row
    record Row(String k, Instant ts, int v) {}

    private static List<Instant> edges() {
        var edges = new TreeSet<Instant>();
        for (var zone : Dice.ZONES) {
            for (var day : List.of("1965-03-01", "1970-01-01", "2024-02-29", "2025-04-01")) {
                edges.add(LocalDate.parse(day).atStartOfDay(zone).toInstant());
            }
            for (var after : List.of("2025-01-01T00:00:00Z", "2025-07-01T00:00:00Z")) {
                var change = zone.getRules().nextTransition(Instant.parse(after));
                if (change != null) {
                    edges.add(change.getInstant());
                    edges.add(change.getInstant().minus(Duration.ofDays(1)));
                }
            }
        }
        return List.copyOf(edges);
    }

    /// Creates one table for each unit.
    static List<EdgeTable> createAll(CaseSession session, Dice dice)
            throws IOException, InterruptedException {
        var units =
                List.of(ChronoUnit.SECONDS, ChronoUnit.MILLIS, ChronoUnit.MICROS, ChronoUnit.NANOS);
        var tables = new ArrayList<EdgeTable>();
        for (var unit : units) {
            var rows = new ArrayList<Row>();
            for (var edge : EDGES) {
                for (int step = -1; step <= 1; step++) {
                    rows.add(new Row(dice.pick("a", "z"), edge.plus(step, unit), rows.size()));
                }
            }
            int digits = 3 * units.indexOf(unit);
            var table = new EdgeTable("t" + digits, unit, rows);
            session.execute(
                    """
                    CREATE TABLE %1$s (k STRING, ts TIMESTAMP(%2$d) TIME INDEX, v INT,
                      PRIMARY KEY (k))
                    PARTITION ON COLUMNS (k) (k < 'm', k >= 'm');
                    INSERT INTO %1$s VALUES %3$s; ADMIN flush_table('%1$s');
                    INSERT INTO %1$s VALUES %4$s
                    """
                            .formatted(table.name(), digits, table.values(0), table.values(1)));
            tables.add(table);
        }
        return tables;
    }

    private String values(int half) {
        return rows.stream()
                .filter(row -> row.v() % 2 == half)
                .map(row -> "('%s', '%s', %d)".formatted(row.k(), row.ts(), row.v()))
                .collect(Collectors.joining(", "));
    }

    /// The beginning of the bucket that holds a time.
    static Instant bucket(Instant time, Duration width, Instant origin) {
        long seconds = time.getEpochSecond() - origin.getEpochSecond();
        return origin.plusSeconds(seconds - Math.floorMod(seconds, width.toSeconds()));
    }
}
