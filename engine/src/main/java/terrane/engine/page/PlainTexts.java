package terrane.engine.page;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.stream.IntStream;

/// A page of texts without a dictionary, unpacked. They are read where they lie, because an array
/// for each would cost more than the unpacking. Only a [#copy] outlasts the next page that the
/// reader unpacks of the column.
public final class PlainTexts {
    private static final VarHandle LENGTH =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private static final int NULL = -1;

    private final int firstRow;
    private final byte[] bytes;
    private final int byteCount;
    private final boolean hasNulls;

    /// For each row where its text begins, behind its length; or [#NULL].
    private final int[] starts;

    /// @param bytes have each text behind its length, from `from` to before `to`
    /// @param validity null if no row is null
    /// @throws IndexOutOfBoundsException if they are no such page
    public PlainTexts(
            int firstRow, int endRow, long @Nullable [] validity, byte[] bytes, int from, int to) {
        this.firstRow = firstRow;
        this.bytes = bytes;
        this.starts = new int[endRow - firstRow];
        this.byteCount = to;
        this.hasNulls = validity != null;
        findStarts(from, to, validity);
    }

    private PlainTexts(PlainTexts page) {
        this.firstRow = page.firstRow;
        this.bytes = Arrays.copyOf(page.bytes, page.byteCount);
        this.byteCount = page.byteCount;
        this.hasNulls = page.hasNulls;
        this.starts = page.starts;
    }

    /// A page with a copy of some texts.
    public static PlainTexts of(int firstRow, ColumnValues.Bytes texts) {
        int rows = texts.codes().length;
        var present =
                IntStream.range(0, rows)
                        .filter(row -> !texts.isNull(row))
                        .mapToObj(row -> texts.dictionary()[texts.codes()[row]])
                        .toList();
        int size = present.stream().mapToInt(text -> Integer.BYTES + text.length).sum();
        var bytes = ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
        present.forEach(text -> bytes.putInt(text.length).put(text));
        long[] validity = texts.validity().orElse(null);
        return new PlainTexts(firstRow, firstRow + rows, validity, bytes.array(), 0, size);
    }

    private void findStarts(int from, int end, long @Nullable [] validity) {
        int at = from;
        for (int row = 0; row < starts.length; row++) {
            if (validity != null && (validity[row >> 6] & (1L << row)) == 0) {
                starts[row] = NULL;
                continue;
            }
            int length = (int) LENGTH.get(bytes, at);
            at += Integer.BYTES;
            if (length < 0 || length > end - at) {
                throw new IndexOutOfBoundsException("text longer than its page");
            }
            starts[row] = at;
            at += length;
        }
        if (at != end) {
            throw new IndexOutOfBoundsException("another number of values");
        }
    }

    /// Immutable.
    public PlainTexts copy() {
        return new PlainTexts(this);
    }

    public boolean hasNulls() {
        return hasNulls;
    }

    /// Not to be changed.
    public byte[] bytes() {
        return bytes;
    }

    /// Where the text of a row of the file begins in [#bytes]; negative for null.
    public int start(int row) {
        return starts[row - firstRow];
    }

    /// The place behind the text that has this [#start].
    public int end(int start) {
        return start + (int) LENGTH.get(bytes, start - Integer.BYTES);
    }

    /// A copy.
    public byte @Nullable [] text(int row) {
        int start = start(row);
        return start < 0 ? null : Arrays.copyOfRange(bytes, start, end(start));
    }

    public long sizeBytes() {
        return byteCount + 4L * starts.length;
    }
}
