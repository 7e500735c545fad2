package terrane.core.rows;

import terrane.core.Invariant;
import terrane.core.table.ColumnType;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;

/// Writes the bytes of a [PackedBatch]: [#begin], [#tags] and each tag, [#time], [#fields] and each
/// field, [#finish]. Keeps its arrays for the next batch. Not thread-safe.
public final class PackedBatchWriter {
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private byte[] out;
    private int size;
    private int rowCount;
    private int seriesCount;
    private long[] packed = new long[256];

    /// For each tag column, by its place among them: the code in this batch of each value of the
    /// caller's dictionary, valid if its stamp is that of this batch. So nothing is cleared between
    /// batches, however large the dictionary is.
    private int[][] codes = new int[4][0];

    private int[][] stamps = new int[4][0];
    private int stamp;
    private int tag;

    public PackedBatchWriter() {
        this(1 << 12);
    }

    PackedBatchWriter(int expectedBytes) {
        out = new byte[expectedBytes + 64];
    }

    /// @param seriesOfRow numbered from 0; each series has a row
    public void begin(
            int schemaVersion, boolean delete, int rows, int[] seriesOfRow, int seriesCount) {
        Invariant.check(rows <= RowBatch.ROWS_MAX, "rows=%d", rows);
        this.rowCount = rows;
        this.seriesCount = seriesCount;
        size = 0;
        tag = 0;
        stamp++;
        ensure(32);
        out[size++] = PackedBatch.FORM;
        varint(schemaVersion);
        varint(rows);
        varint(seriesCount);
        boolean cyclic = isCyclic(seriesOfRow, rows, seriesCount);
        out[size++] =
                (byte) ((cyclic ? PackedBatch.CYCLIC : 0) | (delete ? PackedBatch.DELETES : 0));
        if (!cyclic) {
            packed(seriesOfRow, rows);
        }
    }

    /// The bytes of a batch that deletes every row of its region that was written before.
    public byte[] truncate(int schemaVersion, int timeId, ColumnType timeType) {
        begin(schemaVersion, true, 0, new int[0], 0);
        out[size - 1] |= PackedBatch.TRUNCATES;
        tags(0);
        time(timeId, timeType, new long[0]);
        fields(0);
        return finish();
    }

    /// Whether row `i` belongs to series `i % seriesCount`.
    public static boolean isCyclic(int[] seriesOfRow, int rows, int seriesCount) {
        int expected = 0;
        for (int row = 0; row < rows; row++) {
            if (seriesOfRow[row] != expected) {
                return false;
            }
            expected = expected + 1 == seriesCount ? 0 : expected + 1;
        }
        return true;
    }

    /// @param count how many calls of [#tag] follow
    public void tags(int count) {
        ensure(10);
        varint(count);
    }

    /// Writes the values that the series have in one tag column.
    ///
    /// @param values a dictionary of the caller's; only what the series use is written
    /// @param codeOfSeries 0 for null, otherwise 1 more than the place in `values`
    public void tag(
            int columnId, ColumnType type, byte[][] values, int valueCount, int[] codeOfSeries) {
        if (tag == codes.length) {
            codes = Arrays.copyOf(codes, 2 * tag);
            stamps = Arrays.copyOf(stamps, 2 * tag);
            Arrays.fill(codes, tag, 2 * tag, new int[0]);
            Arrays.fill(stamps, tag, 2 * tag, new int[0]);
        }
        if (codes[tag].length < valueCount) {
            codes[tag] = Arrays.copyOf(codes[tag], 2 * valueCount);
            stamps[tag] = Arrays.copyOf(stamps[tag], 2 * valueCount);
        }
        column(columnId, type);
        long[] renumbered = scratch(seriesCount);
        int distinct = renumber(codeOfSeries, codes[tag], stamps[tag], renumbered);
        ensure(10);
        varint(distinct);
        int next = 0;
        for (int series = 0; series < seriesCount; series++) {
            if (renumbered[series] > next) {
                next++;
                text(values[codeOfSeries[series] - 1]);
            }
        }
        pack(renumbered, seriesCount);
        tag++;
    }

    private int renumber(int[] codeOfSeries, int[] code, int[] stampOf, long[] into) {
        int distinct = 0;
        for (int series = 0; series < seriesCount; series++) {
            int place = codeOfSeries[series] - 1;
            if (place < 0) {
                into[series] = 0;
                continue;
            }
            if (stampOf[place] != stamp) {
                stampOf[place] = stamp;
                code[place] = ++distinct;
            }
            into[series] = code[place];
        }
        return distinct;
    }

    /// Where the next byte will stand; see [#copy].
    public int position() {
        return size;
    }

    /// Copies what was written since `from`, to write it again with [#paste] into another batch of
    /// the same series.
    public byte[] copy(int from) {
        return Arrays.copyOfRange(out, from, size);
    }

    public void paste(byte[] copied) {
        ensure(copied.length);
        System.arraycopy(copied, 0, out, size, copied.length);
        size += copied.length;
    }

    public void time(int columnId, ColumnType type, long[] times) {
        column(columnId, type);
        pack(times, rowCount);
    }

    /// @param count how many fields follow
    public void fields(int count) {
        ensure(10);
        varint(count);
    }

    /// @param values one for each row, whatever is null
    public void longs(int columnId, ColumnType type, Optional<long[]> validity, long[] values) {
        presentLongs(
                columnId,
                type,
                validity,
                validity.isEmpty() ? values : present(values, validity.get()));
    }

    /// @param present only of the rows that have a value
    public void presentLongs(
            int columnId, ColumnType type, Optional<long[]> validity, long[] present) {
        pack(present, header(columnId, type, PackedBatch.INTEGERS, validity));
    }

    /// Doubles that were parsed as short decimals: the value is `digits / 10^exponent`.
    ///
    /// @param digits each below 2^53, only of the rows that have a value
    /// @param exponent at most 22
    public void presentDecimals(
            int columnId, ColumnType type, Optional<long[]> validity, long[] digits, int exponent) {
        int stored = header(columnId, type, PackedBatch.DECIMALS, validity);
        out[size++] = (byte) exponent;
        pack(digits, stored);
    }

    /// @param values one for each row, whatever is null
    public void doubles(int columnId, ColumnType type, Optional<long[]> validity, double[] values) {
        if (validity.isEmpty()) {
            presentDoubles(columnId, type, validity, values, rowCount);
            return;
        }
        int[] rows = Validity.rows(validity.get(), rowCount);
        double[] present = new double[rows.length];
        for (int i = 0; i < rows.length; i++) {
            present[i] = values[rows[i]];
        }
        presentDoubles(columnId, type, validity, present, rows.length);
    }

    /// @param present only of the `stored` rows that have a value
    public void presentDoubles(
            int columnId,
            ColumnType type,
            Optional<long[]> validity,
            double[] present,
            int stored) {
        long[] digits = scratch(stored);
        int exponent = Decimals.fromDoubles(present, stored, digits);
        if (exponent >= 0) {
            header(columnId, type, PackedBatch.DECIMALS, validity);
            out[size++] = (byte) exponent;
            pack(digits, stored);
        } else if (type == ColumnType.FLOAT32) {
            header(columnId, type, PackedBatch.FLOATS, validity);
            ensure(4 * stored);
            for (int i = 0; i < stored; i++, size += 4) {
                INT.set(out, size, Float.floatToRawIntBits((float) present[i]));
            }
        } else {
            header(columnId, type, PackedBatch.DOUBLES, validity);
            ensure(8 * stored);
            for (int i = 0; i < stored; i++, size += 8) {
                LONG.set(out, size, Double.doubleToRawLongBits(present[i]));
            }
        }
    }

    /// @param codes places in `dictionary`, one for each row, whatever is null
    public void texts(
            int columnId,
            ColumnType type,
            Optional<long[]> validity,
            byte[][] dictionary,
            int[] codes) {
        int[] present = codes;
        if (validity.isPresent()) {
            present = Validity.rows(validity.get(), rowCount);
            for (int i = 0; i < present.length; i++) {
                present[i] = codes[present[i]];
            }
        }
        presentTexts(columnId, type, validity, dictionary, present);
    }

    /// @param present places in `dictionary`, only of the rows that have a value
    public void presentTexts(
            int columnId,
            ColumnType type,
            Optional<long[]> validity,
            byte[][] dictionary,
            int[] present) {
        int stored = header(columnId, type, PackedBatch.TEXTS, validity);
        ensure(10);
        varint(dictionary.length);
        for (byte[] value : dictionary) {
            text(value);
        }
        packed(present, stored);
    }

    /// The bytes of the batch, an array of their own.
    public byte[] finish() {
        ensure(PackedIntegers.SPARE_BYTES);
        Arrays.fill(out, size, size + PackedIntegers.SPARE_BYTES, (byte) 0);
        return Arrays.copyOf(out, size + PackedIntegers.SPARE_BYTES);
    }

    /// @return how many rows have a value
    private int header(int columnId, ColumnType type, int encoding, Optional<long[]> validity) {
        column(columnId, type);
        int words = (rowCount + 63) >> 6;
        ensure(2 + 8 * words);
        out[size++] = (byte) (encoding | (validity.isPresent() ? PackedBatch.HAS_VALIDITY : 0));
        if (validity.isEmpty()) {
            return rowCount;
        }
        int stored = 0;
        for (int word = 0; word < words; word++, size += 8) {
            long bits = validity.get()[word];
            if (word == words - 1) {
                bits &= -1L >>> (-rowCount & 63);
            }
            LONG.set(out, size, bits);
            stored += Long.bitCount(bits);
        }
        return stored;
    }

    private long[] present(long[] values, long[] validity) {
        long[] present = scratch(rowCount);
        int next = 0;
        for (int row : Validity.rows(validity, rowCount)) {
            present[next++] = values[row];
        }
        return present;
    }

    private void column(int columnId, ColumnType type) {
        ensure(16);
        varint(columnId);
        out[size++] = (byte) type.tag();
        if (type.kind() == ColumnType.Kind.DECIMAL) {
            out[size++] = (byte) type.precision();
            out[size++] = (byte) type.scale();
        }
    }

    private void packed(int[] values, int count) {
        long[] wide = scratch(count);
        for (int i = 0; i < count; i++) {
            wide[i] = values[i];
        }
        pack(wide, count);
    }

    private void pack(long[] values, int count) {
        ensure(PackedIntegers.sizeAtMost(count));
        size = PackedIntegers.write(values, 0, count, out, size);
    }

    private long[] scratch(int count) {
        if (packed.length < count) {
            packed = new long[2 * count];
        }
        return packed;
    }

    private void text(byte[] value) {
        ensure(10 + value.length);
        varint(value.length);
        System.arraycopy(value, 0, out, size, value.length);
        size += value.length;
    }

    private void varint(int value) {
        int rest = value;
        while ((rest & ~0x7F) != 0) {
            out[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        out[size++] = (byte) rest;
    }

    private void ensure(int more) {
        if (out.length - size < more) {
            out = Arrays.copyOf(out, Math.max(Math.addExact(size, more), 2 * out.length));
        }
    }
}
