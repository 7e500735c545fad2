package terrane.query.promql.window;

import static terrane.core.scan.SampleSink.ABSENT;

import terrane.query.promql.QueryMemory;
import terrane.query.promql.Rollup;
import terrane.query.promql.RollupFunction;

/// The line of least squares. Milliseconds (x) and values (y) count from the pivot's, so a constant
/// series has no slope.
final class SlidingTrend extends PivotWindow {
    private double laterX;
    private double laterY;
    private double laterXx;
    private double laterXy;

    SlidingTrend(Rollup rollup, QueryMemory memory, PlainFunction plain) {
        super(rollup, 4, memory, plain);
    }

    @Override
    void sumEarlier(int from) {
        double sumX = 0;
        double sumY = 0;
        double sumXx = 0;
        double sumXy = 0;
        for (int i = pivot, at = 0; i >= from; i--, at += 4) {
            double x = (double) (times[i] - times[pivot]);
            double y = values[i] - values[pivot];
            sumX += x;
            sumY += y;
            sumXx += x * x;
            sumXy += x * y;
            earlier[at] = sumX;
            earlier[at + 1] = sumY;
            earlier[at + 2] = sumXx;
            earlier[at + 3] = sumXy;
        }
        laterX = 0;
        laterY = 0;
        laterXx = 0;
        laterXy = 0;
    }

    @Override
    void addLater(int from, int to) {
        for (int i = from; i < to; i++) {
            double x = (double) (times[i] - times[pivot]);
            double y = values[i] - values[pivot];
            laterX += x;
            laterY += y;
            laterXx += x * x;
            laterXy += x * y;
        }
    }

    @Override
    double result(int at, int count, int step) {
        if (count < 2) {
            return ABSENT;
        }
        double sumX = earlier[at] + laterX;
        double sumY = earlier[at + 1] + laterY;
        double products = count * (earlier[at + 3] + laterXy) - sumX * sumY;
        double squares = count * (earlier[at + 2] + laterXx) - sumX * sumX;
        double perSecond = 1e3 * products / squares;
        if (rollup.function() == RollupFunction.DERIV) {
            return perSecond;
        }
        double seconds =
                (rollup.ends().time(step) - times[pivot] - sumX / count) / 1e3
                        + rollup.parameters().getFirst()[step];
        return values[pivot] + sumY / count + perSecond * seconds;
    }
}
