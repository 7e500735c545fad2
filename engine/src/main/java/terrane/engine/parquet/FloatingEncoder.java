package terrane.engine.parquet;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.Validity;
import terrane.core.table.ColumnType;
import terrane.engine.mask.Masks;

import java.io.IOException;
import java.util.Arrays;

/// Floating-point numbers of either width. Also the times of a file with many series: if each has
/// few rows, their times repeat, and differences between them save little.
final class FloatingEncoder extends DictionaryEncoder {
    /// More do not fit into a processor's second cache.
    private static final int DISTINCT_MAX = 1 << 15;

    /// The bits of the row group's values that are not null, in the column's width.
    private long[] values = new long[PageLayout.PAGE_ROWS_MAX + 1];

    private int count;
    private int pageStart;

    /// Finds numbers in `distinct` by their hash; an empty slot is 0, the others are one too high.
    private int[] slots = new int[1 << 12];

    private final long[] distinct = new long[DISTINCT_MAX];

    /// Null unless the values are times.
    private final @Nullable DeltaBinaryPacked deltas;

    FloatingEncoder(FileColumn column, PageOutput output, PageLayout layout, ColumnChunk[] chunks) {
        super(column, output, layout, chunks);
        this.deltas = column.type().isTimestamp() ? new DeltaBinaryPacked() : null;
    }

    /// Times, of which none is null.
    @Override
    void add(long[] source, long @Nullable [] present, int from, int length) {
        if (count + length >= values.length) {
            values = Arrays.copyOf(values, 2 * values.length);
        }
        validity.append(present, from, length);
        for (int i = from; i < from + length; i++) {
            values[count++] = column.toFile(source[i]);
        }
    }

    @Override
    void add(double[] source, long @Nullable [] present, int from, int length) {
        if (count + length >= values.length) {
            values = Arrays.copyOf(values, 2 * values.length);
        }
        boolean single = column.type() == ColumnType.FLOAT32;
        int valueCount = length - validity.append(present, from, length);
        if (present != null && Validity.isSparse(valueCount, length)) {
            for (int i = 0, row = from; i < valueCount; i++, row++) {
                row = Masks.firstSet(present, row, from + length);
                values[count++] = bits(source[row], single);
            }
            return;
        }
        for (int i = 0; i < length; i++) {
            values[count + i] = bits(source[from + i], single);
        }
        if (valueCount == length || present == null) {
            count += length;
            return;
        }
        int at = count;
        for (int i = 0; i < length; i++) {
            values[at] = values[count + i];
            at += PageValidity.bit(present, from + i);
        }
        count = at;
    }

    private static long bits(double value, boolean single) {
        return single ? Float.floatToRawIntBits((float) value) : Double.doubleToRawLongBits(value);
    }

    @Override
    void endPage(int firstRow) {
        beginBody();
        holdBody(firstRow, validity.rowCount(), pageStart, count);
        pageStart = count;
    }

    @Override
    void endGroup() throws IOException {
        int found = number(Math.min(DISTINCT_MAX, count / REPETITIONS_MIN));
        if (deltas != null) {
            bounds.addLongs(values, count);
            if (found > 0 && isDictionarySmaller(found)) {
                writeWithDictionary(found);
            } else {
                writeWithout(ColumnChunk.Encoding.DELTA_BINARY_PACKED);
            }
        } else if (found > 0) {
            bounds.addFloating(distinct, found);
            writeWithDictionary(found);
        } else {
            bounds.addFloating(values, count);
            writePlain();
        }
        count = 0;
        pageStart = 0;
    }

    /// Numbers the values by their first appearance.
    ///
    /// @return how many distinct ones there are, or -1 if they are more than `limit`
    private int number(int limit) {
        if (codes.length < count) {
            codes = new int[values.length];
        }
        Arrays.fill(slots, 0);
        int found = 0;
        // Clients choose the values, and could choose such that collide.
        long stepsLeft = 4L * count + slots.length;
        for (int i = 0; i < count; i++) {
            long value = values[i];
            int slot = hash(value) & (slots.length - 1);
            while (slots[slot] != 0 && distinct[slots[slot] - 1] != value) {
                slot = (slot + 1) & (slots.length - 1);
                stepsLeft--;
            }
            if (slots[slot] == 0) {
                if (found == limit || stepsLeft < 0) {
                    return -1;
                }
                distinct[found++] = value;
                slots[slot] = found;
            }
            codes[i] = slots[slot] - 1;
            if (2 * found > slots.length) {
                growSlots(found);
            }
        }
        return found;
    }

    private void growSlots(int found) {
        slots = new int[4 * slots.length];
        for (int i = 0; i < found; i++) {
            int slot = hash(distinct[i]) & (slots.length - 1);
            while (slots[slot] != 0) {
                slot = (slot + 1) & (slots.length - 1);
            }
            slots[slot] = i + 1;
        }
    }

    /// The upper bits of a product: decimals repeat their low bits, and a hash that kept those made
    /// compaction seven times slower.
    private static int hash(long value) {
        return (int) (((value ^ (value >>> 32)) * 0x9E37_79B9_7F4A_7C15L) >>> 40);
    }

    @Override
    void encodeDictionary(int found) {
        encode(distinct, 0, found);
    }

    @Override
    void encodePlain(int from, int end) {
        if (deltas != null) {
            deltas.encode(Arrays.copyOfRange(values, from, end), end - from, false, body);
        } else {
            encode(values, from, end);
        }
    }

    private void encode(long[] source, int from, int end) {
        int width = column.physical().sizeBytes;
        body.reserve((end - from) * width);
        byte[] bytes = body.bytes;
        int at = body.size;
        for (int i = from; i < end; i++) {
            PageBuffer.putLong(bytes, at, source[i]);
            at += width;
        }
        body.size = at;
    }
}
