package terrane.metasrv.frontend;

import terrane.core.ErrorCode;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.CatalogDelta;
import terrane.core.catalog.TableRecord;
import terrane.core.time.Clock;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.message.FrontendRequest.CatalogChanges;
import terrane.wire.message.FrontendRequest.CatalogPage;
import terrane.wire.message.FrontendRequest.TableDescription;
import terrane.wire.message.FrontendRequest.WatchCatalog;
import terrane.wire.message.FrontendRequest.WatchCatalogPage;
import terrane.wire.message.UnreadableRecordReport;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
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

    /// @throws TerraneException.Rejected if the frontend must ask for pages
    CatalogChanges watch(WatchCatalog request) throws InterruptedException {
        long since = request.version();
        await(
                request.timeout(),
                catalog -> !catalog.hasFewObjects() || !catalog.changesSince(since).empty());
        var reports = quarantined.get();
        return store.read(catalog -> {
            if (!catalog.hasFewObjects()) {
                throw TerraneException.rejected(
                        ErrorCode.FORMAT_TOO_OLD,
                        "the catalog is sent in pages, which a frontend of an older release cannot"
                                + " read; start it with the new one");
            }
            return changes(catalog, catalog.changesSince(since), reports);
        });
    }

    CatalogPage watch(WatchCatalogPage request) throws InterruptedException {
        long since = request.version();
        long logicalSince = request.logicalSince();
        await(
                request.timeout(),
                catalog ->
                        !catalog.otherChangesSince(since).empty()
                                || !catalog.logicalChangesSince(logicalSince, request.after())
                                        .isEmpty());
        var reports = quarantined.get();
        return store.read(catalog -> {
            var page = catalog.logicalChangesSince(logicalSince, request.after());
            return new CatalogPage(
                    catalog.version(),
                    page,
                    request.after().isEmpty() && page.last().isEmpty()
                            ? Optional.of(
                                    changes(catalog, catalog.otherChangesSince(since), reports))
                            : Optional.empty());
        });
    }

    private void await(Duration wanted, Predicate<Catalog> hasNews) throws InterruptedException {
        long deadline =
                clock.nanosAfter(wanted.compareTo(WAIT_TIMEOUT) < 0 ? wanted : WAIT_TIMEOUT);
        while (!clock.passed(deadline)) {
            long seen = store.read(Catalog::version);
            if (store.read(hasNews::test)) {
                return;
            }
            if (store.leadingTerm().isEmpty()) {
                throw new TerraneException.NotLeader(
                        ErrorCode.NO_METASRV_LEADER, "this metasrv no longer leads", null, null);
            }
            var rest = clock.until(deadline);
            var check = clock.untilTick(CHECK_INTERVAL);
            store.awaitChange(seen, rest.compareTo(check) < 0 ? rest : check);
        }
    }

    private static CatalogChanges changes(
            Catalog catalog, CatalogDelta delta, List<UnreadableRecordReport> quarantined) {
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
