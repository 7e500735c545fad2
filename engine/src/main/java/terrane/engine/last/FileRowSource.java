package terrane.engine.last;

import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowBatchSplitter;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.engine.flat.FlatRequest;
import terrane.engine.series.DataFileRows;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesSlice;
import terrane.engine.series.SortedSource;
import terrane.engine.series.SourcePages;
import terrane.engine.series.ValueCollector;

import java.io.IOException;
import java.io.Reader;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// Reads scattered rows from the pages of a data file.
record FileRowSource(SeriesSlice.LocalFile file, LastRowQuery query) implements RowSource {
    /// Texts that lie further apart are read one by one.
    private static final int DENSE_DISTANCE = 2;

    @Override
    public boolean canRead(Column column) throws IOException {
        return DataFileRows.hasAsItIs(query.footer(file), column);
    }

    @Override
    public Reader open(List<Column> columns) throws IOException {
        var source = query.open(file);
        return new Pages(source, new SourcePages(source, columns), columns);
    }

    private record Pages(SortedSource source, SourcePages pages, List<Column> columns)
            implements Reader {
        @Override
        public int stretchEnd(int row) throws IOException {
            int end = source.pageEnd(row);
            for (int id : SeriesRequest.textIds(columns)) {
                end = Math.min(end, source.textsEnd(id, row));
            }
            return end;
        }

        @Override
        public ColumnValues read(int place, int[] rows) throws IOException {
            var column = FlatRequest.asField(columns.get(place));
            if (column.type().physical() == ColumnType.Physical.BYTES
                    && source.hasColumn(column.id())) {
                return texts(column, rows);
            }
            var values = new ValueCollector(column);
            values.add(pages.page(place, rows[0]), 0, rows, rows.length);
            return values.values();
        }

        private ColumnValues texts(Column column, int[] rows) throws IOException {
            int first = rows[0];
            int end = rows[rows.length - 1] + 1;
            if (end - first > DENSE_DISTANCE * rows.length) {
                var values = new ValueCollector(column);
                values.add(Objects.requireNonNull(source.fileTexts(column)), 0, rows, rows.length);
                return values.values();
            }
            var all = source.texts(column, first, end);
            return end - first == rows.length
                    ? all
                    : RowBatchSplitter.select(
                            all, Arrays.stream(rows).map(row -> row - first).toArray());
        }

        @Override
        public void close() throws IOException {
            source.close();
        }
    }
}
