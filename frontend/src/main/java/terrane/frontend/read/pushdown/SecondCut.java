package terrane.frontend.read.pushdown;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.LastRowPiece;
import terrane.core.scan.WindowBuckets;
import terrane.query.plan.CutSelect;
import terrane.query.sql.cut.relation.ScanAbility;

import java.util.Optional;

/// Says how to cut pieces that were too large: without lookups, above their last rows or buckets,
/// without groups below a join, or with their windows in another way.
public record SecondCut(Cutter cutter) {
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
        if (!e.text().equals(PieceLimits.EXCEEDED) && hasJoinedGroups(first)) {
            return Optional.of(ScanAbility.JOINED_ROWS);
        }
        if (wantsBuckets) {
            return Optional.of(ScanAbility.BUCKETS); // the same pieces, which are not refused
        }
        // Of windows in the scans and totals, the one that was not tried.
        var other = first.hasWindows() ? ScanAbility.TOTALS : ScanAbility.TEXTS;
        boolean hasOther =
                tried.hasLookups()
                        && cutter.cut(other)
                                .filter(cut ->
                                        first.hasWindows() ? cut.sparesWindows() : cut.hasWindows())
                                .isPresent();
        return hasOther ? Optional.of(other) : Optional.empty();
    }

    private boolean hasLastRows() throws InterruptedException {
        return cutter.cut(ScanAbility.LAST_ROWS).stream()
                .flatMap(cut -> cut.pieces().stream())
                .anyMatch(piece -> LastRowPiece.hasWindow(piece.request()));
    }

    private boolean hasJoinedGroups(CutSelect first) throws InterruptedException {
        return first.hasJoinByTime()
                && cutter.cut(ScanAbility.JOINED_ROWS)
                        .filter(cut -> cut.groupedPieceCount() < first.groupedPieceCount())
                        .isPresent();
    }
}
