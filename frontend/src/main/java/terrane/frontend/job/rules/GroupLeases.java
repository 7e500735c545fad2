package terrane.frontend.job.rules;

import terrane.core.catalog.CatalogObject.GroupLease;
import terrane.core.catalog.CatalogObject.Replacement;
import terrane.core.table.TableName;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.job.LeaseWatch;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Decides which leases of rule groups one frontend takes, renews and deletes. For one thread.
final class GroupLeases {
    static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(4);

    /// How long a holder may begin evaluations after it has asked for a renewal.
    static final Duration VALID_TIMEOUT = Duration.ofSeconds(12);

    private static final Duration TAKEOVER_DELAY = VALID_TIMEOUT.plusSeconds(2);

    /// They are renewed in one entry of the Raft log.
    private static final int CHANGES_MAX = 1_000;

    private final UUID self;
    private final LeaseWatch watch = new LeaseWatch();

    GroupLeases(UUID self) {
        this.self = self;
    }

    /// @param groups all that exist
    /// @param leases all that exist
    /// @return the changes of the catalog, which renew all leases of this frontend first
    List<Replacement> changes(Set<TableName> groups, List<GroupLease> leases, long nowNanos) {
        var leased = leases.stream().map(GroupLease::name).collect(Collectors.toSet());
        var own = new ArrayList<Replacement>();
        var others = new ArrayList<Replacement>();
        for (var lease : leases) {

            boolean isOwn = lease.holder().equals(self);
            if (isOwn || watch.isUnchangedFor(lease, TAKEOVER_DELAY, nowNanos)) {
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
        watch.retain(leases.stream().map(GroupLease::key).collect(Collectors.toSet()));
        groups.stream()
                .filter(name -> !leased.contains(name))
                .forEach(name -> others.add(Replacement.create(new GroupLease(name, self, 0))));
        return DdlClient.firstChange(
                Stream.concat(own.stream(), others.stream()).limit(CHANGES_MAX).toList());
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
