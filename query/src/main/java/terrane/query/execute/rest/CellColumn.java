package terrane.query.execute.rest;

import terrane.core.rows.ColumnValues;
import terrane.core.table.ColumnType;
import terrane.duckdb.LentRows;

import java.util.Arrays;
import java.util.List;

/// The values of one column. A cell is null until it is set.
final class CellColumn {
    private static final byte[][] NO_TEXTS = {};

    final ColumnType type;
    final boolean[] isSet;

    /// Integers, unscaled decimals, times, booleans as 0 and 1, or the bits of doubles.
    final long[] words;

    /// Empty for other types.
    final byte[][] texts;

    private final boolean isText;
    private final boolean isReal;

    CellColumn(ColumnType type, int count) {
        this.type = type;
        isText = type.isText();
        isReal = type.physical() == ColumnType.Physical.DOUBLE;
        isSet = new boolean[count];
        words = new long[count];
        texts = isText ? new byte[count][] : NO_TEXTS;
    }

    /// One column of all batches.
    static CellColumn of(List<LentRows.Batch> batches, int place, ColumnType type) {
        var cells = new CellColumn(type, batches.stream().mapToInt(LentRows.Batch::rowCount).sum());
        int at = 0;
        for (var batch : batches) {
            var column = batch.columns().get(place);
            if (column.isPresent()) {
                cells.copy(column.get(), batch.rowCount(), at);
            }
            at += batch.rowCount();
        }
        return cells;
    }

    private void copy(ColumnValues column, int count, int at) {
        switch (column) {
            case ColumnValues.Longs longs -> System.arraycopy(longs.values(), 0, words, at, count);
            case ColumnValues.Doubles doubles -> {
                for (int row = 0; row < count; row++) {
                    words[at + row] = Double.doubleToRawLongBits(doubles.values()[row]);
                }
            }
            case ColumnValues.Bytes bytes -> {
                for (int row = 0; row < count; row++) {
                    texts[at + row] = bytes.dictionary()[bytes.codes()[row]];
                }
            }
        }
        if (column.validity().isEmpty()) {
            Arrays.fill(isSet, at, at + count, true);
            return;
        }
        for (int row = 0; row < count; row++) {
            isSet[at + row] = !column.isNull(row);
        }
    }

    int count() {
        return isSet.length;
    }

    long textBytes() {
        long bytes = 0;
        for (int row = 0; row < texts.length; row++) {
            bytes += isSet[row] ? texts[row].length : 0;
        }
        return bytes;
    }

    boolean isTrue(int row) {
        return isSet[row] && words[row] != 0;
    }

    double real(int row) {
        return Double.longBitsToDouble(words[row]);
    }

    void set(int row, long word) {
        isSet[row] = true;
        words[row] = word;
    }

    void set(int row, byte[] text) {
        isSet[row] = true;
        texts[row] = text;
    }

    /// @param other of the same type
    void set(int row, CellColumn other, int otherRow) {
        isSet[row] = other.isSet[otherRow];
        words[row] = other.words[otherRow];
        if (isText) {
            texts[row] = other.texts[otherRow];
        }
    }

    /// The rows that have a value here, and for which a condition is true.
    int[] setRows(CellColumn condition) {
        int[] rows = new int[count()];
        int found = 0;
        for (int row = 0; row < rows.length; row++) {
            if (isSet[row] && condition.isTrue(row)) {
                rows[found++] = row;
            }
        }
        return Arrays.copyOf(rows, found);
    }

    /// @param rows -1 gives a null
    CellColumn select(int[] rows) {
        var selected = new CellColumn(type, rows.length);
        for (int i = 0; i < rows.length; i++) {
            if (rows[i] >= 0) {
                selected.set(i, this, rows[i]);
            }
        }
        return selected;
    }

    /// Orders two values that are not null. Both zeros are equal, and NaN is the greatest double.
    ///
    /// @param other of the same type
    int compare(int row, CellColumn other, int otherRow) {
        if (isText) {
            return Arrays.compareUnsigned(texts[row], other.texts[otherRow]);
        }
        return isReal
                ? Double.compare(real(row) + 0.0, other.real(otherRow) + 0.0)
                : Long.compare(words[row], other.words[otherRow]);
    }

    /// Whether two cells are both null or equal.
    boolean isSame(int row, CellColumn other, int otherRow) {
        return isSet[row] == other.isSet[otherRow]
                && (!isSet[row] || compare(row, other, otherRow) == 0);
    }

    /// Equal for cells that are [#isSame].
    int hash(int row) {
        if (!isSet[row]) {
            return 0;
        }
        if (isText) {
            return Arrays.hashCode(texts[row]);
        }
        return isReal ? Double.hashCode(real(row) + 0.0) : Long.hashCode(words[row]);
    }
}
