package terrane.query.promql;

import static terrane.core.scan.SampleSink.ABSENT;
import static terrane.core.scan.SampleSink.isAbsent;

import terrane.core.histogram.NativeHistogram;
import terrane.query.promql.histogram.StepSink;

import java.util.List;

/// An operator between floats and a scalar, as in `x * 8` or `0 == x`. A region applies it before
/// it aggregates or sends its series.
///
/// @param scalar a value for each step, or one for all
public record ScalarOperation(
        PromOperator operator, boolean isBool, boolean isLeftScalar, double[] scalar) {
    static ScalarOperation of(PromExpr.Binary binary, boolean isLeftScalar, double[] ofSteps) {
        boolean isConstant = true;
        for (double value : ofSteps) {
            isConstant &= Double.compare(value, ofSteps[0]) == 0;
        }
        double[] scalar = isConstant ? new double[] {ofSteps[0]} : ofSteps;
        return new ScalarOperation(binary.operator(), binary.isBool(), isLeftScalar, scalar);
    }

    /// Whether the values for which it holds stay as they are, with the name of their metric.
    boolean isFilter() {
        return operator.isComparison() && !isBool;
    }

    private void apply(double[] values, int from, int to) {
        boolean isFilter = isFilter();
        for (int step = from; step < to; step++) {
            double value = values[step];
            if (!isAbsent(value)) {
                double other = scalar[scalar.length == 1 ? 0 : step];
                double result =
                        isLeftScalar ? operator.apply(other, value) : operator.apply(value, other);
                values[step] = !isFilter ? result : result == 1 ? value : ABSENT;
            }
        }
    }

    /// For EXPLAIN.
    String describe(String operand) {
        var text = scalar.length == 1 ? PromValues.format(scalar[0]) : "scalar";
        return "(%s %s%s %s)"
                .formatted(
                        isLeftScalar ? text : operand,
                        operator.symbol,
                        isBool ? " bool" : "",
                        isLeftScalar ? operand : text);
    }

    /// Applies some operations, one after the other, to what passes.
    ///
    /// @param scratch has a place for each step
    record Applying(List<ScalarOperation> operations, double[] scratch, StepSink next)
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
            throw new IllegalStateException("a task with operations reads no histograms");
        }
    }
}
