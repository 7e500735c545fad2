package terrane.duckdb.function;

import java.util.function.LongToDoubleFunction;

/// The values of a group in some order.
///
/// @param byRank from 0
record SortedValues(long total, LongToDoubleFunction byRank) {
    /// The same values from the last to the first, if a fraction is negative.
    SortedValues forFraction(double fraction) {
        return fraction >= 0
                ? this
                : new SortedValues(total, rank -> byRank.applyAsDouble(total - 1 - rank));
    }

    /// Interpolates integers as DuckDB does for decimals of more than 18 digits: it cuts off the
    /// fraction of the step, not that of the result.
    double wideQuantile(double fraction) {
        double rank = (double) (total - 1) * fraction;
        long below = (long) rank;
        double low = byRank.applyAsDouble(below);
        double share = rank - (double) below;
        return share == 0
                ? low
                : low + (double) (long) ((byRank.applyAsDouble(below + 1) - low) * share);
    }
}
