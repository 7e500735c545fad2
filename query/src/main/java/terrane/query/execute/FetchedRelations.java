package terrane.query.execute;

import terrane.duckdb.DuckSession;
import terrane.query.sql.tree.SqlAst;
import terrane.query.sql.tree.TableReads;

import java.io.IOException;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The relations of one query whose rows come from datanodes. Each is lent to DuckDB, streamed to
/// it, or copied into a temporary table.
final class FetchedRelations {
    /// A relation as DuckDB prints it, or else a text or a name in quotes, which may look like one.
    private static final Pattern MENTION =
            Pattern.compile("(?:\"temp\"|\\btemp)\\.main\\.(\\w++)|'[^']*+'|\"[^\"]*+\"");

    private final DuckSession session;
    private final Map<String, String> lent = new HashMap<>();

    /// Those that no statement has needed as a table yet.
    private final Map<String, FetchedRows> large = new HashMap<>();

    /// By relation, what DuckDB has under its name: `TABLE` or `VIEW`.
    private final Map<String, String> created = new HashMap<>();

    FetchedRelations(DuckSession session) {
        this.session = session;
    }

    /// @param replacement see [DuckSession#lend]
    void lend(String relation, String replacement) {
        large.remove(relation);
        lent.put(relation, replacement);
    }

    /// Call it after the last row. The rows replace any earlier ones of their relation.
    void add(FetchedRows rows) throws InterruptedException {
        var _ = session.useAllThreads();
        lent.remove(rows.relation());
        if (rows.isLarge()) {
            large.put(rows.relation(), rows);
        } else {
            var _ = session.run(() -> store(rows));
        }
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

    /// Readies the relations for one run of a query.
    ///
    /// @param sql as DuckDB has printed it
    /// @return what to run
    String prepare(String sql) throws InterruptedException {
        if (!large.isEmpty()) {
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
        return true;
    }

    static String replaceLent(String sql, Map<String, String> replacements) {
        return MENTION.matcher(sql)
                .replaceAll(found ->
                        Matcher.quoteReplacement(
                                replacements.getOrDefault(found.group(1), found.group())));
    }
}
