package terrane.cli.importing.table;

import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowBatch;
import terrane.core.table.Column;

import java.nio.charset.StandardCharsets;
import java.util.List;

/// Hashes rows to 64 bits. A hash depends on the names and values of columns alone: not on their
/// order, on the batch, or on columns that are NULL. States of imports store these hashes.
final class RowHashes {
    private RowHashes() {}

    static long[] of(RowBatch batch, List<Column> columns) {
        long[] hashes = new long[batch.rowCount()];
        for (var column : columns) {
            long seed = hash(column.name().getBytes(StandardCharsets.UTF_8));
            batch.column(column.id()).ifPresent(values -> add(values, seed, hashes));
        }
        return hashes;
    }

    private static void add(ColumnValues values, long seed, long[] hashes) {
        long[] bits = bits(values, hashes.length);
        boolean hasNulls = values.validity().isPresent();
        for (int row = 0; row < hashes.length; row++) {
            if (!hasNulls || !values.isNull(row)) {
                hashes[row] += mix(bits[row] ^ seed);
            }
        }
    }

    private static long[] bits(ColumnValues values, int rows) {
        return switch (values) {
            case ColumnValues.Longs longs -> longs.values();
            case ColumnValues.Doubles doubles -> {
                long[] bits = new long[rows];
                for (int row = 0; row < rows; row++) {
                    // Adding zero makes one value of 0.0 and -0.0, which are one key.
                    bits[row] = Double.doubleToLongBits(doubles.values()[row] + 0.0);
                }
                yield bits;
            }
            case ColumnValues.Bytes texts -> bitsOfTexts(texts, rows);
        };
    }

    private static long[] bitsOfTexts(ColumnValues.Bytes texts, int rows) {
        long[] entries = new long[Math.max(1, texts.dictionary().length)];
        for (int code = 0; code < texts.dictionary().length; code++) {
            entries[code] = hash(texts.dictionary()[code]);
        }
        long[] bits = new long[rows];
        for (int row = 0; row < rows; row++) {
            bits[row] = entries[texts.codes()[row]];
        }
        return bits;
    }

    /// Adds rows to the digest of all rows before them.
    ///
    /// @param firstRow the number in its file of the row with `hashes[0]`
    static long digest(long before, long firstRow, long[] hashes) {
        long digest = before;
        for (int i = 0; i < hashes.length; i++) {
            digest += mix(hashes[i] + firstRow + i);
        }
        return digest;
    }

    /// FNV-1a.
    private static long hash(byte[] bytes) {
        long hash = 0xcbf29ce484222325L;
        for (byte each : bytes) {
            hash = (hash ^ (each & 0xFF)) * 0x100000001b3L;
        }
        return mix(hash);
    }

    /// The last step of SplitMix64, which maps different numbers to different ones.
    private static long mix(long value) {
        long mixed = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }
}
