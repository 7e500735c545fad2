package terrane.query.result;

import org.apache.arrow.vector.BaseIntVector;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.SmallIntVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.dictionary.DictionaryProvider;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// A column of a result on its way to JSON. Numbers are copied out of Arrow's memory at once, and
/// each text of a dictionary is written once: both save most of the time.
sealed interface JsonColumn {
    /// @param values integers, or the bits of doubles
    /// @param validity a bit for each row that has a value; empty if all have one
    record Numbers(long[] values, boolean isDouble, long[] validity) implements JsonColumn {
        boolean isNull(int row) {
            return validity.length > 0 && (validity[row >> 6] & (1L << row)) == 0;
        }
    }

    /// Neighbouring columns with codes. Most rows have the same ones as the row before, because
    /// both are of one series.
    final class Texts implements JsonColumn {
        /// By column: the JSON of each code; then that of null.
        private final List<byte[][]> json = new ArrayList<>();

        /// By column and row.
        private final List<int[]> codes = new ArrayList<>();

        /// Where the texts of the last row stand.
        private int from;

        private int to;

        private boolean isAsBefore(int row) {
            for (int[] column : codes) {
                if (column[row] != column[row - 1]) {
                    return false;
                }
            }
            return true;
        }

        /// @param row behind the last one that was written
        void write(int row, JsonBuffer out) {
            int begin = out.size();
            if (row > 0 && isAsBefore(row)) {
                out.repeat(from, to);
            } else {
                for (int i = 0; i < codes.size(); i++) {
                    if (i > 0) {
                        out.raw(',');
                    }
                    out.raw(json.get(i)[codes.get(i)[row]]);
                }
            }
            from = begin;
            to = out.size();
        }
    }

    /// Any other type.
    record Cells(FieldVector vector) implements JsonColumn {}

    /// @param convertsTimes whether the caller writes times itself
    static List<JsonColumn> of(
            VectorSchemaRoot rows, DictionaryProvider dictionaries, boolean convertsTimes) {
        var columns = new ArrayList<JsonColumn>();
        for (var vector : rows.getFieldVectors()) {
            var encoding = vector.getField().getDictionary();
            if (encoding == null) {
                columns.add(
                        convertsTimes && vector instanceof TimeStampVector
                                ? new Cells(vector)
                                : of(vector, rows.getRowCount()));
                continue;
            }
            if (columns.isEmpty() || !(columns.getLast() instanceof Texts)) {
                columns.add(new Texts());
            }
            var texts = (Texts) columns.getLast();
            var distinct = (VarCharVector) dictionaries.lookup(encoding.getId()).getVector();
            texts.json.add(json(distinct));
            texts.codes.add(codes((BaseIntVector) vector, rows.getRowCount(), distinct));
        }
        return columns;
    }

    private static JsonColumn of(FieldVector vector, int rows) {
        return switch (vector) {
            case BigIntVector _, TimeStampVector _, Float8Vector _ -> numbers(vector, rows);
            default -> new Cells(vector);
        };
    }

    private static byte[][] json(VarCharVector distinct) {
        byte[][] json = new byte[distinct.getValueCount() + 1][];
        var buffer = new JsonBuffer();
        for (int code = 0; code < json.length - 1; code++) {
            byte[] text = distinct.get(code);
            buffer.cut(0);
            json[code] = Arrays.copyOf(buffer.text(text, 0, text.length).bytes(), buffer.size());
        }
        json[json.length - 1] = "null".getBytes(StandardCharsets.US_ASCII);
        return json;
    }

    private static int[] codes(BaseIntVector vector, int rows, VarCharVector distinct) {
        int[] codes = new int[rows];
        if (vector instanceof SmallIntVector shorts && shorts.getNullCount() == 0) {
            short[] narrow = new short[rows];
            var memory = memory(shorts, (long) Short.BYTES * rows);
            MemorySegment.copy(memory, ValueLayout.JAVA_SHORT_UNALIGNED, 0, narrow, 0, rows);
            for (int row = 0; row < rows; row++) {
                codes[row] = narrow[row];
            }
            return codes;
        }
        if (vector instanceof IntVector ints && ints.getNullCount() == 0) {
            var memory = memory(ints, (long) Integer.BYTES * rows);
            MemorySegment.copy(memory, ValueLayout.JAVA_INT_UNALIGNED, 0, codes, 0, rows);
            return codes;
        }
        for (int row = 0; row < rows; row++) {
            codes[row] =
                    vector.isNull(row)
                            ? distinct.getValueCount()
                            : (int) vector.getValueAsLong(row);
        }
        return codes;
    }

    private static JsonColumn numbers(FieldVector vector, int rows) {
        long[] values = new long[rows];
        var memory = memory(vector, (long) Long.BYTES * rows);
        MemorySegment.copy(memory, ValueLayout.JAVA_LONG_UNALIGNED, 0, values, 0, rows);
        long[] validity = new long[0];
        if (vector.getNullCount() > 0) {
            validity = new long[(rows + 63) >> 6];
            for (int row = 0; row < rows; row++) {
                validity[row >> 6] |= vector.isNull(row) ? 0 : 1L << row;
            }
        }
        return new Numbers(values, vector instanceof Float8Vector, validity);
    }

    private static MemorySegment memory(FieldVector vector, long sizeBytes) {
        long address = vector.getDataBuffer().memoryAddress();
        return MemorySegment.ofAddress(address).reinterpret(sizeBytes);
    }
}
