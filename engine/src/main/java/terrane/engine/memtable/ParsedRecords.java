package terrane.engine.memtable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The records of a flush, which goes through them once for each column. To parse a record takes a
/// step for each of its columns too, so as many as fit stay parsed.
final class ParsedRecords {
    private static final int RECORD_BYTES = 40;

    private final MemtableSnapshot snapshot;
    private final List<BatchColumns> first = new ArrayList<>();

    ParsedRecords(MemtableSnapshot snapshot, long bytesMax) {
        this.snapshot = snapshot;
        long bytes = 0;
        while (first.size() < snapshot.batchCount() && bytes < bytesMax) {
            first.add(snapshot.columnsAt(first.size()));
            bytes += RECORD_BYTES + first.getLast().packed().parsedBytes();
        }
    }

    /// In the order of the log.
    void forEach(Consumer<BatchColumns> action) {
        for (int i = 0; i < snapshot.batchCount(); i++) {
            action.accept(get(i));
        }
    }

    BatchColumns get(int place) {
        return place < first.size() ? first.get(place) : snapshot.columnsAt(place);
    }
}
