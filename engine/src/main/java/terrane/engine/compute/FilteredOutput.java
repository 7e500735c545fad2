package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.core.scan.TimeRange;
import terrane.engine.mask.Masks;
import terrane.engine.series.RowCollector;
import terrane.engine.series.RowConditions;
import terrane.engine.series.SeriesRequest;

import java.io.IOException;

/// Keeps all rows.
final class FilteredOutput implements PieceOutput {
    private final RowConditions conditions;
    private final long limit;
    private final RowCollector rows;
    private final long rowsMax;
    private final int[] places = new int[RowBlock.ROWS_MAX];

    /// @param limit so many rows are enough
    FilteredOutput(SeriesRequest series, long limit, RowCollector rows, int rowsMax) {
        this.conditions = new RowConditions(series);
        this.limit = limit;
        this.rows = rows;
        this.rowsMax = rowsMax;
    }

    @Override
    public boolean wants(TimeRange times) {
        return rows.count() < limit;
    }

    @Override
    public void add(RowBlock block, @Nullable RowVector condition) throws IOException {
        long[] truths = condition == null ? null : condition.truths();
        int from = block.from();
        if (truths != null && conditions.isEmpty()) {
            add(block, places, Masks.places(truths, block.count(), from, places));
            return;
        }
        long[] passed = condition == null ? null : condition.longs();
        int count = conditions.select(block.run(), from, from + block.count());
        int[] selected = conditions.selected();
        int kept = 0;
        for (int i = 0; i < count; i++) {
            selected[kept] = selected[i];
            kept += passed == null ? 1 : (int) passed[selected[i] - from];
        }
        add(block, selected, kept);
    }

    private void add(RowBlock block, int[] selected, int kept) throws IOException {
        if (rows.count() + kept > rowsMax) {
            throw PieceWorker.tooLarge("rows");
        }
        if (kept > 0) {
            rows.add(block.run(), selected, kept);
        }
    }

    @Override
    public PieceWorker.Found result() {
        return new PieceWorker.Found(rows.count(), rows.values());
    }
}
