package terrane.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.FormatLevel;

import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/// Samples are removed only with the privileges and the format level for it.
class RemovalGuardsTest {
    private static final String ADMIN = "/v1/prometheus/api/v1/admin/tsdb/";

    @TempDir Path folder;

    private final FakeCluster cluster = new FakeCluster();
    private FakeFrontend frontend;

    @BeforeEach
    void start() throws Exception {
        cluster.createPhysical();
        frontend = new FakeFrontend(cluster, folder);
    }

    @AfterEach
    void stop() {
        frontend.close();
    }

    private HttpResponse<String> post(String path, String name, String value) throws Exception {
        var form = name + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8);
        return frontend.post(path, form, "Content-Type", "application/x-www-form-urlencoded");
    }

    private int delete(String selector) throws Exception {
        return post(ADMIN + "delete_series", "match[]", selector).statusCode();
    }

    private int clean() throws Exception {
        return post(ADMIN + "clean_tombstones", "db", "public").statusCode();
    }

    @Test
    void deletingNeedsThePrivilegesOfADelete() throws Exception {
        frontend.sql("CREATE USER admin PASSWORD 'admin'");
        frontend.logIn("admin");
        frontend.sql(
                "CREATE USER ann PASSWORD 'ann'; GRANT READ, WRITE ON TABLE own TO ann;"
                        + " GRANT WRITE ON TABLE sent TO ann; GRANT READ ON TABLE seen TO ann");
        assertThat(clean()).isEqualTo(204);
        frontend.logIn("ann");
        assertThat(delete("own")).isEqualTo(204);
        assertThat(delete("sent")).isEqualTo(403);
        assertThat(delete("seen")).isEqualTo(403);
        assertThat(delete("{job=\"x\"}")).isEqualTo(403);
        assertThat(clean()).isEqualTo(403);
        frontend.logIn("admin");
        assertThat(
                        frontend.sql(
                                "SELECT count(*) FROM information_schema.events"
                                        + " WHERE action LIKE 'DELETE SERIES%'"))
                .isEqualTo("[[4]]");
    }

    @Test
    void optionsNeedTheirFormatLevel() throws Exception {
        cluster.level = new FormatLevel(3);
        var alter = "ALTER TABLE greptime_physical_table SET downsample = '5m after 7d'";
        assertThat(post("/v1/sql", "sql", alter).body()).contains("terrane upgrade");
        var create =
                "CREATE TABLE p (ts TIMESTAMP TIME INDEX, v DOUBLE) ENGINE = metric"
                        + " WITH (physical_metric_table = '', retention = 'up for 7d')";
        assertThat(post("/v1/sql", "sql", create).body()).contains("terrane upgrade");
    }

    @Test
    void downsamplingOfHistogramsNeedsItsFormatLevel() throws Exception {
        cluster.level = new FormatLevel(17);
        var option = "downsample = '5m after 7d, with histograms'";
        assertThat(
                        post("/v1/sql", "sql", "ALTER TABLE greptime_physical_table SET " + option)
                                .body())
                .contains("format level 18", "terrane upgrade");
    }
}
