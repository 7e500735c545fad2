package terrane.query.execute;

import terrane.duckdb.DuckSession;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.band.BandJoins;
import terrane.query.sql.band.NearestJoins;
import terrane.query.sql.tree.KnownTrees;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.SqlAst;
import terrane.query.sql.tree.SqlNodes;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Changes a rest in which DuckDB would pair each row of a series with each other one, once it is
/// known that the rows are many (decision 0147). Each method takes a statement as DuckDB has
/// printed it, and returns what to run instead.
record PairedRows(DuckSession session, FetchedRelations relations, Consumer<String> notes) {
    /// Unless two relations have so many rows, their pairs take no longer than a change would.
    private static final int ROWS_MIN = 256;

    /// One behind the beginning of a join or of a subquery.
    private static final Pattern INEQUALITY =
            Pattern.compile("(?s)\\A(?>.*?(?:JOIN| , |\\(SELECT )).*?(?: [<>]=? |BETWEEN)");

    private interface Rewrite {
        Optional<QueryNode> apply(QueryNode statement, Binder binder, QueryDescriber describer);
    }

    String withNearestJoins(String sql) throws InterruptedException {
        return rewrite(
                sql,
                NearestJoins::isPossible,
                (root, binder, describer) ->
                        new NearestJoins(binder, describer::columns).rewrite(root),
                "a subquery has become an ASOF join");
    }

    String withBands(String sql) throws InterruptedException {
        return rewrite(
                sql,
                BandJoins::isPossible,
                (root, binder, describer) ->
                        new BandJoins(binder, describer::columns, relations::rowCount)
                                .rewrite(root),
                "a join by a distance of times has buckets as keys");
    }

    private String rewrite(
            String sql, Predicate<QueryNode> isPossible, Rewrite rewrite, String note)
            throws InterruptedException {
        if (relations.countWithRows(ROWS_MIN) < 2
                || !INEQUALITY.matcher(sql).find()
                || !isPossible.test(QueryNode.of(SqlAst.query(session, sql)))) {
            return sql;
        }
        var root = QueryNode.of(SqlAst.query(session, relations.prepare(sql)));
        SqlNodes.removePositions(root.node());
        var describer = new QueryDescriber(session, new KnownTrees(), List.of());
        var binder = new Binder(session, BandJoins.CONSTANT_FUNCTIONS, new Binder.Answers());
        try {
            var changed = rewrite.apply(root, binder, describer);
            changed.ifPresent(_ -> notes.accept(note));
            return changed.map(describer::print).orElse(sql);
        } catch (Binder.Interrupted e) {
            throw e.original();
        }
    }
}
