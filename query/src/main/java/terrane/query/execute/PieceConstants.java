package terrane.query.execute;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.duckdb.DuckSession;
import terrane.query.plan.CutSelect;
import terrane.query.plan.CutSelect.Meaning;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/// Computes what a piece needs of the clock and of other relations, just before it is asked for.
final class PieceConstants {
    static final RowExpr TRUE = new RowExpr.WholeValue(1);
    static final RowExpr FALSE = new RowExpr.WholeValue(0);

    private static final TimeRange NO_TIMES = new TimeRange(1, 0);
    private static final long MICROS_PER_SECOND = 1_000_000;

    private PieceConstants() {}

    /// @throws TerraneException.Rejected with code UNSUPPORTED if another method must run the query
    static CutSelect.Piece fill(
            CutSelect.Piece piece, DuckSession session, FetchedRelations relations)
            throws InterruptedException {
        var values = new ArrayList<RowExpr>();
        var late = new ArrayList<Predicate>();
        var schema = piece.table().schema();
        for (var given : piece.givens()) {
            String sql = relations.prepare(given.query().sql());
            values.add(
                    switch (given.meaning()) {
                        case Meaning.Scalar(var scale) ->
                                number(session.run(() -> firstRow(session, sql)), scale);
                        case Meaning.Times bounds ->
                                times(
                                        session.run(() -> firstRow(session, sql)),
                                        bounds,
                                        schema.timeIndex());
                        case Meaning.Numbers bounds ->
                                session.run(() -> NumberBounds.filter(session, sql, bounds));
                        case Meaning.Lookup meaning ->
                                session.run(() -> LookupValues.read(session, sql, meaning, values));
                        case Meaning.LabelValues meaning -> {
                            var listed = session.run(() -> ListedValues.read(session, sql));
                            listed.predicate(meaning).ifPresent(late::add);
                            yield listed.isEmpty(meaning.hasNull()) ? FALSE : TRUE;
                        }
                        case Meaning.Values meaning -> {
                            var column = schema.column(meaning.columnId()).orElseThrow();
                            var listed = session.run(() -> ListedValues.read(session, sql));
                            listed.predicate(column, meaning).ifPresent(late::add);
                            yield listed.filter(column, meaning);
                        }
                    });
        }
        var request = piece.request().with(values, schema.timeIndex().id());
        var rows = request.rows();
        var filters = request.filters().stream().filter(each -> !each.equals(TRUE)).toList();
        var times = filters.contains(FALSE) ? NO_TIMES : rows.times();
        var predicates = new ArrayList<>(rows.predicates());
        late.stream().filter(request::canSkipBy).forEach(predicates::add);
        var narrow =
                new ScanRequest(rows.columnIds(), times, List.copyOf(predicates), rows.limit());
        return piece.with(request.withRows(narrow).withFilters(filters), List.of());
    }

    /// Within a step.
    private static List<Optional<String>> firstRow(DuckSession session, String sql)
            throws SQLException {
        try (var statement = session.statement();
                var rows = statement.executeQuery(sql)) {
            boolean hasRow = rows.next();
            var texts = new ArrayList<Optional<String>>();
            for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                texts.add(Optional.ofNullable(hasRow ? rows.getString(i) : null));
            }
            return texts;
        }
    }

    private static RowExpr number(List<Optional<String>> row, OptionalInt scale) {
        try {
            return row.getFirst()
                    .map(text -> CutSelect.constant(text, scale))
                    .orElseGet(() -> new RowExpr.NullValue(scale.isEmpty()));
        } catch (ArithmeticException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.UNSUPPORTED, "a constant has more than 64 bits", e);
        }
    }

    /// An infinite time has no number, and so is no bound.
    private static RowExpr times(List<Optional<String>> row, Meaning.Times bounds, Column time) {
        if (row.getFirst().orElseThrow().equals("0")) {
            return FALSE;
        }
        long margin = bounds.mayBeRounded() ? MICROS_PER_SECOND : 1;
        var stored = new RowExpr.Stored(time.id());
        var lower =
                row.get(1)
                        .filter(_ -> bounds.hasLower())
                        .map(micros -> inUnit(micros, -margin, time, RoundingMode.FLOOR))
                        .map(least -> Operation.NOT.of(Operation.LESS.of(stored, least)));
        var upper =
                row.get(2)
                        .filter(_ -> bounds.hasUpper())
                        .map(micros -> inUnit(micros, margin, time, RoundingMode.CEILING))
                        .map(most -> Operation.NOT.of(Operation.LESS.of(most, stored)));
        return Stream.concat(lower.stream(), upper.stream()).reduce(Operation.AND::of).orElse(TRUE);
    }

    private static RowExpr inUnit(String micros, long margin, Column time, RoundingMode rounding) {
        var units =
                new BigDecimal(micros)
                        .add(BigDecimal.valueOf(margin))
                        .multiply(BigDecimal.valueOf(time.type().unitsPerSecond()))
                        .divide(BigDecimal.valueOf(MICROS_PER_SECOND), 0, rounding);
        return new RowExpr.WholeValue(
                units.max(BigDecimal.valueOf(Long.MIN_VALUE))
                        .min(BigDecimal.valueOf(Long.MAX_VALUE))
                        .longValueExact());
    }
}
