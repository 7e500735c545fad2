package terrane.query.promql.select;

import static terrane.core.scan.SampleSink.isAbsent;

import terrane.core.histogram.NativeHistogram;
import terrane.query.promql.Fragment;
import terrane.query.promql.Labels;
import terrane.query.promql.QueryMemory;
import terrane.query.promql.StepSeries;
import terrane.query.promql.histogram.StepSink;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// The samples of one group that `topk` and its kin keep, of those that have come so far. Each step
/// has a heap whose root is the sample that goes first.
public final class TopSamples {
    private final Fragment.Top task;
    private final QueryMemory memory;
    private final int[] sizes;

    /// By the place in the heaps, and then by step.
    private final List<double[]> values = new ArrayList<>();

    private final List<Labels[]> owners = new ArrayList<>();

    public TopSamples(Fragment.Top task, QueryMemory memory) {
        memory.add(128 + 4L * task.rollup().ends().count());
        this.task = task;
        this.memory = memory;
        this.sizes = new int[task.rollup().ends().count()];
    }

    /// Where the samples of one series go.
    public StepSink of(Labels series) {
        return new StepSink() {
            @Override
            public void add(double[] computed, int from, int to) {
                for (int step = from; step < to; step++) {
                    if (!isAbsent(computed[step])) {
                        offer(step, computed[step], series);
                    }
                }
            }

            @Override
            public long add(int step, NativeHistogram histogram) {
                throw new IllegalStateException("the top samples are floats");
            }
        };
    }

    private void offer(int step, double value, Labels series) {
        if (sizes[step] < task.count()) {
            append(step, value, series);
        } else if (isBefore(value, series, 0, step)) {
            replaceRoot(step, value, series);
        }
    }

    private void append(int step, double value, Labels series) {
        int place = sizes[step]++;
        if (place == values.size()) {
            memory.add(48 + series.sizeBytes() + 12L * sizes.length);
            values.add(new double[sizes.length]);
            owners.add(new Labels[sizes.length]);
        }
        while (place > 0 && !isBefore(value, series, (place - 1) / 2, step)) {
            move((place - 1) / 2, place, step);
            place = (place - 1) / 2;
        }
        set(place, step, value, series);
    }

    private void replaceRoot(int step, double value, Labels series) {
        int place = 0;
        for (int child = 1; child < sizes[step]; child = 2 * place + 1) {
            if (child + 1 < sizes[step]
                    && isBefore(
                            values.get(child)[step], owners.get(child)[step], child + 1, step)) {
                child++;
            }
            if (!isBefore(value, series, child, step)) {
                break;
            }
            move(child, place, step);
            place = child;
        }
        set(place, step, value, series);
    }

    /// Whether a sample is kept rather than that at a place. NaN comes last in either direction.
    private boolean isBefore(double value, Labels series, int place, int step) {
        int sign = task.sign();
        int order = sign == 0 ? 0 : Double.compare(sign * value, sign * values.get(place)[step]);
        if (order != 0) {
            return order < 0;
        }
        int byLabels = series.compareTo(owners.get(place)[step]);
        return task.prefersLastLabels() ? byLabels > 0 : byLabels < 0;
    }

    private void move(int from, int to, int step) {
        set(to, step, values.get(from)[step], owners.get(from)[step]);
    }

    private void set(int place, int step, double value, Labels series) {
        values.get(place)[step] = value;
        owners.get(place)[step] = series;
    }

    /// Writes each sample into its series.
    public void copyTo(Function<Labels, StepSeries> results) {
        for (int step = 0; step < sizes.length; step++) {
            QueryMemory.checkInterrupt();
            for (int place = 0; place < sizes[step]; place++) {
                results.apply(owners.get(place)[step]).values()[step] = values.get(place)[step];
            }
        }
    }
}
