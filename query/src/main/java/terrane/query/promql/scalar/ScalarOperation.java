package terrane.query.promql.scalar;

import static terrane.core.scan.SampleSink.ABSENT;
import static terrane.core.scan.SampleSink.isAbsent;

import terrane.query.promql.PromExpr;
import terrane.query.promql.PromOperator;
import terrane.query.promql.PromValues;

/// An operator between floats and a scalar, as in `x * 8` or `0 == x`.
///
/// @param scalar a value for each step, or one for all
public record ScalarOperation(
        PromOperator operator, boolean isBool, boolean isLeftScalar, double[] scalar)
        implements ValueOperation {
    public static ScalarOperation of(
            PromExpr.Binary binary, boolean isLeftScalar, double[] ofSteps) {
        boolean isConstant = true;
        for (double value : ofSteps) {
            isConstant &= Double.compare(value, ofSteps[0]) == 0;
        }
        double[] scalar = isConstant ? new double[] {ofSteps[0]} : ofSteps;
        return new ScalarOperation(binary.operator(), binary.isBool(), isLeftScalar, scalar);
    }

    @Override
    public boolean isFilter() {
        return operator.isComparison() && !isBool;
    }

    @Override
    public void apply(double[] values, int from, int to) {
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

    @Override
    public String describe(String operand) {
        var text = scalar.length == 1 ? PromValues.format(scalar[0]) : "scalar";
        return "(%s %s%s %s)"
                .formatted(
                        isLeftScalar ? text : operand,
                        operator.symbol,
                        isBool ? " bool" : "",
                        isLeftScalar ? operand : text);
    }
}
