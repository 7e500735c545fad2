package terrane.query.execute;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.duckdb.DuckDatabase;
import terrane.duckdb.DuckSession;
import terrane.query.execute.pass.GroupPasses;
import terrane.query.plan.CutSelect;
import terrane.query.result.RowSink;
import terrane.query.sql.rest.SmallRests;

import java.time.Duration;

/// Runs a [CutSelect]: has its pieces computed, and runs the rest, in DuckDB unless it is small and
/// simple.
public final class CutExecutor {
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
            var pairs = new PairedRows(session, relations, sink::note);
            var merges = new MergeJoins(session, relations, sink::note);
            String sql = pairs.withBands(merges.apply(pairs.withNearestJoins(select.sql())));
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
