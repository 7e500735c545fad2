package terrane.query.promql.window;

import static terrane.core.scan.SampleSink.ABSENT;
import static terrane.core.scan.SampleSink.isAbsent;

import org.jspecify.annotations.Nullable;

import terrane.query.promql.PromExpr.Edges;
import terrane.query.promql.QueryMemory;
import terrane.query.promql.Rollup;
import terrane.query.promql.histogram.StepSink;

import java.time.Duration;
import java.util.Optional;

/// Computes a [Rollup] of floats over long windows. The starts and ends of all windows cut time
/// into *panes*, and a series keeps a [Summary] for each pane of one window. For one thread.
public final class PaneWindows {
    /// A shorter window has so few samples that it is read faster than its panes are joined.
    private static final long RANGE_MILLIS_MIN = Duration.ofMinutes(30).toMillis();

    /// With fewer in a pane, the samples themselves take less memory and [time][SlidingFunction].
    private static final int PANE_SAMPLES_MIN = 8;

    /// From here on, samples that come much more often than expected could be too many to keep.
    private static final long VERY_LONG_MILLIS = Duration.ofHours(6).toMillis();

    private final Rollup rollup;
    private final Measure.Kind kind;
    private final QueryMemory memory;
    private final double[] results;

    private PaneWindows(Rollup rollup, Measure.Kind kind, QueryMemory memory, double[] results) {
        this.rollup = rollup;
        this.kind = kind;
        this.memory = memory;
        this.results = results;
    }

    /// @param sampleMillis how far samples are expected to lie apart
    /// @param results room for a value of each step
    /// @return empty if panes are not possible, or not worth it
    public static Optional<PaneWindows> of(
            Rollup rollup, long sampleMillis, QueryMemory memory, double[] results) {
        long range = rollup.range();
        boolean isWorthwhile =
                range >= RANGE_MILLIS_MIN
                        && rollup.edges() == Edges.PLAIN
                        && (range >= VERY_LONG_MILLIS
                                || range / panesOfWindow(rollup) / PANE_SAMPLES_MIN
                                        >= sampleMillis);
        return isWorthwhile
                ? Measure.kind(rollup.function())
                        .map(kind -> new PaneWindows(rollup, kind, memory, results))
                : Optional.empty();
    }

    private static long panesOfWindow(Rollup rollup) {
        var ends = rollup.ends();
        return ends.interval() == 0
                ? 1
                : Math.min(ends.count(), 2 * Math.ceilDiv(rollup.range(), ends.interval()));
    }

    /// What a series with so many samples in a window holds.
    public long heldBytes(long samples) {
        return Summary.SIZE_BYTES * (2 + Math.min(samples, panesOfWindow(rollup)));
    }

    public Series begin(StepSink output) {
        return new Series(output);
    }

    /// One series, from its first sample until [#end].
    public final class Series {
        private final StepSink output;
        private final SummaryQueue closed = new SummaryQueue();
        private @Nullable Summary open;

        /// The last time of the open pane.
        private long paneEnd = Long.MIN_VALUE;

        private int nextStep;
        private long bytes;

        private Series(StepSink output) {
            this.output = output;
        }

        /// Takes the next samples, and skips absent values.
        public void add(long[] times, double[] values, int from, int to) {
            memory.checkpoint();
            int firstStep = nextStep;
            for (int at = from; at < to; ) {
                if (times[at] > paneEnd) {
                    computeBefore(times[at]);
                    paneEnd = endOfPane(times[at]);
                }
                int end = endOfRun(times, values, at, to);
                if (end > at) {
                    var run = Summary.of(kind, times, values, at, end);
                    open = open == null ? run : open.join(run);
                }
                at = Math.max(end, at + 1);
            }
            output.add(results, firstStep, nextStep);
            hold(Summary.SIZE_BYTES * (2L + closed.size()));
        }

        /// The first sample that is absent or lies in another pane.
        private int endOfRun(long[] times, double[] values, int from, int to) {
            int at = from;
            while (at < to && times[at] <= paneEnd && !isAbsent(values[at])) {
                at++;
            }
            return at;
        }

        /// The first start or end of a window from a time on.
        private long endOfPane(long time) {
            var ends = rollup.ends();
            if (nextStep == ends.count()) {
                return Long.MAX_VALUE;
            }
            long firstStart = ends.start() - rollup.range();
            if (time <= firstStart) {
                return firstStart;
            }
            long end = ends.time(nextStep);
            return time > ends.end() - rollup.range()
                    ? end
                    : Math.min(end, time + Math.floorMod(firstStart - time, ends.interval()));
        }

        /// Closes the open pane, and computes the windows that end before a time.
        private void computeBefore(long time) {
            if (open != null) {
                closed.add(open);
                open = null;
            }
            var ends = rollup.ends();
            for (; nextStep < ends.count() && ends.time(nextStep) < time; nextStep++) {
                long end = ends.time(nextStep);
                var window = closed.after(end - rollup.range());
                results[nextStep] = window == null ? ABSENT : window.value(rollup, nextStep);
            }
        }

        private void hold(long now) {
            if (now != bytes) {
                memory.add(now - bytes);
                bytes = now;
            }
        }

        /// Computes the remaining steps.
        public void end() {
            memory.checkpoint();
            int firstStep = nextStep;
            computeBefore(Long.MAX_VALUE);
            output.add(results, firstStep, nextStep);
            hold(0);
        }
    }
}
