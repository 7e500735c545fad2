package terrane.frontend.read.pushdown;

import static terrane.query.plan.PieceRefusal.MANY_BUCKETS;
import static terrane.query.plan.PieceRefusal.MANY_GROUPS;
import static terrane.query.plan.PieceRefusal.MANY_LAST_ROWS;
import static terrane.query.plan.PieceRefusal.MANY_ROWS;
import static terrane.query.plan.PieceRefusal.MANY_TIES;
import static terrane.query.plan.PieceRefusal.OTHER;
import static terrane.query.plan.PieceRefusal.UNFIT_LOOKUP;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.LastRowPiece;
import terrane.query.plan.CutSelect;
import terrane.query.plan.PieceRefusal;
import terrane.query.sql.cut.relation.ScanAbility;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Says how to cut pieces that were too large: by classes, undivided, without lookups, above their
/// last rows or groups, without groups below a join, or with their windows in another way.
///
/// @param failed all that were tried for the statement
public record SecondCut(Cutter cutter, Set<ScanAbility> failed) {
    /// The failures that [ScanAbility#SORTED_GROUPS] may avoid.
    private static final Set<PieceRefusal> AVOIDED_BY_SORTING =
            Set.of(MANY_BUCKETS, MANY_ROWS, MANY_GROUPS, MANY_TIES);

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
        var refusal = PieceRefusal.of(e);
        boolean hasManyGroups =
                refusal == MANY_GROUPS
                        || refusal == MANY_BUCKETS
                        || (refusal == OTHER && first.hasRanks());
        if (tried.isFirstCut()
                && first.hasRanks()
                && hasManyGroups
                && hasBuckets(ScanAbility.BUCKET_LOOKUPS)) {
            return Optional.of(ScanAbility.BUCKET_LOOKUPS);
        }
        if (hasManyGroups && mayHaveClasses(tried, first)) {
            return Optional.of(ScanAbility.CLASSES);
        }
        if (tried.dividesAggregates() && isDivided(cutter.cut(ScanAbility.LOOKUPS).orElse(first))) {
            return Optional.of(ScanAbility.UNDIVIDED);
        }
        return tried.isFirstCut()
                ? afterFirstCut(tried, first, refusal)
                : afterLaterCut(tried, first, refusal);
    }

    /// Also after a cut for last rows, which another piece may have asked for.
    private boolean mayHaveClasses(ScanAbility tried, CutSelect first) throws InterruptedException {
        return (tried == ScanAbility.LOOKUPS || tried == ScanAbility.LAST_ROWS)
                && !failed.contains(ScanAbility.CLASSES)
                && cutter.cut(ScanAbility.LOOKUPS).filter(CutSelect::mayHaveClasses).isPresent()
                && !(first.mayHaveBuckets() && hasBuckets(ScanAbility.BUCKETS))
                && cutter.cut(ScanAbility.CLASSES).isPresent();
    }

    private Optional<ScanAbility> afterLaterCut(
            ScanAbility tried, CutSelect first, PieceRefusal refusal) throws InterruptedException {
        if (tried == ScanAbility.BUCKET_LOOKUPS && refusal == UNFIT_LOOKUP) {
            return Optional.of(ScanAbility.BUCKETS);
        }
        // One piece has had many last rows, and another one needs buckets.
        if (tried == ScanAbility.LAST_ROWS
                && AVOIDED_BY_SORTING.contains(refusal)
                && hasBuckets(ScanAbility.BUCKETS)) {
            return Optional.of(ScanAbility.BUCKETS);
        }
        if (tried == ScanAbility.SORTED_GROUPS && refusal != MANY_ROWS) {
            return withoutGroups(cutter.cut(ScanAbility.UNDIVIDED).filter(CutSelect::hasWindows));
        }
        if (tried.hasBucketGroups() && refusal == MANY_GROUPS && first.pieces().size() > 1) {
            return withoutGroups(cutter.cut(ScanAbility.UNDIVIDED));
        }
        return Optional.of(ScanAbility.BASIC).filter(_ -> tried == ScanAbility.TOTALS);
    }

    private Optional<ScanAbility> afterFirstCut(
            ScanAbility tried, CutSelect first, PieceRefusal refusal) throws InterruptedException {
        if (refusal == UNFIT_LOOKUP) {
            return Optional.of(ScanAbility.TEXTS);
        }
        if (refusal != MANY_BUCKETS && (refusal == MANY_LAST_ROWS || hasLastRows())) {
            return Optional.of(ScanAbility.LAST_ROWS);
        }
        if (first.mayHaveBuckets() && hasBuckets(ScanAbility.BUCKETS)) {
            return Optional.of(ScanAbility.BUCKETS);
        }
        if (refusal != MANY_ROWS
                && first.hasJoinByTime()
                && withoutGroups(Optional.of(first)).isPresent()) {
            return Optional.of(ScanAbility.UNGROUPED);
        }
        if (AVOIDED_BY_SORTING.contains(refusal)
                && cutter.cut(ScanAbility.SORTED_GROUPS)
                        .filter(cut -> cut.windowCount() > first.windowCount())
                        .isPresent()) {
            return Optional.of(ScanAbility.SORTED_GROUPS);
        }
        if (refusal == MANY_BUCKETS) {
            return Optional.of(ScanAbility.BUCKETS); // the same pieces, which are not refused
        }
        if (refusal == MANY_GROUPS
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

    private boolean hasBuckets(ScanAbility ability) throws InterruptedException {
        return cutter.cut(ability).filter(CutSelect::hasBuckets).isPresent();
    }

    private boolean isDivided(CutSelect first) throws InterruptedException {
        return first.pieces().size() > 1
                && cutter.cut(ScanAbility.UNDIVIDED)
                        .filter(cut -> cut.pieces().size() == first.pieces().size())
                        .isEmpty();
    }

    /// Whether a cut leaves the scans no windows and DuckDB few rows, or else only the windows that
    /// sort.
    private static boolean isLess(CutSelect cut, CutSelect first) {
        return cut.sparesWindows() || (cut.hasWindows() && cut.windowCount() < first.windowCount());
    }

    private boolean hasLastRows() throws InterruptedException {
        return cutter.cut(ScanAbility.LAST_ROWS).stream()
                .flatMap(SecondCut::withoutTagLists)
                .anyMatch(piece -> LastRowPiece.hasWindow(piece.request()));
    }

    private static Stream<CutSelect.Piece> withoutTagLists(CutSelect cut) {
        var lists = cut.tagLists();
        return cut.pieces().stream().filter(piece -> !lists.contains(piece.relation()));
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
