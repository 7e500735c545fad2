package terrane.query.promql.window;

import terrane.query.promql.QueryMemory;
import terrane.query.promql.Rollup;
import terrane.query.promql.RollupFunction;

/// Finds what [Statistics#extreme] does. It keeps the samples that no later one beats; the first of
/// them is the window's extreme.
final class SlidingExtreme implements SlidingFunction {
    private final int sign;
    private final boolean returnsTime;
    private final PlaceQueue candidates;
    private long[] times = new long[0];
    private double[] values = new double[0];

    /// Of the last window.
    private int end;

    SlidingExtreme(Rollup rollup, QueryMemory memory) {
        var function = rollup.function();
        boolean isOfGreatest =
                function == RollupFunction.MAX_OVER_TIME
                        || function == RollupFunction.TS_OF_MAX_OVER_TIME;
        this.sign = isOfGreatest ? 1 : -1;
        this.returnsTime =
                function == RollupFunction.TS_OF_MIN_OVER_TIME
                        || function == RollupFunction.TS_OF_MAX_OVER_TIME;
        this.candidates = new PlaceQueue(memory);
    }

    @Override
    public void begin(long[] times, double[] values, int windowMax) {
        this.times = times;
        this.values = values;
        candidates.clear(windowMax);
        end = 0;
    }

    @Override
    public double value(int from, int to, int step) {
        candidates.removeBefore(from);
        for (int i = Math.max(from, end); i < to; i++) {
            while (candidates.size() > 0
                    && beats(values[i], values[candidates.get(candidates.size() - 1)])) {
                candidates.removeLast();
            }
            candidates.add(i);
        }
        end = to;
        return returnsTime ? times[candidates.get(0)] / 1e3 : values[candidates.get(0)];
    }

    private boolean beats(double later, double earlier) {
        return sign * later >= sign * earlier || Double.isNaN(earlier);
    }

    @Override
    public void release() {
        candidates.release();
        begin(new long[0], new double[0], 0);
    }
}
