package terrane.query.promql.histogram;

import terrane.core.histogram.NativeHistogram;

/// Gets what a function has computed of one series.
public interface StepSink {
    /// Takes the floats of some steps, and skips those that are absent.
    void add(double[] values, int from, int to);

    /// @return about how many more bytes this holds
    long add(int step, NativeHistogram histogram);

    /// If not, it uses only the counts and the sums of histograms, and no floats.
    default boolean needsBuckets() {
        return true;
    }
}
