package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.e2e.cluster.Admin;
import terrane.e2e.cluster.FaultCluster;
import terrane.e2e.cluster.TestCluster;
import terrane.e2e.cluster.UpProcess;

import java.util.UUID;

/// A flow learns of a DELETE whose rows no file has any more, from a datanode that has not applied
/// it.
@ExtendWith(FaultCluster.class)
class FlowRestartE2E {
    private static final String CREATE =
            """
            CREATE TABLE hits (ts TIMESTAMP(0) TIME INDEX);
            CREATE FLOW daily SINK TO days EVAL INTERVAL '1h' AS
              SELECT date_trunc('day', ts) AS day, count(*) AS n FROM hits GROUP BY day;
            INSERT INTO hits VALUES (0), (1), (86400); ADMIN flush_table('hits');
            INSERT INTO hits VALUES (8640000), (17280000), (17280001);
            ADMIN flush_flow('daily');
            """;

    private static final String DELETE =
            """
            DELETE FROM hits WHERE ts = '1970-04-11';
            DELETE FROM hits WHERE ts = '1970-07-20';
            ADMIN flush_table('hits')
            """;

    private static final String DAYS = "SELECT n FROM days ORDER BY day";

    @Test
    void flowComputesOnlyTheWindowsOfADeleteBeforeAMove(TestCluster cluster) throws Exception {
        cluster.sql(CREATE);
        cluster.sql(DELETE);
        var admin = new Admin(cluster);
        var region = admin.route("hits").getFirst();
        int from = region.leader().orElseThrow();
        int to = (from + 1) % TestCluster.DATANODES;
        var move = admin.migrate(region.region(), from, to, UUID.randomUUID().toString());
        assertThat(admin.awaitEnd(move.orElseThrow()).path("status").asString()).isEqualTo("Done");
        assertThat(cluster.sql("ADMIN flush_flow('daily')")).contains("[[1]]");
        assertThat(cluster.sql(DAYS)).contains("[[2],[1],[1]]");
        cluster.sql("DROP FLOW daily; DROP TABLE hits NOW; DROP TABLE days NOW");
    }

    @Tag("soak")
    @Test
    void flowComputesOnlyTheWindowsOfADeleteBeforeARestart() throws Exception {
        var data = TestCluster.emptyFolder("flow-restart").resolve("data");
        try (var cluster = UpProcess.start(data)) {
            cluster.sql(CREATE);
            cluster.sql(DELETE);
        }
        try (var cluster = UpProcess.start(data)) {
            assertThat(cluster.sql("ADMIN flush_flow('daily')")).contains("[[1]]");
            assertThat(cluster.sql(DAYS)).contains("[[2],[1],[1]]");
        }
    }
}
