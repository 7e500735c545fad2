package terrane.engine.compaction;

import terrane.core.partition.PartitionExpr;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.ShareFilter;
import terrane.core.rows.TagBytes;
import terrane.core.table.Column;
import terrane.core.table.TableSchema;
import terrane.engine.parquet.ParquetReader;
import terrane.engine.parquet.SeriesIndex;

import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;

/// Keeps the rows of a partial file that belong to a region.
public record ShareSieve(PartitionExpr share) implements RowSieve {
    @Override
    public BitSet choose(ParquetReader file, SeriesIndex series, TableSchema schema) {
        var columns = schema.tags();
        var tags =
                IntStream.range(0, columns.size())
                        .mapToObj(i -> tag(columns.get(i), series.tags().get(i)))
                        .toList();
        var isIn = ShareFilter.of(share, schema, tags);
        var kept = new BitSet();
        IntStream.range(0, series.seriesCount())
                .filter(isIn)
                .forEach(number -> kept.set(series.firstRow(number), series.endRow(number)));
        return kept;
    }

    private static PackedBatch.Tag tag(Column column, SeriesIndex.Tag stored) {
        var type = column.type();
        byte[][] values =
                switch (type.physical()) {
                    case BYTES -> stored.texts();
                    case LONG ->
                            Arrays.stream(stored.numbers())
                                    .mapToObj(number -> TagBytes.of(type, number))
                                    .toArray(byte[][]::new);
                    case DOUBLE ->
                            Arrays.stream(stored.numbers())
                                    .mapToObj(bits -> TagBytes.of(Double.longBitsToDouble(bits)))
                                    .toArray(byte[][]::new);
                };
        return new PackedBatch.Tag(
                column.id(),
                type,
                values,
                Arrays.stream(stored.codes()).map(code -> code + 1).toArray());
    }
}
