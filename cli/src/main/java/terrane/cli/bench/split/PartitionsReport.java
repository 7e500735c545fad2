package terrane.cli.bench.split;

import tools.jackson.databind.ObjectMapper;

import java.util.Locale;
import java.util.Map;

/// The result of `terrane bench partitions`. The names of the components are those in its JSON.
///
/// @param written rows, to each table in each pass
/// @param stored as SQL counts them after the last pass
/// @param cpuMicros processor time of a row by role, and of all roles as `total`; empty if unknown
/// @param queryMillis the median of each query, and their sum as `dashboard`
record PartitionsReport(
        int regions,
        long written,
        Pair stored,
        Map<String, Pair> cpuMicros,
        Map<String, Pair> queryMillis) {
    /// @param one of the table with one region
    /// @param many of the partitioned table
    /// @param ratio `many` divided by `one`; 0 if that is 0
    record Pair(double one, double many, double ratio) {
        static Pair of(double one, double many) {
            return new Pair(one, many, one > 0 ? many / one : 0);
        }

        Pair plus(Pair other) {
            return of(one + other.one, many + other.many);
        }
    }

    boolean isClean() {
        return (long) stored.one() == written && (long) stored.many() == written;
    }

    String json() {
        return new ObjectMapper().writeValueAsString(this);
    }

    String text() {
        var text = new StringBuilder();
        if (cpuMicros.isEmpty()) {
            text.append("processor time is known only of a cluster that the benchmark starts\n");
        } else {
            append(text, "processor time of a row, us", cpuMicros);
        }
        if (cpuMicros.containsKey("process")) {
            text.append("'process' has all roles and the client; --processes tells them apart\n");
        }
        append(text, "queries of one host, median ms", queryMillis);
        text.append(
                String.format(
                        Locale.ROOT,
                        "rows written %d, stored %.0f and %.0f: %s",
                        written,
                        stored.one(),
                        stored.many(),
                        isClean() ? "equal" : "NOT EQUAL"));
        return text.toString();
    }

    private void append(StringBuilder text, String title, Map<String, Pair> figures) {
        text.append(
                "%-32s %12s %12s %6s%n"
                        .formatted(title, "1 region", regions + " regions", "ratio"));
        figures.forEach((name, pair) ->
                text.append(
                        String.format(
                                Locale.ROOT,
                                "  %-30s %12.3f %12.3f %6.2f%n",
                                name,
                                pair.one(),
                                pair.many(),
                                pair.ratio())));
    }
}
