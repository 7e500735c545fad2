package terrane.metasrv.frontend;

import terrane.core.ErrorCode;
import terrane.core.ProcedureId;
import terrane.core.TerraneException;
import terrane.core.bytes.ByteWriter;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeResult;
import terrane.core.catalog.Snapshot;
import terrane.core.table.TableName;
import terrane.core.time.Clock;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.Reply;
import terrane.wire.message.FrontendRequest;
import terrane.wire.message.FrontendRequest.SnapshotReport;
import terrane.wire.message.FrontendRequest.Snapshots;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Takes, drops and lists snapshots for clients. [terrane.metasrv.procedure.SnapshotManager] does
/// the work.
///
/// A temporary snapshot belongs to a clone or to a backup. It ends by itself if whoever took it has
/// ended: a metasrv leader drops those that nobody has asked for since it leads or for a while.
public final class SnapshotService {
    /// Less than the 30 s for which frontends wait for a reply, so that the error can say how far
    /// the snapshot is.
    private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(25);

    private static final Duration RETRY_DELAY = Duration.ofMillis(20);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    /// A backup asks for its snapshot every minute. A clone needs half a minute until its table
    /// exists, and from then on the catalog keeps the snapshot until the clone has its rows.
    private static final Duration TEMPORARY_TIMEOUT = Duration.ofMinutes(15);

    private static final Duration TEMPORARY_CHECK_INTERVAL = Duration.ofSeconds(10);

    private final CatalogStore store;
    private final LostLogCheck lostLogs;
    private final Clock clock;

    /// When temporary snapshots end.
    private final Map<ProcedureId, Long> ends = new ConcurrentHashMap<>();

    SnapshotService(CatalogStore store, LostLogCheck lostLogs, Clock clock) {
        this.store = store;
        this.lostLogs = lostLogs;
        this.clock = clock;
    }

    /// Blocks until every region keeps its rows.
    ///
    /// @throws TerraneException.Uncertain if that takes too long; it continues
    Snapshots create(FrontendRequest.CreateSnapshot request) throws InterruptedException {
        SchemaRules.checkName("snapshot", request.name());
        var snapshot = take(request, clock.nanosAfter(WAIT_TIMEOUT));
        return new Snapshots(List.of(report(snapshot)));
    }

    Snapshot take(FrontendRequest.CreateSnapshot request, long deadline)
            throws InterruptedException {
        while (!begin(request)) {
            if (clock.passed(deadline)) {
                throw TerraneException.unavailable(
                        ErrorCode.TIMED_OUT,
                        "the table is being altered; try again: %s",
                        request.table());
            }
            clock.sleep(RETRY_DELAY);
        }
        return await(request, deadline);
    }

    /// @return false if it has to be tried again
    private boolean begin(FrontendRequest.CreateSnapshot request) throws InterruptedException {
        var table =
                store.read(catalog -> catalog.table(request.table()))
                        .orElseThrow(() -> notFound(request.table()))
                        .table();
        var change =
                new Change.CreateSnapshot(
                        request.id(),
                        request.name(),
                        table.id(),
                        request.isTemporary(),
                        clock.now());
        return switch (store.commit(change)) {
            case ChangeResult.Done _, ChangeResult.Created _, ChangeResult.Repeated _ -> true;
            case ChangeResult.Stale _ -> false;
            case ChangeResult.Refused(var code, _) when code == ErrorCode.TABLE_NOT_FOUND -> false;
            case ChangeResult.Refused(var code, var text) ->
                    throw new TerraneException.Rejected(code, text, null);
        };
    }

    private Snapshot await(FrontendRequest.CreateSnapshot request, long deadline)
            throws InterruptedException {
        while (true) {
            long version = store.read(Catalog::version);
            var snapshot =
                    store.read(catalog -> catalog.snapshot(request.name()))
                            .filter(known -> known.id().equals(request.id()))
                            .orElseThrow(() -> notFound(request.name()));
            if (snapshot.isTaken()) {
                return snapshot;
            }
            lostLogs.check(
                    region ->
                            snapshot.pending().contains(region)
                                    && lostLogs.hasLostLogAndLeader(region),
                    "the snapshot is taken after a recovery");
            if (clock.passed(deadline)) {
                throw TerraneException.uncertain(
                        ErrorCode.TIMED_OUT,
                        "%d of %d regions have no snapshot yet; the metasrv continues, and SHOW"
                                + " SNAPSHOTS says when it is taken: %s",
                        snapshot.pending().size(),
                        snapshot.table().regions().size(),
                        request.name());
            }
            var left = clock.until(deadline);
            store.awaitChange(version, left.compareTo(CHECK_INTERVAL) < 0 ? left : CHECK_INTERVAL);
        }
    }

    Reply.Ack drop(FrontendRequest.DropSnapshot request) throws InterruptedException {
        var snapshot = store.read(catalog -> catalog.snapshot(request.name()));
        if (snapshot.isEmpty() && !request.ifExists()) {
            throw notFound(request.name());
        }
        if (snapshot.isPresent()) {
            drop(snapshot.get());
        }
        return new Reply.Ack();
    }

    void drop(Snapshot snapshot) throws InterruptedException {
        // Stale only if another client has dropped it since.
        if (store.commit(new Change.DropSnapshot(snapshot.id()))
                instanceof ChangeResult.Refused(var code, var text)) {
            throw new TerraneException.Rejected(code, text, null);
        }
    }

    /// Drops abandoned snapshots until this thread is interrupted.
    public void run() throws InterruptedException {
        while (true) {
            dropAbandoned();
            clock.sleep(TEMPORARY_CHECK_INTERVAL);
        }
    }

    void dropAbandoned() throws InterruptedException {
        var temporary =
                store.read(catalog ->
                        catalog.snapshots().stream()
                                .filter(each -> each.isTemporary() && !each.isReleasing())
                                .map(Snapshot::id)
                                .toList());
        ends.keySet().retainAll(temporary);
        for (var id : temporary) {
            if (clock.passed(ends.computeIfAbsent(id, _ -> clock.nanosAfter(TEMPORARY_TIMEOUT)))) {
                ends.remove(id);
                // Refused while a clone copies files, and then tried again after the same time.
                store.commit(new Change.DropSnapshot(id));
            }
        }
    }

    /// @throws TerraneException.Rejected if there is no such snapshot, or it is not taken yet
    FrontendRequest.SnapshotContent get(FrontendRequest.GetSnapshot request) {
        var snapshot =
                store.read(catalog -> catalog.snapshot(request.name()))
                        .filter(Snapshot::isTaken)
                        .orElseThrow(() -> notFound(request.name()));
        ends.replace(snapshot.id(), clock.nanosAfter(TEMPORARY_TIMEOUT));
        var out = new ByteWriter();
        snapshot.encode(out);
        return new FrontendRequest.SnapshotContent(out.toBytes());
    }

    /// In the order in which they began.
    Snapshots list() {
        var snapshots = store.read(catalog -> List.copyOf(catalog.snapshots()));
        return new Snapshots(
                snapshots.stream()
                        .map(SnapshotService::report)
                        .sorted(
                                Comparator.comparing(SnapshotReport::began)
                                        .thenComparing(SnapshotReport::name))
                        .toList());
    }

    private static SnapshotReport report(Snapshot snapshot) {
        int regions = snapshot.table().regions().size();
        return new SnapshotReport(
                snapshot.name(),
                snapshot.table().name(),
                snapshot.isReleasing() ? "RELEASING" : snapshot.isTaken() ? "TAKEN" : "TAKING",
                regions,
                regions - snapshot.pending().size(),
                snapshot.held().values().stream().mapToLong(Snapshot.Held::rowCount).sum(),
                snapshot.held().values().stream().mapToLong(Snapshot.Held::sizeBytes).sum(),
                snapshot.began(),
                snapshot.ended());
    }

    private static TerraneException.Rejected notFound(TableName name) {
        return TerraneException.rejected(ErrorCode.TABLE_NOT_FOUND, "no such table: %s", name);
    }

    private static TerraneException.Rejected notFound(String snapshot) {
        return TerraneException.rejected(
                ErrorCode.SNAPSHOT_NOT_FOUND,
                "no such snapshot; SHOW SNAPSHOTS lists them: %s",
                snapshot);
    }
}
