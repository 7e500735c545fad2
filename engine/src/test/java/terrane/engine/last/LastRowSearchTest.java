package terrane.engine.last;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import terrane.core.WalOffset;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.RowBatchBuilder;
import terrane.core.rows.RowBatchCodec;
import terrane.core.scan.LastRowPiece;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowExpr;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.engine.compaction.Compactor;
import terrane.engine.manifest.Manifest;
import terrane.engine.memtable.Memtable;
import terrane.engine.region.ParquetFlushWriter;
import terrane.engine.series.FileCaches;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesRun;
import terrane.engine.series.SeriesSlice;
import terrane.engine.series.SeriesSlice.LocalFile;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/// Queries with any bounds share one cache, and do not come in the order of their snapshots.
class LastRowSearchTest {
    private static final ColumnType TIME = ColumnType.TIMESTAMP_MILLISECOND;
    private static final int DEVICES = 12;

    /// Stands for null.
    private static final long NONE = -1;

    @TempDir Path folder;

    private final Random random = new Random(Long.getLong("terrane.seed", 125));
    private FileCaches caches = new FileCaches();
    private final List<LocalFile> files = new ArrayList<>();
    private final List<Memtable> memtables = new ArrayList<>();
    private final Map<Key, Long> written = new HashMap<>();
    private TableSchema schema = schema(MergeMode.LAST_ROW);
    private int step;
    private int sureCount;

    private record Key(long device, long time) {}

    private record Snapshot(SeriesSlice sources, Map<Key, Long> rows) {}

    @ParameterizedTest
    @EnumSource(names = {"LAST_ROW", "LAST_NON_NULL"})
    void eachQueryGetsTheLastRowsOfItsSnapshot(MergeMode mode) throws Exception {
        schema = schema(mode);
        memtables.add(new Memtable(schema));
        var history = new ArrayList<Snapshot>();
        for (step = 1; step <= 1_500; step++) {
            switch (random.nextInt(16)) {
                case 0 -> flush();
                case 1 -> merge();
                default -> write();
            }
            history.add(
                    new Snapshot(
                            new SeriesSlice(
                                    TimeRange.ALL,
                                    files,
                                    memtables.stream()
                                            .flatMap(each -> each.snapshots().stream())
                                            .toList(),
                                    true),
                            Map.copyOf(written)));
            int age = random.nextInt(5) == 0 ? random.nextInt(Math.min(30, step)) : 0;
            check(
                    history.get(step - 1 - age),
                    new TimeRange(
                            random.nextBoolean() ? Long.MIN_VALUE : time() - 2,
                            random.nextBoolean() ? Long.MAX_VALUE : time()));
        }
        assertThat(sureCount).as("most rows need no other scan").isGreaterThan(step * DEVICES / 2);
    }

    @Test
    void aFullTableForgetsEndedDevicesAndElseGivesUp() throws Exception {
        caches = new FileCaches(200_000);
        for (step = 1; step <= 12; step++) {
            check(fileOfNewDevices(1_000), TimeRange.ALL);
            assertThat(caches.lastRows().sizeBytes()).isBetween(20_000L, 200_000L);
        }
        assertThat(find(fileOfNewDevices(20_000), TimeRange.ALL)).isEmpty();
        assertThat(caches.lastRows().sizeBytes()).isLessThan(20_000);
        step++;
        check(fileOfNewDevices(1_000), TimeRange.ALL);
        assertThat(sureCount).isEqualTo(13_000);
    }

    @Test
    void devicesOfExpiredFilesDoNotMakeItRefuse() throws Exception {
        step = 1;
        var many = fileOfNewDevices(5_000);
        assertThatThrownBy(() -> find(many, TimeRange.ALL, LastRowPiece.FEW))
                .hasMessageContaining(LastRowPiece.MANY);
        step++;
        assertThat(find(fileOfNewDevices(100), TimeRange.ALL, LastRowPiece.FEW)).isPresent();
    }

    /// As if all earlier files had expired.
    private Snapshot fileOfNewDevices(int count) throws InterruptedException {
        files.clear();
        written.clear();
        var rows = new RowBatchBuilder(1);
        for (long i = 0; i < count; i++) {
            var key = new Key(100_000L * step + i, step);
            rows.addRow();
            rows.column(1, ColumnType.INT64).put(key.device());
            rows.column(2, TIME).put(key.time());
            rows.column(3, ColumnType.INT64).put(i);
            written.put(key, i);
        }
        var memtable = new Memtable(schema);
        memtable.append(
                new WalOffset(step), PackedBatch.read(RowBatchCodec.encode(rows.build(), schema)));
        flush(memtable);
        return new Snapshot(new SeriesSlice(TimeRange.ALL, files, List.of(), true), written);
    }

    private static TableSchema schema(MergeMode mode) {
        return new TableSchema(
                1,
                List.of(
                        new Column(1, "device", ColumnType.INT64, Column.Semantic.TAG, true),
                        new Column(2, "ts", TIME, Column.Semantic.TIMESTAMP, false),
                        new Column(3, "v", ColumnType.INT64, Column.Semantic.FIELD, true)),
                mode);
    }

    private long time() {
        return step / 25L + random.nextInt(4);
    }

    private void write() {
        boolean isDelete = random.nextInt(8) == 0;
        var rows = new RowBatchBuilder(1);
        for (int i = random.nextInt(3); i >= 0; i--) {
            var key = new Key(random.nextInt(DEVICES), time());
            rows.addRow();
            rows.column(1, ColumnType.INT64).put(key.device());
            rows.column(2, TIME).put(key.time());
            if (isDelete) {
                written.remove(key);
            } else if (random.nextInt(4) == 0) {
                written.merge(
                        key,
                        NONE,
                        (old, _) -> schema.mergeMode() == MergeMode.LAST_ROW ? NONE : old);
            } else {
                rows.column(3, ColumnType.INT64).put(3L * step + i);
                written.put(key, 3L * step + i);
            }
        }
        memtables
                .getLast()
                .append(
                        new WalOffset(step),
                        PackedBatch.read(
                                isDelete
                                        ? RowBatchCodec.encodeDelete(rows.build(), schema)
                                        : RowBatchCodec.encode(rows.build(), schema)));
    }

    /// Takes the memtable aside, and writes it the next time.
    private void flush() throws InterruptedException {
        if (memtables.size() == 1) {
            write();
            memtables.add(new Memtable(schema));
            return;
        }
        flush(memtables.removeFirst());
    }

    private void flush(Memtable memtable) throws InterruptedException {
        try (var writer = new ParquetFlushWriter()) {
            for (var file :
                    writer.write(
                            memtable.snapshot(),
                            schema,
                            List.of(TimeRange.ALL),
                            folder.resolve("flush-" + step))) {
                files.add(new LocalFile(file.path(), file.named(file.path().toString())));
            }
        }
    }

    private void merge() throws IOException {
        if (files.size() < 4) {
            return;
        }
        int first = random.nextInt(files.size() - 1);
        var pair = files.subList(first, first + 2);
        var from = pair.getFirst().file().firstOffset();
        var to = pair.getLast().file().lastOffset();
        var path = folder.resolve("merge-" + step);
        var merged =
                Compactor.merge(
                        pair.stream().map(LocalFile::path).toList(),
                        files.stream().limit(first).map(each -> each.file().times()).toList(),
                        schema,
                        to,
                        path);
        pair.clear();
        pair.add(
                new LocalFile(
                        path,
                        new Manifest.DataFile(
                                path.toString(),
                                merged.sizeBytes(),
                                merged.rowCount(),
                                merged.times().from(),
                                merged.times().to(),
                                from,
                                to,
                                1,
                                merged.hasState())));
    }

    private Optional<LastRowSearch.Found> find(Snapshot snapshot, TimeRange times)
            throws Exception {
        return find(snapshot, times, ScanRequest.NO_LIMIT);
    }

    private Optional<LastRowSearch.Found> find(Snapshot snapshot, TimeRange times, long limit)
            throws Exception {
        var rows = new ScanRequest(List.of(1, 2, 3), times, List.of(), limit);
        var newest =
                new PieceRequest.Shape.Top(
                        List.of(new PieceRequest.SortKey(new RowExpr.Stored(2), true, true)), 1);
        var request =
                new PieceRequest(
                        rows, List.of(), new PieceRequest.Shape.TopOfGroups(List.of(1), newest));
        return new LastRowSearch(
                        request,
                        LastRowPiece.of(request, schema).orElseThrow(),
                        "region",
                        SeriesRequest.of(rows, schema),
                        snapshot.sources().part(times),
                        caches)
                .find();
    }

    private void check(Snapshot snapshot, TimeRange times) throws Exception {
        var found = find(snapshot, times).orElseThrow();
        var others = found.others().map(each -> ((Predicate.In) each).values()).orElse(List.of());
        var expected = new HashMap<Long, List<Long>>();
        snapshot.rows()
                .forEach((key, value) -> {
                    if (times.contains(key.time())
                            && !others.contains(new Literal.Whole(key.device()))) {
                        expected.merge(
                                key.device(),
                                List.of(key.device(), key.time(), value),
                                (a, b) -> a.get(1) > b.get(1) ? a : b);
                    }
                });
        var actual = new ArrayList<List<Long>>();
        for (var some : found.rows()) {
            some.forEachRun(run -> read(run, found.runs(), actual));
        }
        assertThat(actual)
                .as("step %d, %s", step, times)
                .containsExactlyInAnyOrderElementsOf(expected.values());
        sureCount += actual.size();
    }

    private void read(SeriesRun run, SeriesRequest runs, List<List<Long>> into) throws IOException {
        for (int row = 0; row < run.to(); row++) {
            into.add(new ArrayList<>());
            for (var column : schema.columns()) {
                var values = (ColumnValues.Longs) run.values(runs.place(column.id()));
                into.getLast().add(values.isNull(row) ? NONE : values.values()[row]);
            }
        }
    }
}
