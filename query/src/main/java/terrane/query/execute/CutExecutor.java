package terrane.query.execute;

import terrane.core.TerraneException;
import terrane.duckdb.DuckDatabase;
import terrane.duckdb.DuckSession;
import terrane.query.plan.CutSelect;
import terrane.query.result.RowSink;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Runs a [CutSelect]: has its pieces computed, and runs the rest in DuckDB.
public final class CutExecutor {
    private final DuckDatabase database;

    public CutExecutor(DuckDatabase database) {
        this.database = database;
    }

    /// Blocks and fails as [SelectExecutor#execute] does.
    ///
    /// @throws TerraneException.Rejected with code UNSUPPORTED if another method must run it
    public void execute(CutSelect select, PieceSource source, Duration atMost, RowSink sink)
            throws InterruptedException {
        try (var session = database.serialSession(database.clock().nanosAfter(atMost))) {
            var relations = new PieceRelations();
            var ready = new ArrayList<CutSelect.Piece>();
            for (var piece : select.pieces()) {
                // Its constants may read the pieces before it.
                if (piece.givens().stream()
                        .anyMatch(given ->
                                ready.stream()
                                        .anyMatch(each -> given.sql().contains(each.relation())))) {
                    load(session, ready, source, relations);
                    ready.clear();
                }
                ready.add(PieceConstants.fill(piece, session, relations));
            }
            load(session, ready, source, relations);
            String rest = relations.apply(select.sql());
            // DuckDB computes the whole result before the sink gets a row.
            var _ =
                    session.withEnoughMemory(_ -> {
                        Results.read(session, rest, sink);
                        return true;
                    });
        }
    }

    private static void load(
            DuckSession session,
            List<CutSelect.Piece> pieces,
            PieceSource source,
            PieceRelations relations)
            throws InterruptedException {
        var loads = pieces.stream().map(piece -> new PieceLoad(session, piece)).toList();
        try (var parts = source.compute(pieces)) {
            for (var part = parts.next(); part.isPresent(); part = parts.next()) {
                session.checkTime();
                loads.get(part.get().piece()).add(part.get().arrow());
            }
        }
        for (int i = 0; i < loads.size(); i++) {
            String relation = pieces.get(i).relation();
            loads.get(i).end().ifPresent(lent -> relations.replace(relation, lent));
        }
    }
}
