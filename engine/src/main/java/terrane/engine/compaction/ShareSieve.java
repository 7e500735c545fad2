package terrane.engine.compaction;

import terrane.core.partition.PartitionExpr;
import terrane.core.rows.ShareFilter;
import terrane.core.table.TableSchema;
import terrane.engine.parquet.ParquetReader;
import terrane.engine.tags.FileSeries;

import java.util.BitSet;
import java.util.stream.IntStream;

/// Keeps the rows of a partial file that belong to a region.
public record ShareSieve(PartitionExpr share) implements RowSieve {
    @Override
    public BitSet choose(ParquetReader file, FileSeries series, TableSchema schema) {
        var isIn = ShareFilter.of(share, schema, series.tags());
        var kept = new BitSet();
        IntStream.range(0, series.count())
                .filter(isIn)
                .forEach(number ->
                        kept.set(series.rows().firstRow(number), series.rows().endRow(number)));
        return kept;
    }
}
