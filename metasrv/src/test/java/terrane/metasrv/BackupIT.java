package terrane.metasrv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.Epoch;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.partition.PartitionRule;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.metasrv.raft.CatalogBackup;
import terrane.wire.message.FrontendRequest;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;

/// Shows with real Raft and real connections that a metasrv continues from a backup while its
/// datanodes keep running, and that it does not reuse ids and epochs that were allocated after the
/// backup.
class BackupIT {
    private static final TableName CPU = TableName.of("cpu");
    private static final TableName LATER = TableName.of("later");

    @TempDir Path directory;

    private static FrontendRequest.CreateTable create(TableName name) {
        var time =
                new Column(
                        1,
                        "ts",
                        ColumnType.TIMESTAMP_MILLISECOND,
                        Column.Semantic.TIMESTAMP,
                        false);
        var schema = new TableSchema(1, List.of(time), MergeMode.LAST_ROW);
        return new FrontendRequest.CreateTable(
                name, schema, PartitionRule.SINGLE, new TreeMap<>(), false);
    }

    private static String backup(LoneMetasrv metasrv) {
        return metasrv.server().store().read(CatalogBackup::of);
    }

    @Test
    void restoredMetasrvHasItsTablesAndUsesNoEpochAndNoTableIdAgain() throws Exception {
        String backup;
        var folder = directory.resolve("restored");
        try (var metasrv = new LoneMetasrv(directory.resolve("first"))) {
            try (var _ = metasrv.datanode(0, 10)) {
                metasrv.send(create(CPU));
                backup = backup(metasrv);
                metasrv.send(create(LATER)); // not in the backup
            }
        }
        CatalogBackup.restore(backup, folder);
        try (var metasrv = new LoneMetasrv(folder);
                var datanode = metasrv.datanode(0, 10)) {
            var tables = metasrv.send(new FrontendRequest.WatchCatalog(0, Duration.ZERO));
            assertThat(tables.changed()).extracting(d -> d.table().name()).containsExactly(CPU);
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() ->
                            assertThat(datanode.held().values())
                                    .hasSize(1)
                                    .allMatch(epoch -> epoch.isAbove(new Epoch(1L << 40))));
            var again = metasrv.send(create(LATER));
            assertThat(again.table().id().value()).isGreaterThan(1 << 20);
        }
    }

    @Test
    void datanodeFromBeforeTheRestoreGetsNoLeaseForItsOldEpoch() throws Exception {
        String backup;
        var folder = directory.resolve("restored");
        try (var metasrv = new LoneMetasrv(directory.resolve("first"));
                var _ = metasrv.datanode(0, 10)) {
            metasrv.send(create(CPU));
            backup = backup(metasrv);
        }
        CatalogBackup.restore(backup, folder);
        try (var metasrv = new LoneMetasrv(folder);
                var datanode = metasrv.unregisteredDatanode(0, 10)) {
            datanode.register();
            datanode.requestLease(metasrv.server().store().read(BackupIT::region), new Epoch(1));
            datanode.beat();
            assertThat(datanode.held()).isEmpty();
        }
    }

    private static terrane.core.RegionId region(Catalog catalog) {
        return catalog.regions().iterator().next().id();
    }

    @Test
    void onlyACompleteBackupIsRestoredAndOnlyIntoAnEmptyFolder() throws Exception {
        String backup;
        try (var metasrv = new LoneMetasrv(directory.resolve("first"))) {
            backup = backup(metasrv);
        }
        assertThatThrownBy(() -> CatalogBackup.restore(backup, directory.resolve("first")))
                .isInstanceOf(TerraneException.Rejected.class)
                .hasMessageContaining("not empty");
        var folder = directory.resolve("empty");
        var cut = backup.substring(0, backup.length() - 6);
        assertThatThrownBy(() -> CatalogBackup.restore(cut, folder))
                .isInstanceOf(TerraneException.Corrupt.class);
        int middle = backup.length() / 2;
        char other = backup.charAt(middle) == 'A' ? 'B' : 'A';
        var damaged = backup.substring(0, middle) + other + backup.substring(middle + 1);
        assertThatThrownBy(() -> CatalogBackup.restore(damaged, folder))
                .isInstanceOf(TerraneException.Corrupt.class);
        assertThatThrownBy(() -> CatalogBackup.restore("something else", folder))
                .isInstanceOf(TerraneException.Rejected.class);
        assertThat(Files.exists(folder)).as("no folder was created").isFalse();
    }
}
