package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import terrane.e2e.cluster.Cli;
import terrane.e2e.cluster.HttpCalls;
import terrane.e2e.cluster.StorageChoice;
import terrane.e2e.cluster.TestCluster;
import terrane.e2e.cluster.UpProcess;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The metasrvs lose their folders, and Kafka its topics. `terrane recover` brings the rows back.
class RecoveryE2E {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int ROWS = 100;
    private static final String[] SMALL = {
        "--metasrvs", "3", "--datanodes", "1", "--set", "wal.topics=2"
    };

    private static final String CREATE =
            """
            CREATE TABLE cpu (host STRING PRIMARY KEY, ts TIMESTAMP(3) TIME INDEX, v BIGINT)
            PARTITION ON COLUMNS (host) (host < 'm', host >= 'm')
            """;

    /// Rows from `first` on, in both regions.
    private static String insert(int first, int value) {
        return IntStream.range(first, first + ROWS)
                .mapToObj(i -> "('%s', %d, %d)".formatted(i % 2 == 0 ? "a" : "z", i, value))
                .collect(Collectors.joining(", ", "INSERT INTO cpu (host, ts, v) VALUES ", ""));
    }

    private static String totals(String table) {
        return "SELECT count(*), sum(v)::BIGINT FROM " + table;
    }

    private static String rows(int count, int sum) {
        return "[[%d,%d]]".formatted(count, sum);
    }

    private static String recover(String what, List<String> where, String... flags)
            throws IOException, InterruptedException {
        var words = new ArrayList<>(List.of("recover", what));
        words.addAll(where);
        words.addAll(List.of(flags));
        return Cli.run(words);
    }

    private static void delete(Path folder) throws IOException {
        try (var paths = Files.walk(folder)) {
            for (var path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    private static List<Path> copies(Path data) throws IOException {
        try (var files = Files.list(data.resolve("storage/recovery/catalog"))) {
            return files.filter(file -> file.getFileName().toString().matches("\\d+"))
                    .sorted()
                    .toList();
        }
    }

    /// Waits for a copy of the catalog that has this name.
    private static Path awaitCopyWith(Path data, String name) throws IOException {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() ->
                        Files.readString(copies(data).getLast(), StandardCharsets.ISO_8859_1)
                                .contains(name));
        return copies(data).getLast();
    }

    @Test
    void aDataFolderComesBackFromLostMetasrvsAndTopics() throws Exception {
        loseMetasrvsAndTopics(TestCluster.emptyFolder("recovery-up").resolve("data"));
    }

    private static void loseMetasrvsAndTopics(Path data) throws Exception {
        var where = List.of("--data", data.toString());
        fillAndLoseCatalog(data);
        var refused = Cli.attempt(List.of("up", "--data", data.toString()));
        assertThat(refused.output()).contains("TRN-083", "terrane recover catalog");
        assertThat(recover("catalog", where, "--yes"))
                .contains("comes back as recovered.table_1025", "public.cpu was altered");
        try (var up = UpProcess.start(data)) {
            assertThat(up.sql(totals("cpu"))).contains(rows(2 * ROWS + 1, 3 * ROWS));
            assertThat(up.sql("SELECT note FROM cpu WHERE note IS NOT NULL")).contains("kept");
            assertThat(up.sql(totals("recovered.table_1025"))).contains(rows(1, 7));
            loseTopicsWhileRunning(up);
            up.sql(insert(2 * ROWS, 1_000));
        }
    }

    @Tag("soak")
    @Test
    void aDataFolderComesBackFromALostBrokerToo() throws Exception {
        var data = TestCluster.emptyFolder("recovery-broker").resolve("data");
        var where = List.of("--data", data.toString());
        loseMetasrvsAndTopics(data);
        delete(data.resolve("broker"));
        try (var up = UpProcess.start(data)) {
            awaitReply(up.frontend(), totals("cpu"), "terrane recover wal");
            assertLostLogIsNamed(up);
        }
        assertThat(recover("wal", where, "--yes"))
                .containsPattern("public.cpu +\\| +1024 \\| +2 \\| 20\\d\\d-");
        try (var up = UpProcess.start(data)) {
            assertThat(up.sql(totals("cpu"))).contains(rows(2 * ROWS + 1, 3 * ROWS));
            up.sql(insert(0, 5) + "; DELETE FROM cpu WHERE v = 2 OR v IS NULL");
            assertThat(up.sql(totals("cpu"))).contains(rows(ROWS, 5 * ROWS));
            up.sql("ADMIN flush_table('cpu'); ADMIN compact_table('cpu')");
            assertThat(up.sql(totals("cpu"))).contains(rows(ROWS, 5 * ROWS));
            up.sql("CREATE TABLE old CLONE cpu AT SNAPSHOT monday");
            assertThat(up.sql(totals("old"))).contains(rows(ROWS, ROWS));
            up.sql("INSERT INTO born VALUES (1)");
        }
    }

    private static void assertLostLogIsNamed(UpProcess up) throws Exception {
        for (var statement :
                List.of(
                        "ADMIN flush_table('cpu')",
                        "ADMIN compact_table('cpu')",
                        "CREATE TABLE copied CLONE cpu",
                        "ALTER TABLE recovered.table_1025 ADD COLUMN IF NOT EXISTS w INT",
                        "CREATE TABLE IF NOT EXISTS born (ts TIMESTAMP TIME INDEX)")) {
            awaitReply(up.frontend(), statement, "terrane recover wal");
        }
        var backup =
                List.of(
                        "backup",
                        "run",
                        up.data().resolveSibling("backup").toString(),
                        "--frontend=" + up.frontend(),
                        "--set",
                        "storage.local.folder=" + up.data().resolve("storage"));
        assertThat(Cli.attempt(backup).output()).contains("terrane recover wal");
    }

    /// A flush saves the rows that the datanode has in memory.
    private static void loseTopicsWhileRunning(UpProcess up) throws Exception {
        var kafka = up.address(9192);
        var settings =
                List.of(
                        "kafka.bootstrap.servers = " + kafka,
                        "storage.local.folder = " + up.data().resolve("storage"));
        var file = Files.write(up.data().resolveSibling("terrane.conf"), settings);
        try (var admin = Admin.create(Map.of("bootstrap.servers", kafka))) {
            admin.deleteTopics(admin.listTopics().names().get()).all().get();
        }
        up.sql("ADMIN flush_table('cpu')");
        awaitReply(
                up.frontend(), "SELECT status FROM information_schema.region_peers", "QUARANTINED");
        awaitReply(up.frontend(), insert(0, 1), "terrane recover wal");
        assertThat(recover("wal", List.of("--config", file.toString()), "--yes"))
                .contains("public.cpu", "are replaced");
        awaitReply(up.frontend(), insert(0, 1), "affectedrows");
        assertThat(up.sql(totals("cpu"))).contains(rows(2 * ROWS + 1, 3 * ROWS));
    }

    /// The last table and column are in no copy, and only the log has the column.
    private static void fillAndLoseCatalog(Path data) throws Exception {
        byte[] early;
        Path earlyCopy;
        try (var up = UpProcess.start(data, SMALL)) {
            up.sql(CREATE + "; " + insert(0, 1) + "; CREATE SNAPSHOT monday ON cpu");
            earlyCopy = awaitCopyWith(data, "monday");
            early = Files.readAllBytes(earlyCopy);
            up.sql(insert(ROWS, 2) + "; ALTER TABLE cpu ADD COLUMN note STRING");
            up.sql("INSERT INTO cpu (host, ts, note) VALUES ('a', 9999, 'kept')");
            up.sql("CREATE TABLE late (ts TIMESTAMP TIME INDEX, v BIGINT)");
            up.sql("INSERT INTO late VALUES (1, 7)");
        }
        for (var copy : copies(data)) {
            Files.delete(copy);
        }
        Files.write(earlyCopy, early);
        for (int i = 0; i < 3; i++) {
            delete(data.resolve("metasrv-" + i));
        }
    }

    @Tag("soak")
    @Test
    void aClusterOnS3ComesBackFromBothLossesWhileItsDatanodesRun() throws Exception {
        var server = new S3Process(TestCluster.emptyFolder("recovery-s3"));
        try (var cluster =
                TestCluster.start("recovery", new StorageChoice.S3(server.config("cluster/")))) {
            var where = List.of("--config", cluster.configFile().toString());
            cluster.sql(CREATE + "; " + insert(0, 1));
            assertThat(recover("wal", where, "--yes")).contains("nothing to do");
            loseKafka(cluster, where);
            loseMetasrvs(cluster, where);
            awaitReply(cluster.frontendHttp(), totals("cpu"), rows(2 * ROWS, 5 * ROWS));
            cluster.sql(insert(0, 4) + "; CREATE TABLE fresh (ts TIMESTAMP TIME INDEX)");
            assertThat(cluster.sql(totals("cpu"))).contains(rows(2 * ROWS, 7 * ROWS));
        } finally {
            server.kill();
        }
    }

    private static void loseKafka(TestCluster cluster, List<String> where) throws Exception {
        cluster.broker().kill();
        delete(cluster.folder().resolve("broker"));
        cluster.restart(cluster.broker());
        awaitReply(cluster.frontendHttp(), "ADMIN flush_table('cpu')", "rows");
        awaitReply(cluster.frontendHttp(), insert(0, 9), "terrane recover wal");
        assertThat(recover("wal", where, "--dry-run")).contains("public.cpu", "Nothing was");
        assertThat(recover("wal", where, "--yes")).contains("public.cpu", "are replaced");
        assertThat(recover("wal", where, "--yes")).contains("public.cpu", "nothing to do");
        awaitReply(cluster.frontendHttp(), insert(ROWS, 3), "affectedrows");
        assertThat(cluster.sql(totals("cpu"))).contains(rows(2 * ROWS, 4 * ROWS));
        cluster.sql(insert(0, 2));
    }

    private static void loseMetasrvs(TestCluster cluster, List<String> where) throws Exception {
        cluster.stopMetasrvs();
        for (int i = 0; i < TestCluster.METASRVS; i++) {
            delete(cluster.metasrvFolder(i));
            var member = new ArrayList<>(where);
            member.addAll(List.of("--set", "metasrv.id=" + i));
            member.addAll(List.of("--set", "metasrv.folder=" + cluster.metasrvFolder(i)));
            assertThat(recover("catalog", member, "--yes")).contains("catalog is recovered.");
            if (i == 0) {
                assertThat(recover("catalog", member, "--yes")).contains("recovered already");
            }
        }
        cluster.startMetasrvs();
    }

    private static void awaitReply(String frontend, String sql, String text) {
        try (var calls = new HttpCalls(TIMEOUT)) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(calls.sql(frontend, sql, Map.of()).body()).contains(text));
        }
    }
}
