package terrane.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.WalPartition;
import terrane.core.catalog.Change.Placement;
import terrane.core.catalog.placement.ChildPlacement;
import terrane.core.repartition.Ancestry;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

class ChildPlacementTest {
    private static final TableId TABLE = TableId.FIRST;

    private final CatalogTown town = CatalogTown.withTable();
    private final Catalog catalog = town.catalog;
    private int nextNumber = 2;

    @BeforeEach
    void addTopics() {
        town.done(
                new Change.ConfigureWal(
                        IntStream.range(0, 4)
                                .mapToObj(i -> new WalPartition("wal-" + i, 0))
                                .toList()));
    }

    private static List<PeerId> peers(int count) {
        return IntStream.range(0, count).mapToObj(i -> CatalogTown.node(i, 1).peer()).toList();
    }

    private static PeerId leader(RegionRecord region) {
        return region.leadership().leaseHolder().peer();
    }

    private void put(RegionId region, WalPartition wal, PeerId peer) {
        var node = CatalogTown.node(peer.value(), peer.value() + 1);
        var placement =
                new Placement(CatalogTown.procedure(1_000 + catalog.procedures().size()), node);
        TableChanges.place(catalog, region, wal, placement, CatalogTown.NOW);
    }

    /// Does to the catalog's regions what the procedure does.
    private void replace(RegionRecord parent, int childCount, List<PeerId> alive) {
        var children =
                IntStream.range(0, childCount).mapToObj(_ -> TABLE.region(nextNumber++)).toList();
        var rule = CatalogTown.halves();
        var ancestry =
                new Ancestry(
                        CatalogTown.procedure(10),
                        List.of(new Ancestry.Parent(parent.id(), rule.share(0))),
                        children,
                        rule);
        var placement = new ChildPlacement(catalog, TABLE, alive);
        var wals = placement.chooseWals(ancestry, leader(parent));
        catalog.regions.remove(parent.id());
        for (int i = 0; i < childCount; i++) {
            put(children.get(i), wals.get(i), leader(parent));
        }
        for (var id : children.subList(1, childCount)) {
            var child = catalog.region(id).orElseThrow();
            placement.target(child).ifPresent(peer -> put(id, child.wal(), peer));
        }
    }

    private long distinctWals() {
        return catalog.regions().stream().map(RegionRecord::wal).distinct().count();
    }

    private long appendsOfRequest() {
        return catalog.regions().stream()
                .map(region -> List.of(leader(region), region.wal()))
                .distinct()
                .count();
    }

    @Test
    void aTableThatGrowsBySplitsHasOnePartitionOnEachDatanode() {
        var random = new Random(1);
        for (int nodes = 2; nodes <= 4; nodes++) {
            for (int split = 0; split < 5; split++) {
                var regions = List.copyOf(catalog.regions());
                replace(
                        regions.get(random.nextInt(regions.size())),
                        2 + random.nextInt(2),
                        peers(nodes));
            }
            assertThat(appendsOfRequest()).isEqualTo(nodes);
            assertThat(distinctWals()).isEqualTo(nodes);
        }
    }

    @Test
    void aFullPartitionGetsNoMoreChildren() {
        catalog.regions.remove(TABLE.region(1));
        replace(town.region(), Catalog.REGIONS_PER_WAL_MAX + 1, peers(1));
        assertThat(distinctWals()).isEqualTo(2);
    }

    @Test
    void aChildGoesWhereItsPartitionIsWrittenAlready() {
        var wals = catalog.walPartitions();
        var peers = peers(3);
        put(TABLE.region(2), wals.get(2), peers.get(2));
        put(TABLE.region(3), wals.get(0), peers.get(0));
        put(TABLE.region(4), wals.get(2), peers.get(0));
        var child = catalog.region(TABLE.region(4)).orElseThrow();
        assertThat(new ChildPlacement(catalog, TABLE, peers).target(child)).contains(peers.get(2));
    }
}
