package terrane.core.tags;

import terrane.core.table.ColumnType;

/// One tag of some series: of a batch, a memtable or a file.
public interface SeriesTag {
    int columnId();

    ColumnType type();

    int valueCount();

    /// As [terrane.core.rows.TagBytes]; not to be changed.
    byte[] value(int place);

    /// For each series 0 for null, otherwise 1 more than the place of its value.
    int[] codes();
}
