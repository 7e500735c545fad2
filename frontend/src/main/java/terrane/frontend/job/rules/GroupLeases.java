package terrane.frontend.job.rules;

import terrane.core.catalog.CatalogObject.GroupLease;
import terrane.core.catalog.CatalogObject.Replacement;
import terrane.core.table.TableName;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/// Decides which leases of rule groups one frontend takes, renews and deletes. It compares no
/// clocks of two machines: a holder counts from before it asks for a renewal, the others from when
/// they see it. For one thread.
final class GroupLeases {
    static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(4);

    /// How long a holder may begin evaluations after it has asked for a renewal.
    static final Duration VALID_TIMEOUT = Duration.ofSeconds(12);

    private static final Duration TAKEOVER_DELAY = VALID_TIMEOUT.plusSeconds(2);

    /// They are renewed in one entry of the Raft log.
    private static final int CHANGES_MAX = 1_000;

    private record Seen(GroupLease lease, long sinceNanos) {}

    private final UUID self;
    private Map<TableName, Seen> seen = Map.of();

    GroupLeases(UUID self) {
        this.self = self;
    }

    /// @param groups all that exist
    /// @param leases all that exist
    /// @return the changes of the catalog, which renew all leases of this frontend first
    List<Replacement> changes(Set<TableName> groups, List<GroupLease> leases, long nowNanos) {
        var next = new HashMap<TableName, Seen>();
        var own = new ArrayList<Replacement>();
        var others = new ArrayList<Replacement>();
        for (var lease : leases) {
            var known = seen.get(lease.name());
            var since =
                    known != null && known.lease().equals(lease)
                            ? known
                            : new Seen(lease, nowNanos);
            next.put(lease.name(), since);
            boolean isOwn = lease.holder().equals(self);
            if (isOwn || nowNanos - since.sinceNanos() >= TAKEOVER_DELAY.toNanos()) {
                (isOwn ? own : others)
                        .add(
                                groups.contains(lease.name())
                                        ? Replacement.of(
                                                lease,
                                                new GroupLease(
                                                        lease.name(), self, lease.renewals() + 1))
                                        : Replacement.drop(lease));
            }
        }
        seen = next;
        groups.stream()
                .filter(name -> !next.containsKey(name))
                .forEach(name -> others.add(Replacement.create(new GroupLease(name, self, 0))));
        return Stream.concat(own.stream(), others.stream()).limit(CHANGES_MAX).toList();
    }

    /// Whether the changes do more than renew.
    boolean isUrgent(List<Replacement> changes) {
        return changes.stream()
                .anyMatch(change ->
                        change.wanted().isEmpty()
                                || !(change.expected().orElse(null) instanceof GroupLease lease
                                        && lease.holder().equals(self)));
    }
}
