package terrane.engine.scan;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowWriter;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Writes a line for each row, with the values that [ScanRows] returns.
final class PlainText implements RowWriter {
    private final StringBuilder out = new StringBuilder();
    private @Nullable ColumnValues[] tags = {};
    private int[] places = {};

    static String line(List<@Nullable Object> row) {
        return row.toString().replace('\n', ' ').replace('\r', ' ');
    }

    @Override
    public void beginSeries(@Nullable ColumnValues[] values, int[] rows) {
        tags = values.clone();
        places = rows.clone();
    }

    @Override
    public void add(@Nullable ColumnValues[] fields, int[] rows, int rowCount) {
        for (int i = 0; i < rowCount; i++) {
            var cells = new ArrayList<@Nullable Object>();
            for (int column = 0; column < fields.length; column++) {
                var field = fields[column];
                var tag = tags[column];
                if (field != null) {
                    cells.add(value(field, rows[i]));
                } else if (tag != null) {
                    cells.add(value(tag, places[column]));
                }
            }
            out.append(line(cells)).append('\n');
        }
    }

    @Override
    public void addRow(ColumnValues[] columns, int row) {
        tags = new ColumnValues[columns.length];
        add(columns, new int[] {row}, 1);
    }

    private static @Nullable Object value(ColumnValues values, int row) {
        if (values.isNull(row)) {
            return null;
        }
        return switch (values) {
            case ColumnValues.Longs longs -> longs.values()[row];
            case ColumnValues.Doubles doubles -> doubles.values()[row] + 0.0;
            case ColumnValues.Bytes texts -> {
                byte[] bytes = texts.dictionary()[texts.codes()[row]];
                boolean isNumber = texts.type().precision() > 0;
                yield isNumber ? new BigInteger(bytes) : new String(bytes, StandardCharsets.UTF_8);
            }
        };
    }

    @Override
    public int sizeBytes() {
        return out.length();
    }

    @Override
    public ByteBuffer text() {
        return StandardCharsets.UTF_8.encode(out.toString());
    }

    @Override
    public void clear() {
        out.setLength(0);
    }
}
