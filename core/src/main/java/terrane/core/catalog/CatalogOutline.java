package terrane.core.catalog;

import java.util.ArrayList;
import java.util.List;

/// What a recovery needs of the catalog, to tell whether another copy is due. It leaves out what
/// changes while nobody gives an order: leaders, offsets, leases, and time that is counted down.
///
/// It refers to the catalog's own immutable values, so making and comparing it is quick.
public final class CatalogOutline {
    private final List<Object> parts = new ArrayList<>();

    /// Call this while the catalog does not change.
    public CatalogOutline(Catalog catalog) {
        parts.add(catalog.formatLevel);
        parts.add(catalog.nextTable);
        parts.add(catalog.longestLease);
        parts.add(catalog.walPartitions);
        parts.add(catalog.accessVersion);
        parts.add(catalog.balancePolicy);
        parts.add(List.copyOf(catalog.maintenance.keySet()));
        parts.add(catalog.drains.values().stream().map(CatalogOutline::order).toList());
        catalog.tables.values().forEach(record -> parts.add(record.table()));
        catalog.objects.values().forEach(stored -> add(stored.object()));
        parts.add(catalog.logicalTables.state());
        catalog.snapshots
                .values()
                .forEach(each -> parts.add(List.of(each.id(), each.isTaken(), each.isReleasing())));
    }

    private static Object order(Drain drain) {
        return List.of(drain.peer(), drain.isDraining());
    }

    private void add(CatalogObject object) {
        if (object instanceof CatalogObject.Flow flow) {
            parts.add(flow.with(CatalogObject.FlowProgress.NONE));
        } else if (!(object instanceof CatalogObject.GroupLease)) {
            parts.add(object);
        }
    }

    public boolean isSameAs(CatalogOutline other) {
        return parts.equals(other.parts);
    }
}
