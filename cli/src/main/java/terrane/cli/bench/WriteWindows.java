package terrane.cli.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Divides time into windows of 50 ms, and finds what writers notice in one of them.
final class WriteWindows {
    static final long WINDOW_NANOS = Duration.ofMillis(50).toNanos();

    private WriteWindows() {}

    /// A part of the time of a benchmark, on its clock.
    record Span(long beganNanos, long endedNanos) {}

    /// Medians of the windows.
    ///
    /// @param windows how many there were
    /// @param requests acknowledged in a window
    /// @param latency mean of the requests acknowledged in a window, in milliseconds
    record Summary(long windows, double requests, double latency) {}

    /// Begins a window at the beginning of each span, and more until the end of the span.
    static Summary of(List<Span> spans, List<AckTimeline> writers) {
        var requests = new ArrayList<Double>();
        var latencies = new ArrayList<Double>();
        for (var span : spans) {
            for (long from = span.beganNanos();
                    from - span.endedNanos() < 0;
                    from += WINDOW_NANOS) {
                add(from, writers, requests, latencies);
            }
        }
        return new Summary(requests.size(), median(requests), median(latencies));
    }

    /// A window without an acknowledgement counts as if one request had taken all of it.
    private static void add(
            long from, List<AckTimeline> writers, List<Double> requests, List<Double> latencies) {
        long count = 0;
        long nanos = 0;
        for (var writer : writers) {
            int end = writer.firstAfter(from + WINDOW_NANOS);
            for (int i = writer.firstAfter(from); i < end; i++) {
                count++;
                nanos += writer.latencyNanos(i);
            }
        }
        requests.add((double) count);
        latencies.add((count == 0 ? WINDOW_NANOS : (double) nanos / count) / 1e6);
    }

    private static double median(List<Double> values) {
        if (values.isEmpty()) {
            return 0;
        }
        var sorted = values.stream().sorted().toList();
        int middle = sorted.size() / 2;
        return sorted.size() % 2 == 1
                ? sorted.get(middle)
                : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
    }
}
