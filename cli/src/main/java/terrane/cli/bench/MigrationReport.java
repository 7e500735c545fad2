package terrane.cli.bench;

import tools.jackson.databind.ObjectMapper;

import java.util.Locale;

/// The result of `terrane bench migration`. The names of the components are those in its JSON.
///
/// @param windows what writers notice in 50 ms
/// @param queries times of a query just before and just after a move
/// @param gap write gaps of the moves, without those in `fresh`
/// @param quiet times between two acknowledgements at moments without a move
/// @param fresh write gaps of the moves to a datanode that never had the region before
/// @param write latencies of all writes
/// @param failedMoves moves after which the region was not on the target
record MigrationReport(
        Windows windows,
        Queries queries,
        LatencySummary gap,
        LatencySummary quiet,
        LatencySummary fresh,
        LatencySummary write,
        long moves,
        long failedMoves,
        BenchWriters.RowCount rows) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /// @param moving while the region moves
    /// @param quiet between the moves
    /// @param handoverGap the longest write gap in the window that begins with a handover
    /// @param quietGap the same in a window between two moves
    record Windows(
            WriteWindows.Summary moving,
            WriteWindows.Summary quiet,
            LatencySummary handoverGap,
            LatencySummary quietGap) {}

    record Queries(LatencySummary before, LatencySummary after) {}

    /// Whether no write or move failed, and no row was lost or doubled.
    boolean isClean() {
        return failedMoves == 0
                && rows.failedRequests() == 0
                && rows.lost() == 0
                && rows.doubled() == 0;
    }

    String json() {
        return JSON.writeValueAsString(this);
    }

    String text() {
        var text = new StringBuilder();
        text.append("%-34s %7s %9s %9s %9s %9s%n".formatted("ms", "n", "p50", "p90", "p99", "max"));
        appendLine(text, "write gap of a migration", gap);
        appendLine(text, "the same without a migration", quiet);
        appendLine(text, "longest gap in 50 ms, handover", windows.handoverGap());
        appendLine(text, "longest gap in 50 ms, no handover", windows.quietGap());
        appendLine(text, "first move to a fresh datanode", fresh);
        appendLine(text, "all writes", write);
        appendLine(text, "query before a migration", queries.before());
        appendLine(text, "first query after it", queries.after());
        appendWindows(text, "50 ms with a migration", windows.moving());
        appendWindows(text, "50 ms without a migration", windows.quiet());
        text.append("migrations %d, failed %d%n".formatted(moves, failedMoves));
        text.append(
                "rows acknowledged %d, lost %d, doubled %d; requests failed %d%s"
                        .formatted(
                                rows.acknowledged(),
                                rows.lost(),
                                rows.doubled(),
                                rows.failedRequests(),
                                rows.firstError().isEmpty() ? "" : ": " + rows.firstError()));
        return text.toString();
    }

    private static void appendWindows(
            StringBuilder text, String name, WriteWindows.Summary windows) {
        text.append(
                String.format(
                        Locale.ROOT,
                        "%-34s %7d windows, median: %.1f requests, latency %.2f ms%n",
                        name,
                        windows.windows(),
                        windows.requests(),
                        windows.latency()));
    }

    private static void appendLine(StringBuilder text, String name, LatencySummary latencies) {
        text.append(
                String.format(
                        Locale.ROOT,
                        "%-34s %7d %9.2f %9.2f %9.2f %9.2f%n",
                        name,
                        latencies.count(),
                        latencies.p50(),
                        latencies.p90(),
                        latencies.p99(),
                        latencies.max()));
    }
}
