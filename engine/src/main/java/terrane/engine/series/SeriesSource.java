package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.table.Column;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.page.PagedRows;
import terrane.engine.statistics.RowGroup;

import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;

/// The rows that a data file or memtable has of some times, sorted by series and time. Columns are
/// named by their places in [SeriesRequest#columns].
interface SeriesSource extends Closeable {
    /// All series of the source.
    SeriesTable.View series();

    /// The first row of a series.
    int firstRow(int series) throws IOException;

    /// The row behind a series; its first row if it has none.
    int endRow(int series) throws IOException;

    /// About how many rows a series has. Decodes nothing.
    default int rowCount(int series) throws IOException {
        return endRow(series) - firstRow(series);
    }

    /// Whether the first row of a series is also the first of those that are decoded together.
    default boolean beginsPage(int series) {
        return true;
    }

    /// Whether the times of a series ascend strictly and none of its rows is deleted.
    boolean isPlain(int series);

    long time(int row) throws IOException;

    /// See [terrane.engine.parquet.FileColumn#STATE].
    int state(int row) throws IOException;

    /// The row behind those that are decoded together with a row.
    int blockEnd(int row) throws IOException;

    /// Where a row stands in [#values].
    int place(int row) throws IOException;

    /// The values of all rows that are decoded together with a row. They may change when another
    /// row is asked for.
    ColumnValues values(int column, int row) throws IOException;

    /// Empty unless the rows lie in pages that have a column.
    default Optional<PagedRows> paged(Column column) throws IOException {
        return Optional.empty();
    }

    /// Null if nothing is known of the rows before they are decoded.
    default @Nullable RowGroup rowGroup(int row) {
        return null;
    }

    /// See [SeriesRun#pages].
    default @Nullable SourcePages pages() {
        return null;
    }
}
