package terrane.frontend.catalog;

import org.jspecify.annotations.Nullable;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.TerraneException.NotLeader;
import terrane.core.TerraneException.Unavailable;
import terrane.core.TerraneException.Uncertain;
import terrane.core.time.Clock;
import terrane.core.time.InterruptedOutage;
import terrane.wire.Reply;
import terrane.wire.message.FrontendRequest;

import java.time.Duration;
import java.util.List;

/// Sends requests to the metasrv that leads, and finds it among the configured members.
public final class MetasrvClient {
    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    /// How long a member may take to reply before the next one is asked, unless the request itself
    /// takes longer.
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(3);

    private final List<Address> members;
    private final RpcClient rpcClient;
    private final Clock clock;
    private final ClusterLevel level;

    /// The member to ask next, which is the leader as far as this client knows. Races do no harm:
    /// every value is a member or was named by one.
    private volatile Address next;

    public MetasrvClient(List<Address> members, RpcClient rpcClient, Clock clock) {
        this.members = List.copyOf(members);
        this.rpcClient = rpcClient;
        this.clock = clock;
        this.next = this.members.getFirst();
        this.level = new ClusterLevel(atMost -> ClusterLevel.ask(this, atMost), clock);
    }

    /// Says which forms this frontend may write.
    public ClusterLevel level() {
        return level;
    }

    /// Sends a request that can safely be repeated.
    public <R extends Reply> R call(FrontendRequest<R> request, Duration atMost)
            throws InterruptedException {
        return call(request, request, atMost);
    }

    /// @param again what to send instead once an earlier attempt may have been carried out
    /// @throws TerraneException what the leader answered
    /// @throws Unavailable if there is no leader within that time
    /// @throws Uncertain the same, and an attempt may have been carried out
    public <R extends Reply> R call(
            FrontendRequest<R> request, FrontendRequest<R> again, Duration atMost)
            throws InterruptedException {
        long deadline = clock.nanosAfter(atMost);
        FrontendRequest<R> current = request;
        boolean unknown = false;
        boolean hasFailed = false;
        TerraneException last = null;
        while (!clock.passed(deadline)) {
            var target = next;
            long began = clock.nanos();
            try {
                return rpcClient.call(target, current, attempt(request, clock.until(deadline)));
            } catch (NotLeader e) {
                last = noLeader(e);
                if (e.metasrv().isPresent() && !e.metasrv().get().equals(target)) {
                    next = e.metasrv().get();
                    // Two members may each take the other for the leader for a moment.
                    InterruptedOutage.sleep(clock, Duration.ofMillis(1), last);
                    continue;
                }
            } catch (Unavailable e) {
                last = e;
                if (clock.nanos() - began > clock.until(deadline).toNanos()) {
                    break; // the metasrv waited for this itself, and the next attempt would take
                    // longer than is left
                }
            } catch (Uncertain e) {
                if (e.code() == ErrorCode.WAL_LOST) {
                    throw e; // until an operator acts
                }
                last = e;
                current = again;
                unknown = true;
            } catch (InterruptedException e) {
                throw hasFailed && last != null ? InterruptedOutage.of(e, noReply(last)) : e;
            }
            hasFailed = true;
            rotate(target);
            InterruptedOutage.sleep(
                    clock, shorter(RETRY_DELAY, clock.until(deadline)), noReply(last));
        }
        if (last == null) {
            throw noLeader(null);
        }
        throw unknown ? uncertain(last) : last;
    }

    private static Duration attempt(FrontendRequest<?> request, Duration remaining) {
        var expected =
                switch (request) {
                    case FrontendRequest.WatchCatalog watch ->
                            watch.timeout().plus(ATTEMPT_TIMEOUT);
                    case FrontendRequest.WatchCatalogPage watch ->
                            watch.timeout().plus(ATTEMPT_TIMEOUT);
                    case FrontendRequest.CreateTable _,
                            FrontendRequest.CreateTables _,
                            FrontendRequest.DropTable _,
                            FrontendRequest.CloneTable _,
                            FrontendRequest.RestoreTable _,
                            FrontendRequest.UndropTable _,
                            FrontendRequest.AlterTable _,
                            FrontendRequest.RenameTable _,
                            FrontendRequest.Repartition _,
                            FrontendRequest.ReplaceObjects _,
                            FrontendRequest.FlushTable _,
                            FrontendRequest.FlushRegion _,
                            FrontendRequest.CompactTable _,
                            FrontendRequest.CompactRegion _,
                            FrontendRequest.CreateSnapshot _,
                            FrontendRequest.RunBalance _ ->
                            remaining;
                    case FrontendRequest.Heartbeat _,
                            FrontendRequest.AlterUsers _,
                            FrontendRequest.MigrateRegion _,
                            FrontendRequest.CancelProcedure _,
                            FrontendRequest.ListProcedures _,
                            FrontendRequest.ListNodes _,
                            FrontendRequest.ListRegions _,
                            FrontendRequest.PlanBalance _,
                            FrontendRequest.ListFollowers _,
                            FrontendRequest.ListUnreadableRecords _,
                            FrontendRequest.DropSnapshot _,
                            FrontendRequest.ListSnapshots _,
                            FrontendRequest.GetSnapshot _,
                            FrontendRequest.GetCluster _,
                            FrontendRequest.ReportRefusedRows _,
                            FrontendRequest.ListRefusedRows _,
                            FrontendRequest.ReportWriteGap _ ->
                            ATTEMPT_TIMEOUT;
                };
        return shorter(expected, remaining);
    }

    private static Duration shorter(Duration a, Duration b) {
        return a.compareTo(b) < 0 ? a : b;
    }

    private void rotate(Address failed) {
        int at = members.indexOf(failed);
        next = members.get((at + 1) % members.size());
    }

    private static Unavailable noLeader(@Nullable NotLeader cause) {
        return new Unavailable(
                ErrorCode.NO_METASRV_LEADER,
                "no metasrv leads at the moment",
                Duration.ofSeconds(1),
                cause);
    }

    private static Unavailable noReply(TerraneException last) {
        return new Unavailable(
                ErrorCode.NO_METASRV_LEADER,
                "no metasrv leader replies: " + last.text(),
                Duration.ofSeconds(1),
                last);
    }

    private static Uncertain uncertain(TerraneException last) {
        return new Uncertain(
                ErrorCode.OUTCOME_UNKNOWN,
                "no metasrv replied whether the change was made: " + last.text(),
                last);
    }
}
