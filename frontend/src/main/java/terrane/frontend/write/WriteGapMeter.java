package terrane.frontend.write;

import org.jspecify.annotations.Nullable;

import terrane.core.Epoch;
import terrane.core.RegionId;
import terrane.core.migration.WriteGapWait;

import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// Measures how long clients wait when a region's leader changes. It looks at the writes that were
/// sent before the first acknowledgement under the new epoch and were acknowledged under it, and at
/// those that were [held][#held] before. It reports the longest one, once for each change. Until
/// then [#interim] tells what is known.
final class WriteGapMeter {
    /// If no write has ended for so long, no client is writing to the region. Agents that collect
    /// metrics write every 10 or 15 seconds.
    static final long IDLE_NANOS = Duration.ofSeconds(30).toNanos();

    /// @param writes how many writes waited
    record Gap(RegionId region, Epoch epoch, Duration longest, long writes) {}

    /// A write that is not finished. Compared by identity.
    static final class Sent {
        private final long nanos;
        private boolean isHeld;

        private Sent(long nanos) {
            this.nanos = nanos;
        }
    }

    private final RegionId region;
    private final Consumer<Gap> told;
    private final Set<Sent> inFlight = new HashSet<>();
    private Epoch epoch = Epoch.NONE;
    private long endedNanos;
    private boolean hasEnded;

    /// The longest of the writes that were held since the last one that went through normally.
    private long heldNanos;

    /// The highest epoch for which something was reported, and when [#interim] reported it.
    private Epoch reported = Epoch.NONE;

    private long interimNanos;

    private @Nullable Cutover cutover;

    private boolean replacesRegion;

    WriteGapMeter(RegionId region, Consumer<Gap> told) {
        this.region = region;
        this.told = told;
    }

    /// The writes that were in flight when the leader changed.
    private static final class Cutover {
        final Epoch epoch;
        final Set<Sent> waiting;
        long longestNanos;
        long writes;

        Cutover(Epoch epoch, Set<Sent> waiting) {
            this.epoch = epoch;
            this.waiting = waiting;
        }
    }

    /// The region takes the writes of one that was split or merged, so its first writes tell that
    /// gap.
    synchronized void expectChange() {
        replacesRegion = true;
    }

    /// Whether a client writes to the region.
    synchronized boolean isWritten(long nanos) {
        return !inFlight.isEmpty() || !isIdle(nanos);
    }

    /// Call this before a write is sent for the first time.
    synchronized Sent sent(long nanos) {
        var sent = new Sent(nanos);
        inFlight.add(sent);
        return sent;
    }

    /// Call this before [#acknowledged] or [#failed] for a write that the old leader acknowledged
    /// during the handover, or that no leader acknowledged in time.
    synchronized void held(Sent sent, long nanos) {
        sent.isHeld = true;
        hasEnded = true;
        endedNanos = nanos;
        var open = cutover;
        if (open != null && open.waiting.contains(sent)) {
            open.longestNanos = Math.max(open.longestNanos, nanos - sent.nanos);
        } else {
            heldNanos = Math.max(heldNanos, nanos - sent.nanos);
        }
    }

    /// @param under the epoch under which the leader acknowledged
    /// @param direct whether that leader was known when the write was sent
    synchronized void acknowledged(Sent sent, Epoch under, boolean direct, long nanos) {
        if (under.isAbove(epoch)) {
            end();
            if (isChange(sent, under, direct)) {
                var change = new Cutover(under, new HashSet<>(inFlight));
                change.longestNanos = isIdle(sent.nanos) ? 0 : heldNanos;
                cutover = change;
                heldNanos = 0;
            }
            epoch = under;
        }
        if (!sent.isHeld) {
            heldNanos = 0;
        }
        hasEnded = true;
        endedNanos = nanos;
        var open = cutover;
        if (open != null && open.epoch.equals(under) && open.waiting.contains(sent)) {
            open.longestNanos = Math.max(open.longestNanos, nanos - sent.nanos);
            open.writes++;
        }
        done(sent);
    }

    /// Whether the first write under an epoch says something about the change to it.
    private boolean isChange(Sent sent, Epoch under, boolean direct) {
        if (replacesRegion && epoch.equals(Epoch.NONE)) {
            return true;
        }
        if (under.equals(Epoch.NONE.next())) {
            return false; // the region's first leader
        }
        if (!direct) {
            return true;
        }
        if (reported.equals(under)) {
            return sent.nanos - interimNanos <= WriteGapWait.FIRST_WRITE_TIMEOUT.toNanos();
        }
        return !epoch.equals(Epoch.NONE) && !isIdle(sent.nanos);
    }

    private boolean isIdle(long nanos) {
        return !hasEnded || nanos - endedNanos > IDLE_NANOS;
    }

    /// Returns what clients have waited so far for the change to this epoch, at most once. That is
    /// zero if they write so rarely that no write has met the change.
    ///
    /// @param leading the epoch of the region's leader
    /// @return empty if the change was reported, or if no client writes
    synchronized Optional<Gap> interim(Epoch leading, long nanos) {
        var open = cutover;
        boolean isOpen = open != null && open.epoch.equals(leading);
        boolean isAhead = leading.isAbove(epoch) && !epoch.equals(Epoch.NONE);
        if (!leading.isAbove(reported) || !(isOpen || isAhead)) {
            return Optional.empty();
        }
        var waiting = open != null && isOpen ? open.waiting : inFlight;
        if (waiting.isEmpty() && isIdle(nanos)) {
            return Optional.empty();
        }
        long longest = open != null && isOpen ? open.longestNanos : isIdle(nanos) ? 0 : heldNanos;
        for (var sent : waiting) {
            longest = Math.max(longest, nanos - sent.nanos);
        }
        reported = leading;
        interimNanos = nanos;
        return Optional.of(new Gap(region, leading, Duration.ofNanos(longest), waiting.size()));
    }

    RegionId region() {
        return region;
    }

    /// Call this when a write was refused or given up.
    synchronized void failed(Sent sent) {
        done(sent);
    }

    private void done(Sent sent) {
        inFlight.remove(sent);
        var open = cutover;
        if (open != null && open.waiting.remove(sent) && open.waiting.isEmpty()) {
            end();
        }
    }

    private void end() {
        var open = cutover;
        cutover = null;
        if (open != null && open.writes > 0) {
            reported = open.epoch.isAbove(reported) ? open.epoch : reported;
            told.accept(
                    new Gap(region, open.epoch, Duration.ofNanos(open.longestNanos), open.writes));
        }
    }
}
