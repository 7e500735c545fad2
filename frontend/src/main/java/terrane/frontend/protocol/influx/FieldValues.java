package terrane.frontend.protocol.influx;

import terrane.core.rows.Dictionary;
import terrane.core.rows.PackedBatchWriter;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.IntegerRange;

import java.util.Arrays;
import java.util.Optional;

/// The values of one field in the rows that a parser has read. Numbers with a decimal point are
/// kept as integers with a power of ten, because that is how they are stored, and no double is
/// made.
final class FieldValues {
    /// The exponent of a value that is no short decimal: its bits as a double stand in its place.
    static final byte DOUBLE = -1;

    private static final long DECIMAL_MAX = 1L << 53;

    /// Texts of earlier requests are kept up to here, because they tend to come again.
    private static final int DICTIONARY_BYTES_MAX = 1 << 20;

    private static final long[] POWERS = new long[16];

    static {
        POWERS[0] = 1;
        for (int i = 1; i < POWERS.length; i++) {
            POWERS[i] = POWERS[i - 1] * 10;
        }
    }

    final Column column;

    /// Integers, the digits of decimals, the bits of doubles, or codes of `texts`.
    long[] values = new long[1024];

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

    /// Makes room for so many rows, or gives back memory that a large request took.
    void resize(int rows) {
        values = Arrays.copyOf(values, rows);
        if (exponents.length > 0) {
            exponents = Arrays.copyOf(exponents, rows);
        }
    }

    void forgetTexts() {
        if (texts.sizeBytes() > DICTIONARY_BYTES_MAX) {
            texts = new Dictionary();
        }
    }

    /// Writes the values of some rows.
    ///
    /// @param validity of these rows
    void write(PackedBatchWriter out, RowSelection rows, Optional<long[]> validity) {
        int id = column.id();
        var type = column.type();
        switch (type.physical()) {
            case LONG -> out.longs(id, type, validity, rows.of(values));
            case DOUBLE -> writeDoubles(out, rows, validity);
            case BYTES -> writeTexts(out, rows, validity);
        }
    }

    private void writeDoubles(PackedBatchWriter out, RowSelection rows, Optional<long[]> validity) {
        int exponent = 0;
        for (int i = 0; i < rows.count(); i++) {
            int own = isPresent(validity, i) ? exponents[rows.row(i)] : 0;
            exponent = own == DOUBLE ? Integer.MAX_VALUE : Math.max(exponent, own);
        }
        if (column.type() == ColumnType.FLOAT64 && exponent < POWERS.length) {
            long[] digits = new long[rows.count()];
            boolean isExact = true;
            for (int i = 0; i < digits.length; i++) {
                if (isPresent(validity, i)) {
                    int row = rows.row(i);
                    digits[i] = values[row] * POWERS[exponent - exponents[row]];
                    isExact &=
                            Math.abs(values[row]) < DECIMAL_MAX / POWERS[exponent - exponents[row]];
                }
            }
            if (isExact) {
                out.decimals(column.id(), column.type(), validity, digits, exponent);
                return;
            }
        }
        double[] doubles = new double[rows.count()];
        for (int i = 0; i < doubles.length; i++) {
            if (isPresent(validity, i)) {
                int row = rows.row(i);
                doubles[i] =
                        exponents[row] == DOUBLE
                                ? Double.longBitsToDouble(values[row])
                                : values[row] / (double) POWERS[exponents[row]];
            }
        }
        out.doubles(column.id(), column.type(), validity, doubles);
    }

    /// With a dictionary of just the texts that these rows have.
    private void writeTexts(PackedBatchWriter out, RowSelection rows, Optional<long[]> validity) {
        int[] renumbered = new int[texts.size()];
        byte[][] dictionary = new byte[Math.min(texts.size(), rows.count())][];
        int[] codes = new int[rows.count()];
        int size = 0;
        for (int i = 0; i < codes.length; i++) {
            if (isPresent(validity, i)) {
                int code = (int) values[rows.row(i)];
                if (renumbered[code] == 0) {
                    dictionary[size++] = texts.shared()[code];
                    renumbered[code] = size;
                }
                codes[i] = renumbered[code] - 1;
            }
        }
        out.texts(column.id(), column.type(), validity, Arrays.copyOf(dictionary, size), codes);
    }

    private static boolean isPresent(Optional<long[]> validity, int i) {
        return validity.isEmpty() || (validity.get()[i >> 6] & (1L << i)) != 0;
    }
}
