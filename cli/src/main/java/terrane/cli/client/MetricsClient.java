package terrane.cli.client;

import terrane.core.Address;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Reads `/metrics` of several nodes.
public final class MetricsClient implements AutoCloseable {
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(10);

    private final List<Http> nodes;

    public MetricsClient(List<Address> nodes) {
        this.nodes = nodes.stream().map(node -> new Http(node, "is the node running?")).toList();
    }

    /// For the datanodes that are alive.
    public static MetricsClient ofDatanodes(SqlClient sql) throws InterruptedException {
        var addresses =
                "SELECT http_addr FROM information_schema.cluster_info"
                        + " WHERE peer_type = 'DATANODE' AND node_status = 'ALIVE'";
        return new MetricsClient(
                sql.query(addresses).rows().stream()
                        .map(row -> Address.parse("http_addr", row.getFirst().asString()))
                        .toList());
    }

    /// Returns the sums over all nodes of the metrics that have no labels.
    ///
    /// @throws terrane.core.TerraneException.Unavailable if a node does not reply
    public Map<String, Double> read() throws InterruptedException {
        var sums = new HashMap<String, Double>();
        for (var node : nodes) {
            add(node.get("/metrics", Map.of(), REPLY_TIMEOUT).body(), sums);
        }
        return sums;
    }

    /// Adds the values of a text in Prometheus' format.
    static void add(String text, Map<String, Double> sums) {
        text.lines()
                .filter(line -> !line.startsWith("#") && !line.contains("{"))
                .map(line -> line.split(" ", -1))
                .filter(words -> words.length == 2)
                .forEach(words -> sums.merge(words[0], Double.valueOf(words[1]), Double::sum));
    }

    @Override
    public void close() {
        nodes.forEach(Http::close);
    }
}
