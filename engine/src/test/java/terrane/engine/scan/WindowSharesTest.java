package terrane.engine.scan;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.WalOffset;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.RowExpr;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.scan.WindowBuckets;
import terrane.core.scan.Windows;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.engine.compute.PieceWorker;
import terrane.engine.memtable.Memtable;
import terrane.engine.region.ParquetFlushWriter;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.SourceFile;
import terrane.engine.series.FileCaches;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesSelector;
import terrane.engine.series.WantedSeries;
import terrane.engine.window.WindowStage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntPredicate;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Random windows give what a plain loop over each frame gives, however little a thread may hold.
class WindowSharesTest {
    private static final int ROUNDS = 70;
    private static final ColumnType TIME = ColumnType.TIMESTAMP_MILLISECOND;
    private static final TableSchema SCHEMA =
            new TableSchema(
                    1,
                    List.of(
                            new Column(1, "host", ColumnType.STRING, Column.Semantic.TAG, true),
                            new Column(2, "ts", TIME, Column.Semantic.TIMESTAMP, false),
                            new Column(3, "v", ColumnType.INT64, Column.Semantic.FIELD, true),
                            new Column(4, "text", ColumnType.STRING, Column.Semantic.FIELD, true)),
                    MergeMode.LAST_ROW);

    @TempDir Path folder;
    private final Random random = new Random(32);
    private final List<Row> written = new ArrayList<>();
    private final List<SourceFile> files = new ArrayList<>();
    private Memtable memtable = new Memtable(SCHEMA);

    /// No two have one time.
    private record Row(int host, long time, Optional<Long> value) {}

    @Test
    void stepsOfTimeChangeNoValue() throws Exception {
        for (long time = 0;
                written.size() < 900;
                time += 1 + random.nextInt(random.nextInt(50) == 0 ? 200 : 3)) {
            int host = written.size() > 600 ? random.nextInt(2) : random.nextInt(4);
            write(
                    new Row(
                            host,
                            time,
                            Optional.of(random.nextLong(-50, 50))
                                    .filter(_ -> random.nextInt(4) > 0)));
            if (written.size() % 350 == 0) {
                flush();
            }
        }
        var caches = new FileCaches();
        for (int round = 0; round < ROUNDS; round++) {
            var buckets = buckets();
            boolean maySort = buckets.filter(WindowBuckets::keepsOneRow).isEmpty();
            var functions =
                    Stream.generate(this::function)
                            .limit(1 + random.nextInt(2))
                            .map(each -> maySort ? each.with(sorting()) : each)
                            .toList();
            var windows =
                    new Windows(
                            random.nextBoolean() ? List.of(1) : List.of(),
                            List.of(),
                            functions,
                            false,
                            List.of(),
                            buckets);
            var expected =
                    written.stream()
                            .filter(row -> isKept(row, windows))
                            .map(row -> expected(row, windows))
                            .toList();
            for (long shareBytes : new long[] {1_500, 1 << 20}) {
                assertThat(computed(windows, shareBytes, caches))
                        .as("%s within %d bytes", windows, shareBytes)
                        .isEqualTo(expected);
            }
        }
    }

    private Windows.Function function() {
        var kinds =
                List.copyOf(
                        EnumSet.complementOf(
                                EnumSet.of(
                                        Windows.Kind.SPREAD,
                                        Windows.Kind.PERCENTILE,
                                        Windows.Kind.JOINT_SPREAD)));
        var kind = kinds.get(random.nextInt(kinds.size()));
        long first = random.nextInt(3) == 0 ? Long.MIN_VALUE : random.nextInt(-12, 4);
        long last = random.nextInt(12) == 0 ? Long.MAX_VALUE : random.nextInt(-4, 8);
        boolean isText = kind.picksRow() && random.nextBoolean();
        return new Windows.Function(
                kind,
                new RowExpr.Stored(isText ? 4 : 3),
                new Windows.Frame(random.nextBoolean(), first, last),
                isText ? ColumnType.STRING : ColumnType.INT64);
    }

    /// It may divide the rows by their host, and order them by the descending value.
    private Windows.Sorting sorting() {
        var byValue = new PieceRequest.SortKey(new RowExpr.Stored(3), true, false);
        return new Windows.Sorting(
                random.nextInt(5) == 0 ? List.of(new RowExpr.Stored(1)) : List.of(),
                random.nextInt(5) == 0 ? List.of(byValue) : List.of());
    }

    private Optional<WindowBuckets> buckets() {
        long length = 1L + random.nextInt(random.nextBoolean() ? 20 : 400);
        var spans = new PieceRequest.TimeSpans(length, random.nextLong(length), Long.MIN_VALUE);
        var kept = List.of(WindowBuckets.Kept.values()).get(random.nextInt(3));
        return Optional.of(new WindowBuckets(spans, kept)).filter(_ -> random.nextBoolean());
    }

    private List<Row> partition(Row row, Windows windows) {
        var spans =
                windows.buckets()
                        .map(each -> (PieceRequest.TimeSpans) each.spans())
                        .orElse(new PieceRequest.TimeSpans(Long.MAX_VALUE, 0, 0));
        long first = row.time() - Math.floorMod(row.time() - spans.phase(), spans.length());
        return written.stream()
                .filter(each -> windows.tagIds().isEmpty() || each.host() == row.host())
                .filter(each -> each.time() >= first && each.time() - first < spans.length())
                .toList();
    }

    private boolean isKept(Row row, Windows windows) {
        return switch (windows.buckets().map(WindowBuckets::kept).orElse(WindowBuckets.Kept.ALL)) {
            case ALL -> true;
            case FIRST -> partition(row, windows).getFirst().equals(row);
            case LAST -> partition(row, windows).getLast().equals(row);
        };
    }

    private String expected(Row row, Windows windows) {
        boolean isWhole = windows.dropsRows();
        var text = new StringBuilder().append(row.time());
        for (var function : windows.functions()) {
            var frame = function.frame();
            boolean isByValue = !function.sorting().order().isEmpty();
            ToLongFunction<Row> key = each -> isByValue ? -each.value().orElse(-99L) : each.time();
            var partition =
                    partition(row, windows).stream()
                            .filter(each ->
                                    function.sorting().keys().isEmpty()
                                            || each.host() == row.host())
                            .sorted(Comparator.comparingLong(key))
                            .toList();
            long[] keys =
                    partition.stream().filter(_ -> isByValue).mapToLong(key).distinct().toArray();
            ToLongFunction<Row> measure =
                    each ->
                            isByValue
                                    ? Arrays.binarySearch(keys, key.applyAsLong(each))
                                    : each.time();
            int place = partition.indexOf(row);
            IntPredicate isInFrame =
                    at -> {
                        long distance =
                                frame.isByTime()
                                        ? measure.applyAsLong(partition.get(at))
                                                - measure.applyAsLong(row)
                                        : at - place;
                        return isWhole || (distance >= frame.first() && distance <= frame.last());
                    };
            var values =
                    IntStream.range(0, partition.size())
                            .filter(isInFrame)
                            .mapToObj(at -> partition.get(at).value())
                            .toList();
            text.append(' ')
                    .append(value(function.kind(), values).map(Object::toString).orElse("null"));
        }
        return text.toString();
    }

    private static Optional<Long> value(Windows.Kind kind, List<Optional<Long>> frame) {
        var present = frame.stream().flatMap(Optional::stream);
        return switch (kind) {
            case FIRST -> frame.isEmpty() ? Optional.empty() : frame.getFirst();
            case LAST -> frame.isEmpty() ? Optional.empty() : frame.getLast();
            case FIRST_PRESENT -> present.findFirst();
            case LAST_PRESENT -> present.reduce((_, later) -> later);
            case COUNT -> Optional.of(present.count());
            case SUM -> present.reduce(Long::sum);
            case MIN -> present.reduce(Math::min);
            case MAX -> present.reduce(Math::max);
            case SPREAD -> throw new AssertionError("PushdownPropertyTest has it");
            case JOINT_SPREAD -> throw new AssertionError("SortedWindowPropertyTest has it");
            case PERCENTILE -> throw new AssertionError("DistributionPropertyTest has it");
        };
    }

    private List<String> computed(Windows windows, long shareBytes, FileCaches caches)
            throws IOException {
        var ids =
                IntStream.concat(
                                IntStream.of(2),
                                IntStream.range(0, windows.functions().size())
                                        .map(Windows::columnId))
                        .boxed()
                        .toList();
        var rows = new ScanRequest(ids, TimeRange.ALL, List.of(), ScanRequest.NO_LIMIT);
        var request =
                new PieceRequest(rows, List.of(), new PieceRequest.Shape.Filtered())
                        .withWindows(windows);
        var region = new RegionEngine.RegionSources(SCHEMA, files, List.of(memtable.snapshot()));
        var stored = SeriesRequest.of(request.columns(), SCHEMA);
        var shares =
                new WindowShares(
                        request,
                        region,
                        stored,
                        new WantedSeries(SeriesSelector.of(stored, caches)),
                        caches,
                        shareBytes);
        var lines = new ArrayList<String>();
        var read = WindowStage.extend(stored, windows);
        var worker =
                new PieceWorker(
                        request,
                        read,
                        RowScanner.columns(rows, read.schema()),
                        found -> {
                            addLines(found, lines);
                            return 0;
                        });
        for (var share : shares.divide()) {
            assertThat(shares.read(share, worker)).isEmpty();
        }
        addLines(worker.result(), lines);
        lines.sort(
                Comparator.comparingLong(
                        line -> Long.parseLong(line.substring(0, line.indexOf(' ')))));
        return lines;
    }

    private static void addLines(PieceWorker.Found found, List<String> lines) {
        for (int row = 0; row < found.rowCount(); row++) {
            int at = row;
            lines.add(
                    String.join(
                            " ",
                            found.columns().stream().map(column -> text(column, at)).toList()));
        }
    }

    private static String text(ColumnValues column, int row) {
        if (column.isNull(row)) {
            return "null";
        }
        return column instanceof ColumnValues.Bytes texts
                ? new String(texts.dictionary()[texts.codes()[row]], StandardCharsets.UTF_8)
                : Long.toString(((ColumnValues.Longs) column).values()[row]);
    }

    private void write(Row row) {
        long value = row.value().orElse(0L);
        Optional<long[]> validity =
                row.value().isPresent() ? Optional.empty() : Optional.of(new long[1]);
        byte[][] host = {("host_" + row.host()).getBytes(StandardCharsets.UTF_8)};
        byte[][] text = {Long.toString(value).getBytes(StandardCharsets.UTF_8)};
        var columns =
                List.<ColumnValues>of(
                        new ColumnValues.Bytes(
                                1, ColumnType.STRING, Optional.empty(), host, new int[1]),
                        new ColumnValues.Longs(2, TIME, Optional.empty(), new long[] {row.time()}),
                        new ColumnValues.Longs(3, ColumnType.INT64, validity, new long[] {value}),
                        new ColumnValues.Bytes(4, ColumnType.STRING, validity, text, new int[1]));
        written.add(row);
        memtable.append(
                new WalOffset(written.size()),
                PackedBatch.read(RowBatchCodec.encode(new RowBatch(1, 1, columns), SCHEMA)));
    }

    private void flush() throws InterruptedException {
        try (var writer = new ParquetFlushWriter()) {
            var target = folder.resolve("flush-" + written.size());
            for (var file : writer.write(memtable.snapshot(), SCHEMA, List.of(), target)) {
                files.add(new SourceFile(file.path(), file.named(file.path().toString())));
            }
        }
        memtable = new Memtable(SCHEMA);
    }
}
