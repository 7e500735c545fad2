package terrane.engine.last;

import terrane.core.rows.ColumnValues;
import terrane.core.table.Column;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/// A file or a memtable, of which scattered rows are read.
interface RowSource {
    /// Whether it has a column as that is now.
    boolean canRead(Column column) throws IOException;

    /// For one thread.
    ///
    /// @param columns as the table has them
    Reader open(List<Column> columns) throws IOException;

    interface Reader extends Closeable {
        /// The row behind those that can be read together with one.
        int stretchEnd(int row) throws IOException;

        /// @param place among the columns
        /// @param rows of one stretch, ascending; at least one
        ColumnValues read(int place, int[] rows) throws IOException;
    }
}
