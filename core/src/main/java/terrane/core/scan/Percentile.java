package terrane.core.scan;

import java.math.BigDecimal;
import java.util.function.LongToDoubleFunction;

/// One percentile, to the last digit as DuckDB computes it.
///
/// @param fraction from 0 to 1
/// @param decimal the fraction once more if it is a DECIMAL, which is not rounded; else empty
public record Percentile(Method method, double fraction, String decimal) {
    /// The order is part of the form.
    public enum Method {
        /// Interpolates as `quantile_cont` does.
        CONTINUOUS,

        /// DuckDB interpolates floats otherwise, which shows in the last digit and beside an
        /// infinity.
        FLOAT,

        /// Each value stands at the centre of its share. That is what the digest of
        /// `approx_quantile` gives for few values, and estimates for many.
        CENTERED,

        /// Chooses a value as `quantile_disc` does.
        DISCRETE
    }

    public boolean isValid() {
        return fraction >= 0
                && fraction <= 1
                && decimal.matches("|0?(\\.\\d{1,38})?|1(\\.0{1,38})?");
    }

    /// Where it lies among some values: from 0, and perhaps between two.
    public double rank(long total) {
        return switch (method) {
            case CONTINUOUS, FLOAT -> (double) (total - 1) * fraction;
            case CENTERED -> Math.clamp((double) total * fraction - 0.5, 0, (double) (total - 1));
            case DISCRETE -> (double) (Math.max(1, total - countAbove(total)) - 1);
        };
    }

    private long countAbove(long total) {
        return decimal.isEmpty()
                ? (long) Math.floor((double) total - (double) total * fraction)
                : BigDecimal.ONE
                        .subtract(new BigDecimal(decimal))
                        .multiply(BigDecimal.valueOf(total))
                        .longValue();
    }

    /// @param low the value at the [#rank] that is rounded down
    /// @param high the same, rounded up
    /// @throws ArithmeticException if it chooses a value that may have been a longer integer
    public double between(double low, double high, double rank) {
        double share = rank - Math.floor(rank);
        if (method == Method.DISCRETE && Double.isFinite(low) && Math.abs(low) >= 0x1p53) {
            throw new ArithmeticException("a value may have lost digits");
        }
        return share == 0
                ? low
                : switch (method) {
                    case CONTINUOUS -> low * (1 - share) + high * share;
                    case FLOAT -> low + (high - low) * share;
                    case CENTERED ->
                            Math.max(low, Math.min(high, low * (1 - share) + high * share));
                    case DISCRETE -> low;
                };
    }

    /// @param values by their ranks, from 0
    /// @throws ArithmeticException as [#between]
    public double of(long total, LongToDoubleFunction values) {
        double rank = rank(total);
        long below = (long) rank;
        double low = values.applyAsDouble(below);
        return between(low, rank > (double) below ? values.applyAsDouble(below + 1) : low, rank);
    }
}
