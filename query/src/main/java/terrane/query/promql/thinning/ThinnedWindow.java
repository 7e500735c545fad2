package terrane.query.promql.thinning;

import static terrane.core.scan.SampleSink.ABSENT;

import terrane.query.promql.RollupFunction;
import terrane.query.promql.thinning.ThinnedEdges.Change;
import terrane.query.promql.thinning.ThinnedEdges.Fixed;
import terrane.query.promql.thinning.ThinnedEdges.Samples;
import terrane.query.promql.window.PlainFunction;

/// Corrects the results over the floats of one series for windows in thinned times.
///
/// @param values of the samples of `edges`
/// @param plain computes the function as in other times
public record ThinnedWindow(ThinnedEdges edges, double[] values, PlainFunction plain) {
    /// @param result from the samples within the window
    /// @param near and `nearEnd`: where these samples probably begin and end
    public double correct(int step, double result, int near, int nearEnd) {
        return switch (edges.reading(step, near, nearEnd)) {
            case Fixed.USUAL -> result;
            case Fixed.ZERO -> 0;
            case Fixed.NO_RESULT -> ABSENT;
            case Samples(int from, int to) ->
                    plain.value(from, to, edges.rollup().ends().time(step), step);
            case Change change -> change(change);
        };
    }

    private boolean isCounter() {
        return edges.rollup().function() != RollupFunction.DELTA;
    }

    private double change(Change change) {
        int from = change.from();
        int to = change.to();
        double first = change.isStartOpen() ? between(from, change.firstTime()) : values[from];
        double last = change.isEndOpen() ? between(to, change.lastTime()) : values[to - 1];
        double rise = last - first + (isCounter() ? lostByResets(first, from, to, last) : 0);
        return rise * edges.factor(change, first, rise);
    }

    private double lostByResets(double first, int from, int to, double last) {
        double lost = 0;
        double before = first;
        for (int i = from; i <= to; i++) {
            double value = i < to ? values[i] : last;
            lost += value < before ? before : 0;
            before = value;
        }
        return lost;
    }

    /// The value at a time before the sample `next`, on the line from the sample before.
    private double between(int next, long time) {
        double base = isCounter() && values[next] < values[next - 1] ? 0 : values[next - 1];
        return base + (values[next] - base) * edges.share(next, time);
    }
}
