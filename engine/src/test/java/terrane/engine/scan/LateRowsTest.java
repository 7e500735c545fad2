package terrane.engine.scan;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import terrane.core.WalOffset;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.scan.AggregateRequest;
import terrane.core.scan.AggregateRequest.Aggregate;
import terrane.core.scan.AggregateRequest.Function;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.Predicate;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.engine.memtable.Memtable;
import terrane.engine.merge.RowRanges;
import terrane.engine.region.ParquetFlushWriter;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.RegionModel;
import terrane.engine.region.SourceFile;
import terrane.engine.series.FileCaches;
import terrane.engine.series.RowsByTime;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesSelector;
import terrane.engine.series.SeriesSlice;
import terrane.engine.series.WantedSeries;
import terrane.engine.version.HiddenRows;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Asks after each write while rows come late, twice and with deletes, so that each query builds on
/// what those before have learned of the same memtable.
class LateRowsTest {
    private static final int SEEDS = Boolean.getBoolean("terrane.soak") ? 300 : 6;
    private static final int HOST = 1;
    private static final int TIME = 2;
    private static final int NUMBER = 3;
    private static final int TEXT = 4;
    private static final ColumnType MILLIS = ColumnType.TIMESTAMP_MILLISECOND;

    @TempDir Path folder;

    private final FileCaches caches = new FileCaches();
    private final RootAllocator allocator = new RootAllocator();
    private final AggregateScanner scanner = new AggregateScanner(caches);
    private final ParquetFlushWriter writer = new ParquetFlushWriter();
    private long offset;

    private record Key(int host, long time) {}

    @AfterEach
    void close() {
        writer.close();
        scanner.close();
        allocator.close();
    }

    @ParameterizedTest
    @EnumSource(MergeMode.class)
    void queriesAgreeWithTheModelAfterEachWrite(MergeMode mode) throws Exception {
        for (int seed = 0; seed < SEEDS; seed++) {
            var random = new SplittableRandom(seed);
            var region = new Region(mode, seed);
            int hosts = List.of(1, 3, 20).get(seed % 3);
            int lateOneIn = List.of(2, 5, 12, 40).get(seed % 4);
            for (int now = 0; now < 300; now += 1 + random.nextInt(6)) {
                boolean isLate = random.nextInt(lateOneIn) == 0;
                var keys =
                        keys(
                                random,
                                hosts,
                                isLate ? now - random.nextInt(1 << random.nextInt(8)) : now,
                                isLate);
                if (isLate && mode != MergeMode.APPEND && random.nextInt(6) == 0) {
                    region.delete(keys);
                } else {
                    region.write(keys, random.nextInt(8) == 0 ? random.nextLong() : -1L);
                }
                if (random.nextInt(60) == 0) {
                    region.flush();
                }
                long from = random.nextLong(now + 1);
                region.check(
                        random.nextBoolean() ? TimeRange.ALL : new TimeRange(from, from + 30),
                        random.nextInt(4) == 0);
            }
        }
    }

    private static List<Key> keys(SplittableRandom random, int hosts, long time, boolean isLate) {
        var keys =
                Stream.generate(() ->
                                new Key(
                                        random.nextInt(hosts),
                                        time - (isLate ? random.nextInt(8) : 0)))
                        .limit(1 + random.nextLong(2L * hosts + 3));
        return isLate && random.nextBoolean() ? keys.toList() : keys.distinct().toList();
    }

    /// The series has its number from the first part of the memtable, and no row in the last one
    /// when that is first compared with the others.
    @Test
    void repeatedRowCountsOnceAfterAnEarlierQuery() throws Exception {
        var region = new Region(MergeMode.LAST_ROW, 0);
        region.write(List.of(new Key(0, 5), new Key(1, 10)), -1L);
        region.write(List.of(new Key(0, 1)), -1L);
        region.write(List.of(new Key(0, 10)), -1L);
        region.check(TimeRange.ALL, false);

        region.write(List.of(new Key(1, 10)), -1L);

        region.check(TimeRange.ALL, false);
    }

    @ParameterizedTest
    @EnumSource(MergeMode.class)
    void longSeriesIsMergedAcrossItsPages(MergeMode mode) throws Exception {
        var region = new Region(mode, 0);
        for (int step : List.of(2, 3, 1_001)) {
            region.flush();
            var times = LongStream.iterate(0, time -> time < 70_000, time -> time + step);
            region.write(times.mapToObj(time -> new Key(0, time)).toList(), ~(long) step);
        }
        region.check(TimeRange.ALL, false);
        region.check(new TimeRange(999, 60_000), false);
    }

    @Test
    void repeatedRowsNeedNoMergeUnlessOlderValuesShowThrough() throws Exception {
        var region = new Region(MergeMode.LAST_NON_NULL, 0);
        region.write(LongStream.range(0, 9).mapToObj(time -> new Key(0, time)).toList(), -1L);
        region.flush();
        region.write(List.of(new Key(0, 4)), -1L);
        region.delete(List.of(new Key(0, 3)));

        assertThat(region.hiddenInFile())
                .hasValueSatisfying(rows ->
                        assertThat(List.of(rows.count(), rows.from(0), rows.to(0)))
                                .containsExactly(1, 3, 5));

        region.write(List.of(new Key(0, 7)), 0);

        assertThat(region.hiddenInFile()).isEmpty();
    }

    /// The file ends long before the slice, so it says nothing about the newest times.
    @Test
    void searchBackInTimeTakesEverLongerSteps() throws Exception {
        var region = new Region(MergeMode.LAST_ROW, 0);
        region.write(LongStream.range(0, 50_000).mapToObj(time -> new Key(0, time)).toList(), -1L);
        region.flush();
        region.write(List.of(new Key(0, 1), new Key(0, 100_000)), -1L);
        var none = List.<Predicate>of(new Predicate.IsNull(NUMBER, false));
        var times = new TimeRange(0, 100_000);
        var request =
                SeriesRequest.of(new ScanRequest(List.of(NUMBER), times, none, 10), region.schema);
        var search =
                new RowsByTime(
                        request, request.columns(), List.of(region.slice(times)), true, 10, caches);

        for (int step = 0; step < 8 && !search.isAtEnd(); step++) {
            assertThat(search.next().rowCount()).isZero();
        }

        assertThat(search.isAtEnd()).isTrue();
    }

    private final class Region {
        private final RegionModel model = new RegionModel();
        private final List<SourceFile> files = new ArrayList<>();
        private final TableSchema schema;
        private final int seed;
        private Memtable memtable;

        Region(MergeMode mode, int seed) {
            var columns =
                    List.of(
                            new Column(HOST, "host", ColumnType.STRING, Column.Semantic.TAG, true),
                            new Column(TIME, "ts", MILLIS, Column.Semantic.TIMESTAMP, false),
                            new Column(NUMBER, "n", ColumnType.INT64, Column.Semantic.FIELD, true),
                            new Column(TEXT, "s", ColumnType.STRING, Column.Semantic.FIELD, true));
            this.schema = new TableSchema(1, columns, mode);
            this.seed = seed;
            this.memtable = new Memtable(schema);
        }

        private static ColumnValues texts(int id, Optional<long[]> validity, Stream<String> texts) {
            byte[][] all =
                    texts.map(text -> text.getBytes(StandardCharsets.UTF_8)).toArray(byte[][]::new);
            return new ColumnValues.Bytes(
                    id, ColumnType.STRING, validity, all, IntStream.range(0, all.length).toArray());
        }

        private static List<ColumnValues> columns(List<Key> keys) {
            long[] times = keys.stream().mapToLong(Key::time).toArray();
            return List.of(
                    texts(HOST, Optional.empty(), keys.stream().map(key -> "h" + key.host())),
                    new ColumnValues.Longs(TIME, MILLIS, Optional.empty(), times));
        }

        /// @param present a bit for each row that has a number; reversed for the texts
        void write(List<Key> keys, long present) {
            long[] numbers =
                    LongStream.range(0, keys.size()).map(row -> 100 * offset + row).toArray();
            var columns = new ArrayList<>(columns(keys));
            columns.add(
                    new ColumnValues.Longs(
                            NUMBER, ColumnType.INT64, validity(keys, present), numbers));
            var padding = "-".repeat(seed % 2 * 40);
            columns.add(
                    texts(
                            TEXT,
                            validity(keys, Long.reverse(present)),
                            Arrays.stream(numbers).mapToObj(number -> number + padding)));
            var batch = new RowBatch(1, keys.size(), columns);
            model.append(batch);
            append(RowBatchCodec.encode(batch, schema));
        }

        private static Optional<long[]> validity(List<Key> keys, long word) {
            return Optional.of(
                    LongStream.generate(() -> word).limit(Math.ceilDiv(keys.size(), 64)).toArray());
        }

        void delete(List<Key> keys) {
            var batch = new RowBatch(1, keys.size(), columns(keys));
            model.delete(batch, schema);
            append(RowBatchCodec.encodeDelete(batch, schema));
        }

        private void append(byte[] record) {
            memtable.append(new WalOffset(++offset), PackedBatch.read(record));
        }

        void flush() throws InterruptedException {
            if (memtable.rowCount() > 0) {
                var older = files.stream().map(source -> source.file().times()).toList();
                for (var file :
                        writer.write(
                                memtable.snapshot(), schema, older, folder.resolve("f" + offset))) {
                    files.add(new SourceFile(file.path(), file.named(file.path().toString())));
                }
            }
            memtable = new Memtable(schema);
        }

        Optional<RowRanges> hiddenInFile() throws IOException {
            var request =
                    SeriesRequest.of(
                            new ScanRequest(
                                    List.of(NUMBER),
                                    TimeRange.ALL,
                                    List.of(),
                                    ScanRequest.NO_LIMIT),
                            schema);
            var hidden =
                    new HiddenRows(
                            request,
                            new WantedSeries(SeriesSelector.of(request, caches)),
                            caches,
                            () -> false);
            return hidden.find(slice(TimeRange.ALL))
                    ? Optional.of(hidden.ofFile(files.getFirst().file().name()))
                    : Optional.empty();
        }

        SeriesSlice slice(TimeRange times) {
            var local =
                    files.stream().map(each -> new SeriesSlice.LocalFile(each.path(), each.file()));
            return new SeriesSlice(times, local.toList(), memtable.snapshots(), true);
        }

        void check(TimeRange times, boolean isOneHost) throws IOException, InterruptedException {
            var region = new RegionEngine.RegionSources(schema, files, memtable.snapshots());
            List<Predicate> conditions =
                    isOneHost
                            ? List.of(new Predicate.In(HOST, List.of(new Literal.Text("h0"))))
                            : List.of();
            var first = new Aggregate(Function.MIN, TIME);
            var bounds = List.of(first, new Aggregate(Function.MAX, TIME));
            var ofNumbers =
                    Stream.of(Function.values()).map(each -> new Aggregate(each, NUMBER)).toList();
            for (var aggregates :
                    List.of(
                            bounds,
                            List.of(first, new Aggregate(Function.COUNT, TIME)),
                            List.of(new Aggregate(Function.SUM, NUMBER)),
                            ofNumbers)) {
                boolean hasGroups = aggregates.equals(ofNumbers);
                var request =
                        new AggregateRequest(
                                times,
                                conditions,
                                hasGroups ? 50 : 0,
                                hasGroups ? List.of(HOST) : List.of(),
                                aggregates,
                                0);
                // Where only the first and the last time are asked for, versions count as rows.
                var ignored = aggregates.equals(bounds) ? "[1-9][0-9]*:" : "^$";
                assertThat(
                                AggregatedRows.of(scanner.aggregate(request, region))
                                        .toString()
                                        .replaceAll(ignored, ""))
                        .as("seed=%d offset=%d %s", seed, offset, request)
                        .isEqualTo(
                                AggregatedRows.expected(request, schema, model)
                                        .toString()
                                        .replaceAll(ignored, ""));
            }
            checkPiece(
                    new ScanRequest(
                            List.of(HOST, TIME, TEXT), times, conditions, ScanRequest.NO_LIMIT),
                    region);
        }

        private void checkPiece(ScanRequest rows, RegionEngine.RegionSources region)
                throws IOException, InterruptedException {
            var found = new ArrayList<String>();
            var piece =
                    scanner.piece(
                            new PieceRequest(rows, List.of(), new PieceRequest.Shape.Filtered()),
                            region,
                            allocator);
            for (var parts = piece.next(); !parts.isEmpty(); parts = piece.next()) {
                for (var part : parts) {
                    ScanRows.of(part, allocator).forEach(row -> found.add(row.toString()));
                }
            }
            assertThat(found.stream().sorted().toList())
                    .as("seed=%d offset=%d %s", seed, offset, rows)
                    .isEqualTo(
                            model.answer(rows, schema).stream()
                                    .map(List::toString)
                                    .sorted()
                                    .toList());
        }
    }
}
