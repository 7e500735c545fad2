package terrane.engine.parquet;

import org.jspecify.annotations.Nullable;

import terrane.engine.mask.Masks;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;

/// Strings and binary values of fields. Keeps references to them until their page is written.
final class TextEncoder extends DictionaryEncoder {
    private static final int DICTIONARY_BYTES_MAX = 4 << 20;
    private static final int DISTINCT_MAX = PageLayout.GROUP_ROWS_MAX / REPETITIONS_MIN;

    /// Pages of long values get fewer rows, or a page could exceed memory.
    private static final int PAGE_BYTES_MAX = 1 << 20;

    /// The same for texts that are mostly different. A query unpacks a whole page for one row.
    private static final int PLAIN_PAGE_BYTES_MAX = 128 << 10;

    /// Callers with more dictionaries at a time number the same values again.
    private static final int CALLERS_DICTIONARIES_MAX = 128;

    private byte[][] distinct = new byte[64][];
    private int found;
    private long distinctBytes;
    private int longestBytes;

    /// The numbers of distinct values; unused once the row group is written plain.
    private final Map<ByteBuffer, Integer> numbers = new HashMap<>();

    /// By a caller's dictionary: for each of its codes ours and 1, or 0.
    private final IdentityHashMap<byte[][], int[]> codesByDictionary = new IdentityHashMap<>();

    private int count;
    private int pageStart;
    private boolean plain;

    TextEncoder(FileColumn column, PageOutput output, PageLayout layout, ColumnChunk[] chunks) {
        super(column, output, layout, chunks);
    }

    @Override
    void add(byte[][] dictionary, int[] source, long @Nullable [] present, int from, int length) {
        if (count + length > codes.length) {
            codes = Arrays.copyOf(codes, 2 * codes.length);
        }
        int[] known = codesOf(dictionary);
        int end = count + length - validity.append(present, from, length);
        for (int i = from; count < end; i++) {
            i = present == null ? i : Masks.firstSet(present, i, from + length);
            int code = known[source[i]];
            if (code == 0) {
                code = number(dictionary[source[i]]) + 1;
                known[source[i]] = code;
            }
            codes[count++] = code - 1;
        }
    }

    private int[] codesOf(byte[][] dictionary) {
        if (codesByDictionary.size() == CALLERS_DICTIONARIES_MAX) {
            codesByDictionary.clear();
        }
        return codesByDictionary.computeIfAbsent(dictionary, values -> new int[values.length]);
    }

    private int number(byte[] value) {
        if (!plain) {
            var known = numbers.putIfAbsent(ByteBuffer.wrap(value), found);
            if (known != null) {
                return known;
            }
        }
        bounds.addText(value);
        if (found == distinct.length) {
            distinct = Arrays.copyOf(distinct, 2 * found);
        }
        distinct[found] = value;
        distinctBytes += value.length;
        longestBytes = Math.max(longestBytes, value.length);
        return found++;
    }

    @Override
    void endPage(int firstRow) throws IOException {
        holdParts(firstRow);
        plain |= found > DISTINCT_MAX || distinctBytes > DICTIONARY_BYTES_MAX;
        if (plain) {
            writePlain();
            forget();
        }
    }

    /// Holds the page in parts that are short enough to be written plain. A part has a multiple of
    /// 64 rows, for the sake of the bitmap.
    private void holdParts(int firstRow) {
        int rows = validity.rowCount();
        boolean looksPlain = plain || found * REPETITIONS_MIN > count;
        int bytesMax = looksPlain && column.type().isText() ? PLAIN_PAGE_BYTES_MAX : PAGE_BYTES_MAX;
        if ((long) longestBytes * rows <= bytesMax) {
            hold(firstRow, 0, rows, count);
            return;
        }
        int from = 0;
        int end = pageStart;
        long bytes = 0;
        for (int row = 0; row < rows; row += Long.SIZE) {
            int next = Math.min(rows, row + Long.SIZE);
            int stop = end + validity.presentBetween(row, next);
            while (end < stop) {
                bytes += distinct[codes[end++]].length;
            }
            if (bytes > bytesMax || next == rows) {
                hold(firstRow, from, next, end);
                from = next;
                bytes = 0;
            }
        }
    }

    private void hold(int firstRow, int from, int end, int valuesEnd) {
        body.clear();
        if (column.nullable()) {
            validity.encode(from, end, body);
        }
        holdBody(firstRow + from, end - from, pageStart, valuesEnd);
        pageStart = valuesEnd;
    }

    @Override
    void endGroup() throws IOException {
        if (!plain && found > 0 && found * REPETITIONS_MIN <= count) {
            writeWithDictionary(found);
        } else {
            writePlain();
        }
        forget();
        plain = false;
    }

    private void forget() {
        Arrays.fill(distinct, 0, found, null);
        found = 0;
        distinctBytes = 0;
        longestBytes = 0;
        numbers.clear();
        codesByDictionary.clear();
        count = 0;
        pageStart = 0;
    }

    @Override
    void encodeDictionary(int size) {
        for (int i = 0; i < size; i++) {
            encode(distinct[i]);
        }
    }

    @Override
    void encodePlain(int from, int end) {
        for (int i = from; i < end; i++) {
            encode(distinct[codes[i]]);
        }
    }

    private void encode(byte[] value) {
        body.i32(value.length);
        body.raw(value, value.length);
    }
}
