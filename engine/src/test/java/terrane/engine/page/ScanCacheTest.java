package terrane.engine.page;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

class ScanCacheTest {
    private static final long PAGE_BYTES = 100_000;

    /// Holds 100 pages.
    private final ScanCache cache = new ScanCache(101 * PAGE_BYTES);

    private record Page(long sizeBytes) implements ScanCache.Entry {}

    private static ScanCache.Key key(String file, int page) {
        return new ScanCache.Key(file, "values", page);
    }

    /// Reads each page twice, as neighbouring tasks do, and returns how many it had to decode.
    private int scan(String file, int pages) {
        int decoded = 0;
        for (int i = 0; i < 2 * pages; i++) {
            if (cache.find(key(file, i / 2)) == null) {
                cache.put(key(file, i / 2), new Page(PAGE_BYTES));
                decoded++;
            }
        }
        return decoded;
    }

    @Test
    void aRepeatedScanOfMoreThanFitsFindsMostOfWhatFits() {
        assertThat(scan("a", 150)).isEqualTo(150);
        for (int i = 0; i < 10; i++) {
            assertThat(scan("a", 150)).isBetween(50, 60);
        }
    }

    @Test
    void onlyARepeatedScanOfMoreThanFitsBorrows() {
        cache.limitLoan(1_000 * PAGE_BYTES);
        scan("once", 300);
        scan("small", 90);
        scan("small", 90);
        assertThat(cache.borrowedBytes()).isZero();

        scan("large", 350);
        scan("large", 350);

        assertThat(scan("large", 350)).isZero();
        assertThat(cache.borrowedBytes()).isBetween(250 * PAGE_BYTES, 251 * PAGE_BYTES);
        assertThat(cache.sizeBytes()).isLessThanOrEqualTo(cache.bytesMax());
    }

    @ParameterizedTest
    @CsvSource({"101, 100", "1000, 302"})
    void aScanOfMoreThanTheLoanFindsMostOfIt(int loanPages, int borrowedPages) {
        cache.limitLoan(loanPages * PAGE_BYTES);
        scan("a", 600);
        scan("a", 600);
        for (int i = 0; i < 5; i++) {
            assertThat(scan("a", 600)).isBetween(500 - borrowedPages, 510 - borrowedPages);
            assertThat(cache.borrowedBytes() / PAGE_BYTES).isEqualTo(borrowedPages);
        }
    }

    @Test
    void theLoanGoesToTheScanThatIsRepeatedNow() {
        cache.limitLoan(201 * PAGE_BYTES);
        for (String file : List.of("a", "b", "a")) {
            scan(file, 280);
            scan(file, 280);
            scan(file, 280);
            assertThat(scan(file, 280)).as(file).isZero();
        }
    }

    @Test
    void aSmallerLoanIsRepaidAtOnce() {
        cache.limitLoan(300 * PAGE_BYTES);
        scan("a", 300);
        scan("a", 300);

        cache.limitLoan(0);

        assertThat(cache.borrowedBytes()).isZero();
        assertThat(IntStream.range(0, 300).filter(i -> cache.find(key("a", i)) != null))
                .hasSize(100);
        scan("a", 300);
        assertThat(cache.borrowedBytes()).isZero();
    }

    @Test
    void aBorrowedEntryThatIsPutAgainCountsOnce() {
        cache.limitLoan(300 * PAGE_BYTES);
        scan("a", 150);
        scan("a", 150);
        long before = cache.borrowedBytes();
        var changed = new Page(2 * PAGE_BYTES);

        cache.put(key("a", 0), changed);

        assertThat(cache.find(key("a", 0))).isSameAs(changed);
        assertThat(cache.borrowedBytes()).isEqualTo(before + PAGE_BYTES);
    }

    @Test
    void aRepeatedScanOfThousandsOfPagesFindsMostOfWhatFits() {
        var large = new ScanCache(7_000 * (PAGE_BYTES / 5));
        var files = new Random(1).longs(130).mapToObj(Long::toHexString).toList();
        int decoded = 0;
        for (int i = 0; i < 5 * 13_000; i++) {
            var key = key(files.get(i / 100 % 130), i % 100 * 16_000);
            if (large.find(key) == null) {
                large.put(key, new Page(PAGE_BYTES / 5));
                decoded += i / (4 * 13_000);
            }
        }
        assertThat(decoded).isBetween(6_000, 6_700);
    }

    /// As a search of texts does; returns how many pages it had to unpack.
    private int search(String file, int pages) {
        int unpacked = 0;
        for (int page = 0; page < pages; page++) {
            boolean isMissing = cache.find(key(file, page)) == null;
            if (isMissing && cache.admits(key(file, page), PAGE_BYTES)) {
                cache.putPassing(key(file, page), new Page(PAGE_BYTES));
            }
            unpacked += isMissing ? 1 : 0;
        }
        return unpacked;
    }

    @Test
    void searchesTakeNoPagesFromADashboardThatRunsBetweenThem() {
        scan("dashboard", 70);
        search("logs", 500);
        for (int i = 0; i < 3; i++) {
            assertThat(scan("dashboard", 70)).isZero();
            assertThat(search("logs", 500)).isEqualTo(470);
        }
        assertThat(scan("dashboard", 90)).isEqualTo(20);
        assertThat(scan("dashboard", 90)).isZero();
    }

    /// Returns how many of the filters were there.
    private int summarize(String file, int pages) {
        int found = 0;
        for (int page = 0; page < pages; page++) {
            var key = new ScanCache.Key(file, "filter", page);
            if (cache.find(key) instanceof Page) {
                found++;
            } else if (cache.admitsFilter(key)) {
                cache.putFilter(key, new Page(PAGE_BYTES / 10));
            }
        }
        return found;
    }

    @Test
    void filtersOutlastSomeScansOfMoreThanFitsButNotMany() {
        summarize("logs", 200);
        assertThat(summarize("logs", 200)).isZero();
        for (int i = 0; i < 3; i++) {
            search("logs", 200);
            scan("other", 150);
        }
        assertThat(summarize("logs", 200)).isEqualTo(200);
        for (int i = 0; i < 40; i++) {
            scan("other " + i, 150);
        }
        assertThat(summarize("logs", 200)).isZero();
    }

    @Test
    void filtersTakeHalfOfTheCacheAndKeepThoseThatAreUsed() {
        summarize("old", 1_000);
        summarize("old", 1_000);
        assertThat(cache.sizeBytes()).isBetween(47 * PAGE_BYTES, cache.bytesMax() / 2);
        summarize("logs", 1_000);
        summarize("logs", 1_000);
        for (int i = 0; i < 3; i++) {
            assertThat(summarize("logs", 1_000)).isBetween(450, 500);
        }
    }

    @Test
    void aRepeatedSearchReplacesUnusedPages() {
        scan("old", 100);
        search("logs", 60);
        search("logs", 60);
        assertThat(search("logs", 60)).isZero();
    }

    @Test
    void newPagesReplaceOldOnesAtOnce() {
        for (int i = 0; i < 3; i++) {
            scan("a", 150);
        }
        assertThat(scan("b", 100)).isEqualTo(100);
        assertThat(scan("b", 100)).isZero();
    }

    @Test
    void forgottenPagesReturnOnceTheyAreUsedMoreThanTheOthers() {
        scan("a", 90);
        scan("b", 100);
        scan("a", 90);
        scan("a", 90);
        assertThat(scan("a", 90)).isZero();
    }

    @Test
    void aPageThatIsUsedBetweenNewOnesStays() {
        scan("hot", 10);
        for (int file = 0; file < 20; file++) {
            scan("new" + file, 80);
            assertThat(scan("hot", 10)).isZero();
        }
    }

    @Test
    void findsPagesWhileAnotherThreadMakesAnEntry() {
        var page = new Page(PAGE_BYTES);
        cache.put(key("a", 0), page);
        var found =
                cache.findOrPut(
                        key("b", 0),
                        () ->
                                CompletableFuture.supplyAsync(() -> cache.find(key("a", 0)))
                                        .orTimeout(1, TimeUnit.MINUTES)
                                        .join());
        assertThat(found).isSameAs(page);
    }

    @Test
    void threadsThatScanTogetherKeepTheLimit() {
        IntStream.range(0, 400).parallel().forEach(round -> scan("file" + round % 5, 60));
        long held =
                IntStream.range(0, 300)
                        .filter(i -> cache.find(key("file" + i / 60, i % 60)) != null)
                        .count();
        assertThat(held).isEqualTo(100);
        assertThat(cache.sizeBytes()).isBetween(100 * PAGE_BYTES, cache.bytesMax());
    }

    @Test
    void theLastEntryIsFoundAndTheLimitHolds() {
        var random = new Random(1);
        for (int i = 0; i < 5_000; i++) {
            var key = key("a", random.nextInt(300));
            var page = new Page(random.nextLong(random.nextInt(50) == 0 ? 4_000_000 : PAGE_BYTES));
            cache.put(key, page);
            assertThat(cache.find(key)).isSameAs(page);
        }
        long bytes =
                IntStream.range(0, 300)
                        .mapToLong(i -> cache.find(key("a", i)) instanceof Page p ? p.sizeBytes : 0)
                        .sum();
        assertThat(bytes).isBetween(50 * PAGE_BYTES, 101 * PAGE_BYTES);
    }
}
