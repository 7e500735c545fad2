package terrane.metasrv.live;

import terrane.core.RegionId;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.SortedMap;
import java.util.TreeMap;

/// The metrics of one node over the last ten seconds, or since the reading before the last one if
/// that is longer ago. Every rate is the mean of that time.
final class NodeMetrics {
    static final Duration WINDOW = Duration.ofSeconds(10);

    static final String REGION_ROWS = "terrane_region_written_rows_total{region_id=\"";
    private static final double NANOS_PER_SECOND = 1e9;

    /// The oldest first. As many as are read in [#WINDOW], and one more.
    private final Deque<Sample> samples = new ArrayDeque<>();

    private List<RegionId> regions = List.of();
    private Map<RegionId, Double> regionRates = Map.of();

    private record Sample(long nanos, Map<String, Double> values) {}

    void add(long nanos, Map<String, Double> values) {
        samples.addLast(new Sample(nanos, values));
        while (samples.size() > 2
                && nanos - samples.getFirst().nanos() > WINDOW.toNanos() * 11 / 10) {
            samples.removeFirst();
        }
        regions = findRegions();
        regionRates = computeRegionRates();
    }

    /// The newest value; empty if the node does not report it.
    OptionalDouble value(String name) {
        var value = samples.getLast().values().get(name);
        return value == null ? OptionalDouble.empty() : OptionalDouble.of(value);
    }

    /// The sum of all newest values whose names begin with `prefix`.
    OptionalDouble sum(String prefix) {
        return samples.getLast().values().entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(prefix))
                .mapToDouble(Map.Entry::getValue)
                .reduce(Double::sum);
    }

    /// How much a counter grows in a second. Empty until there are two samples, and after a restart
    /// of the node.
    OptionalDouble rate(String counter) {
        var newest = samples.getLast();
        var last = newest.values().get(counter);
        if (last == null) {
            return OptionalDouble.empty();
        }
        // A region that has just moved to this node is not in the older samples.
        for (var sample : samples) {
            var first = sample.values().get(counter);
            if (first != null && sample.nanos() < newest.nanos() && last >= first) {
                double seconds = (newest.nanos() - sample.nanos()) / NANOS_PER_SECOND;
                return OptionalDouble.of((last - first) / seconds);
            }
        }
        return OptionalDouble.empty();
    }

    /// The regions that the node leads.
    List<RegionId> regions() {
        return regions;
    }

    private List<RegionId> findRegions() {
        return samples.getLast().values().keySet().stream()
                .filter(name -> name.startsWith(REGION_ROWS))
                .map(name -> name.substring(REGION_ROWS.length(), name.length() - 2))
                .map(id -> RegionId.parse("region_id", id))
                .toList();
    }

    /// The rows that clients write in a second to each region that the node leads.
    Map<RegionId, Double> regionRates() {
        return regionRates;
    }

    private Map<RegionId, Double> computeRegionRates() {
        var rates = new HashMap<RegionId, Double>();
        for (var region : regions) {
            rate(REGION_ROWS + region + "\"}").ifPresent(rate -> rates.put(region, rate));
        }
        return rates;
    }

    /// The duration that a share of all calls did not exceed, in milliseconds; empty without calls.
    ///
    /// @param histogram the name without `_bucket`
    OptionalDouble quantileMillis(String histogram, double share) {
        var buckets = new TreeMap<Double, Double>();
        var prefix = histogram + "_bucket{le=\"";
        var first = samples.getFirst().values();
        samples.getLast()
                .values()
                .forEach((name, count) -> {
                    if (name.startsWith(prefix)) {
                        var bound =
                                name.substring(prefix.length(), name.indexOf('"', prefix.length()));
                        double seconds = Double.parseDouble(bound.replace("Inf", "Infinity"));
                        buckets.put(seconds, count - first.getOrDefault(name, 0.0));
                    }
                });
        double calls = buckets.isEmpty() ? 0 : buckets.lastEntry().getValue();
        return samples.size() < 2 || calls <= 0
                ? OptionalDouble.empty()
                : OptionalDouble.of(1_000 * quantile(buckets, share * calls));
    }

    /// Assumes that the calls of a bucket are spread evenly, as Prometheus does.
    private static double quantile(SortedMap<Double, Double> buckets, double rank) {
        double lower = 0;
        double below = 0;
        for (var bucket : buckets.entrySet()) {
            double upper = bucket.getKey();
            double upTo = bucket.getValue();
            if (upTo >= rank) {
                return Double.isInfinite(upper) || upTo <= below
                        ? lower
                        : lower + (upper - lower) * (rank - below) / (upTo - below);
            }
            lower = upper;
            below = upTo;
        }
        return lower;
    }
}
