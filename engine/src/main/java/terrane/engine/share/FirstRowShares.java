package terrane.engine.share;

import terrane.core.scan.PieceRequest;
import terrane.core.scan.RowExpr;
import terrane.core.table.Column;
import terrane.core.table.TableSchema;
import terrane.engine.memtable.SeriesTable;

/// Decides whether the first rows of groups of series are read in shares. A task then reads some
/// whole groups over all times, so that a thread which cannot hold all sends each once.
///
/// @param groupsMax that a thread can hold
public record FirstRowShares(PieceRequest.Shape.TopOfGroups shape, long groupsMax) {
    /// By a thread.
    private static final int SHARES_HELD = 4;

    /// With fewer rows for each that is sent, a window in the scan is faster.
    private static final int SENT_ROW_COST = 32;

    public boolean isPossible(TableSchema schema) {
        var tagIds = schema.tags().stream().map(Column::id).toList();
        return groupsMax >= SHARES_HELD
                && shape.spans().isEmpty()
                && shape.keys()
                        .allMatch(key ->
                                key instanceof RowExpr.Stored(int id) && tagIds.contains(id));
    }

    /// Spares most scans a look at all their series.
    ///
    /// @param series of a large source; others may have as many more
    public boolean mayBeNeeded(SeriesTable.View series) {
        double groups = 1;
        for (int id : shape.columnIds()) {
            groups *= 1 + series.tag(id).map(SeriesTable.TagView::valueCount).orElse(0);
        }
        return 2 * Math.min(groups, series.count()) >= (double) groupsMax;
    }

    /// @return how many shares it has made; 0 if the groups fit, or their rows are too many to send
    public int divide(SeriesDivision division) {
        long sent = (long) division.partitionCount() * shape.top().count();
        long sentMax = Math.max(PieceRequest.FEW_ROWS, division.rowCount() / SENT_ROW_COST);
        return division.partitionCount() < groupsMax || sent > sentMax
                ? 0
                : division.divide(Long.MAX_VALUE, groupsMax / SHARES_HELD);
    }

    /// With more groups, a thread has no room for another share.
    public long roundGroups() {
        return groupsMax - groupsMax / SHARES_HELD - 1;
    }
}
