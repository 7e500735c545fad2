package terrane.datanode.maintenance;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.Node;
import terrane.core.ProcedureId;
import terrane.core.TerraneException;
import terrane.datanode.replica.RegionReplica;
import terrane.engine.manifest.Manifest;
import terrane.wire.message.Instruction;

import java.time.Duration;
import java.util.function.UnaryOperator;

/// Has the manifests of regions that this datanode leads hold versions for snapshots, and release
/// them. `docs/protocols/manifest.md` says why no file of a held version is deleted.
public final class HoldManager {
    /// Longer than another edit of the manifest usually takes. The metasrv tries again.
    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(2);

    private final FlushScheduler flushScheduler;
    private final Node node;

    public HoldManager(FlushScheduler flushScheduler, Node node) {
        this.flushScheduler = flushScheduler;
        this.node = node;
    }

    /// Flushes, and holds the version that has all rows. Does nothing if the region holds one for
    /// the snapshot already.
    ///
    /// @throws TerraneException.NotLeader unless the replica leads under `epoch`
    /// @throws TerraneException.Unavailable if the region is being flushed or moved
    public Instruction.Held hold(RegionReplica replica, Epoch epoch, ProcedureId snapshot)
            throws InterruptedException {
        replica.position(epoch); // throws unless it leads under that epoch
        var latest = replica.data().manifest();
        if (latest.heldVersion(snapshot).isEmpty()) {
            flushScheduler.flushNow(replica, epoch);
            latest =
                    edit(
                            replica,
                            epoch,
                            now ->
                                    now.heldVersion(snapshot).isPresent()
                                            ? now
                                            : now.withHold(snapshot));
        }
        long version =
                replica.data()
                        .manifest()
                        .heldVersion(snapshot)
                        .orElseThrow(() -> busy(replica)); // the version was not created
        return held(latest.version() == version ? latest : replica.manifests().readHeld(version));
    }

    private static Instruction.Held held(Manifest manifest) {
        var files = manifest.files();
        return new Instruction.Held(
                manifest.version(),
                files.stream().mapToLong(Manifest.DataFile::rowCount).sum(),
                files.stream().mapToLong(Manifest.DataFile::sizeBytes).sum());
    }

    /// @throws TerraneException as [#hold]
    public void release(RegionReplica replica, Epoch epoch, ProcedureId snapshot)
            throws InterruptedException {
        replica.position(epoch); // throws unless it leads under that epoch
        var _ = edit(replica, epoch, latest -> latest.withoutHold(snapshot));
    }

    /// Creates a version with other holds, unless nothing changes.
    ///
    /// @return the version before
    private Manifest edit(RegionReplica replica, Epoch epoch, UnaryOperator<Manifest> change)
            throws InterruptedException {
        if (!replica.manifestLock().acquire(LOCK_TIMEOUT)) {
            throw busy(replica);
        }
        Manifest latest;
        try {
            if (!replica.manifestLock().beginCreating(LOCK_TIMEOUT)) {
                throw busy(replica);
            }
            latest = replica.data().manifest();
            var changed = change.apply(latest);
            if (!changed.holds().equals(latest.holds())) {
                var writer = replica.manifests().writer(epoch, node.incarnation());
                replica.create(changed.next(writer)).ifPresent(replica.data()::adopt);
            }
        } finally {
            replica.manifestLock().release();
        }
        replica.position(epoch); // if it no longer leads, the version may not have been created
        return latest;
    }

    private static TerraneException busy(RegionReplica replica) {
        return TerraneException.unavailable(
                ErrorCode.NOT_READY,
                "the region is being flushed or moved; try again: region=%s",
                replica.region());
    }
}
