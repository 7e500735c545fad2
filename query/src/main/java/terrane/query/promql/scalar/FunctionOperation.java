package terrane.query.promql.scalar;

import static terrane.core.scan.SampleSink.isAbsent;

import java.util.List;
import java.util.Set;
import java.util.function.DoubleUnaryOperator;

/// A function of one float and some scalars, as in `abs(x)` or `clamp_min(x, 0)`.
///
/// @param scalars each with a value for each step
public record FunctionOperation(String function, List<double[]> scalars) implements ValueOperation {
    private static final Set<String> WITH_SCALARS =
            Set.of("clamp", "clamp_min", "clamp_max", "round");

    public static boolean exists(String function) {
        return WITH_SCALARS.contains(function)
                || ValueFunctions.math(function).isPresent()
                || ValueFunctions.calendar(function).isPresent();
    }

    /// Whether the function exists, and takes these scalars for so many steps.
    public boolean isValid(int steps) {
        boolean hasCount =
                switch (function) {
                    case "clamp" -> scalars.size() == 2;
                    case "clamp_min", "clamp_max" -> scalars.size() == 1;
                    case "round" -> scalars.size() <= 1;
                    default -> scalars.isEmpty() && exists(function);
                };
        return hasCount && scalars.stream().allMatch(scalar -> scalar.length == steps);
    }

    @Override
    public void apply(double[] values, int from, int to) {
        var plain = scalars.isEmpty() ? plain() : null;
        for (int step = from; step < to; step++) {
            if (!isAbsent(values[step])) {
                values[step] =
                        plain == null
                                ? withScalars(values[step], step)
                                : plain.applyAsDouble(values[step]);
            }
        }
    }

    private DoubleUnaryOperator plain() {
        return function.equals("round")
                ? value -> ValueFunctions.round(value, 1)
                : ValueFunctions.math(function)
                        .or(() -> ValueFunctions.calendar(function))
                        .orElseThrow();
    }

    private double withScalars(double value, int step) {
        double first = scalars.getFirst()[step];
        return switch (function) {
            case "clamp" -> ValueFunctions.clamp(value, first, scalars.getLast()[step]);
            case "clamp_min" -> Math.max(value, first);
            case "clamp_max" -> Math.min(value, first);
            default -> ValueFunctions.round(value, first);
        };
    }

    @Override
    public boolean isFilter() {
        return false;
    }

    @Override
    public String describe(String operand) {
        return function + "(" + operand + ", scalar".repeat(scalars.size()) + ")";
    }
}
