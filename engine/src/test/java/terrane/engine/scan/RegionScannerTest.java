package terrane.engine.scan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.arrow.memory.RootAllocator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.partition.PartitionExpr;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.scan.AggregateGroups;
import terrane.core.scan.AggregateRequest;
import terrane.core.scan.AggregateRequest.Aggregate;
import terrane.core.scan.AggregateRequest.Function;
import terrane.core.scan.Predicate;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.engine.compaction.CompactionPicker;
import terrane.engine.manifest.Manifest;
import terrane.engine.memtable.Memtable;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.region.FileMerger;
import terrane.engine.region.FlushedFile;
import terrane.engine.region.ParquetFlushWriter;
import terrane.engine.region.RandomRows;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.RegionModel;
import terrane.engine.region.SourceFile;
import terrane.engine.series.FileCaches;
import terrane.engine.storage.FileCache;
import terrane.engine.storage.LocalObjectStore;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Appends, deletes, alters, flushes and scans at random, and compares every scan with
/// [RegionModel]. This covers every merge mode, column type, kind of condition and combination of
/// files and memtables.
class RegionScannerTest {
    private static final int SEEDS = Boolean.getBoolean("terrane.soak") ? 200 : 20;

    /// For tests that ask DuckDB several times in each step.
    private static final int SLOW_SEEDS = Boolean.getBoolean("terrane.soak") ? 200 : 4;

    private static final int STEPS = 14;

    /// What [AggregateScanner] can add up.
    private static final Set<ColumnType> NUMBERS =
            Set.of(
                    ColumnType.INT8,
                    ColumnType.INT32,
                    ColumnType.INT64,
                    ColumnType.UINT16,
                    ColumnType.FLOAT64);

    @TempDir Path folder;
    private final FileCaches learned = new FileCaches();
    private RootAllocator allocator;
    private DuckDatabase duck;
    private AggregateScanner scanner;
    private RowScanner rowScanner;
    private TextScanner textScanner;
    private final ParquetFlushWriter flushWriter = new ParquetFlushWriter();
    private final FileMerger merger = new FileMerger();

    @BeforeEach
    void open() {
        allocator = new RootAllocator();
        var settings =
                new DuckDatabase.Settings(
                        512L << 20,
                        2,
                        folder.resolve("spill"),
                        List.of(folder),
                        Duration.ofMinutes(1));
        duck = DuckDatabase.open(settings, new SystemClock());
        scanner = new AggregateScanner(learned);
        rowScanner = new RowScanner(allocator, learned);
        textScanner = new TextScanner(learned, 40, 2_000);
    }

    @AfterEach
    void nothingIsLeftInMemory() {
        flushWriter.close();
        merger.close();
        textScanner.close();
        rowScanner.close();
        scanner.close();
        duck.close();
        allocator.close();
        assertThat(learned.openFiles().usedBytes()).isZero();
    }

    @ParameterizedTest
    @EnumSource(MergeMode.class)
    void scansReturnTheRowsOfTheModel(MergeMode mode) throws Exception {
        for (int seed = 0; seed < SEEDS; seed++) {
            var run = new Run(seed, mode);
            for (int step = 0; step < STEPS; step++) {
                run.step();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(MergeMode.class)
    void rowsAreTheSameWithAndWithoutDuckDb(MergeMode mode) throws Exception {
        for (int seed = 0; seed < SLOW_SEEDS; seed++) {
            var run = new Run(seed, mode);
            run.random.withOddNumbers();
            for (int step = 0; step < STEPS; step++) {
                run.change();
                run.rows();
            }
        }
    }

    /// Each query begins with what the one before has found.
    @ParameterizedTest
    @EnumSource(MergeMode.class)
    void lastRowsAreRightWhileRowsCome(MergeMode mode) throws Exception {
        for (int seed = 0; seed < SLOW_SEEDS; seed++) {
            var run = new Run(seed, mode);
            for (int step = 0; step < 2 * STEPS; step++) {
                if (run.random.oneIn(8)) {
                    run.change();
                } else {
                    run.appendLater();
                }
                run.lastRows();
            }
        }
    }

    @Test
    void scanWithoutMemoryForItsFilesIsRefused() throws Exception {
        var run = new Run(1, MergeMode.LAST_ROW);
        var batch = run.random.ascending(run.schema, 0);
        for (int i = 0; i < 2; i++) {
            run.append(packed(batch, run.schema));
            run.flush();
        }
        var spec = new ScanRequest(List.of(), TimeRange.ALL, List.of(), ScanRequest.NO_LIMIT);
        var scans = new RegionScanner(duck, allocator, learned);
        try (var _ = learned.openFiles().take(1L << 40);
                var result = scans.scan(spec, run.schema, run.files, List.of())) {
            assertThatThrownBy(result::next)
                    .isInstanceOf(TerraneException.Unavailable.class)
                    .hasMessageContaining("compact_table");
        }
        var series =
                run.files.stream()
                        .map(source ->
                                learned.indexes()
                                        .known(source.file().name())
                                        .orElseThrow()
                                        .series());
        assertThat(series.distinct()).as("files share equal series").hasSize(1);
    }

    /// A backfill leaves such files.
    @Test
    void fileOverAllTimesDoesNotOpenAllOthersAtOnce() {
        var at = new WalOffset(1);
        var files = new ArrayList<SourceFile>();
        files.add(
                new SourceFile(
                        folder, new Manifest.DataFile("all", 1, 1, 0, 999, at, at, 1, false)));
        for (int time = 0; time < 1_000; time += 10) {
            files.add(
                    new SourceFile(
                            folder,
                            new Manifest.DataFile(
                                    "f" + time, 1, 1, time, time + 9, at, at, 1, false)));
        }
        assertThat(Overlap.groups(TimeRange.ALL, files, List.of()))
                .allMatch(group -> group.files().size() <= 6);
    }

    @Test
    void scanOfNothingIsEmpty() throws Exception {
        var schema = new RandomRows(1).schema(MergeMode.LAST_ROW);
        var spec = new RandomRows(1).scan(schema);
        try (var result =
                new RegionScanner(duck, allocator, learned)
                        .scan(spec, schema, List.of(), List.of())) {
            assertThat(result.next()).isEmpty();
        }
    }

    @Test
    void partsOfLongRowsFitIntoMessages() throws Exception {
        try (var result = longRows(3_000)) {
            long rows = 0;
            for (var part = result.next(); part.isPresent(); part = result.next()) {
                assertThat(part.get().arrow().length)
                        .isLessThan(ScanParts.PART_BYTES_MAX + 64 * 1024);
                rows += part.get().rowCount();
            }
            assertThat(rows).isEqualTo(3_000);
        }
    }

    /// Whether memory is freed is seen after the test.
    @Test
    void scanMayBeClosedAnywhere() throws Exception {
        longRows(3_000).close();
        var result = longRows(30_000);
        assertThat(result.next()).isPresent();
        result.close();
        assertThat(result.next()).isEmpty();
    }

    @Test
    void cancelledScanFails() throws Exception {
        try (var result = longRows(30_000)) {
            result.cancel();
            assertThatThrownBy(result::next).isInstanceOf(TerraneException.Unavailable.class);
        }
    }

    @Test
    void scanReadsNoFileOutside() throws Exception {
        var schema = new RandomRows(1).schema(MergeMode.LAST_ROW);
        var spec = new ScanRequest(List.of(1), TimeRange.ALL, List.of(), ScanRequest.NO_LIMIT);
        var at = new WalOffset(1);
        var file = new Manifest.DataFile("x", 1, 1, 0, 1, at, at, 1, false);
        var files = List.of(new SourceFile(Path.of("/etc/passwd"), file));
        try (var result =
                new RegionScanner(duck, allocator, learned).scan(spec, schema, files, List.of())) {
            assertThatThrownBy(result::next).isInstanceOf(TerraneException.Corrupt.class);
        }
    }

    /// DuckDB knows only the text of an error in a stream, and would blame the statement.
    @Test
    void damagedFileAmongMergedOnesFailsAStatement() throws Exception {
        var schema = new RandomRows(1).schema(MergeMode.LAST_ROW);
        var spec = new ScanRequest(List.of(1), TimeRange.ALL, List.of(), ScanRequest.NO_LIMIT);
        var at = new WalOffset(1);
        var path = Files.write(folder.resolve("damaged"), new byte[100]);
        var file = new SourceFile(path, new Manifest.DataFile("x", 100, 1, 0, 1, at, at, 1, false));
        var region = new RegionEngine.RegionSources(schema, List.of(file, file), List.of());
        var relations = List.of(new RegionEngine.Relation("t", spec, List.of(region)));
        var scans = new RegionScanner(duck, allocator, learned);
        for (boolean isReadOnce : List.of(true, false)) {
            try (var result =
                    scans.query(
                            "SELECT count(*) FROM t",
                            relations,
                            isReadOnce,
                            RegionEngine.Preparation.NONE)) {
                assertThatThrownBy(
                                () -> {
                                    assertThat(result.next()).as("the columns").isPresent();
                                    result.next();
                                })
                        .isInstanceOf(TerraneException.Corrupt.class);
            }
        }
    }

    @Test
    void failedFlushLeavesNothing() throws Exception {
        var file = Files.createFile(folder.resolve("file"));
        var schema = new RandomRows(1).schema(MergeMode.LAST_ROW);
        var memtable = new Memtable(schema);
        memtable.append(new WalOffset(1), packed(new RandomRows(1).batch(schema), schema));
        try (var writer = new ParquetFlushWriter()) {
            var target = file.resolve("below-a-file");
            assertThatThrownBy(() -> writer.write(memtable.snapshot(), schema, List.of(), target))
                    .isInstanceOf(TerraneException.Unavailable.class);
            assertThat(target).doesNotExist();
        }
    }

    private static PackedBatch packed(RowBatch batch, TableSchema schema) {
        return PackedBatch.read(RowBatchCodec.encode(batch, schema));
    }

    /// A scan of rows of 2 KiB each.
    private ScanResult longRows(int rows) {
        var time = ColumnType.TIMESTAMP_MILLISECOND;
        var schema =
                new TableSchema(
                        1,
                        List.of(
                                new Column(1, "ts", time, Column.Semantic.TIMESTAMP, false),
                                new Column(2, "v", ColumnType.STRING, Column.Semantic.FIELD, true)),
                        MergeMode.LAST_ROW);
        byte[][] text = {"x".repeat(2_048).getBytes(StandardCharsets.UTF_8)};
        long[] times = new long[rows];
        Arrays.setAll(times, i -> i);
        var columns =
                List.<ColumnValues>of(
                        new ColumnValues.Longs(1, time, Optional.empty(), times),
                        new ColumnValues.Bytes(
                                2, ColumnType.STRING, Optional.empty(), text, new int[rows]));
        var memtable = new Memtable(schema);
        memtable.append(new WalOffset(1), packed(new RowBatch(1, rows, columns), schema));
        var spec = new ScanRequest(List.of(2), TimeRange.ALL, List.of(), ScanRequest.NO_LIMIT);
        var snapshots = List.of(memtable.snapshot());
        return new RegionScanner(duck, allocator, learned).scan(spec, schema, List.of(), snapshots);
    }

    /// One region with its model: a list of files, a frozen memtable now and then, an open one.
    private final class Run {
        private final long seed;
        private final RandomRows random;
        private final RegionModel model = new RegionModel();
        private final List<SourceFile> files = new ArrayList<>();
        private final List<RowBatch> earlier = new ArrayList<>();
        private final List<Memtable> memtables = new ArrayList<>();
        private TableSchema schema;
        private long offset;
        private int written;
        private long latest = 10_000;

        Run(long seed, MergeMode mode) {
            this.seed = seed;
            this.random = new RandomRows(seed * MergeMode.values().length + mode.tag());
            this.schema = random.schema(mode);
            memtables.add(new Memtable(schema));
        }

        void step() throws IOException, InterruptedException {
            switch (random.below(13)) {
                case 8, 9 -> aggregate();
                case 10, 11 -> scan();
                default -> change();
            }
        }

        void change() throws InterruptedException {
            switch (random.below(9)) {
                case 0, 1, 2 -> append();
                case 3 -> appendOrDelete();
                case 4 -> flush();
                case 5 -> {
                    schema = random.altered(schema);
                    memtables.getLast().alter(schema);
                    model.alter(schema);
                }
                case 6 -> memtables.add(new Memtable(schema));
                case 7 -> appendInOrder();
                default -> compact();
            }
        }

        private void append() {
            boolean repeats = !earlier.isEmpty() && random.oneIn(2);
            var batch = repeats ? random.again(random.any(earlier), schema) : random.batch(schema);
            append(packed(batch, schema));
            model.append(batch);
            earlier.add(batch);
        }

        /// As most clients write: many small batches, each later than the one before.
        private void appendInOrder() {
            memtables.add(new Memtable(schema));
            long time = random.below(3_000) - 1_500L;
            for (int i = random.below(80); i > 0; i--) {
                var batch = random.ascending(schema, time);
                append(packed(batch, schema));
                model.append(batch);
                earlier.add(batch);
                time += 2L * batch.rowCount();
            }
        }

        /// Adds rows that are later than all others.
        void appendLater() {
            var batch = random.ascending(schema, latest);
            append(packed(batch, schema));
            model.append(batch);
            earlier.add(batch);
            latest += 2L * batch.rowCount();
        }

        private void appendOrDelete() {
            if (schema.mergeMode() == MergeMode.APPEND || earlier.isEmpty()) {
                append();
                return;
            }
            var batch = random.keys(random.any(earlier), schema);
            append(PackedBatch.read(RowBatchCodec.encodeDelete(batch, schema)));
            model.delete(batch, schema);
        }

        private void append(PackedBatch packed) {
            Memtable.check(packed, schema);
            memtables.getLast().append(new WalOffset(offset += 1 + random.below(3)), packed);
        }

        private void flush() throws InterruptedException {
            for (var memtable : memtables) {
                if (memtable.rowCount() > 0) {
                    var name = "%d-%s-%d.parquet".formatted(seed, schema.mergeMode(), ++written);
                    var path = folder.resolve(name);
                    var older = files.stream().map(source -> source.file().times()).toList();
                    flushWriter.write(memtable.snapshot(), schema, older, path).forEach(this::add);
                }
            }
            memtables.clear();
            memtables.add(new Memtable(schema));
        }

        private void add(FlushedFile file) {
            var name = file.path().getFileName().toString();
            files.add(new SourceFile(file.path(), file.named(name)));
        }

        /// Merges some files, if there are any that may be merged.
        private void compact() throws InterruptedException {
            var picker =
                    new CompactionPicker(
                            schema.timeIndex().type(), CompactionPicker.rowsMax(schema));
            var picked =
                    picker.pickAny(files.stream().map(SourceFile::file).toList()).stream()
                            .findFirst();
            if (picked.isPresent()) {
                var oldest = picked.get().getFirst().firstOffset();
                var merged =
                        merger.merge(
                                files.stream()
                                        .filter(source -> picked.get().contains(source.file()))
                                        .toList(),
                                files.stream()
                                        .filter(file -> file.file().lastOffset().isBelow(oldest))
                                        .map(source -> source.file().times())
                                        .toList(),
                                schema,
                                folder.resolve(
                                        "%d-%s-m%d"
                                                .formatted(seed, schema.mergeMode(), ++written)));
                files.removeIf(source -> picked.get().contains(source.file()));
                merged.file().ifPresent(this::add);
            }
        }

        private void scan() throws IOException, InterruptedException {
            var spec = random.scan(schema);
            var expected = model.answer(spec, schema);
            var what = "seed=%d schema=%s spec=%s".formatted(seed, schema, spec);
            var snapshots =
                    memtables.stream().flatMap(memtable -> memtable.snapshots().stream()).toList();
            var actual = new ArrayList<List<@Nullable Object>>();
            long count = 0;
            // As a datanode scans a region that is larger than its cache.
            long stepBytes = random.oneIn(2) ? Long.MAX_VALUE : 1;
            var entries = files.stream().map(SourceFile::file).toList();
            for (var step : ScanStep.divide(spec.times(), entries, stepBytes)) {
                var stepSpec =
                        new ScanRequest(
                                spec.columnIds(),
                                step.times(),
                                spec.predicates(),
                                spec.limit() == ScanRequest.NO_LIMIT
                                        ? spec.limit()
                                        : spec.limit() - count);
                count += scan(stepSpec, step, snapshots, actual);
            }
            assertThat(count).as(what).isEqualTo(Math.min(spec.limit(), expected.size()));
            if (spec.limit() == ScanRequest.NO_LIMIT && !spec.columnIds().isEmpty()) {
                assertThat(counted(actual)).as(what).isEqualTo(counted(expected));
            } else {
                assertThat(expected).as(what).containsAll(actual);
            }
        }

        private RowsBothWays bothWays(ScanRequest spec) {
            var what = "seed=%d spec=%s schema=%s".formatted(seed, spec, schema);
            var region =
                    new RegionEngine.RegionSources(
                            schema,
                            files,
                            memtables.stream()
                                    .flatMap(memtable -> memtable.snapshots().stream())
                                    .toList());
            var duckScanner = new RegionScanner(duck, allocator, learned);
            return new RowsBothWays(rowScanner, duckScanner, allocator, region, what);
        }

        /// Compares the last rows of all groups, always by the same tags.
        void lastRows() throws IOException, InterruptedException {
            var tags =
                    schema.tags().stream()
                            .filter(tag -> tag.type().physical() != ColumnType.Physical.DOUBLE)
                            .limit(1 + seed % 3)
                            .toList();
            if (!tags.isEmpty()) {
                var columns = seed % 2 == 0 ? schema.fields() : schema.columns();
                var ids = columns.stream().map(Column::id).toList();
                var spec = new ScanRequest(ids, TimeRange.ALL, List.of(), ScanRequest.NO_LIMIT);
                bothWays(spec).compareLast(spec, tags);
            }
        }

        private void rows() throws IOException, InterruptedException {
            var spec = random.scan(schema);
            var both = bothWays(spec);
            if (!spec.columnIds().isEmpty()) {
                both.compareAll(spec);
                both.compareText(spec, textScanner);
            }
            both.compareByTime(spec, random.oneIn(2));
            var tags =
                    schema.tags().stream()
                            .filter(tag -> tag.type().physical() != ColumnType.Physical.DOUBLE)
                            .filter(_ -> !random.oneIn(3))
                            .toList();
            if (!tags.isEmpty()) {
                both.compareLast(spec, tags);
            }
        }

        private long scan(
                ScanRequest spec,
                ScanStep step,
                List<MemtableSnapshot> snapshots,
                List<List<@Nullable Object>> rows)
                throws IOException, InterruptedException {
            long count = 0;
            var scanner = new RegionScanner(duck, allocator, learned);
            try (var copies = new ColumnCopies(random.oneIn(4), spec, schema)) {
                var sources = new ArrayList<SourceFile>();
                for (var file : step.files()) {
                    sources.add(copies.open(file));
                }
                try (var result = scanner.scan(spec, schema, sources, snapshots)) {
                    for (var part = result.next(); part.isPresent(); part = result.next()) {
                        count += part.get().rowCount();
                        if (!spec.columnIds().isEmpty()) {
                            rows.addAll(ScanRows.of(part.get(), allocator));
                            assertThat(ScanRows.names(part.get(), allocator))
                                    .isEqualTo(names(spec));
                        }
                    }
                }
            }
            return count;
        }

        /// Compares aggregates with those that the test computes of the model's rows.
        private void aggregate() throws IOException, InterruptedException {
            var texts =
                    schema.tags().stream()
                            .filter(tag -> tag.type().equals(ColumnType.STRING))
                            .map(Column::id)
                            .toList();
            var aggregates = new ArrayList<Aggregate>();
            for (var function : List.of(Function.COUNT, Function.MIN, Function.MAX)) {
                aggregates.add(new Aggregate(function, schema.timeIndex().id()));
            }
            for (var field : random.oneIn(4) ? List.<Column>of() : schema.fields()) {
                if (NUMBERS.contains(field.type())) {
                    for (var function : Function.values()) {
                        aggregates.add(new Aggregate(function, field.id()));
                    }
                }
            }
            var scan = random.scan(schema);
            var conditions = new ArrayList<Predicate>();
            for (int i = texts.isEmpty() ? 0 : random.below(3); i > 0; i--) {
                conditions.add(condition(random.any(texts)));
            }
            if (random.oneIn(3)) {
                conditions.addAll(scan.predicates());
            }
            long length = List.of(0L, 1L, 7L, 1_000L).get(random.below(4));
            var groups = random.oneIn(3) ? List.<Integer>of() : texts;
            int newest = length > 0 && random.oneIn(3) ? 1 + random.below(9) : 0;
            var request =
                    new AggregateRequest(
                            scan.times(), conditions, length, groups, aggregates, newest);
            var what = "seed=%d schema=%s request=%s".formatted(seed, schema, request);
            var snapshots =
                    memtables.stream().flatMap(memtable -> memtable.snapshots().stream()).toList();
            var needed = request.columns(schema);
            try (var copies = new ColumnCopies(random.oneIn(4), needed, schema)) {
                var sources = new ArrayList<SourceFile>();
                for (var file : files) {
                    sources.add(copies.open(file.file()));
                }
                var region = new RegionEngine.RegionSources(schema, sources, snapshots);
                var expected = AggregatedRows.expected(request, schema, model);
                for (int i = 0; i < 2; i++) { // the second one uses what the first has learned
                    var found = scanner.aggregate(request, region);
                    assertThat(AggregatedRows.of(found))
                            .as(what)
                            .isEqualTo(newest == 0 ? expected : newest(expected, found));
                    assertThat(AggregatedRows.of(found))
                            .hasSizeGreaterThanOrEqualTo(Math.min(newest, expected.size()));
                }
            } catch (TerraneException.Rejected e) {
                assertThat(e.code()).as(what).isEqualTo(ErrorCode.UNSUPPORTED);
            }
        }

        private Predicate condition(int tag) {
            var word = new Literal.Text(random.any(List.of("", "a", "ab", "ä", "none")));
            return switch (random.below(4)) {
                case 0 -> new Predicate.IsNull(tag, random.oneIn(2));
                case 1 ->
                        new Predicate.Compare(
                                tag, random.any(List.of(PartitionExpr.Operator.values())), word);
                default -> new Predicate.In(tag, List.of(word, new Literal.Text("zz")));
            };
        }

        /// The groups of the newest spans of time, as many spans as were found.
        private static Map<String, String> newest(
                Map<String, String> groups, List<AggregateGroups> found) {
            long first =
                    found.stream()
                            .flatMapToLong(part -> Arrays.stream(part.buckets()))
                            .min()
                            .orElse(Long.MAX_VALUE);
            var newest = new TreeMap<>(groups);
            newest.keySet().removeIf(group -> Long.parseLong(group.split(" ", 2)[0]) < first);
            return newest;
        }

        private List<String> names(ScanRequest spec) {
            return spec.columnIds().stream()
                    .map(id -> schema.column(id).orElseThrow().name())
                    .toList();
        }
    }

    /// Opens the files of a scan: whole, or from caches that have no room for all columns.
    private final class ColumnCopies implements AutoCloseable {
        private final boolean isNeeded;
        private final Set<Integer> columns;
        private final List<FileCache> caches = new ArrayList<>();
        private final List<FileCache.Handle> handles = new ArrayList<>();

        ColumnCopies(boolean isNeeded, ScanRequest spec, TableSchema schema) {
            this.isNeeded = isNeeded;
            this.columns = ScanStep.columns(spec, schema);
        }

        SourceFile open(Manifest.DataFile file) throws InterruptedException {
            if (!isNeeded) {
                return new SourceFile(folder.resolve(file.name()), file);
            }
            var store = new LocalObjectStore(folder, Randomness.system());
            var cacheFolder = folder.resolve("cache-" + caches.size());
            caches.add(new FileCache(store, cacheFolder, file.sizeBytes() - 1, 0));
            handles.add(caches.getLast().open(file.name(), file.sizeBytes(), columns));
            return new SourceFile(handles.getLast().path(), file);
        }

        @Override
        public void close() {
            handles.forEach(FileCache.Handle::close);
            caches.forEach(cache -> assertThat(cache.usage().usedBytes()).isZero());
            caches.forEach(FileCache::close);
        }
    }

    private static Map<List<@Nullable Object>, Long> counted(List<List<@Nullable Object>> rows) {
        return rows.stream().collect(Collectors.groupingBy(row -> row, Collectors.counting()));
    }
}
