package terrane.datanode.replica;

import org.jspecify.annotations.Nullable;

import terrane.core.Epoch;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalPartition;
import terrane.core.time.Clock;
import terrane.core.time.ParallelTasks;
import terrane.datanode.heartbeat.LeaseTable;
import terrane.engine.manifest.Lineage;
import terrane.engine.manifest.Manifest;
import terrane.engine.wal.Wal;
import terrane.wire.message.Instruction;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;

/// Claims the manifests of new regions that come at the same time, as when one write creates
/// hundreds of tables. They share a heartbeat, the questions to Kafka, and one [ManifestBundle].
/// Whatever goes wrong, the region is left to the ordinary claim.
public final class ClaimBundler {
    private static final System.Logger LOG = System.getLogger(ClaimBundler.class.getName());
    private static final Epoch FIRST = Epoch.NONE.next();

    /// While no more regions are being opened, none waits for others.
    private static final int ALONE_MAX = 2;

    /// A smaller bundle would cost more requests than it puts off.
    private static final int REGIONS_MIN = 8;

    /// About 100 KB of usual schemas, and seconds for a DROP TABLE that has to unpack them.
    private static final int REGIONS_MAX = 256;

    /// A batch is complete when no claim has come for so long.
    private static final Duration QUIET_DELAY = Duration.ofMillis(25);

    private static final Duration GATHER_TIMEOUT = Duration.ofMillis(500);
    private static final Duration LEASE_TIMEOUT = Duration.ofSeconds(2);

    private final RegionOpener opener;
    private final LeaseTable leases;
    private final Wal wal;
    private final Permission permission;
    private final Clock clock;

    /// The batch that claims may join. Guarded by this.
    private @Nullable Batch gathering;

    /// Says whether the cluster and this datanode's settings allow bundles.
    public interface Permission {
        boolean isGiven() throws InterruptedException;
    }

    /// The thread of its first claim carries it out.
    private static final class Batch {
        private final Thread owner = Thread.currentThread();
        private final Map<RegionId, Instruction.Claim> claims = new TreeMap<>();
        private final Map<RegionId, Manifest> stored = new HashMap<>();
        private final CountDownLatch ended = new CountDownLatch(1);
    }

    public ClaimBundler(
            RegionOpener opener, LeaseTable leases, Wal wal, Permission permission, Clock clock) {
        this.opener = opener;
        this.leases = leases;
        this.wal = wal;
        this.permission = permission;
        this.clock = clock;
    }

    /// The caller holds the region's [RegionOpener.OpeningLock], and has no replica of it.
    ///
    /// @param claim of a region that is in no repartition
    /// @return the claimed version; empty if the region must be claimed by itself
    public Optional<Manifest> tryClaim(Instruction.Claim claim) throws InterruptedException {
        if (!claim.epoch().equals(FIRST)
                || claim.origin().isPresent()
                || opener.openingCount() <= ALONE_MAX) {
            return Optional.empty();
        }
        var batch = join(claim);
        if (batch.owner.equals(Thread.currentThread())) {
            carryOut(batch);
        }
        batch.ended.await();
        // With the lease, no successor has looked for the bundle before it was there.
        return leases.isHeld(claim.region(), FIRST)
                ? Optional.ofNullable(batch.stored.get(claim.region()))
                : Optional.empty();
    }

    private synchronized Batch join(Instruction.Claim claim) {
        var batch = gathering == null ? new Batch() : gathering;
        batch.claims.put(claim.region(), claim);
        gathering = batch.claims.size() < REGIONS_MAX ? batch : null;
        return batch;
    }

    private synchronized int size(Batch batch) {
        return batch.claims.size();
    }

    private synchronized void close(Batch batch) {
        gathering = batch.equals(gathering) ? null : gathering;
    }

    private void carryOut(Batch batch) throws InterruptedException {
        try {
            gather(batch);
            if (size(batch) >= REGIONS_MIN && permission.isGiven()) {
                store(firstVersions(batch.claims), batch.stored);
            }
        } catch (TerraneException e) {
            LOG.log(System.Logger.Level.INFO, "new regions are claimed one by one: {0}", e.text());
        } finally {
            batch.ended.countDown();
        }
    }

    private void gather(Batch batch) throws InterruptedException {
        try {
            long deadline = clock.nanosAfter(GATHER_TIMEOUT);
            int seen = 0;
            while (seen < size(batch) && !clock.passed(deadline)) {
                seen = size(batch);
                clock.sleep(QUIET_DELAY);
            }
        } finally {
            close(batch);
        }
    }

    /// Leaves out repeated claims: an earlier attempt may have stored another first version.
    private List<Manifest> firstVersions(Map<RegionId, Instruction.Claim> claims)
            throws InterruptedException {
        var fresh = leases.requestFirst(List.copyOf(claims.keySet()));
        var byPartition = new TreeMap<WalPartition, List<Instruction.Claim>>();
        for (var claim : claims.values()) {
            if (fresh.contains(claim.region())) {
                byPartition.computeIfAbsent(claim.wal(), _ -> new ArrayList<>()).add(claim);
            }
        }
        var firsts = new ConcurrentLinkedQueue<Manifest>();
        ParallelTasks.forEach(
                List.copyOf(byPartition.entrySet()),
                OpeningQueue.TURNS_MAX,
                partition -> {
                    var topicId = wal.topicId(partition.getKey().topic());
                    var end = wal.end(partition.getKey());
                    for (var claim : partition.getValue()) {
                        firsts.add(
                                opener.firstVersion(claim, topicId, end, List.of(), Lineage.NONE));
                    }
                });
        return leased(firsts);
    }

    /// @return in order of their regions
    private List<Manifest> leased(Collection<Manifest> firsts) throws InterruptedException {
        long deadline = clock.nanosAfter(LEASE_TIMEOUT);
        var leased = new ArrayList<Manifest>();
        for (var first : firsts) {
            if (leases.awaitHeld(first.region(), FIRST, clock.until(deadline))) {
                leased.add(first);
            }
        }
        leased.sort(Comparator.comparing(Manifest::region));
        return leased;
    }

    /// The lowest region gets its version in its folder. The store refuses that if an outdated
    /// catalog gives out ids again, which a bundle would not show.
    private void store(List<Manifest> firsts, Map<RegionId, Manifest> stored)
            throws InterruptedException {
        if (firsts.size() < REGIONS_MIN) {
            return;
        }
        var lowest = firsts.getFirst();
        var incarnation = lowest.writer().incarnation();
        var created = opener.manifests(lowest.region()).tryCreateFirst(FIRST, incarnation, lowest);
        if (created.isEmpty()) {
            return;
        }
        stored.put(lowest.region(), created.get());
        var writer = created.get().writer();
        var others = firsts.stream().skip(1).map(first -> first.at(1, writer)).toList();
        if (opener.bundles().tryCreate(others, writer.nonce())) {
            others.forEach(first -> stored.put(first.region(), first));
        }
    }
}
