package terrane.query.promql.window;

import terrane.query.promql.QueryMemory;
import terrane.query.promql.Rollup;
import terrane.query.promql.RollupFunction;

/// Variances and standard deviations, from the distances to the pivot's value and their squares.
/// The pivot is one of the values, so the squares are at most `count` times their spread.
final class SlidingVariance extends PivotWindow {
    private double laterSum;
    private double laterSquares;

    SlidingVariance(Rollup rollup, QueryMemory memory, PlainFunction plain) {
        super(rollup, 2, memory, plain);
    }

    @Override
    void sumEarlier(int from) {
        double sum = 0;
        double squares = 0;
        for (int i = pivot, at = 0; i >= from; i--, at += 2) {
            double distance = values[i] - values[pivot];
            sum += distance;
            squares += distance * distance;
            earlier[at] = sum;
            earlier[at + 1] = squares;
        }
        laterSum = 0;
        laterSquares = 0;
    }

    @Override
    void addLater(int from, int to) {
        for (int i = from; i < to; i++) {
            double distance = values[i] - values[pivot];
            laterSum += distance;
            laterSquares += distance * distance;
        }
    }

    @Override
    double result(int at, int count, int step) {
        double sum = earlier[at] + laterSum;
        double spread = earlier[at + 1] + laterSquares - sum * (sum / count);
        if (spread < 0) {
            return Double.NaN; // the squares were too small for doubles
        }
        return rollup.function() == RollupFunction.STDVAR_OVER_TIME
                ? spread / count
                : Math.sqrt(spread / count);
    }
}
