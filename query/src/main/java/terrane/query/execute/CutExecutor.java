package terrane.query.execute;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.duckdb.DuckDatabase;
import terrane.duckdb.DuckSession;
import terrane.query.plan.CutSelect;
import terrane.query.result.RowSink;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.band.BandJoins;
import terrane.query.sql.rest.SmallRests;
import terrane.query.sql.tree.KnownTrees;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.SqlAst;
import terrane.query.sql.tree.SqlNodes;

import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/// Runs a [CutSelect]: has its pieces computed, and runs the rest, in DuckDB unless it is small and
/// simple.
public final class CutExecutor {
    /// With fewer rows, DuckDB compares all pairs before [BandJoins] has ended.
    private static final int BAND_ROWS_MIN = 2_048;

    /// One behind the beginning of a join or of a subquery, as DuckDB prints them.
    private static final Pattern INEQUALITY =
            Pattern.compile("(?s)\\A(?>.*?(?:JOIN| , |\\(SELECT )).*?(?: [<>]=? |BETWEEN)");

    private final DuckDatabase database;
    private final GroupPasses passes;
    private final SmallRests rests;

    CutExecutor(DuckDatabase database, GroupPasses passes, SmallRests rests) {
        this.rests = rests;
        this.passes = passes;
        this.database = database;
    }

    /// Blocks and fails as [SelectExecutor#execute] does.
    ///
    /// @throws TerraneException.Rejected with code UNSUPPORTED if another method must run it
    public void execute(CutSelect select, PieceSource source, Duration atMost, RowSink sink)
            throws InterruptedException {
        try (var session = database.serialSession(database.clock().nanosAfter(atMost))) {
            var relations = new FetchedRelations(session, passes);
            var rounds = new RankRounds(source, session);
            while (!tryRound(select, session, rounds, relations, sink)) {
                rounds.next();
            }
        }
    }

    /// @return false if a percentile is not exact yet; the sink has got nothing then
    private boolean tryRound(
            CutSelect select,
            DuckSession session,
            RankRounds source,
            FetchedRelations relations,
            RowSink sink)
            throws InterruptedException {
        try {
            if (!tryGuess(select, session, source, relations)) {
                new PieceRounds(session, source, relations)
                        .prepare(select.pieces(), select.shared());
            }
            if (!source.isExact()) {
                return false;
            }
            if (trySmallRest(select, session, relations, sink)) {
                return true;
            }
            String merged = new MergeJoins(session, relations, sink::note).apply(select.sql());
            String sql = withBands(merged, session, relations, sink);
            var results = new Results(session, () -> relations.prepare(sql), source::isExact, sink);
            return relations.run(sql, rest -> session.withEnoughMemory(_ -> results.read(rest)));
        } catch (TerraneException.Rejected e) {
            if (source.isExact()) {
                throw e;
            }
            // A near value may fail where the exact one does not, as in `ln(median(v))`.
            return false;
        }
    }

    /// @return the rest after [BandJoins]
    private static String withBands(
            String sql, DuckSession session, FetchedRelations relations, RowSink sink)
            throws InterruptedException {
        if (relations.rowCount() < BAND_ROWS_MIN || !INEQUALITY.matcher(sql).find()) {
            return sql;
        }
        if (!BandJoins.isPossible(QueryNode.of(SqlAst.query(session, sql)))) {
            return sql;
        }
        var root = QueryNode.of(SqlAst.query(session, relations.prepare(sql)));
        SqlNodes.removePositions(root.node());
        var describer = new QueryDescriber(session, new KnownTrees(), List.of());
        var binder = new Binder(session, BandJoins.CONSTANT_FUNCTIONS, new Binder.Answers());
        try {
            var changed =
                    new BandJoins(binder, describer::columns, relations::rowCount).rewrite(root);
            changed.ifPresent(_ -> sink.note("a join by a distance of times has buckets as keys"));
            return changed.map(describer::print).orElse(sql);
        } catch (Binder.Interrupted e) {
            throw e.original();
        }
    }

    /// @return false if DuckDB must run the rest; the sink has got nothing then
    private boolean trySmallRest(
            CutSelect select, DuckSession session, FetchedRelations relations, RowSink sink)
            throws InterruptedException {
        if (select.pieces().size() != 1) {
            return false;
        }
        String relation = select.pieces().getFirst().relation();
        var rows = relations.lentRows(relation);
        if (rows.isEmpty()) {
            return false;
        }
        var found =
                session.withEnoughMemory(
                        _ -> rests.find(session, select.sql(), relation, rows.get()));
        if (found.query().isEmpty()) {
            sink.note("DuckDB runs the rest: " + found.reason());
            return false;
        }
        boolean isDone = found.query().get().tryRun(rows.get(), session.allocator(), sink);
        sink.note(
                isDone
                        ? "the frontend computes the rest without DuckDB"
                        : "DuckDB runs the rest: its values are many or unusual");
        return isDone;
    }

    /// @return false if there is no guess, or it was wrong
    private static boolean tryGuess(
            CutSelect select, DuckSession session, RankRounds source, FetchedRelations relations)
            throws InterruptedException {
        if (select.guess().isEmpty()) {
            return false;
        }
        var guess = select.guess().get();
        var pieces = select.pieces().stream().map(guess::apply).toList();
        new PieceRounds(session, source, relations).prepare(pieces, select.shared());
        if (!source.isExact()) {
            return false;
        }
        String check = relations.prepare(guess.check());
        boolean isRight = session.withEnoughMemory(_ -> holds(check, session));
        if (!isRight && !guess.hasSecondTry() && source.isExact()) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED, "too few of its first rows meet a condition of DuckDB");
        }
        return isRight;
    }

    private static boolean holds(String check, DuckSession session) throws InterruptedException {
        return session.run(() -> {
            try (var statement = session.statement();
                    var rows = statement.executeQuery(check)) {
                return rows.next() && rows.getBoolean(1);
            }
        });
    }
}
