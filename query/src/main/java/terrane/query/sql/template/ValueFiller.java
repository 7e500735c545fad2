package terrane.query.sql.template;

import org.jspecify.annotations.Nullable;

import terrane.core.scan.Predicate;
import terrane.core.scan.RowExpr;
import terrane.core.scan.ScanRequest;
import terrane.core.table.Literal;
import terrane.query.plan.CutSelect;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.stream.Collectors;

/// Puts values in the places of the markers in the cuts of one [ValueTemplate]. Thread-safe.
public final class ValueFiller {
    /// The last one that has passed [#isComplete], which takes longer than to fill it.
    private volatile @Nullable CutSelect checked;

    /// @return empty if the cut has lost a marker, or has one where no equality stands
    @SuppressWarnings("ReferenceEquality") // plans are kept, and to compare them is no faster
    Optional<CutSelect> fill(CutSelect cut, ValueTemplate values) {
        if (values.values().isEmpty()) {
            return Optional.of(cut);
        }
        var filled = new Filling(values).of(cut);
        if (cut != checked && !isComplete(cut, filled, values.values().keySet())) {
            return Optional.empty();
        }
        checked = cut;
        return Optional.of(filled);
    }

    private static boolean isComplete(CutSelect cut, CutSelect filled, Set<String> markers) {
        return markersIn(cut).containsAll(markers)
                && Collections.disjoint(markersIn(filled), markers);
    }

    /// A cut consists of records, so its text also has the parts that [Filling] does not know.
    private static Set<String> markersIn(CutSelect cut) {
        return ValueTemplate.MARKER
                .matcher(cut.toString())
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toUnmodifiableSet());
    }

    private record Filling(ValueTemplate values) {
        CutSelect of(CutSelect cut) {
            return new CutSelect(
                    values.fill(cut.sql()),
                    cut.pieces().stream().map(this::piece).toList(),
                    cut.shared().stream()
                            .map(each -> new CutSelect.Shared(each.relation(), query(each.query())))
                            .toList(),
                    cut.guess().map(this::guess),
                    cut.leavesWindows());
        }

        private CutSelect.Guess guess(CutSelect.Guess guess) {
            return new CutSelect.Guess(
                    guess.relation(),
                    guess.shape(),
                    values.fill(guess.check()),
                    guess.hasSecondTry());
        }

        private CutSelect.Query query(CutSelect.Query query) {
            return new CutSelect.Query(values.fill(query.sql()), query.needs());
        }

        private CutSelect.ConstantQuery given(CutSelect.ConstantQuery given) {
            return new CutSelect.ConstantQuery(
                    query(given.query()), given.meaning(), given.isOfSmaller());
        }

        private CutSelect.Piece piece(CutSelect.Piece piece) {
            var old = piece.request();
            var request = old.withRows(rows(old.rows())).withFilters(filters(old.filters()));
            return piece.with(
                    old.windows()
                            .map(each -> each.withFilters(filters(each.filters())))
                            .map(request::withWindows)
                            .orElse(request),
                    piece.givens().stream().map(this::given).toList());
        }

        private ScanRequest rows(ScanRequest rows) {
            var predicates = rows.predicates().stream().map(this::predicate).toList();
            return new ScanRequest(rows.columnIds(), rows.times(), predicates, rows.limit());
        }

        private Predicate predicate(Predicate predicate) {
            return switch (predicate) {
                case Predicate.In(int id, var literals) ->
                        new Predicate.In(id, literals.stream().map(this::literal).toList());
                case Predicate.HasTerm(int id, var terms) ->
                        new Predicate.HasTerm(id, texts(terms));
                case Predicate.Compare _, Predicate.InShare _, Predicate.IsNull _ -> predicate;
            };
        }

        private Literal literal(Literal literal) {
            return switch (literal) {
                case Literal.Text(String text) -> new Literal.Text(values.fill(text));
                case Literal.Whole(long number) -> new Literal.Whole(values.fill(number));
                case Literal.Real _ -> literal;
            };
        }

        private List<String> texts(List<String> texts) {
            return texts.stream().map(values::fill).toList();
        }

        private List<RowExpr> filters(List<RowExpr> filters) {
            return filters.stream().map(this::filter).toList();
        }

        private RowExpr filter(RowExpr filter) {
            return switch (filter) {
                case RowExpr.TextTest(int id, var to, var texts)
                        when to == RowExpr.TextRelation.EQUAL ->
                        new RowExpr.TextTest(id, to, texts(texts));
                case RowExpr.LabelTest(var label, var to, var texts)
                        when to == RowExpr.TextRelation.EQUAL ->
                        new RowExpr.LabelTest(label, to, texts(texts));
                case RowExpr.Call(var operation, var operands)
                        when operation == RowExpr.Operation.EQUAL
                                && operands.getFirst() instanceof RowExpr.Stored column
                                && operands.getLast() instanceof RowExpr.WholeValue(long number) ->
                        operation.of(column, new RowExpr.WholeValue(values.fill(number)));
                case RowExpr.Call(var operation, var operands) ->
                        new RowExpr.Call(operation, filters(operands));
                case RowExpr.TextTest _,
                        RowExpr.LabelTest _,
                        RowExpr.WholeValue _,
                        RowExpr.NullValue _,
                        RowExpr.MathCall _,
                        RowExpr.Draw _,
                        RowExpr.Lookup _,
                        RowExpr.Period _,
                        RowExpr.Calendar _,
                        RowExpr.Narrowed _,
                        RowExpr.TextLength _,
                        RowExpr.Stored _,
                        RowExpr.Label _,
                        RowExpr.Given _,
                        RowExpr.RealValue _ ->
                        filter;
            };
        }
    }
}
