package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.engine.memtable.SeriesTable;

import java.io.IOException;

/// Some rows of one series in order of time, each with a time of its own. Valid until the scan goes
/// on.
public interface SeriesRun {
    /// The series of the source, with their tags.
    SeriesTable.View series();

    /// The number of this series among them.
    int number();

    /// Where the first row stands in [#values].
    int from();

    /// The place behind the last row.
    int to();

    /// Decodes a column when it is first asked for.
    ///
    /// @param column its place in [SeriesRequest#columns]
    ColumnValues values(int column) throws IOException;

    /// Null unless the rows lie in one page of each field, and need not be copied.
    default @Nullable SourcePages pages() {
        return null;
    }

    /// The row in [#pages] that has place 0 in [#values].
    default int firstRow() {
        return 0;
    }
}
