package terrane.metasrv.live;

import terrane.core.RegionId;
import terrane.core.time.Clock;
import terrane.wire.message.NodeReport;

import tools.jackson.databind.node.ObjectNode;

import java.lang.System.Logger.Level;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.PriorityQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

import javax.net.ssl.SSLContext;

/// Reads `/metrics` of all datanodes and frontends every two seconds, and remembers the last hour.
/// In a large cluster they take turns.
final class ClusterMetrics implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ClusterMetrics.class.getName());

    static final Duration READ_INTERVAL = Duration.ofSeconds(2);
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(1);

    /// The metasrv leader has other things to do. Each of 1,000 datanodes is read every 100 s.
    static final int NODES_AT_ONCE_MAX = 20;

    /// The history has the busiest regions.
    private static final int REGIONS_MAX = 10_000;

    private static final String WRITTEN_ROWS = "terrane_frontend_rows_written_total";
    private static final String WRITE_FAILURES = "terrane_frontend_write_failures_total";
    private static final String WRITE_SECONDS = "terrane_frontend_write_seconds";
    private static final String QUERY_SECONDS = "terrane_frontend_query_seconds";
    private static final String MEMTABLE_BYTES = "terrane_datanode_memtable_bytes";
    private static final String DATA_FILES = "terrane_datanode_data_files";
    private static final String DATA_BYTES = "terrane_datanode_data_bytes";
    private static final String FLUSHED_BYTES = "terrane_datanode_flushed_bytes_total";
    private static final String SCANNED_ROWS = "terrane_datanode_scanned_rows_total";
    private static final String HEAP_BYTES = "jvm_memory_used_bytes{area=\"heap\"";

    /// All other metrics are left out at once.
    private static final List<String> WANTED =
            List.of(
                    NodeMetrics.REGION_ROWS,
                    WRITTEN_ROWS,
                    WRITE_FAILURES,
                    WRITE_SECONDS,
                    QUERY_SECONDS,
                    MEMTABLE_BYTES,
                    DATA_FILES,
                    DATA_BYTES,
                    FLUSHED_BYTES,
                    SCANNED_ROWS,
                    HEAP_BYTES);

    /// A node with 10,000 regions has 700 KB.
    private static final long REPLY_BYTES_MAX = 8 << 20;

    private final Clock clock;
    private final HttpClient client;
    private final String frontendScheme;

    /// The nodes that replied to the last reading. Only the thread that reads changes it.
    private final Map<String, NodeMetrics> nodes = new HashMap<>();

    private final MetricHistory history = new MetricHistory();
    private final Map<RegionId, Double> regionRates = new ConcurrentHashMap<>();
    private long nextPointNanos;

    /// How many nodes were read, also those that did not reply.
    private long readCount;

    /// @param tls with which frontends speak HTTPS; empty for HTTP, as datanodes always do
    ClusterMetrics(Optional<SSLContext> tls, Clock clock) {
        var builder =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .connectTimeout(REPLY_TIMEOUT);
        tls.ifPresent(builder::sslContext);
        this.client = builder.build();
        this.frontendScheme = tls.isPresent() ? "https://" : "http://";
        this.clock = clock;
        this.nextPointNanos = clock.nanos();
    }

    /// The rows that clients write to a region in a second; empty until that is known.
    OptionalDouble rate(RegionId region) {
        var rate = regionRates.get(region);
        return rate == null ? OptionalDouble.empty() : OptionalDouble.of(rate);
    }

    ObjectNode history(Instant since) {
        return history.document(since);
    }

    /// Whether the next reading would add nothing to the history: no client writes, no point is
    /// due, and the nodes need not take turns.
    boolean canRest(int nodeCount) {
        return !nodes.isEmpty()
                && nodeCount <= NODES_AT_ONCE_MAX
                && !clock.passed(nextPointNanos)
                && regionRates.values().stream().allMatch(rate -> rate == 0);
    }

    /// Reads the metrics of these nodes once, or of those whose turn it is. A node that does not
    /// reply in time is left out.
    void read(List<NodeReport> reports) throws InterruptedException {
        var alive =
                reports.stream()
                        .filter(report -> report.alive() && !report.kind().equals("METASRV"))
                        .toList();
        var replies = new LinkedHashMap<String, Future<HttpResponse<String>>>();
        for (int i = 0; i < Math.min(alive.size(), NODES_AT_ONCE_MAX); i++) {
            var report = alive.get((int) (readCount++ % alive.size()));
            replies.put(nameOf(report), request(report));
        }
        long deadline = clock.nanosAfter(REPLY_TIMEOUT);
        for (var reply : replies.entrySet()) {
            try {
                var text = clock.get(reply.getValue(), clock.until(deadline)).body();
                var node = nodes.computeIfAbsent(reply.getKey(), _ -> new NodeMetrics());
                node.add(clock.nanos(), MetricsText.parse(text, WANTED));
                regionRates.putAll(node.regionRates());
            } catch (ExecutionException | TimeoutException e) {
                LOG.log(Level.DEBUG, "a node does not report its metrics: " + reply.getKey(), e);
                reply.getValue().cancel(true);
                nodes.remove(reply.getKey());
            }
        }
        if (clock.passed(nextPointNanos)) {
            nextPointNanos =
                    clock.nanosAfter(MetricHistory.INTERVAL.minus(READ_INTERVAL.dividedBy(2)));
            forgetAllBut(alive);
            history.add(clock.now(), point());
        }
    }

    /// Looks at all regions of the cluster, so it runs only once for each point of the history. A
    /// region that has just moved keeps its rate until that of its new leader is known.
    private void forgetAllBut(List<NodeReport> alive) {
        nodes.keySet()
                .retainAll(alive.stream().map(ClusterMetrics::nameOf).collect(Collectors.toSet()));
        var led = new HashSet<RegionId>();
        nodes.values().forEach(node -> led.addAll(node.regions()));
        regionRates.keySet().retainAll(led);
    }

    static String nameOf(NodeReport node) {
        return node.node()
                .map(datanode -> "datanode " + datanode.peer())
                .orElseGet(() -> "frontend " + node.http());
    }

    private Future<HttpResponse<String>> request(NodeReport node) {
        var scheme = node.node().isPresent() ? "http://" : frontendScheme;
        var uri = URI.create(scheme + node.http() + "/metrics");
        return client.sendAsync(
                HttpRequest.newBuilder(uri).timeout(REPLY_TIMEOUT).build(),
                BodyHandlers.limiting(BodyHandlers.ofString(), REPLY_BYTES_MAX));
    }

    /// The nodes come first, because a history that is full takes no further series.
    private Map<String, Double> point() {
        var point = new LinkedHashMap<String, Double>();
        nodes.forEach((name, node) -> {
            put(point, name, "rows", node.rate(WRITTEN_ROWS));
            put(point, name, "failures", node.rate(WRITE_FAILURES));
            latency(point, name, "write", node, WRITE_SECONDS);
            latency(point, name, "query", node, QUERY_SECONDS);
            put(point, name, "memtable", node.value(MEMTABLE_BYTES));
            put(point, name, "files", node.value(DATA_FILES));
            put(point, name, "stored", node.value(DATA_BYTES));
            put(point, name, "flushed", node.rate(FLUSHED_BYTES));
            put(point, name, "scanned", node.rate(SCANNED_ROWS));
            put(point, name, "heap", node.sum(HEAP_BYTES));
        });
        var rates = nodes.values().stream().map(NodeMetrics::regionRates).toList();
        busiest(rates, REGIONS_MAX).forEach((region, rate) -> point.put("region " + region, rate));
        return point;
    }

    /// @param rates of the regions of each node
    static Map<RegionId, Double> busiest(List<Map<RegionId, Double>> rates, int count) {
        var kept = new PriorityQueue<>(Map.Entry.<RegionId, Double>comparingByValue());
        for (var ofNode : rates) {
            for (var region : ofNode.entrySet()) {
                if (kept.size() < count) {
                    kept.add(region);
                } else if (region.getValue() > kept.element().getValue()) {
                    kept.remove();
                    kept.add(region);
                }
            }
        }
        var busiest = new HashMap<RegionId, Double>();
        kept.forEach(region -> busiest.merge(region.getKey(), region.getValue(), Math::max));
        return busiest;
    }

    private static void latency(
            Map<String, Double> point,
            String node,
            String call,
            NodeMetrics metrics,
            String histogram) {
        put(point, node, call + "_p50", metrics.quantileMillis(histogram, 0.5));
        put(point, node, call + "_p99", metrics.quantileMillis(histogram, 0.99));
    }

    private static void put(
            Map<String, Double> point, String node, String name, OptionalDouble value) {
        value.ifPresent(number -> point.put(node + " " + name, number));
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
