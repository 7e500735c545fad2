package terrane.engine.mask;

import terrane.core.rows.ColumnValues;

/// A column without places for its nulls.
///
/// @param rows those that have a value
/// @param values one for each of these, and perhaps more
public record SparseColumn(RankedBits rows, ColumnValues values) {}
