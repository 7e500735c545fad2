package terrane.engine.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.TerraneException;
import terrane.engine.fetch.QueryFiles.Access;
import terrane.engine.parquet.RangeReader;
import terrane.engine.storage.FileCache;
import terrane.engine.storage.MemoryObjectStore;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.StoreTraffic;
import terrane.engine.storage.StoredFile;
import terrane.engine.storage.Transfers;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

class QueryFilesTest {
    private static final int LARGE_BYTES = 4_000_001;

    @TempDir Path folder;
    private final MemoryObjectStore objects = new MemoryObjectStore();
    private final StoreTraffic traffic = new StoreTraffic();
    private final AtomicInteger running = new AtomicInteger();
    private final AtomicInteger mostRunning = new AtomicInteger();
    private volatile Callable<?> duringRequest = () -> 0;
    private FileCache cache;
    private FileFetcher fetcher;

    @BeforeEach
    void start() {
        var store =
                (ObjectStore)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {ObjectStore.class},
                                (_, method, arguments) -> {
                                    mostRunning.accumulateAndGet(
                                            running.incrementAndGet(), Math::max);
                                    try {
                                        duringRequest.call();
                                        return method.invoke(objects, arguments);
                                    } catch (InvocationTargetException e) {
                                        throw Objects.requireNonNull(e.getCause());
                                    } finally {
                                        running.decrementAndGet();
                                    }
                                });
        cache = new FileCache(store, folder, 3L * LARGE_BYTES, 0);
        fetcher = new FileFetcher(cache, 1 << 20);
    }

    @AfterEach
    void stop() {
        cache.close();
    }

    private List<StoredFile> put(int count, int sizeBytes) {
        var files = new ArrayList<StoredFile>();
        for (int i = 0; i < count; i++) {
            byte[] content = new byte[sizeBytes];
            new Random(i).nextBytes(content);
            objects.create("f" + i, content);
            files.add(new StoredFile("f" + i, sizeBytes));
        }
        return files;
    }

    private static List<Path> open(QueryFiles query, List<StoredFile> files, Access access)
            throws InterruptedException {
        return query.open(
                files, new QueryFiles.Need(Set.of(), access, true), Transfers.Transfer::run);
    }

    /// The store replies only when a whole round of requests is there.
    @Test
    void filesComeInFullRounds() throws Exception {
        var files = put(6 * FileFetcher.FETCHES_MAX, 10);
        var rounds = new AtomicInteger();
        var round = new CyclicBarrier(FileFetcher.FETCHES_MAX, rounds::incrementAndGet);
        duringRequest = () -> round.await(30, TimeUnit.SECONDS);
        try (var query = new QueryFiles(fetcher, traffic)) {
            var paths = open(query, files, Access.LOCAL);
            for (int i = 0; i < files.size(); i++) {
                assertThat(paths.get(i)).hasBinaryContent(objects.read("f" + i).orElseThrow());
            }
        }
        assertThat(rounds).hasValue(6);
        assertThat(traffic.bytes()).isEqualTo(10L * files.size());
        assertThat(cache.usage().pinnedBytes()).isZero();
    }

    @Test
    void queriesShareFetchesAndTheirLimit() throws Exception {
        var files = put(200, 10);
        Transfers.Transfer read =
                () -> {
                    try (var query = new QueryFiles(fetcher, traffic)) {
                        open(query, files, Access.LOCAL);
                    }
                };
        Transfers.runAll(List.of(read, read, read));
        assertThat(traffic.requests()).isEqualTo(200);
        assertThat(mostRunning.get()).isLessThanOrEqualTo(FileFetcher.FETCHES_MAX);
    }

    @Test
    void interruptStopsAllFetches() {
        var files = put(200, 10);
        var caller = Thread.currentThread();
        var started = new AtomicInteger();
        duringRequest =
                () -> {
                    if (started.incrementAndGet() == FileFetcher.FETCHES_MAX) {
                        caller.interrupt();
                    }
                    return new CountDownLatch(1).await(30, TimeUnit.SECONDS);
                };
        try (var query = new QueryFiles(fetcher, traffic)) {
            assertThatThrownBy(() -> open(query, files, Access.LOCAL))
                    .isInstanceOf(InterruptedException.class);
        }
        assertThat(started).hasValue(FileFetcher.FETCHES_MAX);
        assertThat(running).hasValue(0);
        assertThat(cache.usage().files()).isZero();
    }

    @Test
    void missingFileLeavesNothingOpen() {
        var files = put(100, 10);
        objects.delete("f70");
        try (var query = new QueryFiles(fetcher, traffic)) {
            assertThatThrownBy(() -> open(query, files, Access.LOCAL))
                    .isInstanceOf(TerraneException.Corrupt.class);
        }
        assertThat(cache.usage().pinnedBytes()).isZero();
    }

    @Test
    void fewRangesAreFetchedOnce() throws Exception {
        var files = put(1, LARGE_BYTES);
        for (int i = 0; i < 2; i++) {
            try (var query = new QueryFiles(fetcher, traffic);
                    var file = RangeReader.open(open(query, files, Access.FEW_SERIES).getFirst())) {
                checkRange(file, LARGE_BYTES - 100, 100);
                checkRange(file, 1_000_000, 40_000);
            }
        }
        assertThat(traffic.requests()).isEqualTo(2);
        assertThat(traffic.bytes()).isLessThan(LARGE_BYTES / 20);
    }

    @Test
    void manyRangesLeadToTheWholeFile() throws Exception {
        var files = put(1, LARGE_BYTES);
        var random = new Random(1);
        try (var query = new QueryFiles(fetcher, traffic);
                var file = RangeReader.open(open(query, files, Access.FEW_SERIES).getFirst())) {
            for (int i = 0; i < 300; i++) {
                checkRange(file, random.nextInt(LARGE_BYTES - 50_000), random.nextInt(50_000));
            }
        }
        assertThat(traffic.requests()).isEqualTo(50);
        assertThat(cache.has("f0")).isTrue();
        assertThat(cache.usage().pinnedBytes()).isZero();
    }

    @Test
    void fileLargerThanTheCacheIsReadInLongRanges() throws Exception {
        var files = put(1, 4 * LARGE_BYTES);
        try (var query = new QueryFiles(fetcher, traffic);
                var file = RangeReader.open(open(query, files, Access.FEW_SERIES).getFirst())) {
            for (int at = 0; at < 4 * LARGE_BYTES - 50_000; at += 50_000) {
                checkRange(file, at, 50_000);
            }
        }
        assertThat(traffic.requests()).isLessThan(70);
        assertThat(cache.usage().files()).isZero();
    }

    private void checkRange(RangeReader file, int position, int length) throws IOException {
        byte[] bytes = new byte[length];
        file.read(position, bytes, length);
        assertThat(bytes)
                .isEqualTo(
                        length == 0
                                ? new byte[0]
                                : objects.read("f0", position, length).orElseThrow());
    }
}
