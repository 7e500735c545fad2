package terrane.engine.compute;

import terrane.core.TerraneException;
import terrane.core.scan.RowExpr;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.series.SeriesRequest;

import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/// Applies those filters of a piece that read only tags, before its scan begins.
public final class TagFilters {
    private final SeriesRequest series;
    private final Optional<RowExpr> condition;

    /// @param series has all columns that the filters read
    public TagFilters(SeriesRequest series, List<RowExpr> filters) {
        this.series = series;
        this.condition =
                filters.stream()
                        .filter(new ExprCompiler(series)::readsOnlyTags)
                        .reduce(RowExpr.Operation.AND::of);
    }

    public boolean isEmpty() {
        return condition.isEmpty();
    }

    /// Takes the series that fail out of `chosen`. If a filter cannot be computed, leaves the rest
    /// in: the scan reports that.
    public void narrow(SeriesTable.View view, BitSet chosen) throws IOException {
        if (condition.isEmpty()) {
            return;
        }
        try {
            var compiled = new ExprCompiler(series).compile(condition.get());
            var block = new RowBlock();
            for (int number = chosen.nextSetBit(0);
                    number >= 0;
                    number = chosen.nextSetBit(number + 1)) {
                block.moveTo(view, number);
                chosen.set(number, compiled.of(block).longs()[0] == 1);
            }
        } catch (TerraneException.Rejected e) {
            return;
        }
    }
}
