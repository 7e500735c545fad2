package terrane.metasrv.heartbeat;

import org.jspecify.annotations.Nullable;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.Node;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.lease.LeaseLedger;
import terrane.core.lease.LeaseLedger.LeaseGroup;
import terrane.wire.message.DatanodeRequest.Heartbeat;
import terrane.wire.message.DatanodeRequest.Load;
import terrane.wire.message.DatanodeRequest.RegionEpoch;
import terrane.wire.rpc.RpcPeer;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// The connection of a datanode that has registered with this leader, its latest heartbeat, and the
/// leases that it wants.
final class DatanodeSession {
    /// More than all regions of a large cluster: a datanode that wants more is broken.
    private static final int WANTED_MAX = 100_000;

    private final Node node;
    private final RpcPeer connection;
    private final TreeMap<RegionId, Epoch> wanted = new TreeMap<>();
    private long setVersion;

    /// The leases of the last reply, if the datanode got all that it wants; otherwise null.
    private @Nullable LeaseGroup granted;

    /// [terrane.core.catalog.Catalog#leaseLossVersion] at that time.
    private long grantedUnder;

    private long lastNumber;
    private long seenNanos;
    private Instant seen;
    private Load load = new Load(0, 0, Optional.empty());

    DatanodeSession(Node node, RpcPeer connection, long nanos, Instant now) {
        this.node = node;
        this.connection = connection;
        this.seenNanos = nanos;
        this.seen = now;
    }

    Node node() {
        return node;
    }

    /// The connection that the datanode opened. The leader sends instructions through it.
    RpcPeer connection() {
        return connection;
    }

    /// Applies the changes in the heartbeat to the set of wanted leases.
    ///
    /// @return false if the heartbeat is an old one, or its changes are for another version of the
    ///   set; then nothing is changed
    synchronized boolean update(Heartbeat heartbeat) {
        boolean isWholeSet = heartbeat.baseVersion() == 0;
        boolean isNext = isWholeSet || heartbeat.baseVersion() == setVersion;
        if (heartbeat.number() <= lastNumber || !isNext) {
            return false;
        }
        lastNumber = heartbeat.number();
        if (isWholeSet || heartbeat.setVersion() != setVersion) {
            granted = null;
        }
        if (isWholeSet) {
            wanted.clear();
        }
        heartbeat.removed().forEach(lease -> wanted.remove(lease.region(), lease.epoch()));
        heartbeat.added().forEach(lease -> wanted.put(lease.region(), lease.epoch()));
        if (wanted.size() > WANTED_MAX) {
            wanted.clear();
            setVersion = 0;
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "the datanode wants more than %d leases: node=%s",
                    WANTED_MAX,
                    node);
        }
        setVersion = heartbeat.setVersion();
        load = heartbeat.load();
        return true;
    }

    /// Renews all leases at once. They may be granted again if the datanode wants the same ones as
    /// at its last heartbeat, none of its regions has got another leader since, and no epoch is
    /// final.
    ///
    /// @param leaseLossVersion the present one
    /// @return false if the leases have to be decided one by one
    synchronized boolean renew(LeaseLedger ledger, long leaseLossVersion, long nowNanos) {
        return granted != null
                && grantedUnder == leaseLossVersion
                && ledger.renew(granted, nowNanos);
    }

    /// @param all all leases that the datanode wants
    synchronized void setGranted(LeaseGroup all, long leaseLossVersion) {
        granted = all;
        grantedUnder = leaseLossVersion;
    }

    synchronized void setSeen(long nanos, Instant now) {
        seenNanos = nanos;
        seen = now;
    }

    /// A copy, in the order of the regions' ids.
    synchronized List<RegionEpoch> wanted() {
        return wanted.entrySet().stream()
                .map(entry -> new RegionEpoch(entry.getKey(), entry.getValue()))
                .toList();
    }

    synchronized long setVersion() {
        return setVersion;
    }

    /// When the latest heartbeat came, or the registration if there was none.
    synchronized long seenNanos() {
        return seenNanos;
    }

    synchronized DatanodeRegistry.LastHeartbeat status() {
        return new DatanodeRegistry.LastHeartbeat(node, seen, load);
    }
}
