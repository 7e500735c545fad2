package terrane.engine.last;

import terrane.core.rows.ColumnValues;
import terrane.core.table.Column;
import terrane.engine.memtable.BatchColumns;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.memtable.StoredColumn;
import terrane.engine.series.TagValues;
import terrane.engine.series.ValueCollector;

import java.io.Reader;
import java.nio.IntBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/// Reads scattered rows from the records of a memtable, without sorting these.
///
/// @param starts the first row of each record, and the row behind the last
record MemtableRowSource(MemtableSnapshot memtable, int[] starts) implements RowSource {
    /// A stretch has at most so many records, and ends with so many bytes of texts.
    private static final int RECORDS_MAX = 1_024;

    private static final int TEXT_BYTES_MAX = 1 << 20;

    @Override
    public boolean canRead(Column column) {
        return true;
    }

    @Override
    public Reader open(List<Column> columns) {
        return new Reader() {
            @Override
            public int stretchEnd(int row) {
                int record = recordOf(row);
                int end = Math.min(memtable.batchCount(), record + RECORDS_MAX);
                for (long bytes = 0; record < end && bytes < TEXT_BYTES_MAX; record++) {
                    bytes += memtable.bytesIfManyTexts(record);
                }
                return starts[record];
            }

            @Override
            public ColumnValues read(int place, int[] rows) {
                var column = columns.get(place);
                return column.semantic() == Column.Semantic.TAG
                        ? tag(column, rows)
                        : field(column, rows);
            }

            @Override
            public void close() {}
        };
    }

    private int recordOf(int row) {
        int found = Arrays.binarySearch(starts, 0, memtable.batchCount(), row);
        int record = found < 0 ? -found - 2 : found;
        while (starts[record + 1] <= row) { // it has no rows
            record++;
        }
        return record;
    }

    /// @param reader gets each record that has some of the rows, with their places in it
    private void forEachRecord(int[] rows, BiConsumer<BatchColumns, int[]> reader) {
        for (int from = 0; from < rows.length; ) {
            int record = recordOf(rows[from]);
            int[] places =
                    Arrays.copyOfRange(
                            rows, from, PickedRows.firstFrom(rows, from, starts[record + 1]));
            for (int i = 0; i < places.length; i++) {
                places[i] -= starts[record];
            }
            reader.accept(memtable.columnsAt(record), places);
            from += places.length;
        }
    }

    private ColumnValues tag(Column column, int[] rows) {
        var series = IntBuffer.allocate(rows.length);
        forEachRecord(rows, (record, places) -> series.put(record.series(places)));
        return memtable.series()
                .tag(column.id())
                .flatMap(tag -> TagValues.ofSeries(tag, series.array()))
                .orElseGet(() -> ColumnValues.nulls(column.id(), column.type(), rows.length));
    }

    private ColumnValues field(Column column, int[] rows) {
        var values = new ValueCollector(column);
        var stored = StoredColumn.of(column);
        int[] inOrder = IntStream.range(0, rows.length).toArray();
        forEachRecord(
                rows,
                (record, places) ->
                        record.column(stored, places)
                                .ifPresentOrElse(
                                        found -> values.add(found, inOrder, places.length),
                                        () -> values.addNulls(places.length)));
        return values.values();
    }
}
