package terrane.cli.bench.query;

import terrane.core.Address;
import terrane.core.cardinality.SeriesHash;
import terrane.core.time.Clock;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/// Writes the rows of devices that report by turns, a thousand a second, and times queries over
/// them.
public record DeviceBench(Address frontend, Clock clock, int rows) {
    private static final int REQUEST_ROWS = 5_000;
    private static final int SITES = 10;
    private static final int MODELS = 997;

    private static final String DEFINITION =
            """
            (device STRING, model STRING, site STRING, ts TIMESTAMP TIME INDEX, v DOUBLE,
            PRIMARY KEY (device, model, site))
            """;

    private static final List<Map.Entry<String, String>> QUERIES =
            List.of(
                    Map.entry(
                            "one device",
                            "SELECT * FROM %s WHERE device = 'd7' ORDER BY ts LIMIT 4"),
                    Map.entry("by site", "SELECT site, avg(v) FROM %s GROUP BY site"),
                    Map.entry(
                            "by minute",
                            "SELECT date_trunc('minute', ts), avg(v) FROM %s GROUP BY 1"),
                    Map.entry("top rows", "SELECT * FROM %s ORDER BY v DESC LIMIT 10"),
                    Map.entry(
                            "top devices",
                            "SELECT device, avg(v) FROM %s GROUP BY 1 ORDER BY 2 DESC LIMIT 10"),
                    Map.entry(
                            "last rows",
                            "SELECT site, count(*) FROM (SELECT DISTINCT ON (device) * FROM %s"
                                    + " ORDER BY device, ts DESC) WHERE v < 100 GROUP BY site"),
                    Map.entry(
                            "silent devices",
                            "SELECT device, max(ts) FROM %s GROUP BY 1 ORDER BY 2 LIMIT 10"));

    /// @param table is replaced
    /// @return the milliseconds of each step; of queries the median
    public SequencedMap<String, Double> run(String table, int devices) throws InterruptedException {
        return new TableBench(frontend, clock, table, QUERIES)
                .run(DEFINITION, rows, REQUEST_ROWS, (from, to) -> lines(table, devices, from, to));
    }

    private static byte[] lines(String table, int devices, int from, int to) {
        var text = new StringBuilder();
        for (int row = from; row < to; row++) {
            int device = row % devices;
            text.append(table).append(",device=d").append(device);
            text.append(",model=m")
                    .append(device % MODELS)
                    .append(",site=s")
                    .append(device % SITES);
            text.append(" v=").append(Math.floorMod(SeriesHash.of(0, row), 10_000) / 10.0);
            text.append(' ').append(TableBench.FIRST_MILLIS + row).append('\n');
        }
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }
}
