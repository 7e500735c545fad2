package terrane.metasrv.migration;

import terrane.core.Epoch;
import terrane.core.Node;
import terrane.core.RegionId;
import terrane.core.lease.LeaseLedger;
import terrane.core.time.Clock;
import terrane.metasrv.heartbeat.Mailbox;

import java.time.Duration;

/// Has the leases of source and target renewed just before a handover: once the handover is
/// committed, the lease of the source is not renewed any more.
public final class LeaseRefresher {
    /// A heartbeat that the metasrv requests takes a round trip and a quorum round, usually a few
    /// milliseconds.
    private static final Duration WAIT_TIMEOUT = Duration.ofMillis(500);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(2);

    private final Mailbox mailbox;
    private final LeaseLedger ledger;
    private final Clock clock;

    public LeaseRefresher(Mailbox mailbox, LeaseLedger ledger, Clock clock) {
        this.mailbox = mailbox;
        this.ledger = ledger;
        this.clock = clock;
    }

    /// Blocks until at least three quarters of the source's lease are left, or [#WAIT_TIMEOUT] has
    /// passed. Requests a heartbeat from both nodes if less is left. If the lease is not renewed,
    /// the handover has less time; nothing else changes.
    void refresh(RegionId region, Node source, Epoch epoch, Node target)
            throws InterruptedException {
        var wanted = ledger.terms().duration().multipliedBy(3).dividedBy(4);
        if (remaining(region, epoch).compareTo(wanted) >= 0) {
            return; // heartbeats renew it often enough
        }
        mailbox.requestHeartbeat(source);
        mailbox.requestHeartbeat(target);
        long deadline = clock.nanosAfter(WAIT_TIMEOUT);
        while (remaining(region, epoch).compareTo(wanted) < 0 && !clock.passed(deadline)) {
            clock.sleep(CHECK_INTERVAL);
        }
    }

    /// Returns the least time left on the lease of the source; zero if another metasrv leader
    /// granted it.
    Duration remaining(RegionId region, Epoch epoch) {
        return ledger.remaining(region, epoch, Duration.ZERO, clock.nanos());
    }
}
