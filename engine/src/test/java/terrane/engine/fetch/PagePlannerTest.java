package terrane.engine.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.WalOffset;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowExpr;
import terrane.core.scan.RowRequest;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.engine.fetch.QueryFiles.Access;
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

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Scans one large file that is only in the store. The result must be that of a local file, and all
/// that the scan reads must have been fetched before it began.
class PagePlannerTest {
    private static final RegionId REGION = new TableId(1_024).region(0);
    private static final int HOSTS = 20;
    private static final int TICKS = 50_000;
    private static final int TIME = 1;
    private static final int HOST = 2;
    private static final List<Integer> FIELDS = List.of(3, 4, 5, 6);
    private static final TableSchema SCHEMA =
            new TableSchema(
                    1,
                    Stream.concat(
                                    Stream.of(
                                            new Column(
                                                    TIME,
                                                    "ts",
                                                    ColumnType.TIMESTAMP_MILLISECOND,
                                                    Column.Semantic.TIMESTAMP,
                                                    false),
                                            new Column(
                                                    HOST,
                                                    "host",
                                                    ColumnType.STRING,
                                                    Column.Semantic.TAG,
                                                    true)),
                                    FIELDS.stream()
                                            .map(id ->
                                                    new Column(
                                                            id,
                                                            "f" + id,
                                                            ColumnType.INT64,
                                                            Column.Semantic.FIELD,
                                                            true)))
                            .toList(),
                    MergeMode.LAST_ROW);

    @TempDir static Path folder;
    private static final MemoryObjectStore OBJECTS = new MemoryObjectStore();
    private static final FileCaches LEARNED = new FileCaches();
    private static RootAllocator allocator;
    private static ParquetRegionEngine engine;
    private static SourceFile local;

    private interface Scan {
        RegionEngine.Rows open(RegionEngine.RegionSources region) throws InterruptedException;
    }

    @BeforeAll
    static void write() throws Exception {
        allocator = new RootAllocator();
        var settings =
                new DuckDatabase.Settings(
                        256L << 20,
                        1,
                        folder.resolve("spill"),
                        List.of(folder),
                        Duration.ofMinutes(1));
        engine =
                new ParquetRegionEngine(
                        DuckDatabase.open(settings, new SystemClock()), allocator, LEARNED);
        var memtable = new Memtable(SCHEMA);
        var random = new Random(1);
        for (int host = 0; host < HOSTS; host++) {
            var columns = new ArrayList<ColumnValues>();
            columns.add(
                    new ColumnValues.Longs(
                            TIME,
                            ColumnType.TIMESTAMP_MILLISECOND,
                            Optional.empty(),
                            LongStream.range(0, TICKS).toArray()));
            columns.add(
                    ColumnValues.constant(
                            HOST, ColumnType.STRING, new Literal.Text("h" + host), TICKS));
            FIELDS.forEach(id ->
                    columns.add(
                            new ColumnValues.Longs(
                                    id,
                                    ColumnType.INT64,
                                    Optional.empty(),
                                    random.longs(TICKS, 0, 1 << 16).toArray())));
            memtable.append(
                    new WalOffset(host),
                    PackedBatch.read(
                            RowBatchCodec.encode(new RowBatch(1, TICKS, columns), SCHEMA)));
        }
        var file =
                engine.write(
                                memtable.snapshot(),
                                SCHEMA,
                                List.of(),
                                folder.resolve("local.parquet"))
                        .getFirst();
        local = new SourceFile(file.path(), file.named("large.parquet"));
        OBJECTS.upload(new RegionPaths(REGION).object(local.file()), file.path());
    }

    @AfterAll
    static void close() {
        engine.close();
        allocator.close();
    }

    private static ScanRequest rows(
            List<Integer> fields, TimeRange times, long limit, String... hosts) {
        var names = Stream.of(hosts).<Literal>map(Literal.Text::new).toList();
        return new ScanRequest(
                Stream.concat(Stream.of(TIME, HOST), fields.stream()).toList(),
                times,
                names.isEmpty() ? List.of() : List.of(new Predicate.In(HOST, names)),
                limit);
    }

    private static List<String> result(Scan scan, SourceFile file) throws Exception {
        var found = new ArrayList<String>();
        try (var rows =
                scan.open(new RegionEngine.RegionSources(SCHEMA, List.of(file), List.of()))) {
            for (var part = rows.next(); part.isPresent(); part = rows.next()) {
                ScanRows.of(part.get(), allocator).forEach(row -> found.add(row.toString()));
            }
        }
        assertThat(found).isNotEmpty();
        return found.stream().sorted().toList();
    }

    /// @return the percentage of the file that was fetched
    private static double fetchedPercent(List<WantedRows> wanted, Access access, Scan scan)
            throws Exception {
        var expected = result(scan, local);
        LEARNED.clear();
        var traffic = new StoreTraffic();
        try (var cache =
                        new FileCache(
                                OBJECTS, Files.createTempDirectory(folder, "cache"), 1 << 30, 0);
                var query =
                        new QueryFiles(
                                new FileFetcher(cache, LEARNED, 1 << 20, 32 << 20), traffic)) {
            var need = new QueryFiles.Need(SCHEMA, () -> wanted, access, true);
            var path =
                    query.open(REGION, List.of(local.file()), need, Transfers.Transfer::run)
                            .getFirst();
            long requests = traffic.requests();

            assertThat(result(scan, new SourceFile(path, local.file()))).isEqualTo(expected);

            assertThat(traffic.requests()).isEqualTo(requests);
        }
        return 100.0 * traffic.bytes() / local.file().sizeBytes();
    }

    private static double inJava(ScanRequest rows) throws Exception {
        return fetchedPercent(
                List.of(WantedRows.unordered(rows)),
                Access.JAVA,
                region ->
                        engine.rows(new RowRequest(rows, new RowRequest.Selection.All()), region));
    }

    private static double inDuckDb(ScanRequest rows) throws Exception {
        return fetchedPercent(
                List.of(WantedRows.of(rows)),
                Access.DUCKDB,
                region ->
                        engine.query(
                                "SELECT count(*), median(f3) FROM t",
                                List.of(new RegionEngine.Relation("t", rows, List.of(region))),
                                true));
    }

    @Test
    void someSeriesNeedOnlyTheirPages() throws Exception {
        assertThat(inJava(rows(List.of(4), TimeRange.ALL, ScanRequest.NO_LIMIT, "h1", "h7")))
                .isLessThan(5);
    }

    @Test
    void someTimesOfALongSeriesNeedOnlyTheirPages() throws Exception {
        assertThat(inJava(rows(FIELDS, new TimeRange(20_000, 20_100), ScanRequest.NO_LIMIT, "h5")))
                .isLessThan(4.5);
    }

    @Test
    void firstRowsNeedOnlyTheFirstPages() throws Exception {
        assertThat(inJava(rows(FIELDS, TimeRange.ALL, 3))).isLessThan(4.5);
    }

    @Test
    void eachPieceChoosesPagesByItsOwnFiltersOnTags() throws Exception {
        var filter = new RowExpr.TextTest(HOST, RowExpr.TextRelation.LIKE, List.of("%9"));
        var shape = new PieceRequest.Shape.Filtered();
        var piece =
                new PieceRequest(
                        rows(List.of(3), TimeRange.ALL, ScanRequest.NO_LIMIT),
                        List.of(filter),
                        shape);

        var other =
                new PieceRequest(
                        rows(List.of(5), TimeRange.ALL, ScanRequest.NO_LIMIT, "h3"),
                        List.of(),
                        shape);

        double percent =
                fetchedPercent(
                        List.of(WantedRows.of(piece, SCHEMA), WantedRows.of(other, SCHEMA)),
                        Access.JAVA,
                        region -> {
                            var parts = new ArrayDeque<>(engine.compute(piece, region));
                            parts.addAll(engine.compute(other, region));
                            return new RegionEngine.Rows() {
                                @Override
                                public Optional<ScanPart> next() {
                                    return Optional.ofNullable(parts.poll());
                                }

                                @Override
                                public void close() {}
                            };
                        });

        assertThat(percent).isLessThan(7);
    }

    @Test
    void duckDbGetsFewSeriesFromRanges() throws Exception {
        assertThat(inDuckDb(rows(List.of(3), TimeRange.ALL, ScanRequest.NO_LIMIT, "h12")))
                .isLessThan(4);
    }

    @Test
    void duckDbGetsFewColumnsAsACopyAndManyAsTheFile() throws Exception {
        assertThat(inDuckDb(rows(List.of(3), TimeRange.ALL, ScanRequest.NO_LIMIT)))
                .isBetween(24.0, 33.0);
        assertThat(inDuckDb(rows(FIELDS, TimeRange.ALL, ScanRequest.NO_LIMIT))).isEqualTo(100);
    }
}
