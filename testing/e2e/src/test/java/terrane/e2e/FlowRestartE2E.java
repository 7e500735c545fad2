package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.e2e.cluster.TestCluster;
import terrane.e2e.cluster.UpProcess;

/// A flow learns of a DELETE whose rows no file has any more, from a datanode that has not applied
/// it.
class FlowRestartE2E {
    @Test
    void flowComputesOnlyTheWindowsOfADeleteBeforeARestart() throws Exception {
        var data = TestCluster.emptyFolder("flow-restart").resolve("data");
        try (var cluster = UpProcess.start(data)) {
            cluster.sql(
                    """
                    CREATE TABLE hits (ts TIMESTAMP(0) TIME INDEX);
                    CREATE FLOW daily SINK TO days EVAL INTERVAL '1h' AS
                        SELECT date_trunc('day', ts) AS day, count(*) AS n FROM hits GROUP BY day;
                    INSERT INTO hits VALUES (0), (1), (86400); ADMIN flush_table('hits');
                    INSERT INTO hits VALUES (8640000), (17280000), (17280001);
                    ADMIN flush_flow('daily');
                    """);
            cluster.sql(
                    """
                    DELETE FROM hits WHERE ts = '1970-04-11';
                    DELETE FROM hits WHERE ts = '1970-07-20';
                    ADMIN flush_table('hits')
                    """);
        }
        try (var cluster = UpProcess.start(data)) {
            assertThat(cluster.sql("ADMIN flush_flow('daily')")).contains("[[1]]");
            assertThat(cluster.sql("SELECT n FROM days ORDER BY day")).contains("[[2],[1],[1]]");
        }
    }
}
