package terrane.core.catalog;

import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.WalOffset;
import terrane.core.migration.MigrationPlan;
import terrane.core.recovery.RegionEvidence;
import terrane.core.repartition.Ancestry;
import terrane.core.repartition.RepartitionPlan;
import terrane.core.repartition.RepartitionState;
import terrane.core.table.Table;

import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;

/// Gives a table of an old catalog the regions that shared storage shows it to have now.
/// `docs/protocols/repartition.md` has the argument.
final class RepartitionRecovery {
    private final Catalog catalog;
    private final Collection<RegionEvidence> stored;
    private final Instant now;

    /// @param stored of the regions of one table
    RepartitionRecovery(Catalog catalog, Collection<RegionEvidence> stored, Instant now) {
        this.catalog = catalog;
        this.stored = stored;
        this.now = now;
    }

    /// The last repartition that has switched. Of two attempts at one version, the earlier was
    /// rolled back.
    static Optional<Ancestry> findLast(Collection<RegionEvidence> stored) {
        return stored.stream()
                .flatMap(region -> region.ancestry().stream())
                .distinct()
                .filter(ancestry -> hasSwitched(ancestry, stored))
                .max(
                        Comparator.comparingInt((Ancestry each) -> each.rule().version())
                                .thenComparing(each -> each.children().getFirst()));
    }

    /// If nothing shows it, the parents have all rows and can go on, whatever the lost catalog
    /// said.
    private static boolean hasSwitched(Ancestry ancestry, Collection<RegionEvidence> stored) {
        var children =
                stored.stream()
                        .filter(region -> region.ancestry().equals(Optional.of(ancestry)))
                        .toList();
        return children.stream().anyMatch(child -> !child.isPending() || child.hasUnflushedRows())
                || (children.size() == ancestry.children().size()
                        && stored.stream()
                                .anyMatch(region ->
                                        region.hasEnded()
                                                && ancestry.parentIds().contains(region.id()))
                        && stored.stream().noneMatch(region -> isRival(region, ancestry)));
    }

    /// Whether a later attempt has made the region: that one has ended the parents then.
    private static boolean isRival(RegionEvidence region, Ancestry ancestry) {
        return region.ancestry().isPresent()
                && region.id().compareTo(ancestry.children().getLast()) > 0;
    }

    /// @return whether the table has other regions now
    boolean apply(Table table) {
        var last =
                findLast(stored)
                        .filter(each -> each.rule().version() >= table.partitions().version());
        if (last.isPresent()) {
            rollForward(table, last.get());
        } else {
            RepartitionChanges.abandon(catalog, table.id(), "the catalog was recovered", now);
        }
        for (var region : stored) {
            if (catalog.regionOrRetired(region.id()).isEmpty()
                    && (region.hasEnded() || region.isPending())) {
                catalog.retired.put(region.id(), leaderless(region));
            }
            if (region.id().number() >= catalog.unusedRegionNumber(table)) {
                catalog.unusedRegions.put(table.id(), table.id().region(region.id().number() + 1));
            }
        }
        return last.filter(each -> each.rule().version() > table.partitions().version())
                .isPresent();
    }

    private void rollForward(Table table, Ancestry last) {
        catalog.repartition(table.id())
                .ifPresent(running -> catalog.procedures.remove(running.id()));
        var next = new Table(table.id(), table.name(), table.schema(), last.rule());
        catalog.touch(next, true);
        var live = new HashSet<>(next.regions());
        if (stored.stream()
                .anyMatch(region -> region.isPending() && last.children().contains(region.id()))) {
            live.addAll(last.parentIds());
            var plan =
                    new RepartitionPlan(
                            last,
                            Optional.empty(),
                            MigrationPlan.Limits.DEFAULT,
                            Optional.empty(),
                            now);
            RepartitionChanges.add(catalog, plan, RepartitionState.SETTLING);
        }
        RepartitionChanges.retire(
                catalog,
                catalog.regions.keySet().stream()
                        .filter(id -> id.table().equals(table.id()) && !live.contains(id))
                        .toList(),
                now);
        stored.stream()
                .filter(region -> live.contains(region.id()))
                .forEach(region -> catalog.regions.putIfAbsent(region.id(), leaderless(region)));
        RepartitionChanges.sortRegions(catalog);
    }

    /// A failover gives it a leader.
    static RegionRecord leaderless(RegionEvidence region) {
        var nobody = new Node(new PeerId(0), Restoration.NOBODY);
        return new RegionRecord(
                region.id(),
                region.wal(),
                new Leadership.Led(nobody, region.epoch()),
                region.epoch(),
                Optional.empty(),
                WalOffset.ZERO);
    }
}
