package terrane.cli.bench.split;

import terrane.cli.bench.BenchWriters;
import terrane.cli.bench.LatencySummary;

import tools.jackson.databind.ObjectMapper;

import java.util.Locale;

/// The result of `terrane bench split`. The names of the components are those in its JSON.
///
/// @param maxRowsPerSecond what the writers wrote without a limit, before the first round
/// @param rowsPerSecond what they wrote during the rounds
/// @param rounds how many were completed
/// @param failure why a procedure has failed; empty if none has
/// @param atChange from a writer's last acknowledgement by the old leaders to its first by the new
///   ones. Of each procedure the longest counts, over all writers and all its moves
/// @param longest the longest time between two acknowledgements of a writer while a procedure ran
/// @param reported the longest gap that the metasrv reports for a procedure and its moves
/// @param quiet as `longest`, in the pause before each round
public record SplitReport(
        double maxRowsPerSecond,
        double rowsPerSecond,
        int rounds,
        String failure,
        Gaps atChange,
        Gaps longest,
        Gaps reported,
        LatencySummary quiet,
        BenchWriters.RowCount rows) {
    /// @param splitRatio the median of splits, divided by that of migrations; 0 without these
    public record Gaps(
            LatencySummary migration,
            LatencySummary split,
            LatencySummary merge,
            double splitRatio,
            double mergeRatio) {
        static Gaps of(LatencySummary migration, LatencySummary split, LatencySummary merge) {
            double base = migration.p50();
            return new Gaps(
                    migration,
                    split,
                    merge,
                    base > 0 ? split.p50() / base : 0,
                    base > 0 ? merge.p50() / base : 0);
        }
    }

    /// Whether no write or procedure failed, and no row was lost or doubled.
    public boolean isClean() {
        return failure.isEmpty() && isClean(rows);
    }

    static boolean isClean(BenchWriters.RowCount rows) {
        return rows.failedRequests() == 0 && rows.lost() == 0 && rows.doubled() == 0;
    }

    String json() {
        return new ObjectMapper().writeValueAsString(this);
    }

    public String text() {
        var text = new StringBuilder();
        text.append(
                "%-44s %5s %8s %8s %8s %8s %6s%n"
                        .formatted("write gap, ms", "n", "p50", "p90", "p99", "max", "ratio"));
        append(text, "clients, at a change of leader", atChange);
        append(text, "clients, longest in the procedure", longest);
        text.append(line("  in a pause", quiet)).append('\n');
        text.append("  (below full load, clients' gaps include their own wait between requests)\n");
        append(text, "as the procedures report it", reported);
        text.append(
                String.format(
                        Locale.ROOT,
                        "load %,.0f rows/s of at most %,.0f%n",
                        rowsPerSecond,
                        maxRowsPerSecond));
        text.append(
                "rounds %d%s%n"
                        .formatted(
                                rounds,
                                failure.isEmpty() ? "" : ", then a procedure FAILED: " + failure));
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

    private static void append(StringBuilder text, String title, Gaps gaps) {
        text.append(
                String.format(
                        Locale.ROOT,
                        "%s%n%s%n%s %6.2f%n%s %6.2f%n",
                        title,
                        line("  migration", gaps.migration()),
                        line("  split, with the move after it", gaps.split()),
                        gaps.splitRatio(),
                        line("  merge, with the move before it", gaps.merge()),
                        gaps.mergeRatio()));
    }

    private static String line(String name, LatencySummary gaps) {
        return String.format(
                Locale.ROOT,
                "%-44s %5d %8.2f %8.2f %8.2f %8.2f",
                name,
                gaps.count(),
                gaps.p50(),
                gaps.p90(),
                gaps.p99(),
                gaps.max());
    }
}
