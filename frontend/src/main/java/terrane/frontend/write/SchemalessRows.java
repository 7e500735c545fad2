package terrane.frontend.write;

import terrane.core.rows.RowBatch;
import terrane.core.table.Column;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.wire.message.FrontendRequest;

import java.util.List;

/// Rows that say themselves which table and columns they need.
public interface SchemalessRows {
    TableName table();

    /// The request that creates the table if it is missing.
    ///
    /// @throws terrane.core.TerraneException.Rejected if no table can have these rows
    FrontendRequest.CreateTable creation();

    /// The columns that a table lacks.
    ///
    /// @throws terrane.core.TerraneException.Rejected if a column exists with another type
    List<Column> missing(TableSchema schema);

    /// @param schema lacks no column
    List<RowBatch> bind(TableSchema schema);
}
