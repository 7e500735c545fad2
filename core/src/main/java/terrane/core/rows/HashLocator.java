package terrane.core.rows;

import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionHash;
import terrane.core.partition.PartitionRule;
import terrane.core.table.Column;
import terrane.core.table.Literal;
import terrane.core.table.TableSchema;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/// Finds the places of regions in a rule of partitions by hash. Immutable.
final class HashLocator {
    private final PartitionHash hash;
    private final List<Column> tags;

    /// The first point of each region, with the highest bit turned so that they ascend with signs.
    private final long[] firsts;

    private final boolean cutsBetweenValues;

    HashLocator(PartitionRule rule, TableSchema schema) {
        this.hash = rule.hash().orElseThrow();
        this.tags = schema.tags();
        this.firsts =
                rule.regions().stream()
                        .mapToLong(
                                share -> ((PartitionExpr.HashRange) share).first() ^ Long.MIN_VALUE)
                        .toArray();
        this.cutsBetweenValues = Arrays.stream(firsts).allMatch(first -> (int) first == 0);
    }

    private int place(long point) {
        int found = Arrays.binarySearch(firsts, point ^ Long.MIN_VALUE);
        return found >= 0 ? found : -found - 2;
    }

    int[] locate(RowBatch batch) {
        int rows = batch.rowCount();
        var points =
                new SeriesPoints(
                        hash,
                        tags.stream()
                                .flatMap(tag -> batch.column(tag.id()).stream())
                                .map(column -> ofRows(column, rows))
                                .toList());
        int[] places = new int[rows];
        for (int row = 0; row < rows; row++) {
            places[row] = place(cutsBetweenValues ? points.coarse(row) : points.of(row));
        }
        return places;
    }

    /// Takes each row for a series.
    private static PackedBatch.Tag ofRows(ColumnValues column, int rows) {
        int[] codes = new int[rows];
        byte[][] values =
                column instanceof ColumnValues.Bytes bytes ? bytes.dictionary() : new byte[rows][];
        for (int row = 0; row < rows; row++) {
            if (column.isNull(row)) {
                continue;
            }
            codes[row] = row + 1;
            switch (column) {
                case ColumnValues.Bytes bytes -> codes[row] = bytes.codes()[row] + 1;
                case ColumnValues.Longs longs ->
                        values[row] = TagBytes.of(column.type(), longs.values()[row]);
                case ColumnValues.Doubles doubles ->
                        values[row] = TagBytes.of(doubles.values()[row]);
            }
        }
        return new PackedBatch.Tag(column.columnId(), column.type(), values, codes);
    }

    int locate(Function<String, Optional<Literal>> value) {
        var columns =
                tags.stream()
                        .flatMap(tag ->
                                value
                                        .apply(tag.name())
                                        .map(literal ->
                                                ColumnValues.constant(
                                                        tag.id(), tag.type(), literal, 1))
                                        .stream())
                        .toList();
        return locate(new RowBatch(0, 1, columns))[0];
    }

    /// The places of the regions that may have series with a value of the lead tag.
    IntStream placesOfLead(byte[] value) {
        long lowest = hash.ofLead(value);
        return IntStream.rangeClosed(place(lowest), place(lowest | PartitionHash.SERIES_BITS));
    }
}
