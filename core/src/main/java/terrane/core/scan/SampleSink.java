package terrane.core.scan;

import terrane.core.histogram.NativeHistogram;

import java.util.List;
import java.util.Optional;

/// Gets the rows of a scan as samples: times in milliseconds, and the values of one field.
public interface SampleSink {
    /// Prometheus' stale marker. No arithmetic has this result.
    long ABSENT_BITS = 0x7FF0_0000_0000_0002L;

    /// Stands for null, and for a step without a sample.
    double ABSENT = Double.longBitsToDouble(ABSENT_BITS);

    /// What [#open] returns for a series whose samples are not needed.
    int UNWANTED = -1;

    static boolean isAbsent(double value) {
        return Double.doubleToRawLongBits(value) == ABSENT_BITS;
    }

    /// Which series are wanted, as far as that is known beforehand.
    default SeriesChoice choice() {
        return SeriesChoice.ALL;
    }

    /// Whether [#open] returns the same number when it gets a series again. Then the scan need not
    /// keep the tags of all series.
    default boolean remembersSeries() {
        return false;
    }

    /// For how many series all sinks of a scan have memory between [#open] and [#end]. A scan of
    /// more series reads them in turns, each with new sinks.
    ///
    /// @param samples how many a series has in [#heldMillis]
    default long openSeriesMax(long samples) {
        return Long.MAX_VALUE;
    }

    /// Is called first, if the same thread has read an earlier turn. It may take that turn's part
    /// of the result.
    default void continueFrom(SampleSink ended) {}

    /// Of how long a time it keeps the samples of a series while other series come in between.
    default long heldMillis() {
        return 0;
    }

    /// Says that from now on, a series gets no more samples once another has got some.
    default void beginLastSlice() {}

    /// The samples outside these may be left out; empty if all are needed.
    default Optional<StepWindows> windows() {
        return Optional.empty();
    }

    /// Whether [#open] will want no more series, nor take note of any.
    default boolean isFull() {
        return false;
    }

    /// Whether a listing would gain nothing from a series.
    ///
    /// @param tags as for [#open]
    default boolean isListed(List<String> tags) {
        return false;
    }

    /// Is called once for each series that is wanted, and maybe again for others. The series may
    /// have no samples of the times in question.
    ///
    /// @param tags those that the scan asks for, as text; empty for null
    /// @return a number for [#add], or [#UNWANTED]
    int open(List<String> tags);

    /// Takes the next samples of a series, in order of time. Other series may come in between.
    void add(int series, long[] times, double[] values, int from, int to);

    /// Takes the next sample of a series, which is a native histogram.
    void add(int series, long time, NativeHistogram histogram);

    /// Is called after the last sample.
    void end();
}
