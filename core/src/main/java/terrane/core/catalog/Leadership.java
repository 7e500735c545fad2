package terrane.core.catalog;

import terrane.core.Epoch;
import terrane.core.Node;

/// Which datanode may hold a lease for a region. It changes in the same Raft entry as the state of
/// the procedure that changes it.
public sealed interface Leadership {
    /// The only datanode that may get a lease: it leads the region, or is about to.
    default Node leaseHolder() {
        return switch (this) {
            case Led led -> led.leader();
            case HandingOver h -> h.target();
            case Reclaiming r -> r.claimant();
        };
    }

    /// `leader` leads under `epoch`. The metasrv renews its lease on request.
    record Led(Node leader, Epoch epoch) implements Leadership {}

    /// The metasrv no longer renews the lease of `source`. `target` may hold a lease for `next`,
    /// but can use it only after the fence.
    record HandingOver(Node source, Epoch epoch, Node target, Epoch next) implements Leadership {}

    /// The region has no leader. `claimant` may hold a lease for `epoch` as soon as every lower
    /// epoch is final or its lease has expired.
    record Reclaiming(Node claimant, Epoch epoch) implements Leadership {}
}
