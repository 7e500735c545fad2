package terrane.cli.importing.history.metrics;

import terrane.cli.importing.history.SourceServer;
import terrane.core.histogram.NativeHistogram;
import terrane.core.scan.TimeRange;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.Labels;

import java.io.IOException;
import java.util.List;

/// Reads samples by the protocol of one kind of server.
interface SampleReader {
    /// Takes samples as they arrive. It may get some that lie outside the range.
    interface Receiver {
        /// Begins a series, or continues one that has begun before.
        void series(Labels labels) throws InterruptedException;

        void sample(long millis, double value) throws InterruptedException;

        void histogram(long millis, NativeHistogram histogram) throws InterruptedException;
    }

    /// @throws SourceServer.TooLarge if a smaller request may succeed
    /// @throws IOException if the same request may succeed later
    void read(List<LabelMatcher> matchers, TimeRange millis, Receiver receiver)
            throws IOException, InterruptedException;
}
