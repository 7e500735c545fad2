package terrane.metasrv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.partition.PartitionExpr.Comparison;
import terrane.core.partition.PartitionExpr.Operator;
import terrane.core.partition.PartitionRule;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.MergeMode;
import terrane.core.table.TableAlteration;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.wire.message.FrontendRequest;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Sends one real metasrv the requests of datanodes and frontends over real connections.
class MetasrvServerIT {
    private static final TableName CPU = TableName.of("cpu");

    @TempDir Path directory;

    private static TableSchema schema() {
        return new TableSchema(
                1,
                List.of(
                        new Column(1, "host", ColumnType.STRING, Column.Semantic.TAG, false),
                        new Column(
                                2,
                                "ts",
                                ColumnType.TIMESTAMP_MILLISECOND,
                                Column.Semantic.TIMESTAMP,
                                false),
                        new Column(3, "usage", ColumnType.FLOAT64, Column.Semantic.FIELD, true)),
                MergeMode.LAST_ROW);
    }

    private static FrontendRequest.CreateTable create(boolean ifNotExists) {
        var h = new Literal.Text("h");
        var halves =
                new PartitionRule(
                        List.of("host"),
                        List.of(
                                new Comparison("host", Operator.LT, h),
                                new Comparison("host", Operator.GT_EQ, h)));
        return new FrontendRequest.CreateTable(CPU, schema(), halves, new TreeMap<>(), ifNotExists);
    }

    @Test
    void createTableReturnsWhenAllRegionsHaveLeadersOnDifferentDatanodes() throws Exception {
        try (var metasrv = new LoneMetasrv(directory);
                var first = metasrv.datanode(0, 10);
                var second = metasrv.datanode(1, 11)) {
            var created = metasrv.send(create(false));
            assertThat(created.table().id()).isEqualTo(TableId.FIRST);
            assertThat(created.route().regions())
                    .allMatch(region -> region.epoch().equals(new Epoch(1)))
                    .extracting(region -> region.leader().orElseThrow().node())
                    .containsExactlyInAnyOrder(first.node(), second.node());
            assertThat(first.held()).hasSize(1);
            assertThat(metasrv.send(create(true)).table()).isEqualTo(created.table());
            assertThatThrownBy(() -> metasrv.send(create(false)))
                    .isInstanceOf(TerraneException.Rejected.class);
        }
    }

    @Test
    void watcherLearnsOfANewTableAndOfItsDrop() throws Exception {
        try (var metasrv = new LoneMetasrv(directory);
                var _ = metasrv.datanode(0, 10)) {
            var before = metasrv.send(new FrontendRequest.WatchCatalog(0, Duration.ZERO));
            assertThat(before.complete()).isTrue();
            metasrv.send(create(false));
            var changes =
                    metasrv.send(
                            new FrontendRequest.WatchCatalog(
                                    before.version(), Duration.ofSeconds(30)));
            assertThat(changes.changed()).extracting(d -> d.table().name()).containsExactly(CPU);
            metasrv.send(new FrontendRequest.DropTable(CPU, false, true));
            var end =
                    metasrv.send(
                            new FrontendRequest.WatchCatalog(
                                    changes.version(), Duration.ofSeconds(30)));
            assertThat(end.dropped()).containsExactly(TableId.FIRST);
        }
    }

    @Test
    void addColumnsReturnsWhenEveryRegionHasTheColumn() throws Exception {
        try (var metasrv = new LoneMetasrv(directory);
                var datanode = metasrv.datanode(0, 10)) {
            metasrv.send(create(false));
            var column = new Column(1, "dc", ColumnType.STRING, Column.Semantic.FIELD, true);
            var request =
                    new FrontendRequest.AlterTable(
                            CPU,
                            List.of(new TableAlteration.AddColumn(column, Optional.empty(), true)));
            var changed = metasrv.send(request);
            assertThat(changed.table().schema().version()).isEqualTo(2);
            assertThat(changed.table().schema().column("dc")).isPresent();
            assertThat(datanode.altered()).hasSize(2);
            assertThat(metasrv.send(request).table()).isEqualTo(changed.table());
        }
    }

    @Test
    void restartedDatanodeGetsANewEpoch() throws Exception {
        try (var metasrv = new LoneMetasrv(directory)) {
            try (var _ = metasrv.datanode(0, 10)) {
                metasrv.send(create(false));
            }
            try (var second = metasrv.datanode(0, 20)) {
                await().atMost(Duration.ofSeconds(60))
                        .untilAsserted(() ->
                                assertThat(second.held().values())
                                        .hasSize(2)
                                        .allMatch(epoch -> epoch.isAbove(new Epoch(1))));
            }
        }
    }

    @Test
    void replacedDatanodeMayNotComeBack() throws Exception {
        try (var metasrv = new LoneMetasrv(directory)) {
            metasrv.datanode(0, 10).close();
            try (var _ = metasrv.datanode(0, 20);
                    var first = metasrv.unregisteredDatanode(0, 10)) {
                assertThatThrownBy(first::register)
                        .isInstanceOfSatisfying(
                                TerraneException.Rejected.class,
                                e -> assertThat(e.code()).isEqualTo(ErrorCode.PEER_UNFIT));
            }
        }
    }

    @Test
    void datanodeThatReadsAnotherSharedStorageIsRefused() throws Exception {
        try (var metasrv = new LoneMetasrv(directory);
                var datanode = metasrv.unregisteredDatanode(0, 10)) {
            datanode.register();
            assertThatThrownBy(() -> datanode.prove("something else"))
                    .isInstanceOf(TerraneException.Rejected.class);
            boolean fit = metasrv.server().store().read(catalog -> catalog.fit(datanode.node()));
            assertThat(fit).isFalse();
        }
    }

    @Test
    void tablesSurviveARestartAndTheirLeadersKeepTheirEpochs() throws Exception {
        try (var metasrv = new LoneMetasrv(directory)) {
            try (var _ = metasrv.datanode(0, 10)) {
                metasrv.send(create(false));
            }
            metasrv.restart();
            try (var again = metasrv.datanode(0, 10)) {
                assertThat(again.beat().matched()).isTrue();
                var catalog = metasrv.send(new FrontendRequest.WatchCatalog(0, Duration.ZERO));
                assertThat(catalog.changed()).hasSize(1);
            }
        }
    }
}
