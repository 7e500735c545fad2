package terrane.core.lease;

import terrane.core.Epoch;
import terrane.core.Node;
import terrane.core.RegionId;
import terrane.core.catalog.Leadership;
import terrane.core.catalog.RegionRecord;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/// Remembers the leases that one metasrv leader granted. It decides who may be granted a lease, and
/// knows when the leases have expired. Each leadership has a ledger of its own; it does not know
/// what earlier leaders granted.
///
/// The leader must enter a grant under the lock under which it decided it, and before the reply is
/// sent: a thread that afterwards commits another leader for the region then finds the grant here.
///
/// Thread-safe.
public final class LeaseLedger {
    /// How many final epochs are remembered for each region, the newest ones. For older epochs the
    /// catalog grants nothing anyway.
    private static final int FINALS_MAX = 8;

    private final LeaseTerms terms;
    private final long unknownUntilNanos;
    private final Map<RegionId, TreeMap<Epoch, LeaseGroup>> granted = new HashMap<>();
    private final TreeMap<RegionId, TreeSet<Epoch>> finals = new TreeMap<>();
    private final HashMap<Node, Long> nodeDeadlines = new HashMap<>();
    private long finalCount;

    /// Leases that were granted together and have the same deadline, so that a datanode with many
    /// regions costs little. Guarded by the ledger.
    public static final class LeaseGroup {
        private long deadlineNanos;

        /// False once one of them is final, is forgotten, or was granted anew.
        private boolean isWhole = true;

        private LeaseGroup(long deadlineNanos) {
            this.deadlineNanos = deadlineNanos;
        }
    }

    /// @param terms of all leases that are entered here
    /// @param longestEver the longest lease that any earlier leader may have granted
    /// @param sinceNanos when this leadership began: from then on no other metasrv grants leases
    public LeaseLedger(LeaseTerms terms, Duration longestEver, long sinceNanos) {
        this.terms = terms;
        this.unknownUntilNanos = sinceNanos + new LeaseTerms(longestEver).honoured().toNanos();
    }

    public LeaseTerms terms() {
        return terms;
    }

    /// Whether `node` may be granted a lease for the region under `epoch`. The target of a handover
    /// gets a conditional lease: it can use it only after it has read the fence.
    ///
    /// Call this only after a quorum round that began after the heartbeat arrived, and only on a
    /// leader that has applied an entry of its own term.
    public boolean mayGrant(RegionRecord region, Node node, Epoch epoch, long nowNanos) {
        if (isFinal(region.id(), epoch)) {
            return false;
        }
        return switch (region.leadership()) {
            case Leadership.Led led -> led.leader().equals(node) && led.epoch().equals(epoch);
            case Leadership.HandingOver h -> h.target().equals(node) && h.next().equals(epoch);
            case Leadership.Reclaiming r ->
                    r.claimant().equals(node)
                            && r.epoch().equals(epoch)
                            && hasExpired(region.id(), epoch, nowNanos);
        };
    }

    /// Enters a grant or a renewal whose reply is sent at `repliedAtNanos` or before.
    public void grant(RegionId region, Epoch epoch, long repliedAtNanos) {
        var _ = grant(Map.of(region, epoch), repliedAtNanos);
    }

    /// Enters several grants or renewals of one reply.
    public synchronized LeaseGroup grant(Map<RegionId, Epoch> leases, long repliedAtNanos) {
        var group = new LeaseGroup(deadline(repliedAtNanos));
        leases.forEach((region, epoch) -> {
            var known = granted.computeIfAbsent(region, _ -> new TreeMap<>());
            var before = known.put(epoch, group);
            if (before != null) {
                group.deadlineNanos = later(group.deadlineNanos, before.deadlineNanos);
                before.isWhole = false;
            }
            if (known.size() > 1) {
                known.headMap(epoch)
                        .values()
                        .removeIf(lower -> forgetExpired(lower, repliedAtNanos));
            }
        });
        return group;
    }

    private static boolean forgetExpired(LeaseGroup group, long nowNanos) {
        boolean hasExpired = nowNanos - group.deadlineNanos >= 0;
        group.isWhole &= !hasExpired;
        return hasExpired;
    }

    /// Enters a renewal of all leases that were granted together. The caller must know that
    /// [#mayGrant] would still allow each of them, apart from those that have become final.
    ///
    /// @return false if one of them has become final; then nothing is renewed, and each lease has
    ///   to be decided anew
    public synchronized boolean renew(LeaseGroup group, long repliedAtNanos) {
        if (group.isWhole) {
            group.deadlineNanos = later(group.deadlineNanos, deadline(repliedAtNanos));
        }
        return group.isWhole;
    }

    /// Enters that a heartbeat of `node` gets a reply, whichever leases that renews.
    public synchronized void recordReply(Node node, long repliedAtNanos) {
        nodeDeadlines.merge(node, deadline(repliedAtNanos), LeaseLedger::later);
    }

    private long deadline(long repliedAtNanos) {
        return repliedAtNanos + terms.honoured().toNanos();
    }

    private static long later(long one, long other) {
        return one - other >= 0 ? one : other;
    }

    /// Enters that the holder itself reported `epoch` as final: it will never again acknowledge
    /// under it.
    public synchronized void markFinal(RegionId region, Epoch epoch) {
        finalCount++;
        var known = granted.get(region);
        var group = known == null ? null : known.remove(epoch);
        if (group != null) {
            group.isWhole = false;
        }
        var epochs = finals.computeIfAbsent(region, _ -> new TreeSet<>());
        epochs.add(epoch);
        if (epochs.size() > FINALS_MAX) {
            epochs.pollFirst();
        }
    }

    /// How often [#markFinal] was called.
    public synchronized long finalCount() {
        return finalCount;
    }

    public synchronized boolean isFinal(RegionId region, Epoch epoch) {
        var epochs = finals.get(region);
        return epochs != null && epochs.contains(epoch);
    }

    /// Whether every lease for the region under an epoch below `below` has expired.
    public boolean hasExpired(RegionId region, Epoch below, long nowNanos) {
        return untilExpiry(region, below, nowNanos).isZero();
    }

    /// The longest time until [#hasExpired] is true, if no more leases are granted.
    public synchronized Duration untilExpiry(RegionId region, Epoch below, long nowNanos) {
        if (!below.isAbove(Epoch.NONE.next())) {
            return Duration.ZERO; // there has never been a lower epoch
        }
        long until = Math.max(0, unknownUntilNanos - nowNanos);
        var known = granted.get(region);
        if (known != null) {
            for (var group : known.headMap(below).values()) {
                until = Math.max(until, group.deadlineNanos - nowNanos);
            }
        }
        return Duration.ofNanos(until);
    }

    /// Whether every lease that was granted to this incarnation has expired, for all regions.
    public synchronized boolean hasExpired(Node node, long nowNanos) {
        return untilExpiry(node, nowNanos).isZero();
    }

    /// The longest time until [#hasExpired] is true, if the node gets no more replies.
    public synchronized Duration untilExpiry(Node node, long nowNanos) {
        long until = Math.max(0, unknownUntilNanos - nowNanos);
        var deadline = nodeDeadlines.get(node);
        return Duration.ofNanos(deadline == null ? until : Math.max(until, deadline - nowNanos));
    }

    /// Returns the least time left on a lease, allowing for clock drift; zero if this leader did
    /// not grant it.
    ///
    /// @param sentBefore how long before its reply the heartbeat may have been sent
    public synchronized Duration remaining(
            RegionId region, Epoch epoch, Duration sentBefore, long nowNanos) {
        var known = granted.get(region);
        var group = known == null ? null : known.get(epoch);
        if (group == null) {
            return Duration.ZERO;
        }
        var drift = terms.honoured().minus(terms.duration());
        var left =
                Duration.ofNanos(group.deadlineNanos - nowNanos)
                        .minus(drift.multipliedBy(2))
                        .minus(sentBefore);
        return left.isNegative() ? Duration.ZERO : left;
    }

    /// Forgets a region whose table was dropped.
    public synchronized void forget(RegionId region) {
        var known = granted.remove(region);
        if (known != null) {
            known.values().forEach(group -> group.isWhole = false);
        }
        finals.remove(region);
    }

    /// Forgets an incarnation that was replaced or has left.
    public synchronized void forget(Node node) {
        nodeDeadlines.remove(node);
    }
}
