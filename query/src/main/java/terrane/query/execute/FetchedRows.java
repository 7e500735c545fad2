package terrane.query.execute;

import org.apache.arrow.c.ArrowArrayStream;
import org.apache.arrow.c.Data;
import org.apache.arrow.vector.ipc.ArrowReader;

import terrane.core.Quoting;
import terrane.duckdb.DuckSession;
import terrane.duckdb.StreamEstimate;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.stream.Collectors;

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
        session.execute("CREATE TEMP TABLE %s AS %s".formatted(relation, select(items(true))));
        discard();
    }

    /// The same for a table that exists, and has the columns of the parts instead of any items.
    boolean insert() throws SQLException, IOException {
        if (rowCount > 0) {
            session.execute("INSERT INTO temp.main.%s %s".formatted(relation, select("*")));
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
        String estimate = " UNION ALL " + StreamEstimate.branch(items(false), rowCount);
        session.execute(
                "CREATE TEMP VIEW %s AS %s%s"
                        .formatted(relation, select(items(true)), needsEstimate ? estimate : ""));
    }

    /// A query that can run once. DuckDB gives each stream only one thread, so there are several.
    private String select(String columns) throws SQLException, IOException {
        var selects = new ArrayList<String>();
        boolean areSmall = partCount > 1 && sizeBytes / partCount <= JOINED_BYTES_MAX;
        for (var spool : spools.values()) {
            for (var parts : spool.read(session.threadCount())) {
                var reader = areSmall ? JoinedBatches.of(parts, session.allocator()) : parts;
                var stream = session.keep(ArrowArrayStream.allocateNew(session.allocator()));
                Data.exportArrayStream(session.allocator(), reader, stream);
                session.<AutoCloseable>keep(stream::release); // unless DuckDB has taken it
                String view = relation + "_" + selects.size();
                session.connection().registerArrowStream(view, stream);
                selects.add("SELECT %s FROM %s".formatted(columns, view));
            }
        }
        return selects.isEmpty()
                ? "SELECT %s LIMIT 0".formatted(items(false))
                : String.join(" UNION ALL ", selects);
    }

    private String items(boolean hasRows) {
        return items.stream()
                .map(item ->
                        "%s::%s AS %s"
                                .formatted(
                                        hasRows && item.place() >= 0
                                                ? "#" + (item.place() + 1)
                                                : "NULL",
                                        item.duckType(),
                                        Quoting.name(item.name())))
                .collect(Collectors.joining(", "));
    }
}
