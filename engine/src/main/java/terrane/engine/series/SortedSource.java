package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.table.Column;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.page.PagedRows;
import terrane.engine.page.ScanCache;
import terrane.engine.page.TimePage;
import terrane.engine.statistics.RowGroup;
import terrane.engine.text.FileTexts;
import terrane.engine.text.TextFilter;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/// Rows sorted by series and time, of a data file or of a part of a memtable. Each thread needs its
/// own; all share the [ScanCache].
public interface SortedSource extends PagedRows, Closeable {
    /// Opens the same rows each time, with the same numbers of series.
    interface Opening {
        SortedSource open() throws IOException;
    }

    SeriesTable.View series();

    int firstRow(int series);

    /// The row behind the series.
    int endRow(int series);

    /// Whether all rows of a series are known to be ordinary.
    boolean isPlain(int series);

    /// What a file has in its column `__state`.
    int state(int row) throws IOException;

    /// Whether some row may have a value.
    boolean hasColumn(int columnId) throws IOException;

    /// As [TimePage#endRow] of [#times], but it may spare decoding them.
    default int pageEnd(int row) throws IOException {
        return times(row).endRow();
    }

    /// As [#pageEnd], for a column of texts, whose pages may be divided further.
    default int textsEnd(int columnId, int row) throws IOException {
        return pageEnd(row);
    }

    /// The first row of such a page; it may be an earlier one if the page is not divided.
    default int textsStart(int columnId, int row) {
        return 0;
    }

    /// Null if this is no file.
    ///
    /// @param column as for [#texts]
    default @Nullable FileTexts fileTexts(Column column) {
        return null;
    }

    /// See [FileTexts#ruleOut].
    ///
    /// @param column as for [#texts]
    default @Nullable TextFilter ruleOut(Column column, TextFilter.Probe probe, int from, int to) {
        return null;
    }

    /// Copies the codes of some rows of one such page.
    ///
    /// @param column one of texts that the source [has][#hasColumn]
    ColumnValues.Bytes texts(Column column, int from, int to) throws IOException;

    /// Says that some rows will be read, so that they can come from shared storage together.
    ///
    /// @param rows ascending
    default void prefetch(List<Column> columns, int[] rows) throws IOException {}

    /// Null if nothing is known of the rows before they are decoded.
    default @Nullable RowGroup rowGroup(int row) {
        return null;
    }

    /// The first row from `from` on whose time is not before `time`.
    ///
    /// @param to at most this row; up to it, all rows are of one series
    default int firstAtOrAfter(int from, int to, long time) throws IOException {
        // Looks at the first page, and then halves the rest: one series may have hundreds.
        int low = from;
        int high = to;
        for (int row = from; low < high; row = (low + high) >>> 1) {
            var page = times(row);
            int begin = Math.max(low, page.firstRow());
            int end = Math.min(high, page.endRow());
            int found = page.firstAtOrAfter(begin, end, time);
            low = found > begin ? found : low;
            high = found < end ? found : high;
        }
        return high;
    }

    @Override
    void close() throws IOException;
}
