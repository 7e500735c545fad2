package terrane.datanode.heartbeat;

import org.jspecify.annotations.Nullable;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.wire.message.DatanodeRequest.HeartbeatReply;
import terrane.wire.message.DatanodeRequest.RegionEpoch;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// The leases that this datanode requests and those that it holds.
///
/// The set of requested leases has a version. A heartbeat carries the changes since the version
/// that the metasrv last confirmed. The reply renews the set as it was in that heartbeat, except
/// for the leases that the metasrv refuses.
public final class LeaseTable {
    /// For how many regions the last finished epoch is remembered. 65,536 of some 100 bytes are 6.5
    /// MB, and 1 MB in one heartbeat, which may have 8 MiB. The metasrv has heard of the older
    /// ones, unless 65,536 others were finished before the next heartbeat.
    static final int FINISHED_MAX = 65_536;

    private final Clock clock;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final Map<RegionId, Epoch> requested = new TreeMap<>();
    private final Map<RegionId, Held> held = new ConcurrentHashMap<>();
    private final Set<RegionEpoch> finals = new LinkedHashSet<>();
    private final LinkedHashMap<RegionId, Epoch> finished = new LinkedHashMap<>();
    private Set<RegionEpoch> refused = Set.of();
    private Map<RegionId, Epoch> confirmed = Map.of();
    private long confirmedVersion;
    private long version;
    private Runnable nudge = () -> {};
    private boolean hasLeft;

    /// Of the leases of `confirmedVersion`, if one reply has granted them all; otherwise null.
    private @Nullable Deadline ofAll;

    /// The right to acknowledge writes to one region, until a deadline. A replica can use it only
    /// after it has read the epoch's fence and no higher one.
    private record Held(Epoch epoch, Deadline deadline) {}

    /// Shared by the leases that one reply has granted, so that the next reply renews them at once.
    /// It is on the scale of [Clock#nanos], and counts from when the heartbeat was sent.
    private static final class Deadline {
        private volatile long nanos;

        Deadline(long nanos) {
            this.nanos = nanos;
        }

        boolean isAfter(long otherNanos) {
            return nanos - otherNanos > 0; // a difference, so that it survives wrap-around
        }
    }

    public LeaseTable(Clock clock) {
        this.clock = clock;
    }

    /// @param heartbeatNow sends a heartbeat at once
    void onNudge(Runnable heartbeatNow) {
        lock.lock();
        try {
            nudge = heartbeatNow;
        } finally {
            lock.unlock();
        }
    }

    /// Sends a heartbeat at once.
    public void nudge() {
        Runnable now;
        lock.lock();
        try {
            now = nudge;
        } finally {
            lock.unlock();
        }
        now.run();
    }

    /// Requests a lease with every heartbeat from now on, the first at once. A later epoch of the
    /// same region replaces an earlier one.
    ///
    /// @throws TerraneException.Rejected if the epoch is outdated: this datanode has finished it,
    ///   or requests a later one, which a late instruction must not take away
    public void request(RegionId region, Epoch epoch) {
        Runnable now;
        lock.lock();
        try {
            var known = requested.getOrDefault(region, Epoch.NONE);
            if (epoch.equals(known)) {
                return;
            }
            if (hasLeft
                    || known.isAbove(epoch)
                    || !epoch.isAbove(finished.getOrDefault(region, Epoch.NONE))) {
                throw TerraneException.rejected(
                        ErrorCode.NOT_THE_LEADER,
                        "the epoch is outdated: region=%s epoch=%s",
                        region,
                        epoch);
            }
            requested.put(region, epoch);
            held.remove(region);
            version++;
            now = nudge;
        } finally {
            lock.unlock();
        }
        now.run();
    }

    /// As [#request], for the first epoch of new regions, which share the next heartbeat.
    ///
    /// @return those for which this datanode had never requested a lease; the others are left out
    public Set<RegionId> requestFirst(List<RegionId> regions) {
        var fresh = new LinkedHashSet<RegionId>();
        lock.lock();
        try {
            for (var region : regions) {
                if (!hasLeft && !finished.containsKey(region) && !requested.containsKey(region)) {
                    requested.put(region, Epoch.NONE.next());
                    fresh.add(region);
                    version++;
                }
            }
        } finally {
            lock.unlock();
        }
        nudge();
        return fresh;
    }

    /// Gives up the lease for ever, and tells the metasrv that the epoch is final: under `epoch`
    /// this datanode will never acknowledge a write or serve a read again.
    public void finish(RegionId region, Epoch epoch) {
        Runnable now;
        lock.lock();
        try {
            if (epoch.equals(requested.get(region))) {
                requested.remove(region);
                version++;
            }
            held.computeIfPresent(region, (r, lease) -> lease.epoch().equals(epoch) ? null : lease);
            finals.add(new RegionEpoch(region, epoch));
            remember(region, epoch);
            now = nudge;
        } finally {
            lock.unlock();
        }
        now.run();
    }

    /// The caller holds the lock.
    private void remember(RegionId region, Epoch epoch) {
        var before = finished.getOrDefault(region, Epoch.NONE);
        finished.putLast(region, before.isAbove(epoch) ? before : epoch);
        if (finished.size() > FINISHED_MAX) {
            finished.pollFirstEntry();
        }
    }

    /// Whether this datanode holds the lease now. If so, no successor had fenced the region when
    /// this method was called.
    public boolean isHeld(RegionId region, Epoch epoch) {
        var lease = held.get(region);
        return lease != null
                && lease.epoch().equals(epoch)
                && lease.deadline().isAfter(clock.nanos());
    }

    /// Whether this datanode does not hold the lease and will not get it again, because it has
    /// finished the epoch or the metasrv has refused the lease. A replica under that epoch is of no
    /// use any more.
    public boolean isOver(RegionId region, Epoch epoch) {
        lock.lock();
        try {
            boolean isFinished = epoch.equals(finished.get(region));
            return !isHeld(region, epoch)
                    && (isFinished || refused.contains(new RegionEpoch(region, epoch)));
        } finally {
            lock.unlock();
        }
    }

    /// The time left on the lease; zero if it is not held.
    public Duration remaining(RegionId region, Epoch epoch) {
        var lease = held.get(region);
        return lease != null && lease.epoch().equals(epoch)
                ? clock.until(lease.deadline().nanos)
                : Duration.ZERO;
    }

    /// Waits until the lease is held.
    ///
    /// @return false if it is not held in time
    public boolean awaitHeld(RegionId region, Epoch epoch, Duration timeout)
            throws InterruptedException {
        long deadline = clock.nanosAfter(timeout);
        lock.lock();
        try {
            while (!isHeld(region, epoch)) {
                if (clock.passed(deadline)) {
                    return false;
                }
                clock.await(changed, clock.until(deadline));
            }
            return true;
        } finally {
            lock.unlock();
        }
    }

    /// What a heartbeat says about leases.
    ///
    /// @param set all requested leases as of `setVersion`
    record Draft(
            long baseVersion,
            long setVersion,
            Map<RegionId, Epoch> set,
            List<RegionEpoch> added,
            List<RegionEpoch> removed,
            List<RegionEpoch> finals) {}

    Draft draft() {
        lock.lock();
        try {
            if (version == confirmedVersion) {
                return new Draft(
                        version, version, confirmed, List.of(), List.of(), List.copyOf(finals));
            }
            var added = new ArrayList<RegionEpoch>();
            var removed = new ArrayList<RegionEpoch>();
            requested.forEach((region, epoch) -> {
                if (!epoch.equals(confirmed.get(region))) {
                    added.add(new RegionEpoch(region, epoch));
                }
            });
            confirmed.forEach((region, epoch) -> {
                if (!epoch.equals(requested.get(region))) {
                    removed.add(new RegionEpoch(region, epoch));
                }
            });
            return new Draft(
                    confirmedVersion,
                    version,
                    new LinkedHashMap<>(requested),
                    added,
                    removed,
                    List.copyOf(finals));
        } finally {
            lock.unlock();
        }
    }

    /// Renews the leases that the metasrv has granted in its reply to a heartbeat.
    ///
    /// @param sentNanos the time before the heartbeat was given to the transport
    void applyReply(Draft draft, HeartbeatReply reply, long sentNanos, Duration lease) {
        lock.lock();
        try {
            draft.finals().forEach(finals::remove);
            if (!reply.matched() || reply.setVersion() != draft.setVersion()) {
                forgetConfirmed();
                return;
            }
            var deadline = new Deadline(sentNanos + lease.toNanos());
            var all = ofAll;
            if (all != null
                    && draft.setVersion() == confirmedVersion
                    && reply.refused().isEmpty()) {
                all.nanos = deadline.isAfter(all.nanos) ? deadline.nanos : all.nanos;
            } else {
                renewEach(draft, reply, deadline);
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /// The caller holds the lock.
    private void renewEach(Draft draft, HeartbeatReply reply, Deadline deadline) {
        confirmed = draft.set();
        confirmedVersion = draft.setVersion();
        refused = Set.copyOf(reply.refused());
        boolean isAll = true;
        for (var lease : draft.set().entrySet()) {
            isAll &=
                    !refused.contains(new RegionEpoch(lease.getKey(), lease.getValue()))
                            && renew(lease.getKey(), lease.getValue(), deadline);
        }
        ofAll = isAll ? deadline : null;
    }

    /// The reply to an earlier heartbeat may come late. It does not shorten a lease, and does not
    /// bring back one that is no longer requested.
    ///
    /// @return whether the lease has this deadline now
    private boolean renew(RegionId region, Epoch epoch, Deadline deadline) {
        var now = held.get(region);
        if (!epoch.equals(requested.get(region))
                || (now != null
                        && now.epoch().equals(epoch)
                        && now.deadline().isAfter(deadline.nanos))) {
            return false;
        }
        held.put(region, new Held(epoch, deadline));
        return true;
    }

    /// The datanode has registered again, perhaps with another metasrv. The former metasrv leader
    /// may have learned that an epoch is final and failed before it did anything about it. So the
    /// next heartbeat repeats all final epochs. Otherwise a region that its leader gave up could
    /// stay without a leader for ever.
    void newSession() {
        lock.lock();
        try {
            finished.forEach((region, epoch) -> finals.add(new RegionEpoch(region, epoch)));
            forgetConfirmed();
        } finally {
            lock.unlock();
        }
    }

    /// From now on this datanode gets no lease, whatever instructions still arrive or are running.
    public void leave() {
        lock.lock();
        try {
            hasLeft = true;
            requested.clear();
            held.clear();
            version++;
        } finally {
            lock.unlock();
        }
    }

    /// The metasrv does not know the confirmed set: the next heartbeat carries the whole set.
    void forgetConfirmed() {
        lock.lock();
        try {
            confirmed = Map.of();
            confirmedVersion = 0;
            ofAll = null;
            version++;
        } finally {
            lock.unlock();
        }
    }
}
