package terrane.query.promql.histogram;

import static terrane.core.scan.SampleSink.ABSENT;

import org.jspecify.annotations.Nullable;

import terrane.core.histogram.NativeHistogram;
import terrane.core.histogram.NativeHistogram.ResetHint;
import terrane.query.promql.PromExpr.Binary;
import terrane.query.promql.PromOperator;
import terrane.query.promql.QueryMemory;
import terrane.query.promql.StepSeries;

/// Applies a binary operator to two samples, unless they are floats and it takes floats.
public record HistogramOperator(Binary binary, QueryMemory memory, PromAnnotations annotations) {
    /// @param result gets a sample at this step, or none. It may be one of the operands
    public void apply(StepSeries left, StepSeries right, int step, StepSeries result) {
        var one = left.histogram(step);
        var other = right.histogram(step);
        var operator = binary.operator();
        double value = ABSENT;
        NativeHistogram histogram = null;
        if (one != null && other != null) {
            if (operator == PromOperator.EQUAL || operator == PromOperator.NOT_EQUAL) {
                boolean holds = one.hasSameValue(other) == (operator == PromOperator.EQUAL);
                value = binary.isBool() ? (holds ? 1 : 0) : ABSENT;
                histogram = holds && !binary.isBool() ? one : null;
            } else {
                histogram = combine(one, other);
            }
        } else if (one != null && operator == PromOperator.MULTIPLY) {
            histogram = one.times(right.values()[step]);
        } else if (one != null && operator == PromOperator.DIVIDE) {
            histogram = one.dividedBy(right.values()[step]);
        } else if (one != null && operator.isTrim()) {
            boolean keepsLower = operator == PromOperator.TRIM_UPPER;
            histogram = new HistogramStatistics(one).trimmed(right.values()[step], keepsLower);
        } else if (other != null && operator == PromOperator.MULTIPLY) {
            histogram = other.times(left.values()[step]);
        } else {
            informOfTypes(one, other);
        }
        result.values()[step] = value;
        memory.add(result.histograms().set(step, histogram));
    }

    private @Nullable NativeHistogram combine(NativeHistogram one, NativeHistogram other) {
        var operator = binary.operator();
        if (operator != PromOperator.ADD && operator != PromOperator.SUBTRACT) {
            informOfTypes(one, other);
            return null;
        }
        if (one.isCustom() != other.isCustom()) {
            annotations.warn(
                    "incompatible bucket layout encountered for binary operator "
                            + operator.symbol);
            return null;
        }
        boolean isSum = operator == PromOperator.ADD;
        annotations.checkBounds(one, other, isSum ? "addition" : "subtraction");
        return isSum ? one.plus(other) : one.minus(other).withHint(ResetHint.GAUGE);
    }

    private void informOfTypes(@Nullable NativeHistogram one, @Nullable NativeHistogram other) {
        var symbol = binary.operator().symbol;
        annotations.inform(
                "incompatible sample types encountered for binary operator \""
                        + symbol
                        + (one == null ? "\": float " : "\": histogram ")
                        + symbol
                        + (other == null ? " float" : " histogram"));
    }
}
