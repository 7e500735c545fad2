package terrane.engine.fetch;

import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.ParquetFooter.Extent;
import terrane.engine.storage.PartialCopy;

import java.util.BitSet;
import java.util.Collection;
import java.util.List;

/// Makes sets of the numbers of a file's blocks, as a [PartialCopy] has them.
final class Blocks {
    /// Rows that are closer than this count as one range.
    static final int GAP_ROWS_MAX = 1_024;

    private Blocks() {}

    /// @param end the position behind the last
    static BitSet between(long start, long end) {
        return of(List.of(new Extent(start, end)));
    }

    static BitSet of(List<Extent> extents) {
        var blocks = new BitSet();
        extents.forEach(extent -> add(extent, blocks));
        return blocks;
    }

    private static void add(Extent extent, BitSet blocks) {
        blocks.set(PartialCopy.blockOf(extent.start()), PartialCopy.blockCount(extent.end()));
    }

    /// Those with the pages of some rows of some columns.
    ///
    /// @param rows ascending
    static BitSet of(ParquetFooter footer, Collection<Integer> fieldIds, List<RowStretch> rows) {
        var blocks = new BitSet();
        for (var each : RowStretch.join(rows.stream(), GAP_ROWS_MAX)) {
            for (int id : fieldIds) {
                footer.extents(id, each.from(), each.to()).forEach(extent -> add(extent, blocks));
            }
        }
        return blocks;
    }

    /// Those of the index of series.
    static BitSet ofIndex(ParquetFooter footer) {
        return footer.seriesIndex()
                .map(index -> between(index.position(), index.position() + index.length()))
                .orElseGet(BitSet::new);
    }

    static BitSet union(BitSet some, BitSet others) {
        var both = (BitSet) some.clone();
        both.or(others);
        return both;
    }

    static long sizeBytes(BitSet blocks) {
        return (long) blocks.cardinality() * PartialCopy.BLOCK_BYTES;
    }
}
