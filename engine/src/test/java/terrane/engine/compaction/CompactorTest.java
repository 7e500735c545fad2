package terrane.engine.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.rows.TagBytes;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.core.tags.ValueList;
import terrane.engine.parquet.FileColumn;
import terrane.engine.parquet.PageLayout;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.ParquetReader;
import terrane.engine.parquet.ParquetWriter;
import terrane.engine.parquet.RangeReader;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// Compares merged files with what a sorted map makes of the same rows.
class CompactorTest {
    private static final int TIME = 3;
    private static final ColumnType TIME_TYPE = ColumnType.TIMESTAMP_SECOND;
    private static final int SEEDS = Boolean.getBoolean("terrane.soak") ? 300 : 20;
    private static final WalOffset LAST = new WalOffset(99);

    /// The last two came with a later schema version.
    private static final List<Column> COLUMNS =
            List.of(
                    column(1, ColumnType.STRING, Column.Semantic.TAG),
                    column(2, ColumnType.INT16, Column.Semantic.TAG),
                    new Column(
                            TIME,
                            "ts",
                            ColumnType.TIMESTAMP_SECOND,
                            Column.Semantic.TIMESTAMP,
                            false),
                    column(4, ColumnType.INT64, Column.Semantic.FIELD),
                    column(5, ColumnType.FLOAT64, Column.Semantic.FIELD),
                    column(6, ColumnType.STRING, Column.Semantic.FIELD),
                    column(7, ColumnType.BOOLEAN, Column.Semantic.FIELD),
                    column(8, ColumnType.FLOAT64, Column.Semantic.TAG),
                    column(9, ColumnType.FLOAT32, Column.Semantic.FIELD));

    private static final int COLUMNS_BEFORE = 7;

    @TempDir Path folder;

    private static Column column(int id, ColumnType type, Column.Semantic semantic) {
        return new Column(id, "c" + id, type, semantic, true);
    }

    private static TableSchema schema(int columns, MergeMode mode) {
        return new TableSchema(columns, COLUMNS.subList(0, columns), mode);
    }

    /// @param cells by column; as [TagBytes], one character for each byte, so that they compare
    /// @param state as in the column `__state`
    private record Row(List<@Nullable String> cells, int state) {
        private static final Comparator<@Nullable String> NULL_FIRST =
                Comparator.nullsFirst(Comparator.naturalOrder());

        @Nullable String cell(int columnId) {
            return columnId <= cells.size() ? cells.get(columnId - 1) : null;
        }

        static int compare(Row a, Row b) {
            for (int id : new int[] {1, 2, 8, TIME}) {
                int order = NULL_FIRST.compare(a.cell(id), b.cell(id));
                if (order != 0) {
                    return order;
                }
            }
            return 0;
        }

        boolean hasTagsOf(Row other) {
            return Objects.equals(cell(1), other.cell(1))
                    && Objects.equals(cell(2), other.cell(2))
                    && Objects.equals(cell(8), other.cell(8));
        }
    }

    /// What becomes of rows in the order of the log, with tombstones.
    private static List<Row> merged(List<Row> rows, MergeMode mode) {
        if (mode == MergeMode.APPEND) {
            return rows.stream().sorted(Row::compare).toList();
        }
        var merged = new TreeMap<Row, Row>(Row::compare);
        for (var row : rows) {
            boolean whole = mode == MergeMode.LAST_ROW || row.state() != FileColumn.ORDINARY;
            merged.merge(row, row, (older, newer) -> whole ? newer : fill(newer, older));
        }
        return List.copyOf(merged.values());
    }

    private static Row fill(Row newer, Row older) {
        var cells = new ArrayList<@Nullable String>();
        for (int id = 1; id <= Math.max(newer.cells().size(), older.cells().size()); id++) {
            cells.add(newer.cell(id) == null ? older.cell(id) : newer.cell(id));
        }
        int state =
                older.state() == FileColumn.ORDINARY ? FileColumn.ORDINARY : FileColumn.REWRITTEN;
        return new Row(cells, state);
    }

    /// The same where no older file can have the rows.
    private static List<Row> withoutDeleted(List<Row> rows) {
        return rows.stream()
                .filter(row -> row.state() != FileColumn.DELETED)
                .map(row -> new Row(row.cells(), FileColumn.ORDINARY))
                .toList();
    }

    // ------------------------------------------------------------ random rows

    /// Rows of one flush. Sometimes all files cover the same times, sometimes one follows another.
    private static List<Row> rows(
            SplittableRandom random, int columns, int file, int count, boolean deletes) {
        int series = 1 + random.nextInt(12);
        long from = random.nextBoolean() ? 0 : (long) file * count;
        var rows = new ArrayList<Row>();
        for (int i = 0; i < count; i++) {
            boolean deleted = deletes && random.nextInt(4) == 0;
            var cells = new ArrayList<@Nullable String>();
            for (var column : COLUMNS.subList(0, columns)) {
                boolean tag = column.semantic() == Column.Semantic.TAG;
                int value = random.nextInt(tag ? series : 1_000) - (tag ? 2 : 500);
                if (column.id() == TIME) {
                    cells.add(cell(column.type(), from + random.nextInt(count)));
                } else {
                    boolean missing = random.nextInt(5) == 0 || (deleted && !tag);
                    cells.add(missing ? null : cell(column.type(), value));
                }
            }
            rows.add(new Row(cells, deleted ? FileColumn.DELETED : FileColumn.ORDINARY));
        }
        return rows;
    }

    private static String cell(ColumnType type, long value) {
        byte[] bytes =
                switch (type.physical()) {
                    case LONG -> TagBytes.of(type, type == ColumnType.BOOLEAN ? value & 1 : value);
                    case DOUBLE -> TagBytes.of(value / 4.0);
                    case BYTES -> ("ä" + value).getBytes(StandardCharsets.UTF_8);
                };
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    // ------------------------------------------------------------ files

    private static void write(Path path, List<Row> rows, TableSchema schema) throws IOException {
        int[] ends = new int[rows.size()];
        int series = 0;
        for (int i = 0; i < rows.size(); i++) {
            series += i > 0 && !rows.get(i - 1).hasTagsOf(rows.get(i)) ? 1 : 0;
            ends[series] = i + 1;
        }
        boolean hasState = rows.stream().anyMatch(row -> row.state() != FileColumn.ORDINARY);
        try (var file =
                new ParquetWriter(path, schema, PageLayout.of(ends, series + 1), hasState)) {
            for (var column : schema.columns()) {
                boolean tag = column.semantic() == Column.Semantic.TAG;
                int count = tag ? series + 1 : rows.size();
                byte[][] values = new byte[count][];
                int[] codes = new int[count];
                for (int i = 0; i < count; i++) {
                    var cell = rows.get(tag ? ends[i] - 1 : i).cell(column.id());
                    codes[i] = cell == null ? -1 : i;
                    values[i] =
                            cell == null
                                    ? new byte[Long.BYTES]
                                    : cell.getBytes(StandardCharsets.ISO_8859_1);
                }
                if (tag) {
                    file.writeTag(column.id(), ValueList.of(values), codes, ends);
                } else {
                    writeField(file, column, values, codes);
                }
            }
            int[] once = {rows.size()};
            file.writeRuns(FileColumn.OFFSET.fieldId(), new long[1], new int[1], once);
            file.writeRuns(FileColumn.ROW.fieldId(), new long[1], new int[1], once);
            if (hasState) {
                file.begin(FileColumn.STATE.fieldId());
                file.append(rows.stream().mapToLong(Row::state).toArray(), null, 0, rows.size());
                file.end();
            }
            file.finish();
        }
    }

    private static void writeField(ParquetWriter file, Column column, byte[][] values, int[] codes)
            throws IOException {
        int count = codes.length;
        long[] validity = new long[count / Long.SIZE + 1];
        for (int i = 0; i < count; i++) {
            validity[i >> 6] |= codes[i] < 0 ? 0 : 1L << i;
            codes[i] = i;
        }
        file.begin(column.id());
        switch (column.type().physical()) {
            case LONG -> {
                long[] longs = new long[count];
                Arrays.setAll(longs, i -> TagBytes.toLong(column.type(), values[i]));
                file.append(longs, validity, 0, count);
            }
            case DOUBLE -> {
                double[] doubles = new double[count];
                Arrays.setAll(doubles, i -> TagBytes.toDouble(values[i]));
                file.append(doubles, validity, 0, count);
            }
            case BYTES -> file.append(values, codes, validity, 0, count);
        }
        file.end();
    }

    private static List<Row> read(Path path, TableSchema schema) throws IOException {
        try (var file = RangeReader.open(path);
                var reader = new ParquetReader(file, ParquetFooter.read(file))) {
            var rows = new ArrayList<Row>();
            int stateId = FileColumn.STATE.fieldId();
            boolean hasState = reader.footer().hasColumn(stateId);
            for (int row = 0; row < reader.footer().rowCount(); row++) {
                var cells = new ArrayList<@Nullable String>();
                for (var column : schema.columns()) {
                    cells.add(read(reader, column, row));
                }
                long state = 0;
                if (hasState) {
                    var page = reader.page(stateId, row);
                    state = page.longs()[row - page.firstRow()];
                }
                rows.add(new Row(cells, (int) state));
            }
            return rows;
        }
    }

    private static @Nullable String read(ParquetReader reader, Column column, int row)
            throws IOException {
        var page = reader.page(column.id(), row);
        if (page.isNull(row)) {
            return null;
        }
        int at = row - page.firstRow();
        byte[] bytes =
                switch (column.type().physical()) {
                    case LONG -> TagBytes.of(column.type(), page.longs()[at]);
                    case DOUBLE -> TagBytes.of(page.doubles()[at]);
                    case BYTES -> page.dictionary()[page.codes()[at]];
                };
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    // ------------------------------------------------------------ tests

    @ParameterizedTest
    @EnumSource
    void mergedFileHasTheRowsThatTheLogHas(MergeMode mode) throws Exception {
        for (int seed = 0; seed < SEEDS; seed++) {
            var random = new SplittableRandom(seed);
            int files = 1 + random.nextInt(6);
            int altered = random.nextInt(files + 1);
            int most = seed % 30 == 0 ? 40_000 : 300; // some have several pages
            var schema = schema(altered < files ? COLUMNS.size() : COLUMNS_BEFORE, mode);
            boolean deletes = mode != MergeMode.APPEND && random.nextBoolean();
            var older = random.nextBoolean() ? List.of(TimeRange.ALL) : List.<TimeRange>of();
            var paths = new ArrayList<Path>();
            var log = new ArrayList<Row>();
            for (int i = 0; i < files; i++) {
                var own = schema(i < altered ? COLUMNS_BEFORE : COLUMNS.size(), mode);
                int columns = own.columns().size();
                int count = 1 + random.nextInt(most);
                var rows = rows(random, columns, i, count, deletes && random.nextBoolean());
                rows.forEach(row -> log.add(widened(row, schema)));
                paths.add(folder.resolve("%s-%d-%d".formatted(mode, seed, i)));
                write(paths.getLast(), merged(rows, mode), own);
            }
            var target = folder.resolve("%s-%d".formatted(mode, seed));

            var output = Compactor.merge(paths, older, schema, LAST, target);
            var kept = merged(log, mode);
            var expected = older.isEmpty() ? withoutDeleted(kept) : kept;
            assertThat(output.rowCount()).isEqualTo(expected.size());
            if (expected.isEmpty()) {
                assertThat(target).doesNotExist();
                continue;
            }
            assertThat(output.sizeBytes()).isEqualTo(Files.size(target));
            assertThat(output.hasState())
                    .isEqualTo(expected.stream().anyMatch(r -> r.state() != FileColumn.ORDINARY));
            var times = output.times();
            assertThat(List.of(cell(TIME_TYPE, times.from()), cell(TIME_TYPE, times.to())))
                    .isEqualTo(bounds(expected));
            var found = read(target, schema);
            for (int row = 0; row < expected.size(); row++) {
                if (!found.get(row).equals(expected.get(row))) {
                    assertThat(found.get(row))
                            .as("seed %d row %d", seed, row)
                            .isEqualTo(expected.get(row));
                }
            }
        }
    }

    private static List<String> bounds(List<Row> rows) {
        var times = rows.stream().map(row -> Objects.requireNonNull(row.cell(TIME))).toList();
        return List.of(Collections.min(times), Collections.max(times));
    }

    private static Row widened(Row row, TableSchema schema) {
        int missing = schema.columns().size() - row.cells().size();
        var cells = new ArrayList<>(row.cells());
        cells.addAll(Collections.<@Nullable String>nCopies(missing, null));
        return new Row(cells, row.state());
    }

    @Test
    void nothingIsLeftOfDeletedRows() throws Exception {
        var schema = schema(COLUMNS_BEFORE, MergeMode.LAST_ROW);
        var rows = rows(new SplittableRandom(3), COLUMNS_BEFORE, 0, 9, false);
        var deletes = rows.stream().map(row -> new Row(row.cells(), FileColumn.DELETED)).toList();
        var inputs = List.of(folder.resolve("rows"), folder.resolve("deletes"));
        write(inputs.getFirst(), merged(rows, MergeMode.LAST_ROW), schema);
        write(inputs.getLast(), merged(deletes, MergeMode.LAST_ROW), schema);
        var target = folder.resolve("target");
        assertThat(Compactor.merge(inputs, List.of(), schema, LAST, target).rowCount()).isZero();
        assertThat(target).doesNotExist();
    }

    @Test
    void versionIsThatOfTheNewestFile() throws Exception {
        var schema = schema(COLUMNS_BEFORE, MergeMode.LAST_ROW);
        var rows = rows(new SplittableRandom(1), COLUMNS_BEFORE, 0, 9, false);
        var input = folder.resolve("input");
        write(input, merged(rows, MergeMode.LAST_ROW), schema);
        var target = folder.resolve("target");
        Compactor.merge(List.of(input), List.of(), schema, LAST, target);
        try (var file = RangeReader.open(target);
                var reader = new ParquetReader(file, ParquetFooter.read(file))) {
            var version = reader.runs(FileColumn.OFFSET.fieldId(), 0);
            assertThat(version.count()).isEqualTo(1);
            assertThat(version.numbers()).containsExactly(LAST.value());
        }
    }

    @Test
    void damagedInputLeavesNoFile() throws Exception {
        var schema = schema(COLUMNS_BEFORE, MergeMode.LAST_ROW);
        var rows = rows(new SplittableRandom(2), COLUMNS_BEFORE, 0, 5_000, false);
        var input = folder.resolve("input");
        write(input, merged(rows, MergeMode.LAST_ROW), schema);
        byte[] bytes = Files.readAllBytes(input);
        bytes[bytes.length / 2] ^= 1;
        Files.write(input, bytes);
        var target = folder.resolve("target");
        assertThatThrownBy(() -> Compactor.merge(List.of(input), List.of(), schema, LAST, target))
                .isInstanceOf(TerraneException.Corrupt.class);
        assertThat(target).doesNotExist();
    }
}
