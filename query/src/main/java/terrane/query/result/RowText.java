package terrane.query.result;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowWriter;
import terrane.core.scan.TextFormat;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/// Writes decoded rows as clients receive them, without Arrow's vectors. The text is the same as
/// that of [JsonResults] and [CsvResults].
public final class RowText implements RowWriter {
    private final TextFormat format;

    /// Whether a record may be empty, which gets quotes: an empty line would be no record.
    private final boolean mayBeEmpty;

    private final JsonBuffer out = new JsonBuffer();
    private final JsonBuffer constant = new JsonBuffer();

    /// What stands before each field, and behind the last one: separators and tags.
    private final byte[][] between;

    private final ColumnValues[] fields;

    /// Of each field that has only plain integers; an empty array for the others.
    private final long[][] integers;

    /// @param columns whose types are [#canWrite]
    public RowText(List<Column> columns, TextFormat format) {
        this.format = format;
        this.mayBeEmpty = format == TextFormat.CSV && columns.size() == 1;
        int count = (int) columns.stream().filter(c -> c.semantic() != Column.Semantic.TAG).count();
        this.between = new byte[count + 1][];
        this.fields = new ColumnValues[count];
        this.integers = new long[count][];
    }

    /// Whether this writes the values of a type.
    public static boolean canWrite(ColumnType type) {
        return switch (type.kind()) {
            case STRING, BOOLEAN, INT8, INT16, INT32, INT64 -> true;
            case UINT8, UINT16, UINT32, UINT64, FLOAT32, FLOAT64 -> true;
            case TIMESTAMP_SECOND, TIMESTAMP_MILLISECOND -> true;
            case TIMESTAMP_MICROSECOND, TIMESTAMP_NANOSECOND -> true;
            case BINARY, DATE, DECIMAL, JSON -> false;
        };
    }

    @Override
    public void beginSeries(@Nullable ColumnValues[] tags, int[] places) {
        constant.cut(0);
        constant.raw(format == TextFormat.JSON ? ",[" : "");
        int field = 0;
        for (int i = 0; i < tags.length; i++) {
            if (i > 0) {
                constant.raw(',');
            }
            var tag = tags[i];
            if (tag == null) {
                between[field++] = takeConstant();
            } else {
                cell(tag, places[i], constant);
            }
        }
        if (mayBeEmpty && field == 0 && constant.size() == 0) {
            constant.raw("\"\"");
        }
        constant.raw(format == TextFormat.JSON ? "]" : "\r\n");
        between[field] = takeConstant();
    }

    private byte[] takeConstant() {
        byte[] text = Arrays.copyOf(constant.bytes(), constant.size());
        constant.cut(0);
        return text;
    }

    @Override
    public void add(@Nullable ColumnValues[] values, int[] rows, int rowCount) {
        int field = 0;
        boolean isPlain = true;
        for (var column : values) {
            if (column != null) {
                boolean isInteger =
                        column.validity().isEmpty()
                                && column.type().physical() == ColumnType.Physical.LONG
                                && column.type() != ColumnType.BOOLEAN
                                && column.type() != ColumnType.UINT64;
                integers[field] = isInteger ? ((ColumnValues.Longs) column).values() : new long[0];
                fields[field++] = column;
                isPlain &= isInteger;
            }
        }
        if (isPlain) {
            out.rows(between, integers, rows, rowCount);
            return;
        }
        for (int i = 0; i < rowCount; i++) {
            add(rows[i]);
        }
    }

    private void add(int row) {
        int begin = out.size();
        for (int field = 0; field < fields.length; field++) {
            out.raw(between[field]);
            if (integers[field].length > 0) {
                out.number(integers[field][row]);
            } else {
                cell(fields[field], row, out);
            }
        }
        if (mayBeEmpty && out.size() == begin) {
            out.raw("\"\"");
        }
        out.raw(between[fields.length]);
    }

    @Override
    public void addRow(ColumnValues[] columns, int row) {
        int begin = out.size();
        out.raw(format == TextFormat.JSON ? ",[" : "");
        for (int i = 0; i < columns.length; i++) {
            if (i > 0) {
                out.raw(',');
            }
            cell(columns[i], row, out);
        }
        if (mayBeEmpty && out.size() == begin) {
            out.raw("\"\"");
        }
        out.raw(format == TextFormat.JSON ? "]" : "\r\n");
    }

    private void cell(ColumnValues values, int row, JsonBuffer to) {
        boolean isJson = format == TextFormat.JSON;
        if (values.isNull(row)) {
            to.raw(isJson ? "null" : "");
            return;
        }
        switch (values) {
            case ColumnValues.Longs longs -> whole(longs.type(), longs.values()[row], to);
            case ColumnValues.Doubles doubles -> {
                double value = doubles.values()[row];
                boolean isShort = doubles.type() == ColumnType.FLOAT32;
                if (isJson || Double.isFinite(value)) {
                    to.number(isShort ? Double.parseDouble(Float.toString((float) value)) : value);
                }
            }
            case ColumnValues.Bytes texts -> {
                byte[] text = texts.dictionary()[texts.codes()[row]];
                if (isJson) {
                    to.text(text, 0, text.length);
                } else {
                    CsvResults.field(text, to);
                }
            }
        }
    }

    private static void whole(ColumnType type, long value, JsonBuffer to) {
        if (type == ColumnType.BOOLEAN) {
            to.raw(value != 0 ? "true" : "false");
        } else if (type == ColumnType.UINT64 && value < 0) {
            to.raw(Long.toUnsignedString(value));
        } else {
            to.number(value);
        }
    }

    @Override
    public int sizeBytes() {
        return out.size();
    }

    @Override
    public ByteBuffer text() {
        return ByteBuffer.wrap(out.bytes(), 0, out.size()).slice();
    }

    @Override
    public void clear() {
        out.cut(0);
    }
}
