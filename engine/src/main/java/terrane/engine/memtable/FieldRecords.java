package terrane.engine.memtable;

import terrane.core.rows.PackedBatch;
import terrane.core.rows.Validity;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// Which of some records have each field, so that a sparse one is read in a step for each of its
/// values. Not changed once it has all records.
final class FieldRecords {
    private static final int FIELD_BYTES = 112;

    private final Map<Integer, Occurrences> fields = new HashMap<>();

    /// Counted in the order of the log; one for each record, and one for the end.
    private final int[] firstRows;

    private int count;

    private static final class Occurrences {
        final BitSet records = new BitSet();
        long valueCount;
    }

    FieldRecords(int recordCount) {
        firstRows = new int[recordCount + 1];
    }

    /// In the order of the log.
    void add(PackedBatch record) {
        for (var field : record.fields()) {
            var own = fields.computeIfAbsent(field.columnId(), _ -> new Occurrences());
            own.records.set(count);
            own.valueCount += field.storedCount();
        }
        firstRows[count + 1] = firstRows[count] + record.rowCount();
        count++;
    }

    /// Only such a field may be [#read]. Records also have an initial value without storing it.
    boolean isSparse(StoredColumn field) {
        var own = fields.get(field.id());
        return field.initialValue().isEmpty()
                && (own == null || Validity.isSparse(own.valueCount, firstRows[count]));
    }

    /// The bytes that the records have of a field.
    long storedBytes(StoredColumn field, IntFunction<BatchColumns> records) {
        return numbers(field)
                .mapToObj(number -> records.apply(number).packed().field(field.id()).orElseThrow())
                .mapToLong(own -> (long) own.end() - own.at())
                .sum();
    }

    /// @param places for each row, in the order of the log
    /// @return in that order too
    List<PlacedValues> read(StoredColumn field, IntFunction<BatchColumns> records, int[] places) {
        return numbers(field)
                .mapToObj(number -> {
                    var record = records.apply(number);
                    var values =
                            record.present(field, record.packed().field(field.id()).orElseThrow());
                    values.move(row -> places[firstRows[number] + row]);
                    return values;
                })
                .toList();
    }

    private IntStream numbers(StoredColumn field) {
        var own = fields.get(field.id());
        return own == null ? IntStream.empty() : own.records.stream();
    }

    long sizeBytes() {
        return 4L * count + (long) fields.size() * (FIELD_BYTES + count / Byte.SIZE);
    }
}
