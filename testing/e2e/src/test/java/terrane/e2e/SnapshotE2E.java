package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.e2e.cluster.Cli;
import terrane.e2e.cluster.FaultCluster;
import terrane.e2e.cluster.StorageChoice;
import terrane.e2e.cluster.TestCluster;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Real processes keep rows, bring them back, and copy them to other tables, folders and a new
/// cluster.
@ExtendWith(FaultCluster.class)
class SnapshotE2E {
    private static final int ROWS = 30;

    private static TestCluster cluster;

    @BeforeAll
    static void start(TestCluster shared) {
        cluster = shared;
    }

    private static void create(String table) throws Exception {
        cluster.sql(
                """
                CREATE TABLE %s (host STRING PRIMARY KEY, ts TIMESTAMP(3) TIME INDEX, v BIGINT)
                PARTITION ON COLUMNS (host) (host < 'm', host >= 'm')
                """
                        .formatted(table));
    }

    /// The rows of each round replace those of the round before.
    private static void write(TestCluster to, String table, int round) throws Exception {
        var rows =
                IntStream.range(0, ROWS)
                        .mapToObj(i ->
                                "('%s', %d, %d)"
                                        .formatted(i % 2 == 0 ? "a" : "z", i * 10_000_000L, round))
                        .collect(Collectors.joining(", "));
        to.sql("INSERT INTO " + table + " VALUES " + rows);
    }

    /// All rows are there once, and of this round.
    private static void assertRound(TestCluster in, String table, int round) throws Exception {
        assertThat(in.sql("SELECT count(*), min(v), max(v) FROM " + table))
                .contains("[[%d,%d,%d]]".formatted(ROWS, round, round));
    }

    @Test
    void cloneOfASnapshotHasTheRowsOfItsTime() throws Exception {
        create("metrics");
        write(cluster, "metrics", 1);
        assertThat(cluster.sql("CREATE SNAPSHOT monday ON metrics")).contains("TAKEN");
        write(cluster, "metrics", 2);
        cluster.sql("ADMIN flush_table('metrics'); ADMIN compact_table('metrics')");
        cluster.sql("CREATE TABLE old CLONE metrics AT SNAPSHOT monday");
        cluster.sql("CREATE TABLE now CLONE metrics");
        assertRound(cluster, "old", 1);
        assertRound(cluster, "now", 2);
        write(cluster, "old", 3);
        assertRound(cluster, "old", 3);
        assertRound(cluster, "metrics", 2);
        cluster.sql("DROP SNAPSHOT monday; DROP TABLE metrics");
        assertRound(cluster, "old", 3);
    }

    @Test
    void droppedTableComesBackWithRowsThatWereNotFlushed() throws Exception {
        create("events");
        write(cluster, "events", 1);
        cluster.sql("DROP TABLE events");
        create("events");
        write(cluster, "events", 5);
        cluster.sql("UNDROP TABLE events AS events_old");
        assertRound(cluster, "events_old", 1);
        assertRound(cluster, "events", 5);
        write(cluster, "events_old", 2);
        assertRound(cluster, "events_old", 2);
    }

    @Test
    void laterBackupCopiesOnlyWhatIsNew() throws Exception {
        create("samples");
        write(cluster, "samples", 1);
        cluster.sql("ADMIN flush_table('samples')");
        write(cluster, "samples", 2);
        var backups = TestCluster.emptyFolder("snapshots-backups").toString();
        assertThat(backup(cluster, "run", backups, "--table", "samples")).contains("of samples:");
        assertThat(backup(cluster, "run", backups, "--table", "samples"))
                .contains("of which 0 were copied");
        assertThat(Cli.run(List.of("backup", "verify", backups)))
                .contains("0 damaged or missing files");
        assertThat(cluster.sql("SHOW SNAPSHOTS")).doesNotContain("backup-");
    }

    /// The other cluster has its tables in the same bucket. Its log begins at offset 0.
    @Tag("soak")
    @Test
    void backupOnS3IsRestoredOnANewCluster() throws Exception {
        create("points");
        write(cluster, "points", 1);
        cluster.sql("ADMIN flush_table('points')");
        write(cluster, "points", 2);
        var server = new S3Process(TestCluster.emptyFolder("snapshots-s3"));
        var storage = new StorageChoice.S3(server.config("cluster/"));
        try (var other = TestCluster.start("snapshots-other", storage)) {
            var access = new ArrayList<String>();
            storage.settings(Path.of("")).stream()
                    .filter(setting -> !setting.matches("storage.(kind|s3.bucket|s3.prefix)=.*"))
                    .forEach(setting -> access.addAll(List.of("--backup-set", setting)));
            var options = access.toArray(String[]::new);
            var backups = "s3://" + S3Server.BUCKET + "/backups";
            assertThat(backup(cluster, "run", backups, options)).contains("points");
            assertThat(backup(cluster, "list", backups, options)).contains("points");
            assertThat(backup(cluster, "verify", backups, options))
                    .contains("0 damaged or missing files");
            access.addAll(List.of("--table", "points", "--as", "restored"));
            backup(other, "restore", backups, access.toArray(String[]::new));
            assertRound(other, "restored", 2);
            write(other, "restored", 3);
            assertRound(other, "restored", 3);
        } finally {
            server.kill();
        }
    }

    private static String backup(TestCluster of, String command, String backups, String... more)
            throws Exception {
        var words = new ArrayList<>(List.of("backup", command, backups));
        if (command.equals("run") || command.equals("restore")) {
            words.addAll(List.of("--frontend", of.frontendHttp()));
        }
        for (var setting : of.storageSettings()) {
            words.addAll(List.of("--set", setting));
        }
        words.addAll(List.of(more));
        return Cli.run(words);
    }
}
