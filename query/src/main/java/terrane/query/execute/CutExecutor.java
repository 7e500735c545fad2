package terrane.query.execute;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.LastRowPiece;
import terrane.core.scan.WindowBuckets;
import terrane.duckdb.DuckDatabase;
import terrane.duckdb.DuckSession;
import terrane.query.plan.CutSelect;
import terrane.query.result.RowSink;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Runs a [CutSelect]: has its pieces computed, and runs the rest in DuckDB.
public final class CutExecutor {
    private final DuckDatabase database;
    private final GroupPasses passes;

    CutExecutor(DuckDatabase database, GroupPasses passes) {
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
    private static boolean tryRound(
            CutSelect select,
            DuckSession session,
            RankRounds source,
            FetchedRelations relations,
            RowSink sink)
            throws InterruptedException {
        try {
            if (!tryGuess(select, session, source, relations)) {
                prepare(select.pieces(), select.shared(), session, source, relations);
            }
            if (!source.isExact()) {
                return false;
            }
            // DuckDB computes the whole result before the sink gets a row.
            return relations.run(
                    select.sql(),
                    rest ->
                            session.withEnoughMemory(
                                    _ -> Results.readIf(source::isExact, session, rest, sink)));
        } catch (TerraneException.Rejected e) {
            if (source.isExact()) {
                throw e;
            }
            // A near value may fail where the exact one does not, as in `ln(median(v))`.
            return false;
        }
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
        prepare(pieces, select.shared(), session, source, relations);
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

    /// Makes all relations, unless one needs a percentile that is not exact yet. Each round asks
    /// for the pieces whose constants can be computed by then.
    private static void prepare(
            List<CutSelect.Piece> allPieces,
            List<CutSelect.Shared> allShared,
            DuckSession session,
            RankRounds source,
            FetchedRelations relations)
            throws InterruptedException {
        var pieces = new ArrayList<>(allPieces);
        var shared = new ArrayList<>(allShared);
        var done = new HashSet<String>();
        while ((!pieces.isEmpty() || !shared.isEmpty()) && source.isExact()) {
            var next = shared.stream().filter(each -> isReady(each.query(), done)).findFirst();
            if (next.isPresent()) {
                store(next.get(), session, relations);
                shared.remove(next.get());
                done.add(next.get().relation());
                continue;
            }
            var ready = new ArrayList<CutSelect.Piece>();
            for (var piece : pieces) {
                if (piece.givens().stream().allMatch(given -> isReady(given.query(), done))) {
                    ready.add(
                            session.withEnoughMemory(
                                    _ -> PieceConstants.fill(piece, session, relations)));
                }
            }
            if (!source.isExact()) {
                return;
            }
            if (ready.isEmpty()) {
                throw TerraneException.rejected(
                        ErrorCode.UNSUPPORTED, "its pieces need each other");
            }
            loadFirstOrAll(session, ready, source, relations);
            ready.forEach(piece -> done.add(piece.relation()));
            pieces.removeIf(piece -> done.contains(piece.relation()));
        }
    }

    private static boolean isReady(CutSelect.Query query, Set<String> done) {
        return done.containsAll(query.needs());
    }

    private static void store(
            CutSelect.Shared shared, DuckSession session, FetchedRelations relations)
            throws InterruptedException {
        var _ = session.useAllThreads();
        var _ =
                relations.run(
                        shared.query().sql(),
                        query ->
                                session.run(() -> {
                                    session.execute(
                                            "CREATE OR REPLACE TEMP TABLE %s AS %s"
                                                    .formatted(shared.relation(), query));
                                    return true;
                                }));
    }

    /// If first rows are too many to hold, all rows do as well, and those are sent as they are
    /// read.
    private static void loadFirstOrAll(
            DuckSession session,
            List<CutSelect.Piece> pieces,
            PieceSource source,
            FetchedRelations relations)
            throws InterruptedException {
        try {
            load(session, pieces, source, relations);
        } catch (TerraneException.Rejected e) {
            var unlimited = pieces.stream().map(CutSelect.Piece::withAllRows).toList();
            // A field with too many values is of a large table, which DuckDB reads faster itself.
            boolean isFutile =
                    pieces.size() == 1
                            && pieces.getFirst().hasTopOfFields()
                            && !unlimited.getFirst().request().isSelective();
            if (e.code() != ErrorCode.UNSUPPORTED
                    || e.text().equals(WindowBuckets.MANY)
                    || unlimited.equals(pieces)
                    || isFutile
                    || e.text().equals(LastRowPiece.MANY)) {
                throw e;
            }
            load(session, unlimited, source, relations);
        }
    }

    private static void load(
            DuckSession session,
            List<CutSelect.Piece> pieces,
            PieceSource source,
            FetchedRelations relations)
            throws InterruptedException {
        var loads = pieces.stream().map(piece -> new PieceLoad(session, piece)).toList();
        try (var parts = source.compute(pieces)) {
            for (var part = parts.next(); part.isPresent(); part = parts.next()) {
                session.checkTime();
                loads.get(part.get().piece()).add(part.get().rows());
            }
        }
        for (var load : loads) {
            load.end(relations);
        }
    }
}
