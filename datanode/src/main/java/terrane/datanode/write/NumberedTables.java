package terrane.datanode.write;

import terrane.core.table.TableSchema;
import terrane.engine.index.SeriesFilter;

/// The tables whose log records name series by numbers: `datanode.wal.series_numbers`.
public enum NumberedTables {
    NONE,

    /// Physical tables, whose records have one sample of each series.
    METRICS,

    ALL;

    public boolean includes(TableSchema schema) {
        return switch (this) {
            case NONE -> false;
            case METRICS -> SeriesFilter.hasLabels(schema);
            case ALL -> !schema.tags().isEmpty();
        };
    }
}
