package terrane.frontend.read.plan;

import terrane.core.LeaderHint;
import terrane.core.Node;
import terrane.core.RegionId;
import terrane.core.scan.Predicate;
import terrane.core.table.Table;
import terrane.core.table.TableRoute;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.RegionPruner;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/// Finds the datanodes that answer for the regions of a statement.
public final class RegionReaders {
    private final CatalogCache cache;
    private final Followers followers;

    /// Finds the datanode that is asked instead of a region's leader.
    public interface Followers {
        Optional<TableRoute.Leader> of(RegionId region) throws InterruptedException;
    }

    /// Who may answer for a region. One statement in DuckDB reads only regions that agree in both,
    /// because it goes to the leader as it is if the follower fails.
    private record Readers(Node leader, Optional<TableRoute.Leader> follower) {}

    public RegionReaders(CatalogCache cache, Followers followers) {
        this.cache = cache;
        this.followers = followers;
    }

    /// The leaders of the regions that may hold such rows; empty if one has none.
    Optional<List<LeaderHint>> leaders(Table table, List<Predicate> predicates) {
        int[] numbers = new RegionPruner(table).mayHold(predicates);
        var leaders = new ArrayList<LeaderHint>(numbers.length);
        for (int number : numbers) {
            var region = cache.leader(table.regionAt(number));
            var leader = region.flatMap(known -> known.leader());
            if (leader.isEmpty()) {
                return Optional.empty();
            }
            leaders.add(
                    new LeaderHint(
                            region.get().region(),
                            region.get().epoch(),
                            leader.get().node(),
                            leader.get().address()));
        }
        return Optional.of(leaders);
    }

    /// The leaders of some regions whose rows stand for those of all; empty if one has none.
    public Optional<List<LeaderHint>> someLeaders(Table table, List<Predicate> predicates) {
        return leaders(withCurrentRegions(table), predicates)
                .map(all -> all.stream().limit(QueryPlan.Rows.OPEN_MAX).toList());
    }

    /// Regions may split and merge between two intervals.
    public Table withCurrentRegions(Table table) {
        var now = cache.table(table.id()).orElse(table).partitions();
        return new Table(table.id(), table.name(), table.schema(), now, table.storage());
    }

    public Optional<TableRoute.Leader> follower(RegionId region) throws InterruptedException {
        return followers.of(region);
    }

    Collection<List<LeaderHint>> byReaders(List<LeaderHint> regions) throws InterruptedException {
        var groups = new LinkedHashMap<Readers, List<LeaderHint>>();
        for (var each : regions) {
            groups.computeIfAbsent(
                            new Readers(each.leader(), follower(each.region())),
                            _ -> new ArrayList<>())
                    .add(each);
        }
        return groups.values();
    }
}
