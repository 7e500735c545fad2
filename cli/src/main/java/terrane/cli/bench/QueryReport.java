package terrane.cli.bench;

import com.fasterxml.jackson.annotation.JsonInclude;

import org.jspecify.annotations.Nullable;

import terrane.cli.bench.query.RemoteStorage;

import tools.jackson.databind.ObjectMapper;

import java.util.List;
import java.util.Locale;

/// The result of `terrane bench query`. The names of the components are those in the JSON output.
///
/// @param writtenRowsPerSecond while the clients asked
/// @param failedWrites requests
record QueryReport(
        long rows,
        int hosts,
        int regions,
        int clients,
        double writtenRowsPerSecond,
        long failedWrites,
        List<Query> queries) {
    /// @param firstMillis the latency of the first query, which is no part of the others
    /// @param latency until the whole reply was there
    /// @param queriesPerSecond of all clients together
    /// @param replyBytes on average
    /// @param error of the query that failed; empty if none did
    /// @param fetched from shared storage, on average; only with `--cold`
    record Query(
            String name,
            double firstMillis,
            LatencySummary latency,
            double queriesPerSecond,
            long replyBytes,
            String error,
            @JsonInclude(JsonInclude.Include.NON_NULL) RemoteStorage.@Nullable Fetched fetched) {
        String text() {
            return error.isEmpty()
                    ? String.format(
                                    Locale.ROOT,
                                    "%-24s %,9.1f %,9.1f %,9.1f %,9.1f %,11.0f %,13d",
                                    name,
                                    firstMillis,
                                    latency.p50(),
                                    latency.p99(),
                                    latency.max(),
                                    queriesPerSecond,
                                    replyBytes)
                            + (fetched == null
                                    ? ""
                                    : String.format(
                                            Locale.ROOT,
                                            " %,9d %,14d",
                                            fetched.requests(),
                                            fetched.bytes()))
                    : "%-24s failed: %s".formatted(name, error);
        }
    }

    boolean isClean() {
        return failedWrites == 0 && queries.stream().allMatch(query -> query.error().isEmpty());
    }

    String json() {
        return new ObjectMapper().writeValueAsString(this);
    }

    String text() {
        var text = new StringBuilder();
        text.append(
                String.format(
                        Locale.ROOT,
                        "%,d rows of %,d hosts, regions: %d, clients at a time: %d%n",
                        rows,
                        hosts,
                        regions,
                        clients));
        if (writtenRowsPerSecond > 0 || failedWrites > 0) {
            text.append(
                    String.format(
                            Locale.ROOT,
                            "written meanwhile: %,.0f rows/s, failed requests: %d%n",
                            writtenRowsPerSecond,
                            failedWrites));
        }
        text.append("query                     first ms    p50 ms    p99 ms    max ms");
        text.append("   queries/s   reply bytes");
        if (queries.stream().anyMatch(query -> query.fetched() != null)) {
            text.append("  requests  fetched bytes");
        }
        queries.forEach(query -> text.append('\n').append(query.text()));
        return text.toString();
    }
}
