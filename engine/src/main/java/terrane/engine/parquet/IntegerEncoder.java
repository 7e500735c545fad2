package terrane.engine.parquet;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.Validity;
import terrane.core.table.ColumnType;
import terrane.engine.mask.Masks;

import java.io.IOException;

/// Integers, dates and timestamps as DELTA_BINARY_PACKED, booleans as RLE.
final class IntegerEncoder extends ColumnEncoder {
    private final DeltaBinaryPacked deltas = new DeltaBinaryPacked();
    private final long[] values = new long[PageLayout.PAGE_ROWS_MAX + 1];
    private int count;

    IntegerEncoder(FileColumn column, PageOutput output, PageLayout layout, ColumnChunk[] chunks) {
        super(column, output, layout, chunks);
    }

    @Override
    void add(long[] source, long @Nullable [] present, int from, int length) {
        int first = count;
        int valueCount = length - validity.append(present, from, length);
        if (valueCount == length || present == null) {
            System.arraycopy(source, from, values, count, length);
            count += length;
        } else if (Validity.isSparse(valueCount, length)) {
            for (int i = 0, row = from; i < valueCount; i++, row++) {
                row = Masks.firstSet(present, row, from + length);
                values[count++] = source[row];
            }
        } else {
            int at = count;
            for (int i = from; i < from + length; i++) {
                values[at] = source[i];
                at += PageValidity.bit(present, i);
            }
            count = at;
        }
        if (column.type() == ColumnType.TIMESTAMP_SECOND) {
            for (int i = first; i < count; i++) {
                values[i] = column.toFile(values[i]);
            }
        }
    }

    @Override
    void endPage(int firstRow) throws IOException {
        beginBody();
        bounds.addLongs(values, count);
        if (column.type() == ColumnType.BOOLEAN) {
            chunk.encoding = ColumnChunk.Encoding.RLE;
            encodeBooleans();
        } else {
            chunk.encoding = ColumnChunk.Encoding.DELTA_BINARY_PACKED;
            boolean narrow = column.physical() == FileColumn.Physical.INT32;
            deltas.encode(values, count, narrow, body);
        }
        output.dataPage(chunk, body, firstRow, validity.rowCount());
        count = 0;
    }

    private void encodeBooleans() {
        int lengthAt = body.size;
        body.i32(0);
        int[] bits = new int[count];
        for (int i = 0; i < count; i++) {
            bits[i] = (int) values[i];
        }
        RunLengthEncoding.packed(bits, 0, count, 1, body);
        PageBuffer.putInt(body.bytes, lengthAt, body.size - lengthAt - Integer.BYTES);
    }

    @Override
    void endGroup() {}
}
