package terrane.cli.bench.metrics;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.json.JsonMapper;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The result of `terrane bench metrics`. The names of the components are those in its JSON.
///
/// @param series that were active at a time
/// @param allSeries with those that have ended
/// @param repeatedRequests how often the server told a writer to send its request again
/// @param missingSamples of one metric that the server does not return; negative if it returns more
///   than were written
/// @param longWindows null unless asked for; so is `underLoad`
/// @param cluster null unless the benchmark has started the cluster
record MetricsReport(
        long series,
        long allSeries,
        long samples,
        double seconds,
        double samplesPerSecond,
        long repeatedRequests,
        long missingSamples,
        Queries dashboard,
        Queries fleet,
        @Nullable Queries longWindows,
        @Nullable UnderLoad underLoad,
        @Nullable Costs cluster) {

    /// The dashboard while further samples are written, and their rate meanwhile.
    record UnderLoad(Queries dashboard, double samplesPerSecond) {}

    /// @param count of the queries in a round
    /// @param roundMillis what each round took
    /// @param failed queries of all rounds, with those whose result was empty
    record Queries(
            int count,
            List<Double> roundMillis,
            double medianMillis,
            int failed,
            String firstError) {
        private String text() {
            var times =
                    format(
                            "%d queries in %,.0f ms; the first time %,.0f ms",
                            count, medianMillis, roundMillis.getFirst());
            return failed == 0 ? times : format("%s; %d failed: %s", times, failed, firstError);
        }
    }

    /// @param cpuMicrosPerSample of all processes from the first sample to the first query, without
    ///   the benchmark's own writers
    /// @param residentBytes of all processes after the queries
    /// @param logBytesPerSample behind the first 20 samples of each series, if there are more
    /// @param diskBytesPerSample after a flush and a compaction
    record Costs(
            double cpuMicrosPerSample,
            long residentBytes,
            double logBytesPerSample,
            double diskBytesPerSample) {}

    MetricsReport with(@Nullable UnderLoad loaded, @Nullable Costs costs) {
        return new MetricsReport(
                series,
                allSeries,
                samples,
                seconds,
                samplesPerSecond,
                repeatedRequests,
                missingSamples,
                dashboard,
                fleet,
                longWindows,
                loaded,
                costs);
    }

    boolean isClean() {
        return missingSamples == 0
                && dashboard.failed == 0
                && fleet.failed == 0
                && (longWindows == null || longWindows.failed == 0)
                && (underLoad == null || underLoad.dashboard.failed == 0);
    }

    String json() {
        return JsonMapper.shared().writeValueAsString(this);
    }

    String text() {
        var lines = new ArrayList<String>();
        lines.add(line("series", "%,d at a time, %,d in all", series, allSeries));
        lines.add(line("samples/s", "%,.0f (%,d in %.1f s)", samplesPerSecond, samples, seconds));
        lines.add(line("repeated", "%,d requests", repeatedRequests));
        lines.add(line("missing", "%,d samples of one metric", missingSamples));
        lines.add(line("a host's dashboard", "%s", dashboard.text()));
        lines.add(line("the whole fleet", "%s", fleet.text()));
        if (longWindows != null) {
            lines.add(line("long windows", "%s", longWindows.text()));
        }
        if (underLoad != null) {
            lines.add(line("under load", "%s", underLoad.dashboard.text()));
            lines.add(line("samples/s meanwhile", "%,.0f", underLoad.samplesPerSecond));
        }
        if (cluster != null) {
            lines.add(line("CPU", "%.2f µs per sample", cluster.cpuMicrosPerSample));
            lines.add(line("resident memory", "%,d MiB", cluster.residentBytes >> 20));
            lines.add(line("in Kafka", "%.1f bytes per sample", cluster.logBytesPerSample));
            lines.add(line("on disk", "%.2f bytes per sample", cluster.diskBytesPerSample));
        }
        return String.join("\n", lines);
    }

    private static String line(String name, String form, Object... values) {
        return format("%-20s%s", name, format(form, values));
    }

    private static String format(String form, Object... values) {
        return String.format(Locale.ROOT, form, values);
    }
}
