package terrane.core.scan;

/// A sink that only asks which series of a physical table have rows before a time, and which from
/// then on. One thread calls these methods for the series without deletes. The others come
/// afterwards, as to any [SampleSink].
public interface PresenceSink extends SampleSink {
    /// The first millisecond of the later period.
    long sinceMillis();

    /// @return a number for [#openSeries], or [#UNWANTED]
    int openMetric(byte[] dataId);

    /// Is called also for the series of metrics that are not wanted.
    ///
    /// @param json as it is stored
    /// @return a number for [#openSeries], or [#UNWANTED]
    int openLabels(byte[] json);

    /// @return a number for [#addRow]; the same for the same arguments
    int openSeries(int metric, int labels);

    /// Gets rows in any order. Among them are the first and the last one of each series, and its
    /// first one of the later period.
    void addRow(int series, long millis);
}
