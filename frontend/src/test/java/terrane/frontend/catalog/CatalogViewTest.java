package terrane.frontend.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.Epoch;
import terrane.core.LeaderHint;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.catalog.CatalogObject;
import terrane.core.partition.PartitionRule;
import terrane.core.table.Column;
import terrane.core.table.Column.Semantic;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.table.TableRoute;
import terrane.core.table.TableSchema;
import terrane.frontend.FakeCluster;
import terrane.wire.message.FrontendRequest.CatalogChanges;
import terrane.wire.message.FrontendRequest.TableDescription;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Plays what a cache may hear in every order: the result is the same, and never goes back.
class CatalogViewTest {
    private static final TableId TABLE = TableId.FIRST;
    private static final RegionId REGION = TABLE.region(0);

    private static CatalogChanges load(long version, long epoch, long peer) {
        var leader =
                peer == 0
                        ? Optional.<TableRoute.Leader>empty()
                        : Optional.of(
                                new TableRoute.Leader(
                                        FakeCluster.node(peer), FakeCluster.address(peer)));
        var route = new TableRoute.RegionRoute(REGION, new Epoch(epoch), leader, false);
        var described =
                new TableDescription(
                        table(TABLE, "cpu", (int) version),
                        new TableRoute(TABLE, version, List.of(route)));
        return new CatalogChanges(
                version,
                false,
                List.of(described),
                List.of(),
                List.of(),
                Optional.empty(),
                CatalogObject.Delta.NONE);
    }

    private static Table table(TableId id, String name, int schemaVersion) {
        var ts = new Column(1, "ts", ColumnType.TIMESTAMP_SECOND, Semantic.TIMESTAMP, false);
        return new Table(
                id,
                TableName.of(name),
                new TableSchema(schemaVersion, List.of(ts), MergeMode.LAST_ROW),
                PartitionRule.SINGLE,
                new TreeMap<>());
    }

    private static LeaderHint hint(long epoch, long peer) {
        return FakeCluster.hint(REGION, epoch, peer);
    }

    /// All orders of the elements.
    private static <T> void permute(List<T> done, List<T> left, Consumer<List<T>> each) {
        if (left.isEmpty()) {
            each.accept(done);
        }
        for (var next : left) {
            var more = new ArrayList<>(done);
            more.add(next);
            var less = new ArrayList<>(left);
            less.remove(next);
            permute(more, less, each);
        }
    }

    @Test
    void highestEpochHoldsInEveryOrder() {
        List<Object> words =
                List.of(load(2, 3, 1), load(3, 4, 0), load(4, 4, 2), hint(5, 3), hint(2, 2));
        permute(
                List.of(),
                words,
                order -> {
                    var view = new CatalogView();
                    view.merge(load(1, 1, 1));
                    var epoch = new Epoch(1);
                    for (var word : order) {
                        if (word instanceof CatalogChanges changes) {
                            view.merge(changes);
                        } else {
                            view.merge((LeaderHint) word);
                        }
                        var now = view.leader(REGION).orElseThrow().epoch();
                        assertThat(now).as("%s", order).isGreaterThanOrEqualTo(epoch);
                        epoch = now;
                    }
                    var last = view.leader(REGION).orElseThrow();
                    assertThat(last).isEqualTo(RegionLeader.of(hint(5, 3)));
                    assertThat(view.version()).isEqualTo(4);
                    var schema = view.table(TABLE).orElseThrow().schema();
                    assertThat(schema.version()).isEqualTo(4);
                });
    }

    @Test
    void mergingLeadersIsOrderlessAndRepeatable() {
        var words = new ArrayList<RegionLeader>();
        for (long epoch = 1; epoch <= 3; epoch++) {
            var led = RegionLeader.of(hint(epoch, epoch));
            words.add(led);
            words.add(new RegionLeader(REGION, led.epoch(), Optional.empty(), false));
            words.add(new RegionLeader(REGION, led.epoch(), led.leader(), true));
        }
        for (var a : words) {
            assertThat(a.merge(a)).isEqualTo(a);
            for (var b : words) {
                assertThat(a.merge(b)).isEqualTo(b.merge(a));
                for (var c : words) {
                    assertThat(a.merge(b).merge(c)).isEqualTo(a.merge(b.merge(c)));
                }
            }
        }
    }

    @Test
    void staleLoadBringsNoDroppedTableBack() {
        var view = new CatalogView();
        view.merge(load(5, 1, 1));
        view.merge(
                new CatalogChanges(
                        6,
                        false,
                        List.of(),
                        List.of(TABLE),
                        List.of(),
                        Optional.empty(),
                        CatalogObject.Delta.NONE));
        assertThat(view.merge(load(4, 9, 2))).isFalse();
        assertThat(view.table(TABLE)).isEmpty();
        assertThat(view.leader(REGION)).isEmpty();
        assertThat(view.merge(hint(7, 2))).isFalse();
    }

    @Test
    void completeLoadForgetsEverythingElse() {
        var view = new CatalogView();
        view.merge(load(5, 1, 1));
        view.merge(
                new CatalogChanges(
                        9,
                        true,
                        List.of(),
                        List.of(),
                        List.of(),
                        Optional.empty(),
                        CatalogObject.Delta.NONE));
        assertThat(view.tables()).isEmpty();
        assertThat(view.regionCount()).isZero();
    }

    @Test
    void nameBelongsToTheNewerTable() {
        var view = new CatalogView();
        view.merge(load(1, 1, 1));
        var next = TABLE.next();
        var described =
                new TableDescription(table(next, "cpu", 1), new TableRoute(next, 2, List.of()));
        view.merge(
                new CatalogChanges(
                        2,
                        false,
                        List.of(described),
                        List.of(TABLE),
                        List.of(),
                        Optional.empty(),
                        CatalogObject.Delta.NONE));
        assertThat(view.table(TableName.of("cpu")).orElseThrow().id()).isEqualTo(next);
    }
}
