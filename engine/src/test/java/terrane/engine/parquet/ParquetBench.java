package terrane.engine.parquet;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.core.tags.ValueList;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/// Measures writing and reading a file of the TSBS cpu-only shape: 10 tags, time, 10 fields that
/// wander between 0 and 100. Run by hand: `main [series] [rows per series]`.
final class ParquetBench {
    private static final int TAGS = 10;
    private static final int FIELDS = 10;
    private static final int TIME_ID = TAGS + 1;
    private static final int[] TAG_VALUES = {Integer.MAX_VALUE, 9, 27, 100, 3, 2, 4, 20, 2, 3};
    private static final int ROUNDS = 15;
    private static final long WARM_UP_NANOS = 2_000_000_000L;

    private final int series;
    private final int rows;
    private final int[] ends;
    private final long[] times;
    private final long[][] integers;
    private final double[][] decimals;
    private final Path path;

    private ParquetBench(int series, int ticks) throws IOException {
        this.series = series;
        this.rows = series * ticks;
        this.ends = IntStream.rangeClosed(1, series).map(i -> i * ticks).toArray();
        this.times = new long[rows];
        Arrays.setAll(times, i -> 1_451_606_400_000L + 10_000L * (i % ticks));
        this.integers = new long[FIELDS][rows];
        this.decimals = new double[FIELDS][rows];
        var random = new SplittableRandom(5);
        for (int field = 0; field < FIELDS; field++) {
            long value = 50;
            for (int i = 0; i < rows; i++) {
                value = Math.clamp(value + random.nextInt(3) - 1, 0, 100);
                integers[field][i] = value;
                decimals[field][i] = (value * 100 + random.nextInt(100)) / 100.0;
            }
        }
        this.path = Files.createTempFile("bench", ".parquet");
    }

    public static void main(String[] arguments) throws IOException {
        int series = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 4_000;
        int ticks = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 250;
        var bench = new ParquetBench(series, ticks);
        for (var type : new ColumnType[] {ColumnType.INT64, ColumnType.FLOAT64}) {
            bench.measure("write, fields " + type, bench.rows, () -> bench.write(type));
            System.out.printf("  %.2f bytes/row%n", Files.size(bench.path) / (double) bench.rows);
            bench.read();
        }
        Files.delete(bench.path);
    }

    private void read() throws IOException {
        measure(
                "  read the footer, whole",
                1,
                () -> {
                    try (var file = RangeReader.open(path)) {
                        ParquetFooter.read(file);
                    }
                });
        try (var file = RangeReader.open(path)) {
            var footer = ParquetFooter.read(file);
            measure("  read time, per value", rows, () -> readColumn(file, footer, TIME_ID));
            measure("  read a field, per value", rows, () -> readColumn(file, footer, TIME_ID + 1));
            measure("  read a tag, per row", rows, () -> readRuns(file, footer));
            int[] tags = IntStream.rangeClosed(1, TAGS).toArray();
            measure(
                    "  read the series, whole",
                    1,
                    () -> {
                        try (var reader = new ParquetReader(file, footer)) {
                            SeriesIndex.read(reader, tags);
                        }
                    });
        }
    }

    private void readColumn(RangeReader file, ParquetFooter footer, int id) throws IOException {
        try (var reader = new ParquetReader(file, footer)) {
            for (int row = 0; row < rows; ) {
                row = reader.page(id, row).endRow();
            }
        }
    }

    private static void readRuns(RangeReader file, ParquetFooter footer) throws IOException {
        try (var reader = new ParquetReader(file, footer)) {
            for (int group = 0; group < footer.groupCount(); group++) {
                reader.runs(1, group);
            }
        }
    }

    private interface Task {
        void run() throws IOException;
    }

    /// CPU of this thread, because other programs run beside it: the median of some rounds.
    private void measure(String name, long count, Task task) throws IOException {
        var threads = ManagementFactory.getThreadMXBean();
        double[] nanos = new double[ROUNDS];
        long warm = threads.getCurrentThreadCpuTime() + WARM_UP_NANOS;
        while (threads.getCurrentThreadCpuTime() < warm) {
            task.run();
        }
        for (int round = 0; round < ROUNDS; round++) {
            long start = threads.getCurrentThreadCpuTime();
            task.run();
            nanos[round] = (threads.getCurrentThreadCpuTime() - start) / (double) count;
        }
        Arrays.sort(nanos);
        System.out.printf(
                "%-32s %8.2f ns (min %.2f, max %.2f)%n",
                name, nanos[ROUNDS / 2], nanos[0], nanos[ROUNDS - 1]);
    }

    private TableSchema schema(ColumnType fieldType) {
        var columns = new ArrayList<Column>();
        for (int id = 1; id <= TAGS; id++) {
            columns.add(new Column(id, "t" + id, ColumnType.STRING, Column.Semantic.TAG, true));
        }
        var time = ColumnType.TIMESTAMP_MILLISECOND;
        columns.add(new Column(TIME_ID, "ts", time, Column.Semantic.TIMESTAMP, false));
        for (int id = TIME_ID + 1; id <= TIME_ID + FIELDS; id++) {
            columns.add(new Column(id, "f" + id, fieldType, Column.Semantic.FIELD, true));
        }
        return new TableSchema(1, columns, MergeMode.LAST_ROW);
    }

    private void write(ColumnType fieldType) throws IOException {
        Files.delete(path);
        var layout = PageLayout.of(ends, series);
        try (var writer = new ParquetWriter(path, schema(fieldType), layout)) {
            for (int tag = 0; tag < TAGS; tag++) {
                byte[][] values = new byte[Math.min(series, TAG_VALUES[tag])][];
                Arrays.setAll(values, i -> ("value_" + i).getBytes(StandardCharsets.UTF_8));
                int[] codes = IntStream.range(0, series).map(i -> i % values.length).toArray();
                writer.writeRuns(tag + 1, ValueList.of(values), codes, ends);
            }
            writer.begin(TIME_ID);
            writer.append(times, null, 0, rows);
            writer.end();
            for (int field = 0; field < FIELDS; field++) {
                writer.begin(TIME_ID + 1 + field);
                if (fieldType == ColumnType.INT64) {
                    writer.append(integers[field], null, 0, rows);
                } else {
                    writer.append(decimals[field], null, 0, rows);
                }
                writer.end();
            }
            int[] once = {rows};
            writer.writeRuns(FileColumn.OFFSET.fieldId(), new long[1], new int[1], once);
            writer.writeRuns(FileColumn.ROW.fieldId(), new long[1], new int[1], once);
            writer.finish();
        }
    }
}
