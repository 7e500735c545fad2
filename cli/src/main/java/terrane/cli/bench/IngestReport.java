package terrane.cli.bench;

import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

import java.util.Locale;
import java.util.Map;

/// The result of `terrane bench ingest`. The names of the components are those in the JSON output.
///
/// @param rows that were acknowledged in `seconds`
/// @param textBytes their line protocol
/// @param request latencies until all rows of a request were acknowledged
/// @param refusedRequests how often a client was told to send its request again later
/// @param failedRequests that were not sent again
/// @param firstError of those; empty if none failed
/// @param lostRows that were acknowledged and are not in the table afterwards
record IngestReport(
        double seconds,
        long rows,
        double rowsPerSecond,
        long textBytes,
        LatencySummary request,
        long refusedRequests,
        long failedRequests,
        String firstError,
        long lostRows,
        Storage storage) {
    private static final double MICROS_PER_SECOND = 1e6;

    /// What became of the rows on the datanodes, from the first row to the last compaction.
    ///
    /// @param flushMicrosPerRow processor time
    /// @param compactionMicrosPerRow of all compactions, for each row that was flushed
    /// @param writesPerRow how often each row was written into a data file: the write amplification
    /// @param windows of time that have files
    /// @param filesPerWindowMax the most that a window had on average at one moment of the load
    record Storage(
            long flushedRows,
            double flushMicrosPerRow,
            double compactionMicrosPerRow,
            double writesPerRow,
            long flushedBytes,
            long compactionWrittenBytes,
            double bytesPerRow,
            long files,
            long windows,
            double filesPerWindowMax) {
        /// @param before the sums of the datanodes' metrics before the first row
        /// @param filesPerWindowMax see [#filesPerWindow]
        static Storage of(
                Map<String, Double> before, Map<String, Double> after, double filesPerWindowMax) {
            var change = new Change(before, after);
            double flushed = Math.max(1, change.of("flushed_rows_total"));
            double rows = Math.max(1, change.of("data_rows"));
            return new Storage(
                    (long) change.of("flushed_rows_total"),
                    change.of("flush_cpu_seconds_total") * MICROS_PER_SECOND / flushed,
                    change.of("compaction_cpu_seconds_total") * MICROS_PER_SECOND / flushed,
                    1 + change.of("compacted_rows_total") / flushed,
                    (long) change.of("flushed_bytes_total"),
                    (long) change.of("compaction_written_bytes_total"),
                    change.of("data_bytes") / rows,
                    (long) change.of("data_files"),
                    (long) change.of("data_windows"),
                    filesPerWindowMax);
        }

        /// How many files a time window has on average now. Queries merge the files of a window.
        static double filesPerWindow(Map<String, Double> before, Map<String, Double> now) {
            var change = new Change(before, now);
            return change.of("data_files") / Math.max(1, change.of("data_windows"));
        }
    }

    private record Change(Map<String, Double> before, Map<String, Double> after) {
        double of(String metric) {
            var name = "terrane_datanode_" + metric;
            return after.getOrDefault(name, 0.0) - before.getOrDefault(name, 0.0);
        }
    }

    boolean isClean() {
        return failedRequests == 0 && lostRows == 0;
    }

    /// The last two fields are those that scripts for the first release read.
    String json() {
        var mapper = new ObjectMapper();
        ObjectNode object = mapper.valueToTree(this);
        object.put("mebibytesPerSecond", textBytes / seconds / (1 << 20));
        object.set("write", object.path("request"));
        return mapper.writeValueAsString(object);
    }

    String text() {
        var lines = new StringBuilder();
        line(lines, "rows/s", "%,.0f (%,d rows in %.1f s)", rowsPerSecond, rows, seconds);
        line(lines, "text", "%.1f MB/s", textBytes / seconds / 1e6);
        line(
                lines,
                "request",
                "p50 %.1f ms, p99 %.1f ms, max %.1f ms",
                request.p50(),
                request.p99(),
                request.max());
        line(lines, "refused, failed", "%,d, %,d requests", refusedRequests, failedRequests);
        if (failedRequests > 0) {
            line(lines, "first error", "%s", firstError);
        }
        line(lines, "lost", "%,d rows", lostRows);
        line(lines, "on disk", "%.1f bytes per row", storage.bytesPerRow());
        appendTables(lines);
        return lines.toString().stripTrailing();
    }

    private void appendTables(StringBuilder lines) {
        double rows = Math.max(1, storage.flushedRows());
        row(lines, "", "flushes", "compactions", "together");
        row(
                lines,
                "CPU per row, µs",
                "%.2f",
                storage.flushMicrosPerRow(),
                storage.compactionMicrosPerRow());
        row(lines, "each row written", "%.1f", 1, storage.writesPerRow() - 1);
        row(
                lines,
                "bytes written per row",
                "%.1f",
                storage.flushedBytes() / rows,
                storage.compactionWrittenBytes() / rows);
        row(lines, "", "files", "time windows", "files per window");
        row(
                lines,
                "afterwards",
                integer(storage.files()),
                integer(storage.windows()),
                decimal("%.1f", (double) storage.files() / Math.max(1, storage.windows())));
        row(lines, "at most, in the load", "", "", decimal("%.1f", storage.filesPerWindowMax()));
    }

    private static void row(
            StringBuilder lines, String name, String format, double flushes, double compactions) {
        row(
                lines,
                name,
                decimal(format, flushes),
                decimal(format, compactions),
                decimal(format, flushes + compactions));
    }

    private static String integer(long value) {
        return String.format(Locale.ROOT, "%,d", value);
    }

    private static String decimal(String format, double value) {
        return String.format(Locale.ROOT, format, value);
    }

    /// The first row of a table has no name, and an empty line before it.
    private static void row(
            StringBuilder lines, String name, String first, String second, String third) {
        lines.append(name.isEmpty() ? "\n" : "");
        lines.append("%-22s%10s%14s%18s".formatted(name, first, second, third)).append('\n');
    }

    private static void line(StringBuilder lines, String name, String format, Object... values) {
        lines.append("%-16s ".formatted(name));
        lines.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
