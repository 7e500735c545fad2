package terrane.cli.bench.query;

import terrane.core.Address;
import terrane.core.time.Clock;

import java.nio.charset.StandardCharsets;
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

    private static final List<Map.Entry<String, String>> QUERIES =
            List.of(
                    Map.entry("average", "SELECT device, avg(f0) FROM %s GROUP BY device"),
                    Map.entry("newest rows", "SELECT * FROM %s ORDER BY ts DESC LIMIT 10"),
                    Map.entry("top rows", "SELECT * FROM %s ORDER BY f0 DESC NULLS LAST LIMIT 10"));

    /// @param table is replaced
    /// @return the milliseconds of each step; of queries the median
    public SequencedMap<String, Double> run(String table, int fields) throws InterruptedException {
        var columns =
                IntStream.range(0, fields)
                        .mapToObj(i -> ", f" + i + " DOUBLE")
                        .collect(Collectors.joining());
        return new TableBench(frontend, clock, table, QUERIES)
                .run(
                        "(device STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX" + columns + ")",
                        rows,
                        REQUEST_VALUES / values,
                        (from, to) -> lines(table, fields, from, to));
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
            text.append(' ').append(TableBench.FIRST_MILLIS + row / DEVICES * 1_000L).append('\n');
        }
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }
}
