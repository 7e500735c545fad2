package terrane.engine.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.arrow.memory.RootAllocator;

import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.WalOffset;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.RowRequest;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.memtable.Memtable;
import terrane.engine.region.ParquetRegionEngine;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.SourceFile;
import terrane.engine.scan.ScanPart;
import terrane.engine.scan.ScanRows;
import terrane.engine.series.FileCaches;
import terrane.engine.storage.FileCache;
import terrane.engine.storage.MemoryObjectStore;
import terrane.engine.storage.StoreTraffic;
import terrane.engine.storage.Transfers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

/// Files of one table that are only in the store. Each scan must find what it finds in local files.
final class ColdTable implements AutoCloseable {
    static final int TIME = 1;
    static final int DEVICE = 2;
    static final int MODEL = 3;

    /// The number of a row in its file, as they were written.
    static final int ID = 4;

    static final int NOISE = 5;

    /// Has the id as a word, and filters of words.
    static final int LINE = 6;

    static final List<Integer> ALL = List.of(TIME, DEVICE, MODEL, ID, NOISE, LINE);
    static final TableSchema SCHEMA =
            new TableSchema(
                    1,
                    List.of(
                            new Column(
                                    TIME,
                                    "ts",
                                    ColumnType.TIMESTAMP_MILLISECOND,
                                    Column.Semantic.TIMESTAMP,
                                    false),
                            new Column(
                                    DEVICE, "device", ColumnType.STRING, Column.Semantic.TAG, true),
                            new Column(
                                    MODEL, "model", ColumnType.STRING, Column.Semantic.TAG, true),
                            new Column(ID, "id", ColumnType.INT64, Column.Semantic.FIELD, true),
                            new Column(
                                    NOISE, "noise", ColumnType.INT64, Column.Semantic.FIELD, true),
                            new Column(LINE, "line", ColumnType.STRING, Column.Semantic.FIELD, true)
                                    .withAttribute(Column.FULLTEXT, "")),
                    MergeMode.LAST_ROW);

    private static final RegionId REGION = new TableId(1_024).region(0);
    private static final int BATCH_ROWS = 10_000;

    private final Path folder;
    private final MemoryObjectStore objects = new MemoryObjectStore();
    private final FileCaches learned = new FileCaches();
    private final RootAllocator allocator = new RootAllocator();
    private final ParquetRegionEngine engine;
    private final List<SourceFile> files = new ArrayList<>();
    private final Random random = new Random(1);
    private long offset;

    /// @param percent of the bytes of all files
    /// @param lateRequests those that the scan waited for
    /// @param repeatedRequests those of the same query, once more
    record Cost(
            int rows, double percent, long requests, long lateRequests, long repeatedRequests) {}

    interface Scan {
        List<ScanPart> run(RegionEngine.RegionSources region) throws InterruptedException;
    }

    ColdTable(Path parent) throws IOException {
        folder = Files.createTempDirectory(parent, "table");
        var settings =
                new DuckDatabase.Settings(
                        256L << 20,
                        1,
                        folder.resolve("spill"),
                        List.of(folder),
                        Duration.ofMinutes(1));
        engine =
                new ParquetRegionEngine(
                        DuckDatabase.open(settings, new SystemClock()), allocator, learned);
    }

    /// They sort by their numbers, and compress badly.
    static String device(int number) {
        return (1_000_000 + number) + Long.toHexString(number * 0x9E3779B97F4A7C15L);
    }

    /// Adds a file with so many rows of each device.
    ColdTable write(int devices, int ticks, long firstTime) throws InterruptedException {
        var memtable = new Memtable(SCHEMA);
        for (int from = 0; from < devices * ticks; from += BATCH_ROWS) {
            int[] ids =
                    IntStream.range(from, Math.min(devices * ticks, from + BATCH_ROWS)).toArray();
            var columns =
                    List.of(
                            longs(TIME, ids, id -> firstTime + id % ticks),
                            texts(DEVICE, ids, id -> device(id / ticks)),
                            texts(MODEL, ids, id -> "m" + id / ticks % 40),
                            longs(ID, ids, id -> id),
                            longs(NOISE, ids, id -> id == 77_777 ? 0 : random.nextLong()),
                            texts(LINE, ids, id -> "w" + id + " " + noise()));
            memtable.append(
                    new WalOffset(offset++),
                    PackedBatch.read(
                            RowBatchCodec.encode(new RowBatch(1, ids.length, columns), SCHEMA)));
        }
        String name = "f" + files.size() + ".parquet";
        var older = files.stream().map(each -> each.file().times()).toList();
        var file =
                engine.write(memtable.snapshot(), SCHEMA, older, folder.resolve(name)).getFirst();
        files.add(new SourceFile(file.path(), file.named(name)));
        objects.upload(new RegionPaths(REGION).object(file.named(name)), file.path());
        return this;
    }

    private String noise() {
        char[] letters = new char[64];
        for (int i = 0; i < letters.length; i++) {
            letters[i] = (char) ('a' + random.nextInt(26));
        }
        return new String(letters);
    }

    private static ColumnValues longs(int column, int[] ids, IntToLongFunction value) {
        return new ColumnValues.Longs(
                column,
                SCHEMA.column(column).orElseThrow().type(),
                Optional.empty(),
                IntStream.of(ids).mapToLong(value).toArray());
    }

    private static ColumnValues texts(int column, int[] ids, IntFunction<String> value) {
        var codes = new LinkedHashMap<String, Integer>();
        int[] ofRows =
                IntStream.of(ids)
                        .map(id -> codes.computeIfAbsent(value.apply(id), _ -> codes.size()))
                        .toArray();
        byte[][] dictionary =
                codes.keySet().stream()
                        .map(text -> text.getBytes(StandardCharsets.UTF_8))
                        .toArray(byte[][]::new);
        return new ColumnValues.Bytes(
                column, ColumnType.STRING, Optional.empty(), dictionary, ofRows);
    }

    Scan scan(RowRequest request) {
        return region -> {
            var parts = new ArrayList<ScanPart>();
            try (var rows = engine.rows(request, region)) {
                for (var part = rows.next(); part.isPresent(); part = rows.next()) {
                    parts.add(part.get());
                }
            }
            return parts;
        };
    }

    Scan scan(PieceRequest piece) {
        return region -> engine.compute(piece, region);
    }

    /// Scans with a cache that so many of the first files fill.
    ///
    /// @return the part of the cache that the query held
    double heldPart(RowRequest request, int cachedCount) throws Exception {
        var data = files.stream().map(SourceFile::file).toList();
        var cached = data.subList(0, cachedCount);
        long cacheBytes = cached.stream().mapToLong(Manifest.DataFile::sizeBytes).sum();
        try (var cache =
                        new FileCache(
                                objects,
                                Files.createTempDirectory(folder, "cache"),
                                cacheBytes,
                                0);
                var query =
                        new QueryFiles(
                                new FileFetcher(cache, learned, 1 << 16, 1 << 20),
                                new StoreTraffic())) {
            for (var file : cached) {
                cache.open(new RegionPaths(REGION).object(file), file.sizeBytes()).close();
            }
            learned.clear();
            var open = open(query, WantedRows.of(request));
            assertThat(result(scan(request), open))
                    .isNotEmpty()
                    .isEqualTo(localResult(scan(request)));
            return (double) cache.usage().pinnedBytes() / cacheBytes;
        }
    }

    private List<SourceFile> open(QueryFiles query, WantedRows wanted) throws InterruptedException {
        var need =
                new QueryFiles.Need(SCHEMA, () -> List.of(wanted), QueryFiles.Access.JAVA, false);
        var data = files.stream().map(SourceFile::file).toList();
        var paths = query.open(REGION, data, need, Transfers.Transfer::run);
        return IntStream.range(0, data.size())
                .mapToObj(i -> new SourceFile(paths.get(i), data.get(i)))
                .toList();
    }

    private List<String> localResult(Scan scan) throws Exception {
        learned.clear();
        return result(scan, files);
    }

    List<SourceFile> localFiles() {
        return files;
    }

    Cost cost(RowRequest request, long cacheBytes) throws Exception {
        return cost(WantedRows.of(request), cacheBytes, scan(request));
    }

    Cost cost(PieceRequest piece, long cacheBytes) throws Exception {
        return cost(WantedRows.of(piece, SCHEMA), cacheBytes, scan(piece));
    }

    /// For the first row by the greatest [#NOISE]. Each thread sends its own, so only the best
    /// counts.
    Cost costOfFirst(PieceRequest piece, long cacheBytes) throws Exception {
        Comparator<ScanPart> byNoise = Comparator.comparingLong(this::noiseOf);
        return cost(
                WantedRows.of(piece, SCHEMA),
                cacheBytes,
                region ->
                        engine.compute(piece, region).stream()
                                .filter(part -> part.rowCount() > 0)
                                .max(byNoise)
                                .stream()
                                .toList());
    }

    private long noiseOf(ScanPart part) {
        try {
            return (Long) ScanRows.of(part, allocator).getFirst().get(ALL.indexOf(NOISE));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Cost cost(WantedRows wanted, long cacheBytes, Scan scan) throws Exception {
        var expected = localResult(scan);
        var first = new StoreTraffic();
        var second = new StoreTraffic();
        long late = 0;
        try (var cache =
                new FileCache(objects, Files.createTempDirectory(folder, "cache"), cacheBytes, 0)) {
            var fetcher = new FileFetcher(cache, learned, 1 << 16, 4 << 20);
            for (var traffic : List.of(first, second)) {
                learned.clear();
                try (var query = new QueryFiles(fetcher, traffic)) {
                    var open = open(query, wanted);
                    long planned = traffic.requests();
                    assertThat(result(scan, open)).as("%s", wanted).isEqualTo(expected);
                    late += traffic.requests() - planned;
                }
            }
            assertThat(cache.usage().usedBytes()).isLessThanOrEqualTo(cacheBytes);
            cache.evictUnused();
        }
        long sizeBytes = files.stream().mapToLong(each -> each.file().sizeBytes()).sum();
        return new Cost(
                expected.size(),
                100.0 * first.bytes() / sizeBytes,
                first.requests(),
                late,
                second.requests());
    }

    List<String> result(Scan scan, List<SourceFile> sources) throws Exception {
        var found = new ArrayList<String>();
        for (var part : scan.run(new RegionEngine.RegionSources(SCHEMA, sources, List.of()))) {
            ScanRows.of(part, allocator).forEach(row -> found.add(row.toString()));
        }
        return found.stream().sorted().toList();
    }

    @Override
    public void close() {
        engine.close();
        allocator.close();
    }
}
