package terrane.cli.bench.query;

import terrane.cli.bench.LatencySummary;
import terrane.cli.client.LineProtocolClient;
import terrane.cli.client.QueryClient;
import terrane.cli.client.SqlClient;
import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Clock;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Writes rows of a hundred devices that each have some fields of a table, and times queries over
/// them.
///
/// @param values in each row
public record WideBench(Address frontend, Clock clock, int rows, int values) {
    private static final int DEVICES = 100;
    private static final int REQUEST_VALUES = 25_000;
    private static final long FIRST_MILLIS = 1_767_225_600_000L;
    private static final int RUNS = 5;

    private static final List<Map.Entry<String, String>> QUERIES =
            List.of(
                    Map.entry("average", "SELECT device, avg(f0) FROM %s GROUP BY device"),
                    Map.entry("newest rows", "SELECT * FROM %s ORDER BY ts DESC LIMIT 10"),
                    Map.entry("top rows", "SELECT * FROM %s ORDER BY f0 DESC NULLS LAST LIMIT 10"));

    /// @param table is replaced
    /// @return the milliseconds of each step; of queries the median
    public SequencedMap<String, Double> run(String table, int fields) throws InterruptedException {
        var millis = new LinkedHashMap<String, Double>();
        try (var sql = new SqlClient(frontend)) {
            var columns =
                    IntStream.range(0, fields)
                            .mapToObj(i -> ", f" + i + " DOUBLE")
                            .collect(Collectors.joining());
            sql.run("DROP TABLE IF EXISTS " + table + " NOW", "public");
            sql.run(
                    "CREATE TABLE %s (device STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX%s)"
                            .formatted(table, columns),
                    "public");
            millis.put("write", write(table, fields) / 1e6);
            ask(table, "", millis);
            long began = clock.nanos();
            sql.run("ADMIN flush_table('%s')".formatted(table), "public");
            millis.put("flush", (clock.nanos() - began) / 1e6);
            ask(table, ", flushed", millis);
        }
        return millis;
    }

    /// @return the nanoseconds of the requests
    private long write(String table, int fields) {
        long nanos = 0;
        int requestRows = REQUEST_VALUES / values;
        try (var client = new LineProtocolClient(frontend)) {
            for (int first = 0; first < rows; first += requestRows) {
                byte[] lines = lines(table, fields, first, Math.min(rows, first + requestRows));
                long began = clock.nanos();
                var reply = client.write(lines);
                nanos += clock.nanos() - began;
                if (!reply.isAcknowledged()) {
                    throw TerraneException.unavailable(
                            ErrorCode.NOT_READY, "the rows cannot be written: %s", reply.error());
                }
            }
        }
        return nanos;
    }

    /// The fields are divided into as many groups as a row has values, and it has one of each.
    private byte[] lines(String table, int fields, int from, int to) {
        var text = new StringBuilder();
        int group = fields / values;
        long noise = from;
        for (int row = from; row < to; row++) {
            text.append(table).append(",device=d").append(row % DEVICES);
            for (int i = 0; i < values; i++) {
                noise = noise * 6_364_136_223_846_793_005L + 1;
                text.append(i == 0 ? " f" : ",f").append(i * group + (int) (noise >>> 44) % group);
                text.append('=').append((noise >>> 24) % 10_000 / 10.0);
            }
            text.append(' ').append(FIRST_MILLIS + row / DEVICES * 1_000L).append('\n');
        }
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    private void ask(String table, String suffix, Map<String, Double> millis) {
        try (var client = new QueryClient(frontend)) {
            for (var query : QUERIES) {
                var nanos = new ArrayList<Long>();
                for (int run = 0; run < RUNS; run++) {
                    long began = clock.nanos();
                    client.run(query.getValue().formatted(table));
                    nanos.add(clock.nanos() - began);
                }
                millis.put(query.getKey() + suffix, LatencySummary.of(nanos).p50());
            }
        }
    }
}
