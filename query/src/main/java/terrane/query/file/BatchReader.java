package terrane.query.file;

import terrane.core.TerraneException;
import terrane.core.rows.ColumnBuilder;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchBuilder;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.TableSchema;
import terrane.query.sql.parse.ColumnDefaults;
import terrane.query.value.TypedValue;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/// Turns the records of a file into batches of a table's rows. The same file with the same options
/// gives the same batches.
public final class BatchReader {
    private static final int ROWS_MAX = 32_768;

    /// With the next row, a batch stays a small part of the heap.
    private static final int BYTES_MAX = 8 << 20;

    /// Where the rows go.
    ///
    /// @param columns that the user has listed; empty for all
    /// @param folderValues from [HiveFolders#values]
    /// @param limit of rows
    public record Target(
            TableSchema schema,
            List<String> columns,
            Map<String, String> folderValues,
            long limit) {}

    private final RecordReader reader;
    private final Target target;
    private final ColumnMatcher.Match match;

    /// First those that read a cell, then those with the same value in all rows.
    private final CellConverter[] converters;

    private final int[] cells;
    private final Optional<Instant> startTime;
    private final Optional<Instant> endTime;

    /// Cells without a name that have been empty so far.
    private final BitSet unnamed = new BitSet();

    private final List<String> skipped;
    private final Map<Column, String> oddTimes = new LinkedHashMap<>();
    private long rowCount;

    /// @param now for defaults of `now()`
    /// @throws TerraneException.Rejected if the file's columns do not fit the table
    public BatchReader(RecordReader reader, Target target, Instant now) {
        this.reader = reader;
        this.target = target;
        this.match = ColumnMatcher.match(reader, target);
        this.skipped = new ArrayList<>(match.skipped());
        this.cells = match.cells().values().stream().mapToInt(Integer::intValue).toArray();
        this.converters = converters(reader, target.schema(), match, now);
        this.startTime = reader.options.time(FileOption.START_TIME);
        this.endTime = reader.options.time(FileOption.END_TIME);
        var used = new BitSet();
        var typed = new BitSet();
        match.cells()
                .forEach((column, cell) -> {
                    used.set(cell);
                    typed.set(cell, column.type().physical() != ColumnType.Physical.BYTES);
                });
        var names = reader.names();
        IntStream.range(0, names.size())
                .filter(cell -> names.get(cell).isEmpty() && !used.get(cell))
                .forEach(unnamed::set);
        reader.use(used, typed, cells.length);
    }

    private static CellConverter[] converters(
            RecordReader reader, TableSchema schema, ColumnMatcher.Match match, Instant now) {
        var all = new ArrayList<CellConverter>();
        match.cells()
                .keySet()
                .forEach(column -> all.add(new CellConverter(column, reader.options, now)));
        for (var column : schema.columns()) {
            var inFolder = match.constants().get(column);
            if (match.cells().containsKey(column)
                    || (inFolder == null && column.defaultValue().isEmpty())) {
                continue;
            }
            var converter = new CellConverter(column, reader.options, now);
            try {
                converter.set(
                        inFolder == null
                                ? ColumnDefaults.value(column, now)
                                : inFolder.equals(HiveFolders.NULL)
                                        ? new TypedValue.Null()
                                        : converter.convert(inFolder));
            } catch (TerraneException.Rejected e) {
                throw new TerraneException.Rejected(
                        e.code(),
                        "%s, folder of column '%s': %s"
                                .formatted(reader.source.label(), column.name(), e.text()),
                        e);
            }
            all.add(converter);
        }
        return all.toArray(CellConverter[]::new);
    }

    /// @return empty at the end
    public Optional<RowBatch> next() throws InterruptedException {
        var batch = new RowBatchBuilder(target.schema().version());
        var builders =
                Arrays.stream(converters)
                        .map(each -> batch.column(each.column().id(), each.column().type()))
                        .toArray(ColumnBuilder[]::new);
        long[] columnBytes = new long[builders.length];
        long sizeBytes = 0;
        while (batch.rowCount() < ROWS_MAX && sizeBytes < BYTES_MAX && nextRow()) {
            batch.addRow();
            for (int i = 0; i < builders.length; i++) {
                int added = converters[i].put(builders[i]);
                columnBytes[i] += added;
                sizeBytes += Math.max(added, Long.BYTES);
            }
        }
        if (batch.rowCount() == 0) {
            return Optional.empty();
        }
        for (int i = 0; i < builders.length; i++) {
            var type = builders[i].type();
            if (columnBytes[i] == 0 && type.physical() == ColumnType.Physical.BYTES) {
                // The codes of nulls must refer to an entry.
                int length = type.isWideDecimal() ? ColumnType.WIDE_DECIMAL_BYTES : 0;
                builders[i].put(new byte[length], 0, length);
                builders[i].putNull();
            }
        }
        return Optional.of(batch.build());
    }

    /// Reads the rest as [#next] would, and keeps nothing.
    public void check() throws InterruptedException {
        boolean isMore = true;
        while (isMore) {
            isMore = nextRow();
        }
    }

    /// The rows so far, without those that options have left out.
    public long rowCount() {
        return rowCount;
    }

    private boolean nextRow() throws InterruptedException {
        while (rowCount < target.limit() && reader.next()) {
            if (Thread.interrupted()) {
                throw new InterruptedException(
                        "interrupted while reading " + reader.source.label());
            }
            if (convert(reader.record()) && isInTimeRange()) {
                noteUnnamed(reader.record());
                rowCount++;
                return true;
            }
        }
        return false;
    }

    private boolean convert(FileRecord record) {
        if (cells.length == 0) {
            throw reader.source.refusal("the objects have no keys");
        }
        for (int i = 0; i < cells.length; i++) {
            var converter = converters[i];
            try {
                converter.read(record, cells[i]);
            } catch (TerraneException.Rejected e) {
                reader.refuseRecord(e.code(), "'" + converter.column().name() + "'", e.text());
                return false;
            }
            if (converter.isOddTime() && !oddTimes.containsKey(converter.column())) {
                oddTimes.put(converter.column(), oddTime(converter));
            }
        }
        return true;
    }

    private String oddTime(CellConverter converter) {
        var type = converter.column().type();
        return ("%s, %s, column '%s': %d was read in the unit of a %s, which gives a time "
                        + "%s; if it has another unit, name it, as in %s")
                .formatted(
                        reader.source.label(),
                        reader.position(),
                        converter.column().name(),
                        converter.time(),
                        type.label(),
                        converter.time() / type.unitsPerSecond() < Integer.MAX_VALUE
                                ? "in 1970"
                                : "after the year 9999",
                        reader.options.example(
                                FileOption.TIME_UNIT, type.unitsPerSecond() == 1 ? "ms" : "s"));
    }

    private boolean isInTimeRange() {
        if (startTime.isEmpty() && endTime.isEmpty()) {
            return true;
        }
        for (var converter : converters) {
            if (converter.column().semantic() == Column.Semantic.TIMESTAMP) {
                var type = converter.column().type();
                long bound = Instant.MAX.getEpochSecond();
                var time =
                        type.instant(
                                type.unitsPerSecond() == 1
                                        ? Math.clamp(converter.time(), -bound / 2, bound)
                                        : converter.time());
                return startTime.filter(time::isBefore).isEmpty()
                        && endTime.filter(end -> !time.isBefore(end)).isEmpty();
            }
        }
        return true;
    }

    private void noteUnnamed(FileRecord record) {
        for (int cell = unnamed.nextSetBit(0); cell >= 0; cell = unnamed.nextSetBit(cell + 1)) {
            var text = record.text(cell);
            if (text != null && !text.isBlank()) {
                unnamed.clear(cell);
                skipped.add("column %d, without a name".formatted(cell + 1));
            }
        }
    }

    /// What the file and its folders have, and the table does not get.
    public List<String> skippedColumns() {
        return List.copyOf(skipped);
    }

    /// For each column, the first number that was probably meant in another unit of time.
    public List<String> oddTimes() {
        return List.copyOf(oddTimes.values());
    }

    /// What the user should know about the rows so far, except for [#skippedColumns].
    public List<String> remarks() {
        var remarks = new ArrayList<>(reader.notices());
        if (!match.missingKeys().isEmpty()) {
            remarks.add(
                    "%s: the file has no %s, so all its rows have the same value there"
                            .formatted(
                                    reader.source.label(),
                                    ColumnMatcher.shown(match.missingKeys())));
        }
        remarks.addAll(oddTimes.values());
        return remarks;
    }

    /// All that the user should know about the rows so far.
    public List<String> notices() {
        var notices = new ArrayList<>(remarks());
        if (!skipped.isEmpty()) {
            notices.addFirst(reader.source.label() + ": " + skippedNotice(skipped));
        }
        return notices;
    }

    public static String skippedNotice(List<String> columns) {
        return "skipped columns: " + ColumnMatcher.shown(columns);
    }
}
