package terrane.query.execute;

import org.apache.arrow.vector.ipc.ArrowReader;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.duckdb.DuckErrors;
import terrane.duckdb.DuckSession;
import terrane.duckdb.LentRows;
import terrane.query.execute.merge.MappedRows;
import terrane.query.execute.merge.MergedRows;
import terrane.query.execute.pass.GroupPasses;
import terrane.query.sql.pass.HeldValues;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SqlAst;
import terrane.query.sql.tree.TableReads;

import java.io.IOException;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The relations of one query whose rows come from datanodes. Each is lent to DuckDB, streamed to
/// it, or copied into a temporary table.
final class FetchedRelations {
    /// A relation as DuckDB prints it, or else a text or a name in quotes, which may look like one.
    private static final Pattern MENTION =
            Pattern.compile("(?:\"temp\"|\\btemp)\\.main\\.(\\w++)|'[^']*+'|\"[^\"]*+\"");

    /// For [GroupPasses], a longer row counts as several.
    private static final int ROW_BYTES = 32;

    private final DuckSession session;
    private final GroupPasses passes;
    private final Map<String, String> lent = new HashMap<>();
    private final Map<String, LentRows> lentRows = new HashMap<>();

    /// Those that no statement has needed as a table yet.
    private final Map<String, FetchedRows> large = new HashMap<>();

    /// The results of joins, which statements read no more than once.
    private final Map<String, Merged> merged = new HashMap<>();

    /// By relation, what DuckDB has under its name: `TABLE` or `VIEW`.
    private final Map<String, String> created = new HashMap<>();

    /// By relation, but for those that are lent.
    private final Map<String, Long> rowCounts = new HashMap<>();

    private record Merged(List<FetchedRows.Item> items, MergedRows rows) {}

    FetchedRelations(DuckSession session, GroupPasses passes) {
        this.passes = passes;
        this.session = session;
    }

    void lend(String relation, LentRows rows) {
        large.remove(relation);
        lent.put(relation, session.lend(rows));
        lentRows.put(relation, rows);
    }

    /// @return empty unless the relation has few rows
    Optional<LentRows> lentRows(String relation) {
        return Optional.ofNullable(lentRows.get(relation));
    }

    /// Call it after the last row. The rows replace any earlier ones of their relation.
    void add(FetchedRows rows) throws InterruptedException {
        var _ = session.useAllThreads();
        lent.remove(rows.relation());
        lentRows.remove(rows.relation());
        rowCounts.put(rows.relation(), Math.max(rows.rowCount(), rows.sizeBytes() / ROW_BYTES));
        if (rows.isLarge()) {
            large.put(rows.relation(), rows);
        } else {
            var _ = session.run(() -> store(rows));
        }
    }

    /// Makes a relation without rows, so that DuckDB can describe its readers.
    void addEmpty(String relation, List<FetchedRows.Item> items) throws InterruptedException {
        merged.remove(relation);
        var _ = session.run(() -> createView(relation, items, List.of(), 0));
    }

    void add(String relation, List<FetchedRows.Item> items, MergedRows rows) {
        merged.put(relation, new Merged(items, rows));
    }

    private boolean createView(
            String relation, List<FetchedRows.Item> items, List<ArrowReader> readers, long rowCount)
            throws SQLException {
        makeRoom(relation, "VIEW");
        new StreamedRows(session, relation, items, readers).createView(rowCount, true);
        return true;
    }

    /// How many have about so many rows, or more.
    long countWithRows(long rowsMin) {
        var ofLent =
                lentRows.values().stream()
                        .map(rows ->
                                rows.batches().stream().mapToLong(LentRows.Batch::rowCount).sum());
        return Stream.concat(rowCounts.values().stream(), ofLent)
                .filter(count -> count >= rowsMin)
                .count();
    }

    /// About how many rows the tables in a relation have; those that are lent count as none.
    long rowCount(RelationNode relation) {
        return RelationNode.tablesWithin(relation.node()).stream()
                .map(table -> table.path().getLast())
                .mapToLong(name -> rowCounts.getOrDefault(name, streamedRows(name)))
                .sum();
    }

    /// Whether a stream has so many rows.
    boolean hasLarge(long rowsMin) {
        return large.values().stream().anyMatch(rows -> rows.rowCount() >= rowsMin);
    }

    /// About how many rows a relation has; 0 unless it is a stream.
    long streamedRows(String relation) {
        var fetched = large.get(relation);
        var joined = merged.get(relation);
        if (fetched != null) {
            return fetched.rowCount();
        }
        return joined == null ? 0 : joined.rows().leftRowCount();
    }

    /// See [FetchedRows#map].
    Optional<MappedRows> map(String relation, List<String> columns) throws InterruptedException {
        var rows = large.get(relation);
        return rows == null ? Optional.empty() : session.run(() -> rows.map(columns));
    }

    private boolean store(FetchedRows rows) throws SQLException, IOException {
        large.remove(rows.relation());
        makeRoom(rows.relation(), "TABLE");
        rows.store();
        return true;
    }

    private void makeRoom(String relation, String kind) throws SQLException {
        String before = created.put(relation, kind);
        if (before != null) {
            session.execute("DROP %s IF EXISTS temp.main.%s".formatted(before, relation));
        }
    }

    interface Reader<T> {
        /// Has passed nothing on if DuckDB fails.
        T read(String sql) throws InterruptedException;
    }

    /// Runs a query over the relations, in [GroupPasses] if their rows are many or memory runs out.
    ///
    /// @param sql as DuckDB has printed it
    <T> T run(String sql, Reader<T> reader) throws InterruptedException {
        String ready = prepare(sql);
        if (rowCounts.isEmpty() || HeldValues.guessRowBytes(sql) == 0) {
            return reader.read(ready);
        }
        String first;
        try {
            first =
                    passes.prepare(
                            session,
                            ready,
                            rowCounts.values().stream().mapToLong(Long::longValue).sum());
        } catch (TerraneException.Rejected e) {
            if (e.code() != ErrorCode.QUERY_FAILED && e.code() != ErrorCode.TOO_LARGE) {
                throw e;
            }
            // The whole statement may leave out the rows on which a part of it has failed.
            return reader.read(prepare(sql));
        }
        try {
            return reader.read(first);
        } catch (TerraneException.Rejected e) {
            if (!DuckErrors.isOutOfMemory(e.getCause()) || !first.equals(ready)) {
                throw e;
            }
            String second = passes.prepareAfterFailure(session, prepare(sql));
            if (second.equals(ready)) {
                throw e;
            }
            return reader.read(second);
        }
    }

    /// Readies the relations for one run of a query.
    ///
    /// @param sql as DuckDB has printed it
    /// @return what to run
    String prepare(String sql) throws InterruptedException {
        if (!large.isEmpty() || !merged.isEmpty()) {
            var reads = TableReads.of(SqlAst.parse(session, sql));
            var _ = session.run(() -> prepare(reads));
        }
        return lent.isEmpty() ? sql : replaceLent(sql, lent);
    }

    private boolean prepare(TableReads reads) throws SQLException, IOException {
        for (var rows : List.copyOf(large.values())) {
            if (reads.isReadOnce(rows.relation())) {
                makeRoom(rows.relation(), "VIEW");
                rows.stream(reads.hasSeveral());
            } else if (reads.isRead(rows.relation())) {
                var _ = store(rows);
            }
        }
        for (var join : merged.entrySet()) {
            if (reads.isRead(join.getKey())) {
                var rows = join.getValue().rows();
                var readers =
                        rows.read(session.threadCount(), session.allocator(), session::isCancelled);
                var _ =
                        createView(
                                join.getKey(),
                                join.getValue().items(),
                                readers,
                                rows.leftRowCount());
            }
        }
        return true;
    }

    static String replaceLent(String sql, Map<String, String> replacements) {
        return MENTION.matcher(sql)
                .replaceAll(found ->
                        Matcher.quoteReplacement(
                                replacements.getOrDefault(found.group(1), found.group())));
    }
}
