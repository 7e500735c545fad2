package terrane.query.execute.rest;

import static terrane.query.execute.rest.Operations.check;

import org.jspecify.annotations.Nullable;

import terrane.core.table.ColumnType;

import java.util.Arrays;

/// Reads labels out of JSON as physical tables have it: an object of texts, without blanks. A text
/// with an escape is no ordinary value.
final class LabelCells {
    private LabelCells() {}

    /// @return null where the object lacks the name
    static CellColumn extract(CellColumn objects, CellColumn names) {
        var values = new CellColumn(ColumnType.STRING, objects.count());
        for (int row = 0; row < objects.count(); row++) {
            byte[] value = objects.isSet[row] ? find(objects.texts[row], names.texts[row]) : null;
            if (value != null) {
                values.set(row, value);
            }
        }
        return values;
    }

    private static byte @Nullable [] find(byte[] json, byte[] name) {
        int last = json.length - 1;
        check(last > 0 && json[0] == '{' && json[last] == '}');
        byte[] found = null;
        for (int at = 0; last > 1 && at < last; ) {
            int colon = endOfText(json, at + 1);
            int end = endOfText(json, colon + 1);
            check(json[colon] == ':' && (end == last || json[end] == ','));
            if (found == null && Arrays.equals(json, at + 2, colon - 1, name, 0, name.length)) {
                found = Arrays.copyOfRange(json, colon + 2, end - 1);
            }
            at = end;
        }
        return found;
    }

    /// @return the place behind the closing quote, which is within the object
    private static int endOfText(byte[] json, int quote) {
        check(quote < json.length && json[quote] == '"');
        int at = quote + 1;
        for (; at < json.length - 1 && json[at] != '"'; at++) {
            check(json[at] != '\\' && (json[at] & 0xff) >= ' ');
        }
        check(at < json.length - 1);
        return at + 1;
    }
}
