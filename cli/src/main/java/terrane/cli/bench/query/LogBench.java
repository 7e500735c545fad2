package terrane.cli.bench.query;

import terrane.core.Address;
import terrane.core.time.Clock;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/// Writes [LogLines], and times searches of them. Each run searches for another word, id or time.
public record LogBench(Address frontend, Clock clock, int rows) {
    private static final int REQUEST_ROWS = 5_000;

    private static final String DEFINITION =
            """
            (service STRING, pod STRING, level STRING, trace_id STRING %s, status BIGINT,
            millis DOUBLE, message STRING %s, ts TIMESTAMP TIME INDEX, PRIMARY KEY (service, pod))
            WITH (append_mode = 'true')
            """;

    private static final String ROWS = "SELECT * FROM %1$s ";
    private static final String COUNT = "SELECT count(*) FROM %1$s ";
    private static final String NEWEST = " ORDER BY ts DESC LIMIT 100";

    private static final List<Map.Entry<String, String>> QUERIES =
            List.of(
                    Map.entry("newest", ROWS + NEWEST),
                    Map.entry("before", ROWS + "WHERE ts < '%5$s'" + NEWEST),
                    Map.entry("newest LIKE", ROWS + "WHERE message LIKE '%%%2$s%%'" + NEWEST),
                    Map.entry("rare LIKE", COUNT + "WHERE message LIKE '%%%2$s%%'"),
                    Map.entry("rare ILIKE", COUNT + "WHERE message ILIKE '%%%2$s%%'"),
                    Map.entry("rare regex", COUNT + "WHERE message ~ '%2$s.* (orders|users)'"),
                    Map.entry("rare term", COUNT + "WHERE matches_term(message, '%2$s')"),
                    Map.entry("common LIKE", COUNT + "WHERE message LIKE '%%cache miss%%'"),
                    Map.entry("request id", ROWS + "WHERE message LIKE '%%%3$s%%'"),
                    Map.entry("trace id", ROWS + "WHERE trace_id = '%4$s'"),
                    Map.entry(
                            "by minute and level",
                            "SELECT date_trunc('minute', ts), level, count(*) FROM %s"
                                    + " GROUP BY 1, 2"));

    /// @param table is replaced
    /// @return the milliseconds of each step; of queries the median
    public SequencedMap<String, Double> run(String table, boolean hasIndexes)
            throws InterruptedException {
        String definition =
                hasIndexes
                        ? DEFINITION.formatted("SKIPPING INDEX", "FULLTEXT INDEX")
                        : DEFINITION.formatted("", "");
        return new TableBench(frontend, clock, table, QUERIES, this::constants)
                .run(definition, rows, REQUEST_ROWS, (from, to) -> LogLines.of(table, from, to));
    }

    private List<String> constants(int run) {
        int row = rows / (TableBench.RUNS + 1) * (run + 1);
        return List.of(
                LogLines.RARE_WORDS.get(run % LogLines.RARE_WORDS.size()),
                LogLines.requestId(row),
                LogLines.traceId(row),
                Instant.ofEpochMilli(LogLines.millis(row)).toString());
    }
}
