package terrane.core.rows;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/// Writes rows as the text of a [terrane.core.scan.TextFormat]. Each thread needs its own.
public interface RowWriter {
    /// Begins the rows of a series. Its tags are written once, and copied for each row.
    ///
    /// @param tags by column; null for a column that is no tag
    /// @param places where in each of them the value of this series stands
    void beginSeries(@Nullable ColumnValues[] tags, int[] places);

    /// Writes rows of the series.
    ///
    /// @param fields by column; null for a tag
    /// @param rows their places in `fields`; the first `rowCount` are in use
    void add(@Nullable ColumnValues[] fields, int[] rows, int rowCount);

    /// Writes one row of any series.
    ///
    /// @param columns tags too
    void addRow(ColumnValues[] columns, int row);

    /// How many bytes [#text] has.
    int sizeBytes();

    /// What was written since the last [#clear]. Changes with the next row.
    ByteBuffer text();

    void clear();
}
