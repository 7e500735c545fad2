package terrane.cli.importing.table;

import terrane.core.rows.RowBatch;
import terrane.core.table.TableSchema;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A file with rows for a table. It can be read any number of times.
public interface RowFile {
    /// As the user has named it.
    String name();

    /// The same from every working directory.
    String identity();

    /// Changes when the file or the way to read it does.
    String version();

    long sizeBytes();

    /// @param now the value of `DEFAULT now()`
    Batches open(TableSchema schema, Instant now) throws InterruptedException;

    /// The rows of a file, in its order.
    interface Batches extends AutoCloseable {
        /// Empty at the end.
        Optional<RowBatch> next() throws InterruptedException;

        /// About how much of [RowFile#sizeBytes] has been read.
        long readBytes();

        /// What the user should know about the rows so far, such as skipped columns.
        List<String> remarks();

        /// The rows so far that could not be read, and that the user wants skipped.
        long badRows();

        @Override
        void close();
    }
}
