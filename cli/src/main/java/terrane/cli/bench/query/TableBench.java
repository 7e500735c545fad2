package terrane.cli.bench.query;

import terrane.cli.bench.LatencySummary;
import terrane.cli.client.LineProtocolClient;
import terrane.cli.client.QueryClient;
import terrane.cli.client.SqlClient;
import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Clock;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/// Fills a table over one connection, and times queries before and after a flush.
///
/// @param table is replaced
/// @param queries by their names, with `%s` for the table
/// @param constants for the number of a run, what stands for `%2$s` and so on
record TableBench(
        Address frontend,
        Clock clock,
        String table,
        List<Map.Entry<String, String>> queries,
        IntFunction<List<String>> constants) {
    static final long FIRST_MILLIS = 1_767_225_600_000L;

    static final int RUNS = 5;

    TableBench(
            Address frontend, Clock clock, String table, List<Map.Entry<String, String>> queries) {
        this(frontend, clock, table, queries, _ -> List.of());
    }

    /// Some rows as line protocol.
    interface RowLines {
        byte[] of(int from, int to);
    }

    /// @param definition what follows the name in `CREATE TABLE`
    /// @return the milliseconds of each step; of queries the median
    SequencedMap<String, Double> run(String definition, int rows, int requestRows, RowLines source)
            throws InterruptedException {
        var millis = new LinkedHashMap<String, Double>();
        try (var sql = new SqlClient(frontend)) {
            sql.run("DROP TABLE IF EXISTS " + table + " NOW", "public");
            sql.run("CREATE TABLE %s %s".formatted(table, definition), "public");
            System.err.printf("  writing %,d rows%n", rows);
            millis.put("write", write(rows, requestRows, source) / 1e6);
            ask("", millis);
            long began = clock.nanos();
            sql.run("ADMIN flush_table('%s')".formatted(table), "public");
            millis.put("flush", (clock.nanos() - began) / 1e6);
            ask(", flushed", millis);
        }
        return millis;
    }

    /// Prints the results of two runs side by side.
    static void print(
            String name, Map<String, Double> one, String otherName, Map<String, Double> other) {
        System.out.printf("%-28s %9s %9s%n", "ms", name, otherName);
        one.forEach((step, millis) ->
                System.out.printf("%-28s %,9.0f %,9.0f%n", step, millis, other.get(step)));
    }

    /// @return the nanoseconds of the requests
    private long write(int rows, int requestRows, RowLines source) {
        long nanos = 0;
        try (var client = new LineProtocolClient(frontend)) {
            for (int first = 0; first < rows; first += requestRows) {
                byte[] lines = source.of(first, Math.min(rows, first + requestRows));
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

    private void ask(String suffix, Map<String, Double> millis) {
        try (var client = new QueryClient(frontend)) {
            for (var query : queries) {
                System.err.println("  " + query.getKey() + suffix);
                var nanos = new ArrayList<Long>();
                for (int run = 0; run < RUNS; run++) {
                    var values = Stream.concat(Stream.of(table), constants.apply(run).stream());
                    String text = query.getValue().formatted(values.toArray());
                    long began = clock.nanos();
                    client.run(text);
                    nanos.add(clock.nanos() - began);
                }
                millis.put(query.getKey() + suffix, LatencySummary.of(nanos).p50());
            }
        }
    }
}
