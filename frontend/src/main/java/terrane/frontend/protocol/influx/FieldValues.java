package terrane.frontend.protocol.influx;

import terrane.core.rows.Dictionary;
import terrane.core.rows.PackedBatchWriter;
import terrane.core.rows.RowSelection;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.IntegerRange;

import java.util.Arrays;
import java.util.Optional;

/// The values of one field in the rows that a parser has read, without nulls. Numbers with a
/// decimal point are kept as integers with a power of ten, because that is how they are stored, and
/// no double is made.
final class FieldValues {
    /// The exponent of a value that is no short decimal: its bits as a double stand in its place.
    static final byte DOUBLE = -1;

    private static final int VALUES_MIN = 8;
    private static final int VALUES_KEPT_MAX = 1 << 14;
    private static final long DECIMAL_MAX = 1L << 53;

    /// Texts of earlier requests are kept, because they tend to come again: so many bytes for each
    /// value that has room.
    private static final int TEXT_BYTES_KEPT = 64;

    private static final long[] POWERS = new long[16];

    static {
        POWERS[0] = 1;
        for (int i = 1; i < POWERS.length; i++) {
            POWERS[i] = POWERS[i - 1] * 10;
        }
    }

    final Column column;

    /// Integers, the digits of decimals, the bits of doubles, or codes of `texts`.
    long[] values = new long[VALUES_MIN];

    /// The row of each value.
    private int[] rows = new int[VALUES_MIN];

    /// How many values are kept. The arrays have room for one more.
    int count;

    /// Of decimals: how many of the digits stand behind the point.
    byte[] exponents = {};

    Dictionary texts = new Dictionary();

    private final long least;
    private final long most;

    FieldValues(Column column) {
        this.column = column;
        boolean isNarrow =
                column.type().physical() == ColumnType.Physical.LONG
                        && !IntegerRange.of(column.type()).everything();
        this.least = isNarrow ? IntegerRange.of(column.type()).lowest() : Long.MIN_VALUE;
        this.most = isNarrow ? IntegerRange.of(column.type()).highest() : Long.MAX_VALUE;
        if (column.type().physical() == ColumnType.Physical.DOUBLE) {
            exponents = new byte[values.length];
        }
    }

    /// Whether an integer fits into the column.
    boolean isInRange(long value) {
        return value >= least && value <= most;
    }

    /// Whether a number fits into the column without becoming infinite.
    boolean isInRange(double value) {
        return column.type() != ColumnType.FLOAT32 || !Float.isInfinite((float) value);
    }

    /// Keeps the value that was read last.
    void keep(int row) {
        rows[count++] = row;
        if (count == rows.length) {
            resize(2 * count);
        }
    }

    private void resize(int length) {
        values = Arrays.copyOf(values, length);
        rows = Arrays.copyOf(rows, length);
        if (exponents.length > 0) {
            exponents = Arrays.copyOf(exponents, length);
        }
    }

    /// Forgets the values, and keeps room for at most so many.
    void clear(int room) {
        int length = Math.clamp(room, VALUES_MIN, VALUES_KEPT_MAX);
        count = 0;
        if (values.length > length) {
            resize(length);
        }
        if (texts.sizeBytes() > (long) TEXT_BYTES_KEPT * length) {
            texts = new Dictionary();
        }
    }

    /// See [RowSelection#ofValues].
    RowSelection.OfField select(int[] places, int rowCount) {
        return RowSelection.ofValues(rows, count, places, rowCount);
    }

    /// @param some places among the values
    void write(PackedBatchWriter out, RowSelection some, Optional<long[]> validity) {
        switch (column.type().physical()) {
            case LONG -> out.presentLongs(column.id(), column.type(), validity, some.of(values));
            case DOUBLE -> writeDoubles(out, some, validity);
            case BYTES -> writeTexts(out, some, validity);
        }
    }

    private void writeDoubles(PackedBatchWriter out, RowSelection some, Optional<long[]> validity) {
        int exponent = 0;
        for (int i = 0; i < some.count(); i++) {
            int own = exponents[some.row(i)];
            exponent = own == DOUBLE ? Integer.MAX_VALUE : Math.max(exponent, own);
        }
        if (column.type() == ColumnType.FLOAT64 && exponent < POWERS.length) {
            long[] digits = new long[some.count()];
            boolean isExact = true;
            for (int i = 0; i < digits.length; i++) {
                int at = some.row(i);
                digits[i] = values[at] * POWERS[exponent - exponents[at]];
                isExact &= Math.abs(values[at]) < DECIMAL_MAX / POWERS[exponent - exponents[at]];
            }
            if (isExact) {
                out.presentDecimals(column.id(), column.type(), validity, digits, exponent);
                return;
            }
        }
        double[] doubles = new double[some.count()];
        for (int i = 0; i < doubles.length; i++) {
            int at = some.row(i);
            doubles[i] =
                    exponents[at] == DOUBLE
                            ? Double.longBitsToDouble(values[at])
                            : values[at] / (double) POWERS[exponents[at]];
        }
        out.presentDoubles(column.id(), column.type(), validity, doubles, doubles.length);
    }

    /// With a dictionary of just the texts that these rows have.
    private void writeTexts(PackedBatchWriter out, RowSelection some, Optional<long[]> validity) {
        int[] renumbered = new int[texts.size()];
        byte[][] dictionary = new byte[Math.min(texts.size(), some.count())][];
        int[] codes = new int[some.count()];
        int size = 0;
        for (int i = 0; i < codes.length; i++) {
            int code = (int) values[some.row(i)];
            if (renumbered[code] == 0) {
                dictionary[size++] = texts.shared()[code];
                renumbered[code] = size;
            }
            codes[i] = renumbered[code] - 1;
        }
        out.presentTexts(
                column.id(), column.type(), validity, Arrays.copyOf(dictionary, size), codes);
    }
}
