package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.core.scan.RowExpr;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesRun;

import java.io.IOException;
import java.util.BitSet;

/// An expression that is computed for runs apart from a [PieceWorker], and so also while one is in
/// the middle of a block. For one thread.
public final class RunExpr {
    /// The most rows that [#select] tests at once.
    public static final int ROWS_MAX = RowBlock.ROWS_MAX;

    private final CompiledExpr compiled;
    private final RowBlock block = new RowBlock();

    /// @throws terrane.core.TerraneException.Rejected if it does not fit the columns
    public RunExpr(RowExpr expression, SeriesRequest request) {
        this.compiled = new ExprCompiler(request).compile(expression);
    }

    public boolean isReal() {
        return compiled.isReal();
    }

    /// For a condition on tags.
    public boolean holdsFor(SeriesTable.View series, int number) throws IOException {
        block.moveTo(series, number);
        return compiled.of(block).longs()[0] == 1;
    }

    /// Tests a condition in some rows from one on.
    ///
    /// @param selected gets the places in the run's values of those that pass
    /// @return how many pass
    public int select(SeriesRun run, int from, int[] selected) throws IOException {
        PieceWorker.checkInterrupt();
        block.moveTo(run, from);
        long[] passed = compiled.of(block).longs();
        int count = 0;
        for (int row = 0; row < block.count(); row++) {
            selected[count] = from + row;
            count += (int) passed[row];
        }
        return count;
    }

    /// Computes it in all rows of a run, into the array of its kind.
    ///
    /// @param places for each row where its value goes; null for its own place
    public void copy(
            SeriesRun run, int @Nullable [] places, long[] longs, double[] doubles, BitSet nulls)
            throws IOException {
        for (int from = run.from(); from < run.to(); from += ROWS_MAX) {
            block.moveTo(run, from);
            var vector = compiled.of(block);
            for (int row = 0; row < block.count(); row++) {
                int place = places == null ? from + row : places[from + row];
                if (vector.isNull(row)) {
                    nulls.set(place);
                } else if (compiled.isReal()) {
                    doubles[place] = vector.doubles()[row];
                } else {
                    longs[place] = vector.longs()[row];
                }
            }
        }
    }
}
