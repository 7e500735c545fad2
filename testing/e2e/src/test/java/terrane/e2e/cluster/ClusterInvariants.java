package terrane.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Checks a cluster from outside after every fault has ended: every procedure has ended, every
/// region of every table has one leader, which answers queries, and no certificate says that the
/// source and the target of a migration differ.
public final class ClusterInvariants {
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(90);
    private static final ObjectMapper JSON = new ObjectMapper();

    private ClusterInvariants() {}

    /// Waits until the cluster has recovered, and checks it.
    public static void check(TestCluster cluster) throws IOException, InterruptedException {
        var admin = new Admin(cluster);
        await("every procedure ends and every region has a leader")
                .atMost(SETTLE_TIMEOUT)
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> {
                    checkEnded(admin.procedures());
                    for (var table : tables(cluster)) {
                        checkLed(admin.route(table));
                    }
                });
        for (var procedure : admin.procedures()) {
            assertThat(procedure.path("certificate").path("agreed").asString("null"))
                    .as("certificate of %s", procedure)
                    .isNotEqualTo("false");
        }
        for (var table : tables(cluster)) {
            cluster.sql("SELECT count(*) FROM " + table);
        }
    }

    private static List<String> tables(TestCluster cluster)
            throws IOException, InterruptedException {
        var tables = new ArrayList<String>();
        // Logical tables have no regions, and so no partitions.
        JSON.readTree(
                        cluster.sql(
                                "SELECT DISTINCT table_name FROM information_schema.partitions"
                                        + " WHERE table_schema = 'public'"))
                .path("output")
                .path(0)
                .path("records")
                .path("rows")
                .forEach(row -> tables.add(row.path(0).asString()));
        assertThat(tables).as("tables of the cluster").isNotEmpty();
        return tables;
    }

    private static void checkEnded(List<JsonNode> procedures) {
        assertThat(procedures).noneMatch(each -> each.path("status").asString().equals("Running"));
    }

    private static void checkLed(List<Admin.RegionAt> regions) {
        assertThat(regions)
                .isNotEmpty()
                .allMatch(region -> region.leader().isPresent() && !region.handingOver());
    }
}
