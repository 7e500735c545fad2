package terrane.cli.upgrade.format1;

import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowBatch;
import terrane.core.table.Column;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;

import java.util.Arrays;
import java.util.stream.IntStream;

/// Counts the rows that must be left when rows with the same tags and time are merged. It shares no
/// code with the merge, so it checks it.
///
/// It compares hashes of 64 bits: among two million keys, two are taken for one once in ten million
/// times. They are salted, so repeating the conversion then helps.
final class KeyCounter {
    private final TableSchema schema;
    private final long salt;
    private long[] hashes = new long[0];
    private int size;

    KeyCounter(TableSchema schema, long salt) {
        this.schema = schema;
        this.salt = salt;
    }

    void add(RowBatch batch) {
        if (size + batch.rowCount() > hashes.length) {
            hashes = Arrays.copyOf(hashes, 2 * (size + batch.rowCount()));
        }
        Arrays.fill(hashes, size, size + batch.rowCount(), salt);
        for (var column : schema.columns()) {
            if (column.semantic() != Column.Semantic.FIELD) {
                batch.column(column.id()).ifPresent(values -> add(values, batch.rowCount()));
            }
        }
        size += batch.rowCount();
    }

    /// A null changes no hash, like a column that a batch lacks.
    private void add(ColumnValues column, int rowCount) {
        long[] entries =
                column instanceof ColumnValues.Bytes bytes
                        ? Arrays.stream(bytes.dictionary()).mapToLong(this::hash).toArray()
                        : new long[0];
        for (int row = 0; row < rowCount; row++) {
            if (column.isNull(row)) {
                continue;
            }
            long value =
                    switch (column) {
                        case ColumnValues.Longs longs -> longs.values()[row];
                        case ColumnValues.Doubles doubles ->
                                Double.doubleToRawLongBits(doubles.values()[row]);
                        case ColumnValues.Bytes bytes -> entries[bytes.codes()[row]];
                    };
            hashes[size + row] = mix(mix(hashes[size + row], column.columnId()), value);
        }
    }

    private long hash(byte[] text) {
        long hash = mix(salt, text.length);
        for (byte each : text) {
            hash = mix(hash, each);
        }
        return hash;
    }

    /// The finalizer of SplitMix64.
    private static long mix(long hash, long value) {
        long mixed = (hash ^ value) + 0x9E3779B97F4A7C15L;
        mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }

    long count() {
        if (schema.mergeMode() == MergeMode.APPEND) {
            return size;
        }
        Arrays.sort(hashes, 0, size);
        return IntStream.range(0, size).filter(i -> i == 0 || hashes[i] != hashes[i - 1]).count();
    }
}
