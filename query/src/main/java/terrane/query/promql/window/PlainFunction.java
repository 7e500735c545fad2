package terrane.query.promql.window;

/// The function of a rollup over some samples, all of which it may read.
public interface PlainFunction {
    /// @param end the time at which the window ends
    double value(int from, int to, long end, int step);
}
