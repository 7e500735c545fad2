package terrane.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;

class MetricVisibilityTest {
    @Test
    void listingsShowOnlyTheMetricsAndViewsThatAUserMayRead(@TempDir Path folder) throws Exception {
        var cluster = new FakeCluster();
        cluster.createPhysical();
        try (var frontend = new FakeFrontend(cluster, folder)) {
            for (var name : List.of("granted", "hidden")) {
                run(
                        frontend,
                        "admin",
                        "CREATE TABLE "
                                + name
                                + " (greptime_timestamp TIMESTAMP TIME INDEX, greptime_value"
                                + " DOUBLE) ENGINE = metric WITH (on_physical_table ="
                                + " 'greptime_physical_table')");
            }
            run(frontend, "admin", "CREATE VIEW hidden_view AS SELECT 1 AS one");
            run(frontend, "admin", "CREATE USER admin PASSWORD 'admin'");
            run(frontend, "admin", "CREATE USER ann PASSWORD 'ann'; GRANT READ ON granted TO ann");

            for (var query :
                    List.of(
                            "SHOW TABLES",
                            "SELECT table_name FROM information_schema.columns",
                            "SELECT indexdef FROM pg_indexes",
                            "SELECT relname FROM pg_class WHERE relname ~ '^(gr|hi)'")) {
                assertThat(run(frontend, "admin", query)).contains("granted", "hidden");
                assertThat(run(frontend, "ann", query))
                        .contains("granted")
                        .doesNotContain("hidden");
            }
        }
    }

    private static String run(FakeFrontend frontend, String user, String sql) throws Exception {
        byte[] login = (user + ":" + user).getBytes(StandardCharsets.UTF_8);
        var reply =
                frontend.post(
                        "/v1/sql",
                        "sql=" + URLEncoder.encode(sql, StandardCharsets.UTF_8),
                        "Content-Type",
                        "application/x-www-form-urlencoded",
                        "Authorization",
                        "Basic " + Base64.getEncoder().encodeToString(login));
        assertThat(reply.statusCode()).as(reply.body()).isEqualTo(200);
        return reply.body();
    }
}
