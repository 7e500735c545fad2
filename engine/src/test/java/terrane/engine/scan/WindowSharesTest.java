package terrane.engine.scan;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.WalOffset;
import terrane.core.memory.WorkerMemory;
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
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.IntStream;

/// Random windows give what a plain loop over each frame gives, however little a thread may hold.
class WindowSharesTest {
    private static final int ROUNDS =
            Integer.getInteger("terrane.rounds", Boolean.getBoolean("terrane.soak") ? 20 : 1) * 60;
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
            var functions = new ArrayList<Windows.Function>();
            for (int count = 1 + random.nextInt(4); functions.size() < count; ) {
                functions.add(maySort ? nested(functions) : function(3));
            }
            var windows =
                    new Windows(
                            random.nextBoolean() ? List.of(1) : List.of(),
                            List.of(),
                            functions,
                            false,
                            List.of(),
                            buckets);
            var expected = expected(windows);
            for (long shareBytes : new long[] {1_500, 1 << 20}) {
                assertThat(computed(windows, shareBytes, caches))
                        .as("%s within %d bytes", windows, shareBytes)
                        .isEqualTo(expected);
            }
        }
    }

    @Test
    void stepsOfTimeKeepSpreadsWithoutBeginning() throws Exception {
        for (int time = 0; time < 600; time++) {
            write(
                    new Row(
                            0,
                            time,
                            Optional.of(random.nextLong(50))
                                    .filter(_ -> written.size() > 99 && random.nextInt(4) > 0)));
        }
        var value = RowExpr.Operation.TO_REAL.of(new RowExpr.Stored(3));
        var time = RowExpr.Operation.TO_REAL.of(new RowExpr.Stored(2));
        var frame = new Windows.Frame(false, Long.MIN_VALUE, -2);
        var functions =
                List.of(
                        new Windows.Function(Windows.Kind.SPREAD, value, frame, ColumnType.FLOAT64),
                        Windows.Function.ofPairs(value, time, frame));
        var windows = new Windows(List.of(1), List.of(), functions, false);

        assertThat(computed(windows, 1_500, new FileCaches()))
                .isEqualTo(computed(windows, 1 << 20, new FileCaches()))
                .contains("50 null null")
                .doesNotContain("599 null null");
    }

    /// It may read one of the others.
    private Windows.Function nested(List<Windows.Function> others) {
        int input = random.nextInt(others.size() + 1);
        boolean reads = input < others.size() && others.get(input).type() == ColumnType.INT64;
        return function(reads ? Windows.columnId(input) : 3).with(sorting());
    }

    /// @param operand a column of integers
    private Windows.Function function(int operand) {
        var kinds =
                List.copyOf(
                        EnumSet.complementOf(
                                EnumSet.of(
                                        Windows.Kind.SPREAD,
                                        Windows.Kind.PERCENTILE,
                                        Windows.Kind.JOINT_SPREAD)));
        var kind = kinds.get(random.nextInt(kinds.size()));
        long first = random.nextInt(3) == 0 ? Long.MIN_VALUE : random.nextInt(-12, 4);
        long last =
                random.nextInt(kind == Windows.Kind.FIRST_PRESENT ? 2 : 24) == 0
                        ? Long.MAX_VALUE
                        : random.nextInt(-4, 8);
        boolean isText = kind.picksRow() && operand == 3 && random.nextBoolean();
        return new Windows.Function(
                kind,
                new RowExpr.Stored(isText ? 4 : operand),
                new Windows.Frame(random.nextBoolean(), first, last),
                isText ? ColumnType.STRING : ColumnType.INT64);
    }

    /// It may divide the rows by their host, and order them by the descending value.
    private Windows.Sorting sorting() {
        var byValue = new PieceRequest.SortKey(new RowExpr.Stored(3), true, false);
        return new Windows.Sorting(
                random.nextInt(10) == 0 ? List.of(new RowExpr.Stored(1)) : List.of(),
                random.nextInt(10) == 0 ? List.of(byValue) : List.of());
    }

    private Optional<WindowBuckets> buckets() {
        long length = 1L + random.nextInt(random.nextBoolean() ? 20 : 400);
        var spans = new PieceRequest.TimeSpans(length, random.nextLong(length), Long.MIN_VALUE);
        var kept = List.of(WindowBuckets.Kept.values()).get(random.nextInt(3));
        return Optional.of(new WindowBuckets(spans, kept)).filter(_ -> random.nextInt(3) == 0);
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

    private List<String> expected(Windows windows) {
        var columns = new HashMap<Integer, Map<Row, Optional<Long>>>();
        var lines = new LinkedHashMap<Row, String>();
        written.stream()
                .filter(row -> isKept(row, windows))
                .forEach(row -> lines.put(row, "" + row.time()));
        for (int i = 0; i < windows.functions().size(); i++) {
            var function = windows.functions().get(i);
            var input = columns.get(((RowExpr.Stored) function.operand()).columnId());
            var results = new HashMap<Row, Optional<Long>>();
            for (var row : lines.keySet()) {
                if (!results.containsKey(row)) {
                    addResults(
                            partition(row, windows, function.sorting()),
                            function,
                            windows.dropsRows(),
                            each -> input == null ? each.value() : input.get(each),
                            results);
                }
            }
            columns.put(Windows.columnId(i), results);
            lines.replaceAll((row, line) ->
                    line
                            + " "
                            + Objects.requireNonNull(results.get(row))
                                    .map(Object::toString)
                                    .orElse("null"));
        }
        return List.copyOf(lines.values());
    }

    private List<Row> partition(Row row, Windows windows, Windows.Sorting sorting) {
        return partition(row, windows).stream()
                .filter(each -> sorting.keys().isEmpty() || each.host() == row.host())
                .sorted(Comparator.comparingLong(each -> sortKey(each, sorting)))
                .toList();
    }

    private static long sortKey(Row row, Windows.Sorting sorting) {
        return sorting.order().isEmpty() ? row.time() : -row.value().orElse(-99L);
    }

    private static void addResults(
            List<Row> partition,
            Windows.Function function,
            boolean isWhole,
            Function<Row, Optional<Long>> operand,
            Map<Row, Optional<Long>> results) {
        var frame = function.frame();
        long[] keys =
                partition.stream().mapToLong(row -> sortKey(row, function.sorting())).toArray();
        long[] peers = Arrays.stream(keys).distinct().toArray();
        long[] measures = new long[keys.length];
        boolean isByValue = !function.sorting().order().isEmpty();
        Arrays.setAll(
                measures,
                at ->
                        !frame.isByTime()
                                ? at
                                : isByValue ? Arrays.binarySearch(peers, keys[at]) : keys[at]);
        var operands = partition.stream().map(operand).toList();
        for (int place = 0; place < keys.length; place++) {
            long own = measures[place];
            var values =
                    IntStream.range(0, keys.length)
                            .filter(at ->
                                    isWhole
                                            || (measures[at] - own >= frame.first()
                                                    && measures[at] - own <= frame.last()))
                            .mapToObj(operands::get)
                            .toList();
            results.put(partition.get(place), value(function.kind(), values));
        }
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
                        new PieceWorker.Host(
                                found -> {
                                    addLines(found, lines);
                                    return 0;
                                },
                                new WorkerMemory().newClaim()));
        for (int i = 0; i < shares.count(); i++) {
            assertThat(shares.readNext(worker)).isEmpty();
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
        if (column instanceof ColumnValues.Doubles reals) {
            return Long.toString(Math.round(Math.PI + reals.values()[row]));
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
