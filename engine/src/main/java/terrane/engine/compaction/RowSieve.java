package terrane.engine.compaction;

import terrane.core.scan.TimeRange;
import terrane.core.table.TableSchema;
import terrane.engine.parquet.ParquetReader;
import terrane.engine.tags.FileSeries;

import java.io.IOException;
import java.util.BitSet;

/// Chooses the rows of a file that [Compactor#sift] keeps.
public interface RowSieve {
    /// @return the numbers of the rows
    BitSet choose(ParquetReader file, FileSeries series, TableSchema schema) throws IOException;

    /// Keeps the rows of some times.
    static RowSieve of(TimeRange times) {
        return (file, series, schema) -> {
            var kept = new BitSet();
            int rowCount = file.footer().rowCount();
            for (int row = 0; row < rowCount; ) {
                var page = file.page(schema.timeIndex().id(), row);
                for (; row < page.endRow(); row++) {
                    kept.set(row, times.contains(page.longs()[row - page.firstRow()]));
                }
            }
            return kept;
        };
    }
}
