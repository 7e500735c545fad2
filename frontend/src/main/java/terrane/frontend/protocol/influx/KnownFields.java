package terrane.frontend.protocol.influx;

import static terrane.frontend.protocol.influx.LineCursor.COMMA;
import static terrane.frontend.protocol.influx.LineCursor.END;
import static terrane.frontend.protocol.influx.LineCursor.EQUALS;
import static terrane.frontend.protocol.influx.LineCursor.SPACE;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.Dictionary;
import terrane.core.rows.PackedBatchWriter;
import terrane.core.rows.RowSelection;
import terrane.core.table.TableSchema;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Reads the fields of one version of a table: by a [LineLayout] if a line looks like an earlier
/// one, and otherwise by their names. A field that a line lacks costs nothing. Not thread-safe.
final class KnownFields {
    /// With more fields in all layouts, all are learned again.
    private static final int LAYOUT_FIELDS_MAX = 1 << 15;

    /// To learn a layout takes as long as to read several lines by their names, and some clients
    /// never repeat one.
    private static final int LINES_FOR_LAYOUT = 32;

    /// So many values may have room after a request, in all fields.
    private static final int VALUES_KEPT = 1 << 19;

    private final Object version = new Object();
    private final Dictionary names = new Dictionary();

    /// By the codes of their names.
    private final FieldValues[] fields;

    private final long requiredCount;
    private final Map<String, LineLayout> layouts = new HashMap<>();
    private int layoutFieldCount;
    private @Nullable LineLayout lastLearned;

    /// Those that the rows have.
    private final List<FieldValues> used = new ArrayList<>();

    /// The fields of the line that was read last: the first [#lineCount].
    private FieldValues[] ofLine;

    private int lineCount;

    // Of the last line that was read by its names.
    private final FieldValues[] named;
    private final ValueKind[] kinds;

    /// Where the text before each value begins and ends, and at last the text behind them.
    private final int[] textBounds;

    /// Counts such lines, and says for each field which of them had it last.
    private long namedLines;

    private final long[] lastLines;

    KnownFields(TableSchema schema) {
        fields = schema.fields().stream().map(FieldValues::new).toArray(FieldValues[]::new);
        for (var field : fields) {
            byte[] name = field.column.name().getBytes(StandardCharsets.UTF_8);
            names.code(name, 0, name.length);
        }
        requiredCount = schema.fields().stream().filter(field -> !field.nullable()).count();
        named = new FieldValues[fields.length];
        ofLine = named;
        kinds = new ValueKind[fields.length];
        textBounds = new int[2 * fields.length + 2];
        lastLines = new long[fields.length];
    }

    /// What the first line of a new series probably looks like.
    @Nullable LineLayout lastLearned() {
        return lastLearned;
    }

    /// Reads the fields of a line.
    ///
    /// @return the position behind them; -1 if the line has another layout, or a value does not fit
    int read(LineLayout layout, ValueReader values, byte[] in, int at, int end) {
        if (!layout.isOf(version)) {
            return -1;
        }
        int position = at;
        for (int i = 0; i < layout.fields.length; i++) {
            if (!layout.hasText(i, in, position)) {
                return -1;
            }
            position += layout.textLengths[i];
            position = values.read(layout.kinds[i], layout.fields[i], in, position, end);
            if (position < 0) {
                return -1;
            }
        }
        ofLine = layout.fields;
        lineCount = layout.fields.length;
        int behind = position + layout.textLengths[lineCount];
        return layout.hasText(lineCount, in, position) && in[behind] != ',' ? behind : -1;
    }

    /// Reads the fields of any line.
    ///
    /// @param cursor at the first field
    /// @return the position behind them; -1 if the line must be read by [LineParser]
    int readByNames(LineCursor cursor, ValueReader values) {
        namedLines++;
        ofLine = named;
        lineCount = 0;
        textBounds[0] = cursor.at;
        int required = 0;
        while (readField(cursor, values)) {
            required += named[lineCount - 1].column.nullable() ? 0 : 1;
            if (!cursor.at(',')) {
                textBounds[2 * lineCount + 1] = cursor.at;
                return required == requiredCount ? cursor.at : -1;
            }
            cursor.at++;
        }
        return -1;
    }

    private boolean readField(LineCursor cursor, ValueReader values) {
        cursor.token(EQUALS | COMMA | SPACE | END);
        int code = names.find(cursor.text, cursor.from, cursor.length);
        if (!cursor.at('=') || code < 0 || lastLines[code] == namedLines) {
            return false;
        }
        lastLines[code] = namedLines;
        boolean isText = cursor.in[cursor.at + 1] == '"';
        int begin = cursor.at + (isText ? 2 : 1);
        int tokenEnd = isText ? begin : ValueReader.tokenEnd(cursor.in, begin);
        var kind = isText ? ValueKind.TEXT : kind(cursor.in[tokenEnd - 1]);
        int end =
                PointsBinder.fits(kind, fields[code].column)
                        ? values.read(kind, fields[code], cursor.in, begin, cursor.end)
                        : -1;
        named[lineCount] = fields[code];
        kinds[lineCount] = kind;
        textBounds[2 * lineCount + 1] = begin;
        lineCount++;
        textBounds[2 * lineCount] = end;
        cursor.at = end + kind.suffixLength();
        return end >= 0 && (isText || cursor.at == tokenEnd);
    }

    /// Of a value without quotes.
    private static ValueKind kind(byte last) {
        return switch (last) {
            case '.', '0', '1', '2', '3', '4', '5', '6', '7', '8', '9' -> ValueKind.FLOAT;
            case 'i' -> ValueKind.INTEGER;
            case 'u' -> ValueKind.UNSIGNED;
            default -> ValueKind.BOOLEAN;
        };
    }

    /// Call it after [#readByNames].
    ///
    /// @return a guess for the next line of the series: now and then the layout of this line, and
    ///   otherwise the one that was learned last
    LineLayout learn(byte[] in) {
        if (lastLearned != null && namedLines % LINES_FOR_LAYOUT != 0) {
            return lastLearned;
        }
        if (layoutFieldCount > LAYOUT_FIELDS_MAX) {
            layouts.clear();
            layoutFieldCount = 0;
        }
        var texts = new ArrayList<byte[]>();
        var key = new StringBuilder();
        for (int i = 0; i <= lineCount; i++) {
            texts.add(Arrays.copyOfRange(in, textBounds[2 * i], textBounds[2 * i + 1]));
            key.append(new String(texts.getLast(), StandardCharsets.ISO_8859_1)).append('\n');
        }
        lastLearned =
                layouts.computeIfAbsent(
                        key.toString(),
                        _ -> {
                            layoutFieldCount += lineCount;
                            return new LineLayout(
                                    version,
                                    Arrays.copyOf(named, lineCount),
                                    Arrays.copyOf(kinds, lineCount),
                                    texts);
                        });
        return lastLearned;
    }

    /// Keeps the values of the line that was read last.
    void endRow(int row) {
        for (int i = 0; i < lineCount; i++) {
            var field = ofLine[i];
            if (field.count == 0) {
                used.add(field);
            }
            field.keep(row);
        }
    }

    /// Writes the fields that some of the rows have.
    ///
    /// @param rowCount of all rows
    void write(PackedBatchWriter out, RowSelection rows, int rowCount) {
        used.sort(Comparator.comparingInt(field -> field.column.id()));
        var selected = new RowSelection.OfField[used.size()];
        var ofFull = new RowSelection.OfField(rows, Optional.empty());
        int[] places = {};
        int count = 0;
        for (int i = 0; i < selected.length; i++) {
            boolean isFull = used.get(i).count == rowCount;
            places = isFull || places.length > 0 ? places : rows.places(rowCount);
            selected[i] = isFull ? ofFull : used.get(i).select(places, rows.count());
            count += selected[i].values().count() > 0 ? 1 : 0;
        }
        out.fields(count);
        for (int i = 0; i < selected.length; i++) {
            if (selected[i].values().count() > 0) {
                used.get(i).write(out, selected[i].values(), selected[i].validity());
            }
        }
    }

    /// After a line that was given up. Its texts may lie in fields that no row has.
    void clearAll() {
        used.addAll(List.of(fields));
        clear();
    }

    /// About what the bits for the nulls of so many rows take in a batch.
    long nullBytes(int rowCount) {
        return (long) used.size() * rowCount / Byte.SIZE;
    }

    /// Forgets the rows, and gives back the memory of a large request.
    void clear() {
        used.forEach(field -> field.clear(VALUES_KEPT / fields.length));
        used.clear();
    }
}
