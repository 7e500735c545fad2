package terrane.cli.importing.history.metrics;

import org.jspecify.annotations.Nullable;

import terrane.core.histogram.NativeHistogram;
import terrane.core.scan.TimeRange;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.Labels;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Counts and passes on the samples of one attempt to read a slice. Each sample belongs to one
/// slice: that of its time, and of the first selector that matches it.
final class SliceReceiver implements SampleReader.Receiver {
    /// Takes the samples.
    interface Output {
        Output NONE = (_, _, _, _) -> {};

        /// @param histogram in place of the value; null for a float
        void add(Labels labels, long millis, double value, @Nullable NativeHistogram histogram)
                throws InterruptedException;
    }

    private final TimeRange millis;
    private final List<Predicate<Labels>> earlier;
    private final SampleTally tally;
    private final Output output;
    private final Map<String, SampleTally.Counts> counts = new HashMap<>();

    private Labels labels = Labels.EMPTY;
    private SampleTally.Counts current = new SampleTally.Counts();
    private boolean isWanted;
    private long lastMillis = Long.MIN_VALUE;

    /// @param earlier the selectors whose series other slices have
    SliceReceiver(
            TimeRange millis, List<List<LabelMatcher>> earlier, SampleTally tally, Output output) {
        this.millis = millis;
        this.earlier = earlier.stream().map(selector -> LabelMatcher.compile(selector)).toList();
        this.tally = tally;
        this.output = output;
    }

    @Override
    public void series(Labels next) {
        if (!next.equals(labels)) {
            labels = next;
            lastMillis = Long.MIN_VALUE;
            isWanted = earlier.stream().noneMatch(selector -> selector.test(next));
            current =
                    counts.computeIfAbsent(next.value(Labels.NAME), _ -> new SampleTally.Counts());
        }
    }

    @Override
    public void sample(long time, double value) throws InterruptedException {
        add(time, value, null);
    }

    @Override
    public void histogram(long time, NativeHistogram histogram) throws InterruptedException {
        add(time, 0, histogram);
    }

    private void add(long time, double value, @Nullable NativeHistogram histogram)
            throws InterruptedException {
        if (!isWanted || !millis.contains(time)) {
            return;
        }
        if (lastMillis == Long.MIN_VALUE) {
            tally.addSeries(labels);
        }
        current.samples++;
        current.repeats += time == lastMillis ? 1 : 0;
        lastMillis = time;
        output.add(labels, time, value, histogram);
    }

    Map<String, SampleTally.Counts> counts() {
        return counts;
    }
}
