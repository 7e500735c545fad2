package terrane.frontend.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.CatalogObject.LogicalTable;
import terrane.core.catalog.CatalogObject.Replacement;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeResult;
import terrane.core.catalog.ObjectKey;
import terrane.core.table.TableName;
import terrane.frontend.FakeCluster;
import terrane.wire.Reply;
import terrane.wire.message.FrontendRequest;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/// A frontend gets one version of the catalog, whatever changes between the pages.
class CatalogFetcherTest implements CatalogFetcher.Metasrv {
    /// Half of them exist. About a thousand fit on a page, and 2,000 among the recent drops.
    private static final int NAMES = 6_000;

    private final Random random = new Random(1);
    private final Catalog catalog = new Catalog();
    private int pageCount;

    /// Creates, extends or drops tables.
    private void change(int count) {
        for (int i = 0; i < count; i++) {
            var name = TableName.of(random.nextInt(NAMES) + "m".repeat(240));
            var known = catalog.object(ObjectKey.table(name));
            var wanted =
                    Optional.<CatalogObject>of(
                                    new LogicalTable(
                                            name, TableId.FIRST, "" + i, List.of("l" + i % 3)))
                            .filter(_ -> random.nextBoolean());
            var change = new Replacement(ObjectKey.table(name), known, wanted);
            assertThat(catalog.apply(new Change.ReplaceObjects(List.of(change))))
                    .isInstanceOf(ChangeResult.Done.class);
        }
    }

    @Override
    @SuppressWarnings("unchecked") // the request says which reply it has
    public <R extends Reply> R call(FrontendRequest<R> request, Duration atMost) {
        if (!(request instanceof FrontendRequest.WatchCatalogPage wanted)) {
            throw TerraneException.rejected(ErrorCode.FORMAT_TOO_OLD, "ask for pages");
        }
        pageCount++;
        change(100);
        var page = catalog.logicalChangesSince(wanted.logicalSince(), wanted.after());
        var others =
                new FrontendRequest.CatalogChanges(
                        catalog.version(),
                        false,
                        List.of(),
                        List.of(),
                        List.of(),
                        Optional.empty(),
                        catalog.otherChangesSince(wanted.version()).objects());
        boolean isOnly = wanted.after().isEmpty() && page.last().isEmpty();
        return (R)
                new FrontendRequest.CatalogPage(
                        catalog.version(), page, Optional.of(others).filter(_ -> isOnly));
    }

    @Test
    void viewEqualsTheCatalogAfterEachFetch() throws InterruptedException {
        catalog.apply(new Change.RaiseFormatLevel(FormatLevel.METRICS));
        FakeCluster.createPhysical(catalog);
        var fetcher = new CatalogFetcher(this);
        var view = new CatalogView();
        for (int behind : new int[] {12_000, 0, 3_000, 10, 12_000}) {
            change(behind);
            pageCount = 0;
            var changes = fetcher.fetch(view.version(), Duration.ZERO, () -> Duration.ZERO);
            view.merge(changes.others(), changes.pages());

            assertThat(view.objects(CatalogObject.class).toList())
                    .isEqualTo(catalog.changesSince(0).objects().changed());
            assertThat(pageCount > 1).isEqualTo(behind > 10);
            assertThat(changes.pages().getFirst().isComplete()).isEqualTo(behind > 3_000);
        }
    }
}
