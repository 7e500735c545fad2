package terrane.query.result;

import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.IntervalMonthDayNanoVector;
import org.apache.arrow.vector.TimeMicroVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.UInt1Vector;
import org.apache.arrow.vector.UInt2Vector;
import org.apache.arrow.vector.UInt4Vector;
import org.apache.arrow.vector.UInt8Vector;
import org.apache.arrow.vector.ValueVector;
import org.apache.arrow.vector.complex.FixedSizeListVector;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.arrow.vector.complex.StructVector;
import org.apache.arrow.vector.complex.UnionVector;
import org.apache.arrow.vector.util.JsonStringArrayList;
import org.apache.arrow.vector.util.JsonStringHashMap;
import org.jspecify.annotations.Nullable;

import java.time.LocalDate;
import java.util.List;
import java.util.Map;

/// Reads lists, maps and structures as objects whose text is JSON. Arrow's own objects hold
/// unsigned integers as signed ones, and times as numbers without a unit or a zone.
final class NestedValues {
    private NestedValues() {}

    static @Nullable Object value(ValueVector vector, int row) {
        if (vector.isNull(row)) {
            return null;
        }
        return switch (vector) {
            case UInt1Vector bytes -> bytes.getObjectNoOverflow(row);
            case UInt2Vector shorts -> (int) shorts.get(row);
            case UInt4Vector ints -> ints.getObjectNoOverflow(row);
            case UInt8Vector longs -> longs.getObjectNoOverflow(row);
            case TimeStampVector times -> ArrowCells.instant(times, row).toString();
            case DateDayVector days -> LocalDate.ofEpochDay(days.get(row)).toString();
            case TimeMicroVector times -> ArrowCells.timeOfDay(times, row);
            case IntervalMonthDayNanoVector intervals -> intervals.getObject(row).toString();
            case ListVector list ->
                    elements(
                            list.getDataVector(),
                            list.getElementStartIndex(row),
                            list.getElementEndIndex(row));
            case FixedSizeListVector list ->
                    elements(
                            list.getDataVector(),
                            list.getElementStartIndex(row),
                            list.getElementEndIndex(row));
            case StructVector structure -> fields(structure, row);
            case UnionVector union -> value(union.getVector(row), row);
            default -> vector.getObject(row);
        };
    }

    private static List<@Nullable Object> elements(ValueVector values, int from, int to) {
        List<@Nullable Object> elements = new JsonStringArrayList<>(to - from);
        for (int i = from; i < to; i++) {
            elements.add(value(values, i));
        }
        return elements;
    }

    private static Map<String, @Nullable Object> fields(StructVector structure, int row) {
        Map<String, @Nullable Object> fields = new JsonStringHashMap<>();
        for (var field : structure.getChildrenFromFields()) {
            fields.put(field.getName(), value(field, row));
        }
        return fields;
    }
}
