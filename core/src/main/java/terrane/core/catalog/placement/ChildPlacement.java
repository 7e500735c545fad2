package terrane.core.catalog.placement;

import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.WalPartition;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.RegionRecord;
import terrane.core.repartition.Ancestry;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/// Chooses the datanode and the WAL partition of each child of a repartition.
///
/// A write costs a request to Kafka for each datanode and partition that it reaches. So a child
/// gets the partition that its table has on the datanode to which it will move.
public final class ChildPlacement {
    private final Catalog catalog;
    private final TableId table;
    private final List<PeerId> alive;

    /// @param alive the datanodes that can lead regions
    public ChildPlacement(Catalog catalog, TableId table, List<PeerId> alive) {
        this.catalog = catalog;
        this.table = table;
        this.alive = alive;
    }

    private record Place(PeerId peer, WalPartition wal) {}

    /// Returns a partition for each child, before they exist.
    ///
    /// @param source leads the parents, and the first child for good
    public List<WalPartition> chooseWals(Ancestry ancestry, PeerId source) {
        var places = places(region -> !ancestry.parentIds().contains(region));
        var wals = new ArrayList<WalPartition>();
        var led = count(places, Place::peer);
        led.merge(source, (long) ancestry.children().size(), Long::sum);
        while (wals.size() < ancestry.children().size()) {
            var peer =
                    wals.isEmpty()
                            ? source
                            : target(ancestry.parentIds().getFirst(), source, led, _ -> false)
                                    .orElse(source);
            led.merge(source, -1L, Long::sum);
            led.merge(peer, 1L, Long::sum);
            wals.add(sharedWal(places, peer).orElseGet(() -> leastUsedWal(places)));
            places.add(new Place(peer, wals.getLast()));
        }
        return wals;
    }

    /// Returns where a child should move from its parents' datanode; empty if it should stay.
    public Optional<PeerId> target(RegionRecord child) {
        var places = places(_ -> true);
        return target(
                child.id(),
                child.leadership().leaseHolder().peer(),
                count(places, Place::peer),
                peer -> countWals(places, peer).containsKey(child.wal()));
    }

    /// @param pinned the region whose pin holds
    /// @param led how many regions of the table each datanode leads
    /// @param hasWal whether a datanode writes the table to the child's partition already
    private Optional<PeerId> target(
            RegionId pinned, PeerId source, Map<PeerId, Long> led, Predicate<PeerId> hasWal) {
        if (!catalog.maintenance().isEmpty()) {
            return Optional.empty();
        }
        var ofAll = count(catalog.regions(), region -> region.leadership().leaseHolder().peer());
        var pin = catalog.balancePolicy().pin(pinned);
        return alive.stream()
                .filter(peer -> !catalog.isDraining(peer))
                .filter(peer -> pin.map(peers -> peers.contains(peer)).orElse(true))
                .filter(peer -> led.getOrDefault(peer, 0L) + 1 < led.getOrDefault(source, 0L))
                .min(
                        Comparator.comparing((PeerId peer) -> led.getOrDefault(peer, 0L))
                                .thenComparing(peer -> !hasWal.test(peer))
                                .thenComparing(peer -> ofAll.getOrDefault(peer, 0L)));
    }

    /// The partition that most regions of the table on this datanode have, unless it is full.
    private Optional<WalPartition> sharedWal(List<Place> places, PeerId peer) {
        var counts = countWals(places, peer);
        return catalog.walPartitions().stream()
                .filter(counts::containsKey)
                .filter(wal -> counts.getOrDefault(wal, 0L) < Catalog.REGIONS_PER_WAL_MAX)
                .max(Comparator.comparing(wal -> counts.getOrDefault(wal, 0L)));
    }

    /// The partition with the fewest regions of this table, and then of all.
    private WalPartition leastUsedWal(List<Place> places) {
        var ofTable = count(places, Place::wal);
        var ofAll = count(catalog.regions(), RegionRecord::wal);
        return Collections.min(
                catalog.walPartitions(),
                Comparator.comparing((WalPartition wal) -> ofTable.getOrDefault(wal, 0L))
                        .thenComparing(wal -> ofAll.getOrDefault(wal, 0L)));
    }

    private List<Place> places(Predicate<RegionId> isWanted) {
        var places = new ArrayList<Place>();
        for (var region : catalog.regions()) {
            if (region.id().table().equals(table) && isWanted.test(region.id())) {
                var leader = region.leadership().leaseHolder().peer();
                places.add(new Place(leader, region.wal()));
            }
        }
        return places;
    }

    private static Map<WalPartition, Long> countWals(List<Place> places, PeerId peer) {
        return count(
                places.stream().filter(place -> place.peer().equals(peer)).toList(), Place::wal);
    }

    private static <T, K> Map<K, Long> count(Iterable<T> items, Function<T, K> key) {
        var counts = new HashMap<K, Long>();
        items.forEach(item -> counts.merge(key.apply(item), 1L, Long::sum));
        return counts;
    }
}
