package terrane.engine.page;

import terrane.core.table.Column;

import java.io.IOException;

/// Rows whose times and numbers lie in pages. For one thread.
public interface PagedRows {
    /// The page with the time of a row. Cheap if it is the same as at the last call.
    TimePage times(int row) throws IOException;

    /// The page with a row of a field. It has at least the rows of that row's [TimePage].
    ///
    /// @param columnId of a column that the source has
    ValuePage values(int columnId, int row) throws IOException;

    /// As [#values], for a reader of samples.
    default SamplePage samples(Column field, int row) throws IOException {
        return new SamplePage.Decoded(values(field.id(), row), field.type());
    }
}
