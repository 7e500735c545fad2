package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.core.memory.WorkerMemory;
import terrane.core.scan.TimeRange;
import terrane.engine.mask.Masks;
import terrane.engine.series.RowCollector;
import terrane.engine.series.RowConditions;
import terrane.engine.series.SeriesRequest;
import terrane.engine.statistics.RowGroup;

import java.io.IOException;

/// Keeps all rows.
final class FilteredOutput implements PieceOutput {
    private static final int HELD_MAX = 1 << 15;

    private final RowConditions conditions;
    private final long limit;
    private final RowCollector rows;
    private final long heldMax;
    private final PieceWorker.Spill spill;
    private final int[] places = new int[RowBlock.ROWS_MAX];

    private long spilled;
    private long spilledBytes;

    /// @param limit so many rows are enough
    /// @param heldMax with so many rows, it spills them
    FilteredOutput(
            SeriesRequest series,
            long limit,
            RowCollector rows,
            long heldMax,
            PieceWorker.Spill spill) {
        this.conditions = new RowConditions(series);
        this.limit = limit;
        this.rows = rows;
        this.heldMax = Math.min(heldMax, HELD_MAX);
        this.spill = spill;
    }

    @Override
    public boolean wants(TimeRange times) {
        return spilled + rows.count() < limit;
    }

    @Override
    public boolean wants(RowGroup group) {
        return conditions.mayHold(group);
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
        if (kept == 0) {
            return;
        }
        if (rows.count() > 0 && (rows.count() + kept > heldMax || rows.hasMuchText())) {
            spilled += rows.count();
            spilledBytes = spill.take(result());
            if (spilledBytes > WorkerMemory.BYTES_MAX) {
                throw PieceWorker.tooLarge("rows");
            }
            rows.clear();
        }
        rows.add(block.run(), selected, kept);
    }

    @Override
    public long sizeBytes() {
        return spilledBytes + rows.sizeBytes();
    }

    @Override
    public PieceWorker.Found result() {
        return new PieceWorker.Found(rows.count(), rows.values());
    }
}
