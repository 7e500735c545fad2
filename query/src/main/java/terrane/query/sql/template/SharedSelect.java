package terrane.query.sql.template;

import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.query.plan.CutSelect;
import terrane.query.sql.AnalyzedSelect;

import java.util.ArrayList;
import java.util.Optional;

/// A statement as a SELECT that other statements share, and its own times and values.
///
/// @param select without its conditions on the time, and with markers for values
/// @param filler is shared too
public record SharedSelect(
        AnalyzedSelect select,
        TimeConditions.Found conditions,
        ValueFiller filler,
        Optional<TimeTemplate> times,
        ValueTemplate values) {
    /// @param cut of the [#select]
    /// @return a cut of the statement; empty if that needs a plan of its own
    public Optional<CutSelect> bind(CutSelect cut) {
        var filled = filler.fill(cut, values);
        return times.isEmpty() ? filled : filled.flatMap(each -> narrow(each, times.get()));
    }

    private Optional<CutSelect> narrow(CutSelect cut, TimeTemplate template) {
        var pieces = new ArrayList<CutSelect.Piece>();
        for (var piece : cut.pieces()) {
            var range =
                    conditions.wholeTables().contains(piece.table().id())
                            ? Optional.of(TimeRange.ALL)
                            : template.range(
                                    conditions.bounds(), piece.table().schema().timeIndex());
            // Within a short range, a plan of its own would not search for times.
            if (range.isEmpty()
                    || piece.givens().stream()
                            .anyMatch(each -> each.meaning() instanceof CutSelect.Meaning.Cells)) {
                return Optional.empty();
            }
            var all = piece.request().rows();
            var rows =
                    new ScanRequest(
                            all.columnIds(),
                            all.times().intersection(range.get()),
                            all.predicates(),
                            all.limit());
            pieces.add(piece.with(piece.request().withRows(rows), piece.givens()));
        }
        return Optional.of(
                new CutSelect(cut.sql(), pieces, cut.shared(), cut.guess(), cut.leavesWindows()));
    }
}
