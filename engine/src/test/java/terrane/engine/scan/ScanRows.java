package terrane.engine.scan;

import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.BaseIntVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VarBinaryVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.ipc.ArrowStreamReader;
import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Converts the parts of a scan to the plain values of `RegionModel`.
public final class ScanRows {
    private ScanRows() {}

    public static List<List<@Nullable Object>> of(ScanPart part, BufferAllocator allocator)
            throws IOException {
        var rows = new ArrayList<List<@Nullable Object>>();
        var bytes = new ByteArrayInputStream(part.arrow());
        try (var reader = new ArrowStreamReader(bytes, allocator)) {
            while (reader.loadNextBatch()) {
                var root = reader.getVectorSchemaRoot();
                for (int row = 0; row < root.getRowCount(); row++) {
                    var values = new ArrayList<@Nullable Object>();
                    for (var vector : root.getFieldVectors()) {
                        values.add(vector.isNull(row) ? null : value(reader, vector, row));
                    }
                    rows.add(values);
                }
            }
        }
        return rows;
    }

    static List<String> names(ScanPart part, BufferAllocator allocator) throws IOException {
        var bytes = new ByteArrayInputStream(part.arrow());
        try (var reader = new ArrowStreamReader(bytes, allocator)) {
            return reader.getVectorSchemaRoot().getSchema().getFields().stream()
                    .map(field -> field.getName())
                    .toList();
        }
    }

    private static Object value(ArrowStreamReader reader, FieldVector vector, int row) {
        var encoding = vector.getField().getDictionary();
        return encoding == null
                ? value(vector, row)
                : value(
                        reader.lookup(encoding.getId()).getVector(),
                        (int) ((BaseIntVector) vector).getValueAsLong(row));
    }

    private static Object value(FieldVector vector, int row) {
        return switch (vector) {
            case VarCharVector text -> new String(text.get(row), StandardCharsets.UTF_8);
            case VarBinaryVector bytes -> new String(bytes.get(row), StandardCharsets.UTF_8);
            case DecimalVector decimals -> {
                var unscaled = decimals.getObject(row).unscaledValue();
                boolean isLong = decimals.getPrecision() <= 18;
                yield isLong ? (Object) unscaled.longValueExact() : unscaled;
            }
            case BitVector bits -> (long) bits.get(row);
            case DateDayVector days -> (long) days.get(row);
            case TimeStampVector times -> times.get(row);
            case Float4Vector floats -> (double) floats.get(row);
            case Float8Vector doubles -> doubles.get(row);
            case BaseIntVector numbers -> numbers.getValueAsLong(row);
            default -> throw new IllegalStateException("unexpected vector " + vector.getField());
        };
    }
}
