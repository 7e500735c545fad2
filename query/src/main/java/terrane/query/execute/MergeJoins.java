package terrane.query.execute;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.duckdb.ComputedResult;
import terrane.duckdb.DuckSession;
import terrane.query.execute.merge.MappedRows;
import terrane.query.execute.merge.MergedRows;
import terrane.query.execute.merge.RunIndex;
import terrane.query.plan.OtherQueryException;
import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.band.BandJoins;
import terrane.query.sql.merge.JoinSide;
import terrane.query.sql.merge.TimeJoin;
import terrane.query.sql.tree.KnownTrees;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SqlAst;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Takes the large joins by keys and a time from the DuckDB of a frontend, and gives it their rows
/// as streams (decision 0144). DuckDB keeps each join that does not fit.
final class MergeJoins {
    /// With fewer rows on its left side, DuckDB's `ASOF`, which sorts both sides, is as fast.
    private static final long ROWS_MIN = 1 << 18;

    /// Its hash join is as fast unless both sides have so many times that.
    private static final int HASH_FACTOR = 4;

    /// As DuckDB prints them.
    private static final Pattern JOIN = Pattern.compile("JOIN| , ");

    private final DuckSession session;
    private final FetchedRelations relations;
    private final QueryDescriber describer;
    private final Binder binder;
    private final Consumer<String> notes;
    private final long rowsMin;

    /// @param notes is told who runs each large join
    MergeJoins(DuckSession session, FetchedRelations relations, Consumer<String> notes) {
        this(session, relations, notes, ROWS_MIN);
    }

    MergeJoins(
            DuckSession session, FetchedRelations relations, Consumer<String> notes, long rowsMin) {
        this.session = session;
        this.relations = relations;
        this.describer = new QueryDescriber(session, new KnownTrees(), List.of());
        this.binder = new Binder(session, BandJoins.CONSTANT_FUNCTIONS, new Binder.Answers());
        this.notes = notes;
        this.rowsMin = rowsMin;
    }

    /// @param sql as DuckDB has printed it
    /// @return what to run over the relations instead
    String apply(String sql) throws InterruptedException {
        // A merge compares bytes, and its columns have no collation.
        if (!relations.hasLarge(rowsMin) || !JOIN.matcher(sql).find() || sql.contains("COLLATE")) {
            return sql;
        }
        try {
            return rewrite(sql);
        } catch (Binder.Interrupted e) {
            throw e.original();
        }
    }

    private String rewrite(String written) throws InterruptedException {
        String sql = written;
        var tried = new HashSet<Try>();
        var refusals = new LinkedHashMap<JsonNode, String>();
        while (true) {
            var root = QueryNode.of(SqlAst.query(session, relations.prepare(sql)));
            SqlNodes.removePositions(root.node());
            var place =
                    TimeJoin.within(root.node()).stream()
                            .flatMap(
                                    each -> Stream.concat(Stream.of(each), each.swapped().stream()))
                            .filter(each -> isLarge(each) && !tried.contains(Try.of(each)))
                            .findFirst()
                            .orElse(null);
            if (place == null) {
                refusals.values()
                        .forEach(reason ->
                                notes.accept("DuckDB runs a large join, because " + reason));
                return sql;
            }
            var next = Try.of(place);
            tried.add(next);
            try {
                sql = merge(root, place, "__merge_" + tried.size());
                refusals.remove(next.join());
                notes.accept("the frontend merges a join by time");
            } catch (OtherQueryException e) {
                refusals.putIfAbsent(next.join(), e.reason());
            }
        }
    }

    private record Try(JsonNode join, boolean isSwapped) {
        static Try of(TimeJoin.Place place) {
            return new Try(place.join().node().deepCopy(), place.isSwapped());
        }
    }

    /// For a range, DuckDB would compare each row with all others of its key.
    private boolean isLarge(TimeJoin.Place place) {
        long left = orderedRows(place.left());
        long right = orderedRows(place.right());
        return place.join().isAsOf()
                ? left >= rowsMin
                : Math.min(left, right) >= HASH_FACTOR * rowsMin
                        || (right >= rowsMin && place.mayHaveRange());
    }

    private long orderedRows(RelationNode side) {
        return JoinSide.orderedRows(side, relations::streamedRows);
    }

    /// @param root is changed
    private String merge(QueryNode root, TimeJoin.Place place, String relation)
            throws InterruptedException {
        var expected = describer.columns(root.copy());
        unless(!expected.isEmpty(), "the statement has a mistake");
        boolean needsSort = orderedRows(place.right()) < rowsMin;
        var join = TimeJoin.take(place, relation, describer, binder);
        var types = join.types();
        var items =
                IntStream.range(0, types.size())
                        .mapToObj(i -> new FetchedRows.Item(join.names().get(i), types.get(i), i))
                        .toList();
        checkColumns(root, relation, items, expected);

        var right = rows(join.right(), needsSort);
        var index = session.run(() -> RunIndex.of(right, join.merge(), session::isCancelled));
        unless(index.isPresent(), "the rows of its keys lie in too many or too short runs");
        var left = rows(join.left(), false);
        var rows = session.run(() -> MergedRows.of(left, index.orElseThrow()));
        unless(rows.isPresent(), "it has long texts, or keys that were sent in other types");
        relations.add(relation, items, rows.orElseThrow());
        return describer.print(root);
    }

    private void checkColumns(
            QueryNode root,
            String relation,
            List<FetchedRows.Item> items,
            List<ResultColumn> expected)
            throws InterruptedException {
        relations.addEmpty(relation, items);
        unless(describer.columns(root.copy()).equals(expected), "a name would lose its meaning");
    }

    /// @param needsSort whether its rows are in no order
    private MappedRows rows(JoinSide side, boolean needsSort) throws InterruptedException {
        var stored = side.stored().filter(_ -> !needsSort).orElse(null);
        var fetched =
                stored == null
                        ? Optional.<MappedRows>empty()
                        : relations.map(stored.table(), stored.columns());
        var rows =
                fetched.isPresent()
                        ? fetched
                        : compute(
                                describer.print(side.query()) + (needsSort ? " ORDER BY ALL" : ""));
        unless(rows.isPresent(), "DuckDB gives a column in a form that a merge does not read");
        return rows.orElseThrow();
    }

    private Optional<MappedRows> compute(String sql) throws InterruptedException {
        String ready = relations.prepare(sql);
        try {
            return session.run(() -> {
                var result = ComputedResult.streamed(session, ready);
                var places = IntStream.range(0, result.schema().getFields().size()).boxed();
                return MappedRows.of(result.schema(), result.map(), places.toList());
            });
        } catch (TerraneException.Rejected e) {
            if (e.code() != ErrorCode.QUERY_FAILED && e.code() != ErrorCode.TOO_LARGE) {
                throw e;
            }
            // The whole statement may leave out the rows on which a side has failed.
            throw new OtherQueryException("a side fails by itself");
        }
    }
}
