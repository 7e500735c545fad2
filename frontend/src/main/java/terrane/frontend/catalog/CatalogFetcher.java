package terrane.frontend.catalog;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.catalog.logical.LogicalTablePage;
import terrane.core.table.TableName;
import terrane.wire.Reply;
import terrane.wire.message.FrontendRequest;
import terrane.wire.message.FrontendRequest.CatalogChanges;
import terrane.wire.message.FrontendRequest.WatchCatalog;
import terrane.wire.message.FrontendRequest.WatchCatalogPage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Fetches the changes of the catalog: in one message, or in pages once the metasrv has said that
/// the catalog is too large for that. Thread-safe.
///
/// The metasrv keeps nothing between two pages, so they may be of different versions. After a round
/// of several pages, another round fetches what has changed since the first of them. A round of one
/// page is the last, and brings all other changes of its version. So the result is one version of
/// the catalog.
final class CatalogFetcher {
    /// See [MetasrvClient#call(FrontendRequest, Duration)].
    interface Metasrv {
        <R extends Reply> R call(FrontendRequest<R> request, Duration atMost)
                throws InterruptedException;
    }

    /// @param pages in the order in which they apply; empty if `others` has the logical tables
    record Changes(CatalogChanges others, List<LogicalTablePage> pages) {}

    private final Metasrv metasrv;
    private volatile boolean isPaged;

    CatalogFetcher(Metasrv metasrv) {
        this.metasrv = metasrv;
    }

    /// @param timeout how long the metasrv waits for a change
    /// @param atMost for the next request
    Changes fetch(long since, Duration timeout, Supplier<Duration> atMost)
            throws InterruptedException {
        try {
            if (!isPaged) {
                var changes = metasrv.call(new WatchCatalog(since, timeout), atMost.get());
                return new Changes(changes, List.of());
            }
        } catch (TerraneException.Rejected e) {
            if (e.code() != ErrorCode.FORMAT_TOO_OLD) {
                throw e;
            }
            isPaged = true;
        }
        try {
            return fetchPages(since, timeout, atMost);
        } catch (TerraneException.Corrupt e) {
            isPaged = false; // an older release may run on a catalog that was restored
            throw e;
        }
    }

    private Changes fetchPages(long since, Duration timeout, Supplier<Duration> atMost)
            throws InterruptedException {
        var pages = new ArrayList<LogicalTablePage>();
        long logicalSince = since;
        while (true) {
            var wait = pages.isEmpty() ? timeout : Duration.ZERO;
            var request = new WatchCatalogPage(since, logicalSince, Optional.empty(), wait);
            var first = metasrv.call(request, atMost.get());
            var page = first.logicalTables();
            if (page.isComplete()) {
                pages.clear();
                logicalSince = 0;
            }
            pages.add(page);
            if (first.others().isPresent()) {
                return new Changes(first.others().get(), pages);
            }
            while (page.last().isPresent()) {
                page = next(logicalSince, page.last(), first.version(), atMost.get());
                pages.add(page);
            }
            logicalSince = first.version();
        }
    }

    /// @param version of the round's first page
    private LogicalTablePage next(
            long logicalSince, Optional<TableName> after, long version, Duration atMost)
            throws InterruptedException {
        var request = new WatchCatalogPage(version, logicalSince, after, Duration.ZERO);
        var reply = metasrv.call(request, atMost);
        if (reply.version() < version) {
            throw TerraneException.unavailable(
                    ErrorCode.NO_METASRV_LEADER,
                    "a metasrv has answered that is behind the others; try again");
        }
        return reply.logicalTables();
    }
}
