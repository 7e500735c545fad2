package terrane.query.execute;

import org.apache.arrow.vector.ipc.ArrowReader;

import terrane.duckdb.DuckSession;
import terrane.query.execute.merge.MappedRows;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SequencedMap;

/// The rows that datanodes send for one relation of a query. DuckDB reads many rows several times
/// faster as a stream than it can copy them into a table (decision 0104).
final class FetchedRows {
    /// More are spilled, and [#isLarge].
    static final int HEAP_BYTES_MAX = 4 << 20;

    /// Copying a larger part takes longer than it saves DuckDB.
    private static final int JOINED_BYTES_MAX = 128 << 10;

    private final DuckSession session;
    private final String relation;
    private final List<Item> items;

    /// By schema: regions may differ in their names and types for a moment, after a change.
    private final SequencedMap<ByteBuffer, ArrowSpool> spools = new LinkedHashMap<>();

    private long partCount;
    private long rowCount;
    private long sizeBytes;
    private long heapBytes;

    /// A column of the relation.
    ///
    /// @param place in the parts; negative if all rows are null
    record Item(String name, String duckType, int place) {}

    FetchedRows(DuckSession session, String relation, List<Item> items) {
        this.session = session;
        this.relation = relation;
        this.items = List.copyOf(items);
    }

    String relation() {
        return relation;
    }

    /// Between two steps.
    void add(Chunk chunk) throws InterruptedException {
        spools.computeIfAbsent(
                        ArrowSpool.schemaOf(chunk.arrow()),
                        schema -> new ArrowSpool(session, schema))
                .add(chunk.arrow());
        partCount++;
        rowCount += chunk.rowCount();
        sizeBytes += chunk.arrow().length;
        heapBytes += chunk.arrow().length;
        if (heapBytes > HEAP_BYTES_MAX) {
            heapBytes = 0;
            var _ = session.run(this::spill);
        }
    }

    private boolean spill() throws IOException {
        for (var spool : spools.values()) {
            spool.spill();
        }
        return true;
    }

    long rowCount() {
        return rowCount;
    }

    long sizeBytes() {
        return sizeBytes;
    }

    boolean isLarge() {
        return sizeBytes > HEAP_BYTES_MAX;
    }

    boolean hasSeveralSchemas() {
        return spools.size() > 1;
    }

    /// For some rows of one schema that are not large.
    ArrowReader read() throws IOException {
        return spools.firstEntry().getValue().read(1).getFirst();
    }

    /// Within a step: makes the relation a table. Nothing else may be called afterwards.
    void store() throws SQLException, IOException {
        session.execute("CREATE TEMP TABLE %s AS %s".formatted(relation, streams().selectItems()));
        discard();
    }

    /// The same for a table that exists, and has the columns of the parts instead of any items.
    boolean insert() throws SQLException, IOException {
        if (rowCount > 0) {
            session.execute(
                    "INSERT INTO temp.main.%s %s".formatted(relation, streams().select("*")));
        }
        discard();
        return true;
    }

    private void discard() throws IOException {
        for (var spool : spools.values()) {
            spool.discard();
        }
    }

    /// Within a step: makes the relation a view that one statement can read once.
    ///
    /// @param needsEstimate whether that statement may have a join
    void stream(boolean needsEstimate) throws SQLException, IOException {
        streams().createView(rowCount, needsEstimate);
    }

    private StreamedRows streams() throws IOException {
        var readers = new ArrayList<ArrowReader>();
        boolean areSmall = partCount > 1 && sizeBytes / partCount <= JOINED_BYTES_MAX;
        for (var spool : spools.values()) {
            for (var parts : spool.read(session.threadCount())) {
                readers.add(areSmall ? JoinedBatches.of(parts, session.allocator()) : parts);
            }
        }
        return new StreamedRows(session, relation, items, readers);
    }

    /// Within a step: some of its items, for a merge.
    ///
    /// @return empty unless all parts have these, in the same types
    Optional<MappedRows> map(List<String> names) throws IOException {
        var places = names.stream().map(this::place).toList();
        // DuckDB gives other names to items that differ only in their case.
        boolean areRenamed =
                items.stream().map(item -> item.name().toLowerCase(Locale.ROOT)).distinct().count()
                        < items.size();
        return areRenamed || hasSeveralSchemas() || places.stream().anyMatch(place -> place < 0)
                ? Optional.empty()
                : spools.firstEntry().getValue().map(places);
    }

    private int place(String name) {
        return items.stream()
                .filter(item -> item.name().equals(name))
                .mapToInt(Item::place)
                .findFirst()
                .orElse(-1);
    }
}
