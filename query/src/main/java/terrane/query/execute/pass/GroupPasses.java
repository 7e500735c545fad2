package terrane.query.execute.pass;

import terrane.core.TerraneException;
import terrane.duckdb.DuckSession;
import terrane.query.execute.QueryDescriber;
import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.distribute.CommonTableInlining;
import terrane.query.sql.pass.HeldValues;
import terrane.query.sql.pass.PassPlan;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.KnownTrees;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SqlAst;
import terrane.query.sql.tree.SqlNodes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Computes the groups of a statement beforehand, some at a time, if their aggregates may hold more
/// values than DuckDB has memory for (decision 0133). For frontends and datanodes; thread-safe.
public final class GroupPasses {
    private final KnownTrees trees = new KnownTrees();

    /// @param sql as DuckDB has printed it. Its relations exist, and this reads each no more often
    ///   than it would
    /// @param rowCount of these relations, at most
    /// @return what to run instead
    /// @throws TerraneException.Rejected with code TOO_LARGE if the lists of one group do not fit
    public String prepare(DuckSession session, String sql, long rowCount)
            throws InterruptedException {
        return prepare(session, sql, rowCount, session.memoryBytes());
    }

    /// @param memoryBytes for which the passes are planned
    public String prepare(DuckSession session, String sql, long rowCount, long memoryBytes)
            throws InterruptedException {
        long rowBytes = HeldValues.guessRowBytes(sql);
        return rowBytes == 0 || rowCount < memoryBytes / rowBytes
                ? sql
                : prepare(session, sql, memoryBytes, false);
    }

    /// For a statement that has run out of memory. This also stores the common table expressions
    /// with several readers, with all their columns, so that these readers can take passes.
    public String prepareAfterFailure(DuckSession session, String sql) throws InterruptedException {
        return prepare(session, sql, session.memoryBytes(), true);
    }

    private String prepare(DuckSession session, String sql, long memoryBytes, boolean storesCommon)
            throws InterruptedException {
        try {
            return rewrite(session, sql, memoryBytes, storesCommon);
        } catch (Binder.Interrupted e) {
            throw e.original();
        }
    }

    private String rewrite(DuckSession session, String sql, long memoryBytes, boolean storesCommon)
            throws InterruptedException {
        var kinds = FunctionKinds.of(session);
        var describer = new QueryDescriber(session, trees, List.of());
        Function<QueryNode, List<ResultColumn>> columns = query -> describer.columns(query.copy());
        var root = QueryNode.of(SqlAst.query(session, sql));
        SqlNodes.removePositions(root.node());
        var expected = columns.apply(root);
        if (expected.isEmpty()) {
            return sql;
        }
        var stored = new ArrayList<String>();
        CommonTableInlining.apply(
                root,
                kinds,
                columns,
                query ->
                        storesCommon && !columns.apply(query).isEmpty()
                                ? Optional.of(store(session, describer.print(query), stored))
                                : Optional.empty());
        int done = 0;
        var innerFirst = QueryNode.within(root.node()).reversed();
        for (int i = 0; i < innerFirst.size(); i++) {
            var select = innerFirst.get(i);
            String name = "__terrane_groups_" + i;
            var plan = PassPlan.of(select, name, kinds, columns).orElse(null);
            if (plan == null) {
                continue;
            }
            var table = new GroupTable(session, name, plan, describer);
            if (!table.create() || columns.apply(plan.check()).isEmpty()) {
                continue;
            }
            var written = select.copy();
            select.become(plan.rest());
            if (columns.apply(root).equals(expected)) {
                table.fill(memoryBytes);
                done++;
            } else {
                select.become(written);
            }
        }
        return done == 0 ? sql : describer.print(root);
    }

    /// @param stored the names of the tables that this has made
    /// @return a query of the new one
    private static QueryNode store(DuckSession session, String sql, List<String> stored) {
        stored.add("__terrane_common_" + stored.size());
        try {
            return session.run(() -> {
                session.execute(
                        "CREATE OR REPLACE TEMP TABLE %s AS %s".formatted(stored.getLast(), sql));
                return QueryNode.allOf(RelationNode.temporary(stored.getLast()));
            });
        } catch (InterruptedException e) {
            throw new Binder.Interrupted(e);
        }
    }
}
