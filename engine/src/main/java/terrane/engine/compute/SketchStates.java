package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.core.memory.WorkerMemory;
import terrane.core.rows.ColumnValues;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.RowExpr;
import terrane.duckdb.function.DistinctSketch;
import terrane.duckdb.function.QuantileSketch;
import terrane.duckdb.function.Sketch;

import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// The [Sketch] of each group.
final class SketchStates implements GroupPartial {
    private final CompiledExpr condition;

    /// What the sketches get; null for a value that they leave out.
    private final CompiledExpr keys;

    private final Supplier<Sketch> empty;
    private final long bytesMax;
    private @Nullable Sketch[] states = new Sketch[0];
    private long sizeBytes;

    // Of the block.
    private long[] values = new long[0];
    private final boolean[] isCounted = new boolean[RowBlock.ROWS_MAX];

    SketchStates(
            PieceRequest.Partial partial, PieceRequest.Shape.Grouped shape, ExprCompiler compiler) {
        var operands = partial.operands();
        boolean isDistinct = partial.reduction() == PieceRequest.Reduction.DISTINCT_SKETCH;
        ExprCompiler.check(operands.size() == (isDistinct ? 2 : 4), partial);
        this.condition = compiler.compile(operands.getFirst());
        ExprCompiler.check(!condition.isReal(), partial);
        if (isDistinct) {
            this.keys = compiler.ofText(operands.get(1), DistinctSketch::token);
            this.empty = DistinctSketch::new;
        } else {
            long buckets = operands.get(2) instanceof RowExpr.WholeValue(long count) ? count : 0;
            double error = operands.get(3) instanceof RowExpr.RealValue(double rate) ? rate : 0;
            var reals = compiler.compile(operands.get(1));
            ExprCompiler.check(
                    reals.isReal() && QuantileSketch.isPossible(buckets, error), partial);
            this.keys = bucketKeys(reals, QuantileSketch.step(error));
            this.empty = () -> new QuantileSketch((int) buckets, error);
        }
        this.bytesMax =
                WorkerMemory.BYTES_MAX
                        / 2
                        / shape.partials().stream()
                                .filter(each -> each.reduction() == partial.reduction())
                                .count();
    }

    private static CompiledExpr bucketKeys(CompiledExpr reals, double step) {
        var out = new RowVector(false);
        return new CompiledExpr(
                false,
                block -> {
                    var all = reals.of(block);
                    double[] from = all.doubles();
                    long[] into = out.begin(block.count()).longs();
                    long[] valid = out.ownValidity();
                    for (int row = 0; row < block.count(); row++) {
                        boolean hasKey = !all.isNull(row) && Double.isFinite(from[row]);
                        valid[row] = hasKey ? 1 : 0;
                        into[row] = hasKey ? QuantileSketch.key(from[row], step) : 0;
                    }
                    return out;
                });
    }

    @Override
    public void resize(int groups) {
        states = Arrays.copyOf(states, groups);
    }

    @Override
    public void load(RowBlock block, @Nullable RowVector passed) throws IOException {
        if (sizeBytes > bytesMax) {
            throw PieceWorker.tooLarge("groups");
        }
        var own = condition.of(block);
        var all = keys.of(block);
        values = all.longs();
        long[] meets = own.longs();
        long[] passes = passed == null ? meets : passed.longs();
        for (int row = 0; row < block.count(); row++) {
            isCounted[row] =
                    (meets[row] & passes[row]) == 1 && !own.isNull(row) && !all.isNull(row);
        }
    }

    @Override
    public void addStretch(int group, int from, int to) {
        var state = states[group];
        sizeBytes -= state == null ? 0 : state.sizeBytes();
        if (state == null) {
            state = empty.get();
            states[group] = state;
        }
        for (int row = from; row < to; row++) {
            if (isCounted[row]) {
                state.add(values[row]);
            }
        }
        sizeBytes += state.sizeBytes();
    }

    @Override
    public void addRows(int[] rows, int[] groups, int count) {
        for (int i = 0; i < count; i++) {
            addStretch(groups[i], rows[i], rows[i] + 1);
        }
    }

    @Override
    public long sizeBytes() {
        return sizeBytes;
    }

    /// The other half is for the next task.
    @Override
    public boolean isDueToSend(long rounds) {
        return sizeBytes > bytesMax / 2;
    }

    @Override
    public List<ColumnValues> columns() {
        return List.of(
                GroupPartial.texts(
                        states.length,
                        group ->
                                Optional.ofNullable(states[group])
                                        .map(Sketch::encode)
                                        .map(Base64.getEncoder()::encode)));
    }
}
