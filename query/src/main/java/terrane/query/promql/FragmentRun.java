package terrane.query.promql;

import static terrane.core.scan.SampleSink.isAbsent;

import org.jspecify.annotations.Nullable;

import terrane.core.histogram.NativeHistogram;
import terrane.core.scan.SampleSink;
import terrane.core.scan.SeriesChoice;
import terrane.core.scan.StepWindows;
import terrane.core.scan.ThinnedTimes;
import terrane.query.promql.histogram.PromAnnotations;
import terrane.query.promql.histogram.StepSink;
import terrane.query.promql.scalar.OperatingSink;
import terrane.query.promql.scalar.ValueOperation;
import terrane.query.promql.select.MatcherPushdown;
import terrane.query.promql.select.TopSamples;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.DoubleStream;
import java.util.stream.LongStream;

/// Computes a [Fragment] from the samples of a region. For one thread at a time.
///
/// Two series of an ordinary table are *twins* if a tag is null in one and empty in the other. They
/// have the same labels, so they are one series here.
public final class FragmentRun implements SampleSink {
    /// About what a series takes here and in the scan, without samples and labels.
    private static final int SERIES_BYTES = 192;

    /// And with the samples of a window of some minutes, and room for other queries.
    private static final int OPEN_SERIES_BYTES = 1_024;

    /// A longer window counts so many times, for the same reason.
    private static final int HELD_FACTOR = 2;

    private final Fragment fragment;
    private final QueryMemory memory;
    private final Predicate<Labels> isWanted;
    private final PromAnnotations annotations = new PromAnnotations();

    /// Of the turns whose groups this has taken. The groups go on adding to them.
    private final List<PromAnnotations> earlierAnnotations = new ArrayList<>();

    private Map<Labels, StepSeries> results = new LinkedHashMap<>();
    private final Map<Labels, Accumulator.Group> groups = new LinkedHashMap<>();
    private final Map<Labels, TopSamples> tops = new LinkedHashMap<>();
    private final Labels.Reader reader;
    private final List<SampleWindow.Progress> rollups = new ArrayList<>();

    /// What the series take until [#end].
    private long openBytes;

    private final List<Collected> collected = new ArrayList<>();

    /// The values or names that a listing has.
    private final Set<String> listed = new HashSet<>();

    private final @Nullable SampleWindow window;
    private final boolean keepsStaleMarkers;
    private final boolean hasHistograms;

    /// Room for the values to which the task's operations are applied.
    private final double[] operands;

    /// Room for the floats that the task makes of histograms.
    private final double[] ofHistograms;

    /// The numbers of the series that may have a twin.
    private final Map<Labels, Integer> withEmptyTag = new HashMap<>();

    /// By their number, the samples of twins since the second one appeared. The scan passes them
    /// one twin after the other, so they wait here until they can be put in order.
    private final Map<Integer, Collected> twins = new TreeMap<>();

    /// @param histograms by their times
    private record Collected(
            Labels labels,
            LongStream.Builder times,
            DoubleStream.Builder values,
            Map<Long, NativeHistogram> histograms) {
        Collected(Labels labels) {
            this(labels, LongStream.builder(), DoubleStream.builder(), new HashMap<>());
        }

        RawSeries build() {
            var series = new RawSeries(labels, times.build().toArray(), values.build().toArray());
            for (int i = 0; !histograms.isEmpty() && i < series.times().length; i++) {
                series.histograms().set(i, histograms.get(series.times()[i]));
            }
            return series;
        }
    }

    /// For floats that are not thinned.
    public FragmentRun(Fragment fragment, QueryMemory memory) {
        this(fragment, memory, ThinnedTimes.NONE, false);
    }

    /// @param thinned a function gets samples around its windows too, by [ThinnedTimes#margin]
    /// @param hasHistograms whether the scan may pass some
    public FragmentRun(
            Fragment fragment, QueryMemory memory, ThinnedTimes thinned, boolean hasHistograms) {
        this.hasHistograms = hasHistograms;
        this.fragment = fragment;
        this.memory = memory;
        boolean keepsLabels =
                fragment.task() instanceof Fragment.Values
                        || fragment.task() instanceof Fragment.Samples
                        || fragment.task() instanceof Fragment.Top;
        this.reader = new Labels.Reader(keepsLabels ? memory::share : text -> text);
        this.isWanted = LabelMatcher.compile(fragment.matchers());
        var rollup =
                switch (fragment.task()) {
                    case Fragment.Values values -> values.rollup();
                    case Fragment.Groups grouped -> grouped.rollup();
                    case Fragment.Top top -> top.rollup();
                    case Fragment.Listing _, Fragment.Samples _, Fragment.Count _ -> null;
                };
        this.window =
                rollup == null ? null : new SampleWindow(rollup, memory, annotations, thinned);
        boolean hasOperations = !fragment.task().operations().isEmpty();
        this.operands = new double[rollup != null && hasOperations ? rollup.ends().count() : 0];
        this.ofHistograms =
                new double[fragment.task().histogramOperation().isPresent() ? operands.length : 0];
        Arrays.fill(ofHistograms, ABSENT);
        this.keepsStaleMarkers =
                fragment.source() instanceof Fragment.Source.Physical
                        && (rollup == null || rollup.needsStaleMarkers());
    }

    /// Carries a task out over the samples of an ordinary table whose twins may lie in different
    /// regions.
    public static List<RawSeries> over(
            List<RawSeries> all, Fragment.Task task, QueryMemory memory) {
        var source = new Fragment.Source.Ordinary(List.of(), Labels.EMPTY);
        var run = new FragmentRun(new Fragment(source, List.of(), task), memory);
        int[] numbers = all.stream().mapToInt(each -> run.openOnce(each.labels())).toArray();
        for (int i = 0; i < numbers.length; i++) {
            var series = all.get(i);
            run.add(numbers[i], series.times(), series.values(), 0, series.times().length);
        }
        run.end();
        return run.result();
    }

    private Optional<Labels> labels(List<String> tags) {
        return switch (fragment.source()) {
            case Fragment.Source.Physical(var metrics) ->
                    Optional.ofNullable(metrics.get(tags.getFirst()))
                            .map(name -> reader.read(tags.getLast(), name));
            case Fragment.Source.Ordinary(var names, var fixed) -> {
                var all = fixed.toMap();
                for (int i = 0; i < names.size(); i++) {
                    all.putIfAbsent(names.get(i), tags.get(i));
                }
                yield Optional.of(Labels.of(all));
            }
        };
    }

    @Override
    public SeriesChoice choice() {
        return MatcherPushdown.choice(fragment);
    }

    @Override
    public long openSeriesMax(long samples) {
        if (window == null) {
            return Long.MAX_VALUE;
        }
        long results = isFiltered() ? 8L * operands.length : 0;
        long open =
                Math.max(
                        OPEN_SERIES_BYTES,
                        SERIES_BYTES + HELD_FACTOR * window.heldBytes(samples, hasHistograms));
        return Math.max(1, memory.limitBytes() / (open + results));
    }

    /// Sums of histograms are too large to be kept for each turn.
    @Override
    public void continueFrom(SampleSink ended) {
        if (hasHistograms && ended instanceof FragmentRun earlier && !earlier.groups.isEmpty()) {
            groups.putAll(earlier.groups);
            earlier.groups.clear();
            earlierAnnotations.addAll(earlier.earlierAnnotations);
            earlierAnnotations.add(earlier.annotations);
        }
    }

    @Override
    public long heldMillis() {
        return window == null ? 0 : window.heldMillis();
    }

    @Override
    public void beginLastSlice() {
        // A twin may still come.
        if (window != null && fragment.source() instanceof Fragment.Source.Physical) {
            window.beginLastPieces();
        }
    }

    @Override
    public Optional<StepWindows> windows() {
        return window == null ? Optional.empty() : window.windows();
    }

    /// Whether the task sends series, but mostly few of those that it reads.
    private boolean isFiltered() {
        return fragment.task() instanceof Fragment.Values values
                && values.operations().stream().anyMatch(ValueOperation::isFilter);
    }

    @Override
    public boolean isFull() {
        return fragment.task() instanceof Fragment.Listing listing
                && results.size() >= listing.limit();
    }

    @Override
    public int open(List<String> tags) {
        QueryMemory.checkInterrupt();
        if (isListed(tags)) {
            return UNWANTED;
        }
        var labels = labels(tags).filter(isWanted).orElse(null);
        if (labels == null) {
            return UNWANTED;
        }
        boolean mayHaveTwin =
                fragment.source() instanceof Fragment.Source.Ordinary
                        && fragment.task().needsSamples()
                        && tags.contains("");
        return mayHaveTwin ? openOnce(labels) : open(labels);
    }

    private int openOnce(Labels labels) {
        var known = withEmptyTag.get(labels);
        if (known != null) {
            twins.computeIfAbsent(known, _ -> new Collected(labels));
            return known;
        }
        memory.add(labels.sizeBytes());
        int number = open(labels);
        withEmptyTag.put(labels, number);
        return number;
    }

    private int open(Labels labels) {
        return switch (fragment.task()) {
            case Fragment.Listing listing -> {
                list(listing, labels);
                yield UNWANTED;
            }
            case Fragment.Samples _ -> {
                memory.add(2 * SERIES_BYTES + labels.sizeBytes());
                collected.add(new Collected(labels));
                yield collected.size() - 1;
            }
            case Fragment.Values(var rollup, _) ->
                    begin(labels, result(labels, rollup.ends().count()));
            case Fragment.Groups grouped -> begin(labels, group(labels, grouped));
            case Fragment.Top top -> {
                hold(labels.sizeBytes());
                var group = labels.filter(top.grouping()::isKept);
                yield begin(
                        labels,
                        tops.computeIfAbsent(group, _ -> new TopSamples(top, memory)).of(labels));
            }
            case Fragment.Count _ ->
                    throw new IllegalArgumentException("a SeriesCounter counts series");
        };
    }

    /// That is so for nearly all of a million series, and much faster to find out than their
    /// labels.
    @Override
    public boolean isListed(List<String> tags) {
        return fragment.task() instanceof Fragment.Listing listing
                && switch (fragment.source()) {
                    case Fragment.Source.Physical(var metrics) -> isListed(listing, metrics, tags);
                    case Fragment.Source.Ordinary table -> isListed(listing, table, tags);
                };
    }

    private boolean isListed(
            Fragment.Listing listing, Fragment.Source.Ordinary table, List<String> tags) {
        if (listing.only().isEmpty()) {
            boolean isKnown = !listing.hasValues() && !listed.isEmpty();
            for (int i = 0; isKnown && i < tags.size(); i++) {
                isKnown = tags.get(i).isEmpty() || listed.contains(table.tags().get(i));
            }
            return isKnown;
        }
        String fixed = table.fixed().value(listing.only());
        int place = table.tags().indexOf(listing.only());
        String value = fixed.isEmpty() && place >= 0 ? tags.get(place) : fixed;
        return value.isEmpty() || listed.contains(value);
    }

    private boolean isListed(
            Fragment.Listing listing, Map<String, String> metrics, List<String> tags) {
        if (listing.only().equals(Labels.NAME)) {
            return listed.contains(metrics.get(tags.getFirst()));
        }
        if (listing.only().isEmpty()) {
            return !listing.hasValues()
                    && !listed.isEmpty()
                    && reader.read(tags.getLast(), "").filter(name -> !listed.contains(name)).size()
                            == 0;
        }
        var value = Labels.valueInJson(tags.getLast(), listing.only());
        return value.isEmpty() || listed.contains(value);
    }

    private void hold(long bytes) {
        memory.add(bytes);
        openBytes += bytes;
    }

    private int begin(Labels labels, StepSink output) {
        hold(SERIES_BYTES);
        var metric = labels.value(Labels.NAME);
        var first = fragment.task().histogramOperation();
        var all = fragment.task().operations();
        var ofFloats = first.isPresent() ? all.subList(1, all.size()) : all;
        var sink = ofFloats.isEmpty() ? output : new OperatingSink(ofFloats, operands, output);
        if (first.isPresent()) {
            sink = first.get().sink(metric, ofHistograms, annotations, sink);
        }
        rollups.add(Objects.requireNonNull(window).begin(metric, sink, hasHistograms));
        return rollups.size() - 1;
    }

    private StepSeries result(Labels labels, int steps) {
        return results.computeIfAbsent(labels, _ -> memory.series(labels, false, steps));
    }

    private Accumulator.Group group(Labels member, Fragment.Groups task) {
        var labels = member.filter(task.grouping()::isKept);
        var group = groups.get(labels);
        if (group == null) {
            var kept = labels.shared(memory::share);
            memory.add(kept.sizeBytes());
            group =
                    new Accumulator.Group(
                            task.accumulator(), task.rollup().ends().count(), memory, annotations);
            groups.put(kept, group);
        }
        return group;
    }

    private void list(Fragment.Listing listing, Labels labels) {
        var shown = listing.only().isEmpty() ? labels : labels.filter(listing.only()::equals);
        if (!listing.hasValues()) {
            var names = shown.toMap();
            names.replaceAll((name, _) -> name);
            shown = Labels.of(names);
        }
        if (shown.size() > 0 && results.size() < listing.limit()) {
            memory.add(results.containsKey(shown) ? 0 : shown.textBytes());
            result(shown, 0);
            if (listing.only().isEmpty() && !listing.hasValues()) {
                listed.addAll(shown.toMap().keySet());
            } else {
                listed.add(labels.value(listing.only()));
            }
        }
    }

    @Override
    public void add(int series, long[] times, double[] values, int from, int to) {
        var waiting = twins.isEmpty() ? null : twins.get(series);
        if (waiting != null) {
            collect(waiting, times, values, from, to);
        } else {
            pass(series, times, values, from, to);
        }
    }

    /// Only physical tables have histograms, so the series has no twin.
    @Override
    public void add(int series, long time, NativeHistogram histogram) {
        if (window != null) {
            window.add(rollups.get(series), time, histogram);
            return;
        }
        QueryMemory.checkInterrupt();
        memory.add(96 + histogram.sizeBytes());
        var samples = collected.get(series);
        samples.times().add(time);
        samples.values().add(ABSENT);
        samples.histograms().put(time, histogram);
    }

    private void pass(int series, long[] times, double[] values, int from, int to) {
        if (window != null) {
            window.add(rollups.get(series), times, values, from, to, keepsStaleMarkers);
        } else {
            collect(collected.get(series), times, values, from, to);
        }
    }

    private void collect(Collected samples, long[] times, double[] values, int from, int to) {
        QueryMemory.checkInterrupt();
        memory.add(32L * (to - from));
        for (int i = from; i < to; i++) {
            if (keepsStaleMarkers || !isAbsent(values[i])) {
                samples.times().add(times[i]);
                samples.values().add(values[i]);
            }
        }
    }

    @Override
    public void end() {
        twins.forEach((series, waiting) -> {
            var samples = waiting.build().sorted();
            pass(series, samples.times(), samples.values(), 0, samples.times().length);
        });
        if (window != null) {
            rollups.forEach(window::end);
            window.release();
        }
        // The next share of the series needs the room.
        rollups.clear();
        memory.add(-openBytes);
        openBytes = 0;
        if (isFiltered()) {
            dropEmptyResults();
        }
        if (fragment.task() instanceof Fragment.Top top) {
            int steps = top.rollup().ends().count();
            tops.values().forEach(group -> group.copyTo(labels -> result(labels, steps)));
            if (results.isEmpty() && !annotations.all().isEmpty()) {
                result(Labels.EMPTY, steps); // to carry them
            }
        }
    }

    /// Keeps the first one, which carries the annotations.
    private void dropEmptyResults() {
        var kept = new LinkedHashMap<Labels, StepSeries>();
        results.forEach((labels, series) -> {
            if (kept.isEmpty() || series.hasSamples()) {
                kept.put(labels, series);
            } else {
                memory.add(-series.sizeBytes());
            }
        });
        results = kept;
    }

    /// Call this once, after the scan.
    public List<RawSeries> result() {
        var all = new ArrayList<RawSeries>();
        long[] noTimes = {};
        results.values().forEach(series -> all.add(series.at(noTimes)));
        groups.forEach((labels, group) -> group.states(labels).forEach(all::add));
        collected.stream()
                .map(Collected::build)
                .filter(each -> each.times().length > 0)
                .forEach(all::add);
        if (!all.isEmpty()) {
            earlierAnnotations.forEach(each -> each.all().forEach(annotations::add));
            all.set(0, all.getFirst().withAnnotations(annotations.all()));
        }
        return all;
    }
}
