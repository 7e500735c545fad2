package terrane.core.catalog;

import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.Node;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Applies changes of the cluster and its datanodes.
final class NodeChanges {
    private NodeChanges() {}

    static ChangeResult initialize(Catalog catalog, Change.Initialize change) {
        if (catalog.cluster.isPresent()) {
            return catalog.done();
        }
        catalog.cluster = Optional.of(change.cluster());
        return catalog.changed();
    }

    static ChangeResult configureWal(Catalog catalog, Change.ConfigureWal change) {
        if (change.partitions().isEmpty()) {
            return new ChangeResult.Refused(ErrorCode.WAL_UNFIT, "no wal partition is configured");
        }
        catalog.walPartitions = change.partitions();
        return catalog.changed();
    }

    static ChangeResult register(Catalog catalog, Change.RegisterNode change) {
        var node = change.node();
        if (!FormatLevel.ofProgram(change.version()).isAtLeast(catalog.formatLevel)) {
            return new ChangeResult.Refused(
                    ErrorCode.FORMAT_TOO_NEW,
                    catalog.formatLevel.refusalOf("datanode " + node.peer(), change.version()));
        }
        var known = catalog.node(node.peer());
        if (known.isPresent() && known.get().node().equals(node)) {
            return known.get().left() ? refused(node, "has left; start it again") : catalog.done();
        }
        if (known.isPresent() && known.get().superseded().contains(node.incarnation())) {
            return refused(node, "was replaced by another process; start it again");
        }
        if (!known.map(NodeRecord::node).equals(change.replaced())) {
            return new ChangeResult.Stale(
                    "the peer id belongs to another node by now: node=" + node);
        }
        var record =
                new NodeRecord(
                        node,
                        change.rpc(),
                        change.http(),
                        change.version(),
                        change.started(),
                        false,
                        false,
                        known.map(NodeRecord::andThisOne).orElse(List.of()));
        catalog.nodes.put(node.peer(), record);
        DrainChanges.returned(catalog, node.peer());
        if (known.isPresent() && !known.get().rpc().equals(change.rpc())) {
            touchRoutesOf(catalog, node);
        }
        return catalog.changed();
    }

    /// Routes contain the addresses of datanodes, so a new address changes the routes.
    private static void touchRoutesOf(Catalog catalog, Node node) {
        catalog.regions.values().stream()
                .filter(region -> shownLeader(region).equals(Optional.of(node.peer())))
                .map(region -> region.id().table())
                .distinct()
                .forEach(catalog::touchRoute);
    }

    private static Optional<terrane.core.PeerId> shownLeader(RegionRecord region) {
        return switch (region.leadership()) {
            case Leadership.Led led -> Optional.of(led.leader().peer());
            case Leadership.HandingOver h -> Optional.of(h.source().peer());
            case Leadership.Reclaiming _ -> Optional.empty();
        };
    }

    static ChangeResult left(Catalog catalog, Change.NodeLeft change) {
        return update(catalog, change.node(), NodeRecord::gone);
    }

    static ChangeResult storageProven(Catalog catalog, Change.StorageProven change) {
        return update(catalog, change.node(), NodeRecord::proven);
    }

    private static ChangeResult update(
            Catalog catalog, Node node, UnaryOperator<NodeRecord> update) {
        var known = catalog.node(node.peer());
        if (known.isEmpty() || !known.get().node().equals(node)) {
            return new ChangeResult.Stale("not registered: node=" + node);
        }
        catalog.nodes.put(node.peer(), update.apply(known.get()));
        return catalog.changed();
    }

    static ChangeResult raiseLongestLease(Catalog catalog, Change.RaiseLongestLease change) {
        if (change.lease().compareTo(catalog.longestLease) > 0) {
            catalog.longestLease = change.lease();
        }
        return catalog.changed();
    }

    /// The leader has checked the datanodes too, but one may have registered since.
    static ChangeResult raiseFormatLevel(Catalog catalog, Change.RaiseFormatLevel change) {
        if (catalog.formatLevel.isAtLeast(change.level())) {
            return catalog.done();
        }
        var older = catalog.nodesBelow(change.level());
        if (!older.isEmpty()) {
            return new ChangeResult.Refused(
                    ErrorCode.FORMAT_TOO_OLD,
                    "datanode %s does not know format level %s; start it with the new release"
                            .formatted(older.getFirst().node().peer(), change.level()));
        }
        catalog.formatLevel = change.level();
        return catalog.changed();
    }

    private static ChangeResult refused(Node node, String why) {
        return new ChangeResult.Refused(ErrorCode.PEER_UNFIT, "node=%s %s".formatted(node, why));
    }
}
