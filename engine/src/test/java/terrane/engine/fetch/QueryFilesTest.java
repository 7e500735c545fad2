package terrane.engine.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.engine.fetch.QueryFiles.Access;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.parquet.RangeReader;
import terrane.engine.series.FileCaches;
import terrane.engine.storage.FileCache;
import terrane.engine.storage.MemoryObjectStore;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.PartialCopy;
import terrane.engine.storage.StoreTraffic;
import terrane.engine.storage.StoredFile;
import terrane.engine.storage.Transfers;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

class QueryFilesTest {
    private static final int LARGE_BYTES = 4_000_001;
    private static final RegionId REGION = new TableId(1_024).region(0);
    private static final String PREFIX = new RegionPaths(REGION).object("f");
    private static final TableSchema SCHEMA =
            new TableSchema(
                    1,
                    List.of(
                            new Column(
                                    1,
                                    "ts",
                                    ColumnType.TIMESTAMP_MILLISECOND,
                                    Column.Semantic.TIMESTAMP,
                                    false)),
                    MergeMode.LAST_ROW);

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
        fetcher = new FileFetcher(cache, new FileCaches(), 1 << 20, 4 << 20);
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
            objects.create(PREFIX + i, content);
            files.add(new StoredFile(PREFIX + i, sizeBytes));
        }
        return files;
    }

    private static List<Path> open(QueryFiles query, List<StoredFile> files)
            throws InterruptedException {
        var rows =
                WantedRows.of(
                        new ScanRequest(
                                List.of(1), TimeRange.ALL, List.of(), ScanRequest.NO_LIMIT));
        var data =
                files.stream()
                        .map(file ->
                                new Manifest.DataFile(
                                        "f" + file.object().substring(PREFIX.length()),
                                        file.sizeBytes(),
                                        1,
                                        0,
                                        0,
                                        WalOffset.ZERO,
                                        WalOffset.ZERO,
                                        1,
                                        false))
                        .toList();
        return query.open(
                REGION,
                data,
                new QueryFiles.Need(SCHEMA, () -> List.of(rows), Access.DUCKDB, true),
                Transfers.Transfer::run);
    }

    /// Reads a file by ranges, as a scan does that has no plan.
    private void read(StoredFile file, Reading reading) throws IOException, InterruptedException {
        var remote =
                new RemoteFile(fetcher, file, new ReadAhead.OfQuery(2L * LARGE_BYTES), traffic);
        try {
            remote.fetchTail();
            reading.read(remote);
        } finally {
            remote.release();
        }
    }

    private interface Reading {
        void read(RemoteFile file) throws IOException;
    }

    /// The store replies only when a whole round of requests is there.
    @Test
    void filesComeInFullRounds() throws Exception {
        var files = put(6 * FileFetcher.FETCHES_MAX, 10);
        var rounds = new AtomicInteger();
        var round = new CyclicBarrier(FileFetcher.FETCHES_MAX, rounds::incrementAndGet);
        duringRequest = () -> round.await(30, TimeUnit.SECONDS);
        try (var query = new QueryFiles(fetcher, traffic)) {
            var paths = open(query, files);
            for (int i = 0; i < files.size(); i++) {
                assertThat(paths.get(i)).hasBinaryContent(objects.read(PREFIX + i).orElseThrow());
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
                        open(query, files);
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
            assertThatThrownBy(() -> open(query, files)).isInstanceOf(InterruptedException.class);
        }
        assertThat(started).hasValue(FileFetcher.FETCHES_MAX);
        assertThat(running).hasValue(0);
        assertThat(cache.usage().files()).isZero();
    }

    @Test
    void missingFileLeavesNothingOpen() {
        var files = put(100, 10);
        objects.delete(PREFIX + 70);
        try (var query = new QueryFiles(fetcher, traffic)) {
            assertThatThrownBy(() -> open(query, files))
                    .isInstanceOf(TerraneException.Corrupt.class);
        }
        assertThat(cache.usage().pinnedBytes()).isZero();
    }

    @Test
    void fewRangesAreFetchedOnce() throws Exception {
        var files = put(1, LARGE_BYTES);
        for (int i = 0; i < 2; i++) {
            read(
                    files.getFirst(),
                    file -> {
                        checkRange(file, LARGE_BYTES - 100, 100);
                        checkRange(file, 1_000_000, 40_000);
                    });
        }
        assertThat(traffic.requests()).isEqualTo(2);
        assertThat(traffic.bytes()).isLessThan(LARGE_BYTES / 20);
    }

    @Test
    void manyRangesLeadToTheWholeFile() throws Exception {
        var files = put(1, LARGE_BYTES);
        var random = new Random(1);
        read(
                files.getFirst(),
                file -> {
                    for (int i = 0; i < 300; i++) {
                        checkRange(
                                file, random.nextInt(LARGE_BYTES - 50_000), random.nextInt(50_000));
                    }
                });
        assertThat(traffic.requests()).isLessThan(10);
        try (var copy = cache.openIfComplete(files.getFirst()).orElseThrow()) {
            assertThat(copy.path()).hasBinaryContent(objects.read(PREFIX + 0).orElseThrow());
        }
        assertThat(cache.usage().usedBytes()).isEqualTo(LARGE_BYTES);
        assertThat(cache.usage().pinnedBytes()).isZero();
    }

    @Test
    void fileLargerThanTheCacheIsReadInLongRanges() throws Exception {
        var files = put(1, 4 * LARGE_BYTES);
        read(
                files.getFirst(),
                file -> {
                    for (int at = 0; at < 4 * LARGE_BYTES - 50_000; at += 50_000) {
                        checkRange(file, at, 50_000);
                    }
                });
        assertThat(traffic.requests()).isLessThan(25);
        assertThat(cache.usage().usedBytes()).isLessThanOrEqualTo(cache.bytesMax());
    }

    @Test
    void closeBlocksShareARequest() throws Exception {
        var blocks = new BitSet();
        IntStream.of(10, 11, 14, 100).forEach(blocks::set);

        fetcher.blocks().load(put(1, LARGE_BYTES).getFirst(), blocks, 4, traffic);

        assertThat(traffic.requests()).isEqualTo(2);
        assertThat(traffic.bytes()).isEqualTo(6L * PartialCopy.BLOCK_BYTES);
    }

    /// The store replies only when all requests are there.
    @Test
    void largeFileComesInRangesAtOnceAndNoneTwice() throws Exception {
        var files = put(1, 2 * LARGE_BYTES);
        read(files.getFirst(), file -> checkRange(file, 0, 100));
        var round = new CyclicBarrier(4);
        duringRequest = () -> round.await(30, TimeUnit.SECONDS);
        Transfers.Transfer download =
                () ->
                        fetcher.complete(files.getFirst(), 4, traffic)
                                .ifPresent(FileCache.Handle::close);

        Transfers.runAll(List.of(download, download));

        assertThat(traffic.bytes()).isEqualTo(2L * LARGE_BYTES);
        try (var copy = cache.openIfReady(PREFIX + 0, true).orElseThrow()) {
            assertThat(copy.path()).hasBinaryContent(objects.read(PREFIX + 0).orElseThrow());
        }
    }

    @Test
    void blocksAreNeverReadFromHoles() throws Exception {
        var random = new Random(1);
        read(
                put(1, LARGE_BYTES).getFirst(),
                file -> {
                    for (int i = 0; i < 200; i++) {
                        checkRange(
                                file, random.nextInt(LARGE_BYTES - 50_000), random.nextInt(50_000));
                        if (i % 7 == 0) {
                            cache.evictUnused();
                        } else if (i % 5 == 0) {
                            deleteCopies();
                        }
                    }
                });
        cache.evictUnused();

        assertThat(cache.usage().usedBytes()).isZero();
    }

    private void deleteCopies() throws IOException {
        try (var copies = Files.newDirectoryStream(folder, "cached-*")) {
            for (var copy : copies) {
                Files.delete(copy);
            }
        }
    }

    @Test
    void blocksStayInMemoryWhileOpenFilesFillTheCache() throws Exception {
        var files = put(4, LARGE_BYTES);
        try (var _ = cache.open(PREFIX + 1, LARGE_BYTES);
                var _ = cache.open(PREFIX + 2, LARGE_BYTES);
                var _ = cache.open(PREFIX + 3, LARGE_BYTES)) {
            for (int i = 0; i < 2; i++) {
                read(files.getFirst(), file -> checkRange(file, 1_000_000, 40_000));
            }

            assertThat(traffic.requests()).isEqualTo(2);
            assertThat(cache.usage().files()).isEqualTo(3);
        }
    }

    @Test
    void partsAreNotTakenForAFileAfterARestart() throws Exception {
        read(put(1, LARGE_BYTES).getFirst(), file -> checkRange(file, 0, 10));
        assertThat(cache.usage().files()).isOne();

        stop();
        start();

        assertThat(cache.usage().files()).isZero();
        assertThat(folder).isDirectoryNotContaining("glob:**/cached-*");
    }

    @Test
    void filesThatQueriesReadAgainAndAgainAreDownloadedOneAfterTheOther() throws Exception {
        var files = put(5, 1_000);
        var started = new LinkedBlockingQueue<StoredFile>();
        var mayEnd = new CountDownLatch(1);
        var later =
                new LaterDownloads(file -> {
                    started.add(file);
                    mayEnd.await();
                });

        for (int i = 0; i < 8; i++) {
            assertThat(started).isEmpty();
            files.forEach(file -> later.count(file, 0));
        }
        mayEnd.countDown();

        var downloaded = new ArrayList<StoredFile>();
        while (downloaded.size() < files.size()) {
            downloaded.add(Objects.requireNonNull(started.poll(30, TimeUnit.SECONDS)));
        }
        later.stop();
        assertThat(downloaded).containsExactlyInAnyOrderElementsOf(files);
    }

    private void checkRange(RangeReader file, int position, int length) throws IOException {
        byte[] bytes = new byte[length];
        file.read(position, bytes, length);
        assertThat(bytes)
                .isEqualTo(
                        length == 0
                                ? new byte[0]
                                : objects.read(PREFIX + 0, position, length).orElseThrow());
    }

    @Test
    void mediumFilesAreReadInRangesOnlyIfManyAreMissingAndTheRangesFew() {
        var medium = new StoredFile(PREFIX + 0, 900 << 10);
        var scattered = new BitSet();
        IntStream.of(0, 20, 40).forEach(scattered::set);

        assertThat(fetcher.isWorthRanges(medium, 15 << 20)).isFalse();
        assertThat(fetcher.isWorthRanges(medium, 16 << 20)).isTrue();
        assertThat(fetcher.isWorthRanges(new StoredFile(PREFIX + 1, 200 << 10), 1 << 30)).isFalse();
        assertThat(fetcher.costBytes(medium, scattered)).isGreaterThan(medium.sizeBytes());
    }
}
