package terrane.query.promql.scalar;

import terrane.core.histogram.NativeHistogram;
import terrane.query.promql.histogram.StepSink;

import java.util.List;

/// Applies some operations, one after the other, to what passes.
///
/// @param scratch has a place for each step
public record OperatingSink(List<ValueOperation> operations, double[] scratch, StepSink next)
        implements StepSink {
    @Override
    public void add(double[] values, int from, int to) {
        System.arraycopy(values, from, scratch, from, to - from);
        for (var operation : operations) {
            operation.apply(scratch, from, to);
        }
        next.add(scratch, from, to);
    }

    @Override
    public long add(int step, NativeHistogram histogram) {
        throw new IllegalStateException("operations of floats get no histograms");
    }
}
