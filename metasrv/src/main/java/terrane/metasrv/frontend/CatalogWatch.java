package terrane.metasrv.frontend;

import terrane.core.ErrorCode;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.TableRecord;
import terrane.core.time.Clock;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.message.FrontendRequest.CatalogChanges;
import terrane.wire.message.FrontendRequest.TableDescription;
import terrane.wire.message.FrontendRequest.WatchCatalog;
import terrane.wire.message.UnreadableRecordReport;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Lets frontends wait for changes of the catalog: replies with what has changed since a version,
/// as soon as something has.
final class CatalogWatch {
    private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(60);

    /// A frontend learns at most this late that this metasrv no longer leads.
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    private final CatalogStore store;
    private final Supplier<List<UnreadableRecordReport>> quarantined;
    private final Clock clock;

    /// @param quarantined regions without a leader because of an unreadable record. The catalog
    ///   changes soon after a region enters or leaves this list, so that it is enough to wait for
    ///   the catalog.
    CatalogWatch(
            CatalogStore store, Supplier<List<UnreadableRecordReport>> quarantined, Clock clock) {
        this.store = store;
        this.quarantined = quarantined;
        this.clock = clock;
    }

    CatalogChanges watch(WatchCatalog request) throws InterruptedException {
        var timeout =
                request.timeout().compareTo(WAIT_TIMEOUT) < 0 ? request.timeout() : WAIT_TIMEOUT;
        long deadline = clock.nanosAfter(timeout);
        while (true) {
            var delta = store.read(catalog -> catalog.changesSince(request.version()));
            if (!delta.empty() || clock.passed(deadline)) {
                var reports = quarantined.get();
                return store.read(catalog -> changes(catalog, request.version(), reports));
            }
            if (store.leadingTerm().isEmpty()) {
                throw new TerraneException.NotLeader(
                        ErrorCode.NO_METASRV_LEADER, "this metasrv no longer leads", null, null);
            }
            var rest = clock.until(deadline);
            store.awaitChange(
                    delta.version(), rest.compareTo(CHECK_INTERVAL) < 0 ? rest : CHECK_INTERVAL);
        }
    }

    private static CatalogChanges changes(
            Catalog catalog, long since, List<UnreadableRecordReport> quarantined) {
        var delta = catalog.changesSince(since);
        return new CatalogChanges(
                delta.version(),
                delta.complete(),
                delta.changed().stream().flatMap(id -> describe(catalog, id).stream()).toList(),
                delta.dropped(),
                quarantined,
                delta.accessChanged()
                        ? Optional.of(List.copyOf(catalog.access().users()))
                        : Optional.empty(),
                delta.objects());
    }

    /// The table with its route; empty if there is no such table.
    static Optional<TableDescription> describe(Catalog catalog, TableId id) {
        return catalog.table(id)
                .map(TableRecord::table)
                .flatMap(table ->
                        catalog.route(id).map(route -> new TableDescription(table, route)));
    }
}
