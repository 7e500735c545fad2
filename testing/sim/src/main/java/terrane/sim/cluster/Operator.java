package terrane.sim.cluster;

import terrane.core.PeerId;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.migration.MigrationPlan;
import terrane.core.repartition.RepartitionOrder;
import terrane.wire.Reply;
import terrane.wire.message.FrontendRequest;

import java.time.Duration;
import java.util.Optional;

/// Starts and cancels migrations, through the last of the frontends.
public final class Operator {
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);

    private final SimCluster cluster;
    private final FrontendClient clients;

    public Operator(SimCluster cluster) {
        this.cluster = cluster;
        this.clients = new FrontendClient(cluster);
    }

    /// Asks for a migration, without waiting for it to begin.
    public void migrate(RegionId region, PeerId source, PeerId target) {
        send(
                new FrontendRequest.MigrateRegion(
                        region, source, target, MigrationPlan.Limits.DEFAULT, Optional.empty()));
    }

    /// Asks for a split or a merge, without waiting for it to begin.
    public void repartition(ProcedureId id, RepartitionOrder order) {
        send(new FrontendRequest.Repartition(id, order, MigrationPlan.Limits.DEFAULT));
    }

    public void cancel(ProcedureId procedure) {
        send(new FrontendRequest.CancelProcedure(procedure));
    }

    private <R extends Reply> void send(FrontendRequest<R> request) {
        clients.process().spawn("operator", () -> sendNow(request));
    }

    private <R extends Reply> void sendNow(FrontendRequest<R> request) {
        try {
            clients.call(
                    cluster.frontends().getLast(),
                    parts -> parts.metasrv().call(request, REPLY_TIMEOUT),
                    REPLY_TIMEOUT.plusSeconds(1));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
