package terrane.metasrv.migration;

import terrane.core.Address;
import terrane.core.Epoch;
import terrane.core.LeaderHint;
import terrane.core.Node;
import terrane.core.TerraneException;
import terrane.core.catalog.Leadership;
import terrane.core.catalog.NodeRecord;
import terrane.core.catalog.Procedure.Migrating;
import terrane.core.migration.HandoverCertificate;
import terrane.core.migration.MigrationMetrics;
import terrane.core.migration.MigrationOutcome;
import terrane.core.migration.MigrationStep;
import terrane.core.time.Clock;
import terrane.metasrv.failover.NodeHealth;
import terrane.metasrv.heartbeat.Mailbox;
import terrane.metasrv.migration.MigrationProcedure.StepResult;
import terrane.metasrv.placement.Selector;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.Reply;
import terrane.wire.message.Instruction;
import terrane.wire.message.Instruction.HandedOver;
import terrane.wire.message.Instruction.Leading;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;

/// Carries out the step of HandingOver: the target gets a conditional lease, then the source
/// appends the fence, and then the target leads. The state is committed before, so the lease of the
/// source is not renewed any more. A new metasrv leader that finds the state carries out the step
/// again.
public final class HandoverExecutor {
    private static final System.Logger LOG = System.getLogger(HandoverExecutor.class.getName());

    /// The timeout if another metasrv leader granted the lease of the source, so that the time left
    /// on it is unknown. Datanodes need a moment to connect to a new metasrv leader, and the source
    /// may append the fence without a lease: it needs one only to acknowledge.
    private static final Duration UNKNOWN_LEASE_TIMEOUT = Duration.ofSeconds(2);

    /// How long to wait for the target if the source certainly did not append the fence now. An
    /// earlier attempt may have done so; then the target has read the fence long ago.
    private static final Duration NO_FENCE_TIMEOUT = Duration.ofMillis(100);

    private static final Duration RETRY_DELAY = Duration.ofMillis(5);

    private final CatalogStore store;
    private final Mailbox mailbox;
    private final LeaseRefresher leaseRefresher;
    private final NodeHealth nodeHealth;
    private final Selector selector;
    private final Clock clock;

    public HandoverExecutor(
            CatalogStore store,
            Mailbox mailbox,
            LeaseRefresher leaseRefresher,
            NodeHealth nodeHealth,
            Selector selector,
            Clock clock) {
        this.store = store;
        this.mailbox = mailbox;
        this.leaseRefresher = leaseRefresher;
        this.nodeHealth = nodeHealth;
        this.selector = selector;
        this.clock = clock;
    }

    /// What became of the instruction to append the fence.
    ///
    /// @param reply of the source: its half of the certificate
    /// @param error why there is no reply; empty if there is one
    /// @param mayHaveFenced whether the fence may be in the log
    private record FenceResult(Optional<HandedOver> reply, String error, boolean mayHaveFenced) {}

    StepResult handOver(Migrating migration, MigrationStep.HandOver step)
            throws InterruptedException {
        var region = store.read(catalog -> Selector.region(catalog, migration.plan().region()));
        if (!(region.leadership() instanceof Leadership.HandingOver leadership)) {
            throw new IllegalStateException("not being handed over: region=" + region.id());
        }
        long deadline = clock.nanosAfter(timeout(step, leadership.epoch()));
        var failure = prepareTarget(migration, step, deadline);
        if (failure.isPresent()) {
            return new StepResult(failure.get());
        }
        var fence = fence(migration, step, leadership.epoch(), deadline);
        return awaitLead(migration, step, fence, deadline);
    }

    /// Not longer than the time left on the lease of the source: once it has expired, the source
    /// could not acknowledge writes if the handover failed.
    private Duration timeout(MigrationStep.HandOver step, Epoch epoch) {
        var remaining = leaseRefresher.remaining(step.region(), epoch);
        return remaining.isZero() ? UNKNOWN_LEASE_TIMEOUT : remaining;
    }

    /// @return present if the target got no lease for the new epoch
    private Optional<MigrationOutcome> prepareTarget(
            Migrating migration, MigrationStep.HandOver step, long deadline)
            throws InterruptedException {
        var prepare = new Instruction.PrepareToLead(migration.id(), step.region(), step.next());
        while (true) {
            try {
                sendUntil(step.target(), prepare, deadline);
                return Optional.empty();
            } catch (TerraneException.Uncertain e) {
                // The connection may have been lost. Sending again is harmless: the source still
                // acknowledges writes.
                if (clock.passed(deadline) || nodeHealth.lossReason(step.target()).isPresent()) {
                    return Optional.of(failed(migration, step, "target got no lease: " + e.text()));
                }
                clock.sleep(RETRY_DELAY);
            } catch (TerraneException e) {
                return Optional.of(failed(migration, step, "target got no lease: " + e.text()));
            }
        }
    }

    private FenceResult fence(
            Migrating migration, MigrationStep.HandOver step, Epoch epoch, long deadline)
            throws InterruptedException {
        var address =
                store.read(catalog -> catalog.node(step.target().peer()).map(NodeRecord::rpc));
        if (address.isEmpty()) {
            return new FenceResult(Optional.empty(), "target is not registered", false);
        }
        var handOver =
                new Instruction.HandOver(
                        migration.id(), step.region(), epoch, hint(step, address.get()));
        try {
            var reply = sendUntil(step.source(), handOver, deadline);
            return new FenceResult(Optional.of(reply), "", true);
        } catch (TerraneException.Uncertain e) {
            return new FenceResult(Optional.empty(), e.text(), true);
        } catch (TerraneException e) {
            return new FenceResult(Optional.empty(), e.text(), false);
        }
    }

    /// Sends the instruction again while the node certainly did not receive it or did nothing: it
    /// may not have connected to this leader yet, or its producer may be full for a moment.
    private <R extends Reply> R sendUntil(Node node, Instruction<R> instruction, long deadline)
            throws InterruptedException {
        while (true) {
            try {
                return mailbox.send(node, instruction, clock.until(deadline));
            } catch (TerraneException.Unavailable e) {
                if (clock.passed(deadline) || nodeHealth.lossReason(node).isPresent()) {
                    throw e;
                }
                clock.sleep(RETRY_DELAY);
            }
        }
    }

    private static LeaderHint hint(MigrationStep.HandOver step, Address address) {
        return new LeaderHint(step.region(), step.next(), step.target(), address);
    }

    private StepResult awaitLead(
            Migrating migration, MigrationStep.HandOver step, FenceResult fence, long deadline)
            throws InterruptedException {
        var left = clock.until(deadline);
        var timeout =
                fence.mayHaveFenced() || left.compareTo(NO_FENCE_TIMEOUT) < 0
                        ? left
                        : NO_FENCE_TIMEOUT;
        try {
            var awaitLead =
                    new Instruction.AwaitLead(migration.id(), step.region(), step.next(), timeout);
            // The target waits for `timeout`; its reply needs a little longer to arrive.
            var leading = mailbox.send(step.target(), awaitLead, timeout.plus(NO_FENCE_TIMEOUT));
            return completed(migration, leading, fence.reply());
        } catch (TerraneException e) {
            String source = fence.error().isEmpty() ? "" : "source: " + fence.error() + "; ";
            return new StepResult(failed(migration, step, source + "target: " + e.text()));
        }
    }

    private StepResult completed(Migrating migration, Leading target, Optional<HandedOver> source)
            throws InterruptedException {
        var certificate = certificate(source, target);
        if (certificate.agreed().equals(Optional.of(false))) {
            LOG.log(
                    Level.ERROR,
                    "source and target disagree about the region procedure={0} region={1}"
                            + " source={2} target={3}",
                    migration.id(),
                    migration.plan().region(),
                    source,
                    target);
        }
        var metrics =
                new MigrationMetrics(
                        Optional.of(0L),
                        Optional.empty(),
                        Optional.of(certificate),
                        Optional.empty());
        return new StepResult(
                new MigrationOutcome.Done(selector.select(migration.plan(), Optional.empty())),
                metrics);
    }

    /// Compares what the source and the target reported.
    ///
    /// @param source empty if its reply was lost. Then the certificate agrees if the target agrees
    ///   with the sums that it read in the fence. If it does not, the result is unknown: the fence
    ///   counts writes in flight, and some of them may never have reached the log; they were not
    ///   acknowledged, so they are no difference. A source that replies has waited for all of them.
    static HandoverCertificate certificate(Optional<HandedOver> source, Leading target) {
        return new HandoverCertificate(
                source.map(HandedOver::epoch),
                target.epoch(),
                target.fence(),
                target.manifestVersion(),
                target.manifestDigest(),
                source.map(HandedOver::unflushed),
                target.unflushed(),
                source.map(reply -> agree(reply, target))
                        .or(() -> target.agreed().filter(equal -> equal)),
                target.skipped());
    }

    private static boolean agree(HandedOver source, Leading target) {
        return source.fence().equals(target.fence())
                && source.manifestVersion() == target.manifestVersion()
                && source.manifestDigest().equals(target.manifestDigest())
                && source.unflushed().equals(target.unflushed())
                && target.agreed().orElse(true);
    }

    /// Selects another claimant than the node that failed, if there is one.
    private MigrationOutcome failed(Migrating migration, MigrationStep.HandOver step, String reason)
            throws InterruptedException {
        var target = nodeHealth.lossReason(step.target());
        if (target.isPresent() || !nodeHealth.isAlive(step.target())) {
            return new MigrationOutcome.TargetLost(
                    target.orElse(reason),
                    selector.select(migration.plan(), Optional.of(step.target())));
        }
        var source = nodeHealth.lossReason(step.source());
        return source.isPresent()
                ? new MigrationOutcome.SourceLost(
                        source.get(), selector.select(migration.plan(), Optional.of(step.source())))
                : new MigrationOutcome.Stalled(
                        reason, selector.select(migration.plan(), Optional.empty()));
    }
}
