package terrane.cli.importing.history.metrics;

import terrane.cli.importing.history.SourceServer;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.TimeRange;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.Labels;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Reads a server's history in windows of time, and each window in slices of metrics. Time comes
/// first, because a datanode writes a file for each two hours that a memtable touches.
final class HistoryScan {
    /// A window is what an interruption costs. Prometheus' chunks usually span half an hour.
    private static final long WINDOW_MILLIS_MIN = Duration.ofMinutes(30).toMillis();

    private static final long WINDOW_MILLIS_MAX = Duration.ofHours(32).toMillis();

    /// What a slice aims at: a few seconds of work, and a fifth of a reply that is not streamed.
    private static final long SLICE_SAMPLES = 500_000;

    private static final long WINDOW_SAMPLES = 4 * SLICE_SAMPLES;

    /// Keeps the expression for their names below VictoriaMetrics' 16 KiB for a query.
    private static final int NAME_CHARS_MAX = 8_000;

    private static final int METRICS_MAX = 256;

    interface MetricNames {
        Collection<String> in(TimeRange millis) throws InterruptedException;
    }

    interface WindowListener {
        /// All samples before this time have gone to the output.
        void reached(long millis) throws InterruptedException;
    }

    private final SourceServer server;
    private final SampleReader reader;
    private final MetricNames names;
    private final List<List<LabelMatcher>> selectors;
    private final SampleTally tally;
    private final SliceReceiver.Output output;

    private long windowMillis = WINDOW_MILLIS_MIN;
    private int sliceMetrics = 8;

    /// Once the server has refused a slice, slices stop growing at a size that it has accepted.
    private long acceptedSamples = Long.MAX_VALUE;

    /// @param selectors at least one; an empty one matches every series
    HistoryScan(
            SourceServer server,
            SampleReader reader,
            MetricNames names,
            List<List<LabelMatcher>> selectors,
            SampleTally tally,
            SliceReceiver.Output output) {
        this.server = server;
        this.reader = reader;
        this.names = names;
        this.selectors = selectors;
        this.tally = tally;
        this.output = output;
    }

    void read(TimeRange millis, WindowListener listener) throws InterruptedException {
        for (long from = millis.from(); from <= millis.to(); ) {
            long next = Math.min(millis.to() + 1, (from / windowMillis + 1) * windowMillis);
            var window = new TimeRange(from, next - 1);
            long before = tally.samples();
            var metrics = names.in(window);
            for (int selector = 0; selector < selectors.size(); selector++) {
                readWindow(selector, matching(selector, metrics), window);
            }
            long samples = tally.samples() - before;
            if (samples < WINDOW_SAMPLES / 2) {
                windowMillis = Math.min(WINDOW_MILLIS_MAX, 2 * windowMillis);
            } else if (samples > 2 * WINDOW_SAMPLES) {
                windowMillis = Math.max(WINDOW_MILLIS_MIN, windowMillis / 2);
            }
            if (samples > 0) {
                tally.addWindow(window);
            }
            from = samples > 0 ? next : afterGap(next, millis.to());
            listener.reached(from);
        }
    }

    /// Skips months without a wanted metric, such as those after a stray sample.
    private long afterGap(long from, long to) throws InterruptedException {
        while (from <= to && windowMillis == WINDOW_MILLIS_MAX) {
            long last = Math.min(to, from + MetricLookup.RANGE_MILLIS_MAX - 1);
            var metrics = names.in(new TimeRange(from, last));
            if (IntStream.range(0, selectors.size())
                    .anyMatch(i -> !matching(i, metrics).isEmpty())) {
                break;
            }
            from = last + 1;
        }
        return from;
    }

    private List<String> matching(int selector, Collection<String> metrics) {
        var tests =
                selectors.get(selector).stream()
                        .filter(matcher -> matcher.name().equals(Labels.NAME))
                        .map(matcher -> matcher.compile())
                        .toList();
        return metrics.stream()
                .filter(metric -> tests.stream().allMatch(test -> test.test(metric)))
                .toList();
    }

    private void readWindow(int selector, List<String> metrics, TimeRange window)
            throws InterruptedException {
        for (int from = 0; from < metrics.size(); ) {
            int to = from;
            for (int chars = 0;
                    to < Math.min(metrics.size(), from + sliceMetrics) && chars < NAME_CHARS_MAX;
                    to++) {
                chars += metrics.get(to).length() + 1;
            }
            long samples = readHalving(selector, metrics.subList(from, to), window);
            if (samples < Math.min(SLICE_SAMPLES, acceptedSamples) / 2) {
                sliceMetrics = Math.min(METRICS_MAX, 2 * sliceMetrics);
            } else if (samples > Math.min(2 * SLICE_SAMPLES, acceptedSamples)) {
                sliceMetrics = Math.max(1, (to - from) / 2);
            }
            from = to;
        }
    }

    /// Reads a slice, in halves if it is refused: first of its metrics, then of its time.
    ///
    /// @return the number of samples
    private long readHalving(int selector, List<String> metrics, TimeRange millis)
            throws InterruptedException {
        try {
            return server.repeat(() -> {
                var earlier = selectors.subList(0, selector);
                var receiver = new SliceReceiver(millis, earlier, tally, output);
                reader.read(matchers(selector, metrics), millis, receiver);
                long before = tally.samples();
                tally.add(receiver.counts());
                return tally.samples() - before;
            });
        } catch (SourceServer.TooLarge e) {
            long first;
            long second;
            if (metrics.size() > 1) {
                int half = metrics.size() / 2;
                first = readHalving(selector, metrics.subList(0, half), millis);
                second = readHalving(selector, metrics.subList(half, metrics.size()), millis);
            } else if (millis.from() < millis.to()) {
                long half = millis.from() + (millis.to() - millis.from()) / 2;
                first = readHalving(selector, metrics, new TimeRange(millis.from(), half));
                second = readHalving(selector, metrics, new TimeRange(half + 1, millis.to()));
            } else {
                throw refusal(metrics.getFirst(), millis, e);
            }
            acceptedSamples = Math.max(first, second);
            return first + second;
        }
    }

    private TerraneException refusal(String metric, TimeRange millis, SourceServer.TooLarge e) {
        return TerraneException.rejected(
                ErrorCode.TOO_LARGE,
                "%s refuses even one millisecond of metric %s; raise the limit that it names, or"
                        + " divide the series with several --match: time=%s reply=%s",
                server.root(),
                TerraneException.quoted(metric),
                Instant.ofEpochMilli(millis.from()),
                String.valueOf(e.getMessage()));
    }

    private List<LabelMatcher> matchers(int selector, List<String> metrics) {
        var matchers = new ArrayList<LabelMatcher>();
        var alternatives =
                metrics.stream()
                        .map(metric -> metric.replaceAll("[\\\\.+*?()|\\[\\]{}^$]", "\\\\$0"))
                        .collect(Collectors.joining("|"));
        matchers.add(
                metrics.size() == 1
                        ? LabelMatcher.equal(Labels.NAME, metrics.getFirst())
                        : new LabelMatcher(Labels.NAME, true, false, alternatives));
        selectors.get(selector).stream()
                .filter(matcher -> !matcher.name().equals(Labels.NAME))
                .forEach(matchers::add);
        return matchers;
    }
}
