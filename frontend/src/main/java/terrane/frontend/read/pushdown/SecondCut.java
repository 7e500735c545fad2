package terrane.frontend.read.pushdown;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.LastRowPiece;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.WindowBuckets;
import terrane.query.plan.CutSelect;
import terrane.query.sql.cut.relation.ScanAbility;

import java.util.Optional;
import java.util.Set;

/// Says how to cut pieces that were too large: without lookups, above their last rows or groups,
/// without groups below a join, or with their windows in another way.
public record SecondCut(Cutter cutter) {
    /// The failures that [ScanAbility#SORTED_GROUPS] may avoid.
    private static final Set<String> MANY_GROUPS =
            Set.of(
                    WindowBuckets.MANY,
                    PieceLimits.EXCEEDED,
                    PieceRequest.tooMany("groups"),
                    PieceRequest.tooMany("rows with equal keys"));

    public interface Cutter {
        /// @return empty if the statement would then run by another method
        Optional<CutSelect> cut(ScanAbility ability) throws InterruptedException;
    }

    /// @return empty if no other cut would help
    public Optional<ScanAbility> after(ScanAbility tried, CutSelect first, TerraneException e)
            throws InterruptedException {
        if (e.code() != ErrorCode.UNSUPPORTED) {
            return Optional.empty();
        }
        if (tried == ScanAbility.SORTED_GROUPS && !e.text().equals(PieceLimits.EXCEEDED)) {
            return withoutGroups(cutter.cut(ScanAbility.LOOKUPS).filter(CutSelect::hasWindows));
        }
        if (!tried.isFirstCut()) {
            return Optional.of(ScanAbility.BASIC).filter(_ -> tried == ScanAbility.TOTALS);
        }
        if (e.text().equals(CutSelect.Meaning.Lookup.UNFIT)) {
            return Optional.of(ScanAbility.TEXTS);
        }
        boolean wantsBuckets = e.text().equals(WindowBuckets.MANY);
        if (!wantsBuckets && (e.text().equals(LastRowPiece.MANY) || hasLastRows())) {
            return Optional.of(ScanAbility.LAST_ROWS);
        }
        if (first.mayHaveBuckets()
                && cutter.cut(ScanAbility.BUCKETS).filter(CutSelect::hasBuckets).isPresent()) {
            return Optional.of(ScanAbility.BUCKETS);
        }
        boolean hasManyRows = e.text().equals(PieceLimits.EXCEEDED);
        if (!hasManyRows
                && first.hasJoinByTime()
                && withoutGroups(Optional.of(first)).isPresent()) {
            return Optional.of(ScanAbility.UNGROUPED);
        }
        if (MANY_GROUPS.contains(e.text())
                && cutter.cut(ScanAbility.SORTED_GROUPS)
                        .filter(cut -> cut.windowCount() > first.windowCount())
                        .isPresent()) {
            return Optional.of(ScanAbility.SORTED_GROUPS);
        }
        if (wantsBuckets) {
            return Optional.of(ScanAbility.BUCKETS); // the same pieces, which are not refused
        }
        if (e.text().equals(PieceRequest.tooMany("groups"))
                && first.hasWindows()
                && withoutGroups(Optional.of(first)).isPresent()) {
            return Optional.of(ScanAbility.UNGROUPED);
        }
        // Of windows in the scans and totals, the one that was not tried.
        var other = first.hasWindows() ? ScanAbility.TOTALS : ScanAbility.TEXTS;
        boolean hasOther =
                tried.hasLookups()
                        && cutter.cut(other)
                                .filter(cut ->
                                        first.hasWindows() ? isLess(cut, first) : cut.hasWindows())
                                .isPresent();
        return hasOther ? Optional.of(other) : Optional.empty();
    }

    /// Whether a cut leaves the scans no windows and DuckDB few rows, or else only the windows that
    /// sort.
    private static boolean isLess(CutSelect cut, CutSelect first) {
        return cut.sparesWindows() || (cut.hasWindows() && cut.windowCount() < first.windowCount());
    }

    private boolean hasLastRows() throws InterruptedException {
        return cutter.cut(ScanAbility.LAST_ROWS).stream()
                .flatMap(cut -> cut.pieces().stream())
                .anyMatch(piece -> LastRowPiece.hasWindow(piece.request()));
    }

    /// @return empty unless fewer pieces would have groups than those of the first cut
    private Optional<ScanAbility> withoutGroups(Optional<CutSelect> first)
            throws InterruptedException {
        long count = first.map(CutSelect::groupedPieceCount).orElse(0L);
        return count == 0
                ? Optional.empty()
                : cutter.cut(ScanAbility.UNGROUPED)
                        .filter(cut -> cut.groupedPieceCount() < count)
                        .map(_ -> ScanAbility.UNGROUPED);
    }
}
