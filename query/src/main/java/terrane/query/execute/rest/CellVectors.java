package terrane.query.execute.rest;

import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.BaseFixedWidthVector;
import org.apache.arrow.vector.BaseIntVector;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;

import terrane.query.result.ResultVectors;

import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/// Writes rows into Arrow's vectors, with the types that DuckDB would give these.
final class CellVectors {
    private CellVectors() {}

    /// @return to be closed by the caller
    static VectorSchemaRoot of(List<String> names, Rows rows, BufferAllocator allocator) {
        var fields = new ArrayList<Field>();
        for (var column : rows.columns()) {
            fields.add(ResultVectors.field(names.get(fields.size()), column.type));
        }
        var root = VectorSchemaRoot.create(new Schema(fields), allocator);
        try {
            for (int i = 0; i < fields.size(); i++) {
                write(rows.columns().get(i), root.getVector(i));
            }
            root.setRowCount(rows.count());
            return root;
        } catch (RuntimeException e) {
            root.close();
            throw e;
        }
    }

    private static void write(CellColumn cells, FieldVector vector) {
        if (vector instanceof VarCharVector texts) {
            texts.allocateNew(cells.textBytes(), cells.count());
        } else {
            ((BaseFixedWidthVector) vector).allocateNew(cells.count());
        }
        if (vector instanceof BigIntVector
                || vector instanceof TimeStampVector
                || vector instanceof Float8Vector) {
            writeWords(cells, vector);
            return;
        }
        for (int row = 0; row < cells.count(); row++) {
            if (cells.isSet[row]) {
                write(cells, row, vector);
            }
        }
    }

    private static void writeWords(CellColumn cells, FieldVector vector) {
        vector.getDataBuffer()
                .nioBuffer(0, Long.BYTES * cells.count())
                .order(ByteOrder.LITTLE_ENDIAN)
                .asLongBuffer()
                .put(cells.words);
        byte[] validity = new byte[Math.ceilDiv(cells.count(), Byte.SIZE)];
        for (int row = 0; row < cells.count(); row++) {
            validity[row >> 3] |= (byte) (cells.isSet[row] ? 1 << (row & 7) : 0);
        }
        vector.getValidityBuffer().setBytes(0, validity);
    }

    private static void write(CellColumn cells, int row, FieldVector vector) {
        long word = cells.words[row];
        switch (vector) {
            case VarCharVector texts -> texts.set(row, cells.texts[row]);
            case DecimalVector decimals -> decimals.set(row, word);
            case BitVector bits -> bits.set(row, (int) word);
            case DateDayVector days -> days.set(row, (int) word);
            case Float4Vector floats -> floats.set(row, (float) cells.real(row));
            default -> ((BaseIntVector) vector).setWithPossibleTruncate(row, word);
        }
    }
}
