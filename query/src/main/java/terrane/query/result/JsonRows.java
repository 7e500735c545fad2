package terrane.query.result;

import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.dictionary.DictionaryProvider;
import org.apache.arrow.vector.types.TimeUnit;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.util.Optional;

/// Writes rows as JSON arrays, straight from Arrow's vectors.
final class JsonRows {
    private final JsonBuffer out;
    private final Optional<TimeUnit> unit;
    private byte[] text = new byte[64];

    /// @param unit of all times; empty for the unit of each column
    JsonRows(JsonBuffer out, Optional<TimeUnit> unit) {
        this.out = out;
        this.unit = unit;
    }

    /// @param dictionaries of the columns that have codes
    /// @param isFirst whether no row stands before these
    void write(VectorSchemaRoot rows, DictionaryProvider dictionaries, boolean isFirst) {
        var columns =
                JsonColumn.of(rows, dictionaries, unit.isPresent()).toArray(JsonColumn[]::new);
        for (int row = 0; row < rows.getRowCount(); row++) {
            if (row > 0 || !isFirst) {
                out.raw(',');
            }
            out.raw('[');
            for (int i = 0; i < columns.length; i++) {
                if (i > 0) {
                    out.raw(',');
                }
                cell(columns[i], row);
            }
            out.raw(']');
        }
    }

    private void cell(JsonColumn column, int row) {
        switch (column) {
            case JsonColumn.Numbers numbers -> {
                if (numbers.isNull(row)) {
                    out.raw("null");
                } else if (numbers.isDouble()) {
                    out.number(Double.longBitsToDouble(numbers.values()[row]));
                } else {
                    out.number(numbers.values()[row]);
                }
            }
            case JsonColumn.Texts texts -> texts.write(row, out);
            case JsonColumn.Cells cells -> cell(cells.vector(), row);
        }
    }

    void cell(FieldVector vector, int row) {
        if (vector.isNull(row)) {
            out.raw("null");
            return;
        }
        switch (vector) {
            case BigIntVector longs -> out.number(longs.get(row));
            case TimeStampVector times -> out.number(time(times, row));
            case Float8Vector doubles -> out.number(doubles.get(row));
            case IntVector ints -> out.number(ints.get(row));
            case VarCharVector texts -> text(texts, row);
            default -> value(ArrowCells.cell(vector, row));
        }
    }

    private void text(VarCharVector texts, int row) {
        int from = texts.getStartOffset(row);
        int length = texts.getEndOffset(row) - from;
        if (length > text.length) {
            text = new byte[Math.max(length, 2 * text.length)];
        }
        texts.getDataBuffer().getBytes(from, text, 0, length);
        out.text(text, 0, length);
    }

    private long time(TimeStampVector times, int row) {
        long time = times.get(row);
        if (unit.isEmpty()) {
            return time;
        }
        long from = perSecond(((ArrowType.Timestamp) times.getField().getType()).getUnit());
        long to = perSecond(unit.get());
        if (to <= from) {
            return Math.floorDiv(time, from / to);
        }
        long factor = to / from;
        // As in GreptimeDB, a time that the unit cannot represent stays as it is.
        return Math.multiplyHigh(time, factor) == (time * factor) >> 63 ? time * factor : time;
    }

    private static long perSecond(TimeUnit unit) {
        return switch (unit) {
            case SECOND -> 1;
            case MILLISECOND -> 1_000;
            case MICROSECOND -> 1_000_000;
            case NANOSECOND -> 1_000_000_000;
        };
    }

    private void value(@Nullable Object cell) {
        switch (cell) {
            case null -> out.raw("null");
            case Boolean truth -> out.raw(truth ? "true" : "false");
            case Long whole -> out.number(whole);
            case Double real -> out.number(real);
            case BigInteger large -> out.raw(large.toString());
            default -> out.text(cell.toString());
        }
    }
}
