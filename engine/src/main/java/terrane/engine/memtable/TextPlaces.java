package terrane.engine.memtable;

import terrane.core.rows.ColumnValues;
import terrane.core.rows.PackedBatch;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.engine.merge.RowPlaces;

import java.util.Optional;

/// Where the long texts of a field lie in the records of a [MemtableBlock]. A copy of them would be
/// as large as the memtable, for each query that misses it in the cache. Immutable.
public final class TextPlaces {
    /// With fewer bytes for each row, a field is copied. It mostly has few different texts then.
    private static final int ROW_BYTES_MIN = 16;

    private static final byte[] NOTHING = new byte[0];

    /// For each row of the block the number of its record, and in the lower half the place there,
    /// or 0 for null.
    private final long[] places;

    private TextPlaces(long[] places) {
        this.places = places;
    }

    /// @param rows for each row, in the order of the log, its place in the block
    /// @return empty if the field has no long texts, or a value for records that are older than it
    static Optional<TextPlaces> of(
            MemtableSnapshot records, StoredColumn column, int[] rows, FieldRecords fields) {
        if (column.type().physical() != ColumnType.Physical.BYTES
                || column.initialValue().isPresent()) {
            return Optional.empty();
        }
        if (fields.storedBytes(column, records::columnsAt) < (long) ROW_BYTES_MIN * rows.length) {
            return Optional.empty();
        }
        long[] places = new long[rows.length];
        int first = 0;
        for (int number = 0; number < records.batchCount(); number++) {
            var packed = records.batches().get(number).packed();
            int[] own = packed.field(column.id()).map(packed::textPlaces).orElse(new int[0]);
            for (int row = 0; row < own.length; row++) {
                if (own[row] != 0 && rows[first + row] != RowPlaces.HIDDEN) {
                    places[rows[first + row]] = ((long) number << Integer.SIZE) | own[row];
                }
            }
            first += packed.rowCount();
        }
        return Optional.of(new TextPlaces(places));
    }

    /// Copies the texts of some rows.
    ///
    /// @param records those of the block
    public ColumnValues.Bytes read(MemtableSnapshot records, Column column, int from, int to) {
        byte[][] texts = new byte[to - from][];
        int[] codes = new int[texts.length];
        long[] validity = new long[Math.ceilDiv(texts.length, Long.SIZE)];
        boolean hasNulls = false;
        for (int i = 0; i < texts.length; i++) {
            var batch = records.batches().get((int) (places[from + i] >> Integer.SIZE));
            int place = (int) places[from + i];
            texts[i] = place == 0 ? NOTHING : PackedBatch.textAt(batch.bytes(), place);
            codes[i] = i;
            validity[i >> 6] |= place == 0 ? 0 : 1L << i;
            hasNulls |= place == 0;
        }
        return new ColumnValues.Bytes(
                column.id(),
                column.type(),
                hasNulls ? Optional.of(validity) : Optional.empty(),
                texts,
                codes);
    }

    public long sizeBytes() {
        return (long) Long.BYTES * places.length;
    }
}
