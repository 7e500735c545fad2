package terrane.query.execute;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowExpr;
import terrane.core.scan.ScanRequest;
import terrane.core.table.Literal;
import terrane.duckdb.DuckSession;
import terrane.query.plan.CutSelect;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;

/// Computes what a piece needs of the clock and of subqueries, just before it is asked for.
final class PieceConstants {
    /// Of the texts of one subquery, with 16 more for each. A request has them twice.
    private static final int TEXT_CHARS_MAX = 1 << 19;

    private PieceConstants() {}

    /// @throws TerraneException.Rejected with code UNSUPPORTED if another method must run the query
    static CutSelect.Piece fill(
            CutSelect.Piece piece, DuckSession session, PieceRelations relations)
            throws InterruptedException {
        var values = new ArrayList<RowExpr>();
        var predicates = new ArrayList<>(piece.request().rows().predicates());
        for (var given : piece.givens()) {
            String sql = relations.apply(given.sql());
            var texts = session.run(() -> texts(session, sql));
            if (given.tagId().isEmpty()) {
                values.add(number(texts, given));
                continue;
            }
            int id = given.tagId().getAsInt();
            values.add(new RowExpr.TextTest(id, RowExpr.TextRelation.EQUAL, texts));
            if (!texts.isEmpty()) { // for the index of series
                predicates.add(
                        new Predicate.In(
                                id, texts.stream().<Literal>map(Literal.Text::new).toList()));
            }
        }
        var request = piece.request().with(values, piece.table().schema().timeIndex().id());
        var rows = request.rows();
        var narrow =
                new ScanRequest(
                        rows.columnIds(), rows.times(), List.copyOf(predicates), rows.limit());
        return piece.with(new PieceRequest(narrow, request.filters(), request.shape()), List.of());
    }

    /// Within a step.
    ///
    /// @return the distinct values that are not null
    private static List<String> texts(DuckSession session, String sql) throws SQLException {
        try (var statement = session.statement();
                var rows = statement.executeQuery(sql)) {
            var texts = new LinkedHashSet<String>();
            long chars = 0;
            while (chars <= TEXT_CHARS_MAX && rows.next()) {
                String text = rows.getString(1);
                chars += text != null && texts.add(text) ? text.length() + 16 : 0;
            }
            if (chars > TEXT_CHARS_MAX || rows.getMetaData().getColumnCount() != 1) {
                throw TerraneException.rejected(
                        ErrorCode.UNSUPPORTED, "a subquery has too many values");
            }
            return List.copyOf(texts);
        }
    }

    private static RowExpr number(List<String> texts, CutSelect.ConstantQuery given) {
        try {
            return CutSelect.constant(
                    texts.stream().findFirst().orElseThrow(ArithmeticException::new),
                    given.scale());
        } catch (ArithmeticException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.UNSUPPORTED, "a constant is null, or has more than 64 bits", e);
        }
    }
}
