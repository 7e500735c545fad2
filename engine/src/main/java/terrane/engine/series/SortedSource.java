package terrane.engine.series;

import terrane.core.rows.ColumnValues;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.page.PagedRows;
import terrane.engine.page.ScanCache;
import terrane.engine.page.TimePage;

import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;

/// Rows sorted by series and time, of a data file or of a part of a memtable. Each thread needs its
/// own; all share the [ScanCache].
public interface SortedSource extends PagedRows, Closeable {
    SeriesTable.View series();

    int firstRow(int series);

    /// The row behind the series.
    int endRow(int series);

    /// Whether some row may have a value.
    boolean hasColumn(int columnId) throws IOException;

    /// As [TimePage#endRow] of [#times], but it may spare decoding them.
    default int pageEnd(int row) throws IOException {
        return times(row).endRow();
    }

    /// All values of a column of texts, if the source can have such columns and some row has a
    /// value.
    default Optional<ColumnValues.Bytes> texts(int columnId) {
        return Optional.empty();
    }

    /// The first row from `from` on whose time is not before `time`.
    ///
    /// @param to at most this row; up to it, all rows are of one series
    default int firstAtOrAfter(int from, int to, long time) throws IOException {
        int row = from;
        while (row < to) {
            var page = times(row);
            int end = Math.min(to, page.endRow());
            row = page.firstAtOrAfter(row, end, time);
            if (row < end) {
                return row;
            }
        }
        return to;
    }

    @Override
    void close() throws IOException;
}
