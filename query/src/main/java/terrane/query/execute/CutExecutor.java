package terrane.query.execute;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.RowExpr;
import terrane.duckdb.DuckDatabase;
import terrane.duckdb.DuckSession;
import terrane.query.plan.CutSelect;
import terrane.query.result.RowSink;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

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
                ready.add(withConstants(session, piece, relations));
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

    private static CutSelect.Piece withConstants(
            DuckSession session, CutSelect.Piece piece, PieceRelations relations)
            throws InterruptedException {
        var values = new ArrayList<RowExpr>();
        for (var given : piece.givens()) {
            String sql = relations.apply(given.sql());
            var text =
                    session.run(() -> {
                        try (var statement = session.statement();
                                var rows = statement.executeQuery(sql)) {
                            return rows.next()
                                    ? Optional.ofNullable(rows.getString(1))
                                    : Optional.<String>empty();
                        }
                    });
            try {
                values.add(
                        CutSelect.constant(
                                text.orElseThrow(ArithmeticException::new), given.scale()));
            } catch (ArithmeticException e) {
                throw new TerraneException.Rejected(
                        ErrorCode.UNSUPPORTED, "a constant is null, or has more than 64 bits", e);
            }
        }
        var request = piece.request().with(values, piece.table().schema().timeIndex().id());
        return piece.with(request, List.of());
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
