package terrane.query.promql.window;

import terrane.query.promql.QueryMemory;
import terrane.query.promql.Rollup;
import terrane.query.promql.RollupFunction;

/// Finds what [Statistics#extreme] does. Instead of sums it keeps the places of extremes.
final class SlidingExtreme extends PivotWindow {
    private final int sign;
    private final boolean returnsTime;

    /// From the pivot on.
    private int later;

    SlidingExtreme(Rollup rollup, QueryMemory memory, PlainFunction plain) {
        super(rollup, 1, memory, plain);
        var function = rollup.function();
        boolean isOfGreatest =
                function == RollupFunction.MAX_OVER_TIME
                        || function == RollupFunction.TS_OF_MAX_OVER_TIME;
        this.sign = isOfGreatest ? 1 : -1;
        this.returnsTime =
                function == RollupFunction.TS_OF_MIN_OVER_TIME
                        || function == RollupFunction.TS_OF_MAX_OVER_TIME;
    }

    /// @param next lies behind `one`, or at it
    private int better(int one, int next) {
        return sign * values[next] >= sign * values[one] || Double.isNaN(values[one]) ? next : one;
    }

    @Override
    void sumEarlier(int from) {
        int best = pivot;
        for (int i = pivot; i >= from; i--) {
            best = better(i, best);
            earlier[pivot - i] = best;
        }
        later = pivot;
    }

    @Override
    void addLater(int from, int to) {
        for (int i = from; i < to; i++) {
            later = better(later, i);
        }
    }

    @Override
    double result(int at, int count, int step) {
        int best = better((int) earlier[at], later);
        return returnsTime ? times[best] / 1e3 : values[best];
    }
}
