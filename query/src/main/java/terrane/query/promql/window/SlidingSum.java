package terrane.query.promql.window;

import terrane.query.promql.QueryMemory;
import terrane.query.promql.Rollup;
import terrane.query.promql.RollupFunction;

/// Sums and means. Keeps each sum with what its rounding has lost.
final class SlidingSum extends PivotWindow {
    private double laterSum;
    private double laterError;

    SlidingSum(Rollup rollup, QueryMemory memory, PlainFunction plain) {
        super(rollup, 2, memory, plain);
    }

    @Override
    void sumEarlier(int from) {
        double sum = 0;
        double error = 0;
        for (int i = pivot, at = 0; i >= from; i--, at += 2) {
            double next = sum + values[i];
            error += Statistics.error(sum, values[i], next);
            sum = next;
            earlier[at] = sum;
            earlier[at + 1] = error;
        }
        laterSum = 0;
        laterError = 0;
    }

    @Override
    void addLater(int from, int to) {
        for (int i = from; i < to; i++) {
            double next = laterSum + values[i];
            laterError += Statistics.error(laterSum, values[i], next);
            laterSum = next;
        }
    }

    @Override
    double result(int at, int count, int step) {
        double sum = earlier[at] + laterSum;
        double error = earlier[at + 1] + laterError + Statistics.error(earlier[at], laterSum, sum);
        return rollup.function() == RollupFunction.SUM_OVER_TIME
                ? sum + error
                : (sum + error) / count;
    }
}
