package terrane.query.promql.cardinality;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.cardinality.KeyNumbers;
import terrane.core.histogram.NativeHistogram;
import terrane.core.scan.PresenceSink;
import terrane.core.scan.SeriesChoice;
import terrane.query.promql.Fragment;
import terrane.query.promql.PromValues;
import terrane.query.promql.QueryMemory;
import terrane.query.promql.RawSeries;
import terrane.query.promql.select.MatcherPushdown;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Carries a [Fragment.Count] out over the rows of a region. All threads of the scan share it.
public final class SeriesCounter implements PresenceSink {
    /// A region reports its most common pairs; so many are about a megabyte.
    static final int PAIRS_MAX = 20_000;

    /// The reply to a request for so few metrics has samples of the values of their labels.
    public static final int SAMPLED_METRICS_MAX = 32;

    private static final int SERIES_BYTES = 28;

    // The periods in which a series or a pair has a row.
    static final int EARLIER = 1;
    static final int CURRENT = 2;

    private final Fragment fragment;
    private final long sinceMillis;
    private final QueryMemory memory;
    private final Map<String, Integer> metricNumbers = new HashMap<>();
    private final List<String> metrics = new ArrayList<>();
    private final LabelPairs labels;

    /// The number of the metric in the upper half of a key, that of the set of labels in the lower.
    private final KeyNumbers series = new KeyNumbers();

    private byte[] periods = new byte[16];
    private long firstMillis = Long.MAX_VALUE;
    private long lastMillis = Long.MIN_VALUE;

    /// Passes the same rows each time.
    public interface Scan {
        void run(PresenceSink sink) throws InterruptedException;
    }

    /// If the labels do not fit into memory, it counts the series alone, and then has a
    /// [LabelTally] count the labels in a further scan.
    public static List<RawSeries> count(
            Fragment fragment, Fragment.Count task, QueryMemory memory, Scan scan)
            throws InterruptedException {
        long held = memory.heldBytes();
        try {
            return new SeriesCounter(fragment, task, true, memory).count(scan);
        } catch (TerraneException.Rejected e) {
            if (e.code() != ErrorCode.OUT_OF_MEMORY) {
                throw e;
            }
        }
        memory.add(held - memory.heldBytes());
        var counter = new SeriesCounter(fragment, task, false, memory);
        var result = counter.count(scan);
        counter.tallyLabels(scan).report(counter.sendsSamples(), result);
        return result;
    }

    private boolean sendsSamples() {
        return metrics.size() <= SAMPLED_METRICS_MAX;
    }

    private List<RawSeries> count(Scan scan) throws InterruptedException {
        scan.run(this);
        return result();
    }

    private LabelTally tallyLabels(Scan scan) throws InterruptedException {
        // For each set a list of its series that are not counted yet: 1 more than their numbers.
        int[] firsts = new int[labels.setCount()];
        int[] nexts = new int[series.size()];
        for (int number = 0; number < nexts.length; number++) {
            if (periods[number] != 0) {
                nexts[number] = firsts[(int) series.key(number)];
                firsts[(int) series.key(number)] = number + 1;
            }
        }
        var tally = new LabelTally(memory);
        Consumer<byte[]> receiver =
                json -> {
                    int set = labels.add(json);
                    if (set == UNWANTED || set >= firsts.length || firsts[set] == 0) {
                        return;
                    }
                    var own = labels.read(json);
                    for (int number = firsts[set] - 1; number >= 0; number = nexts[number] - 1) {
                        tally.add(
                                metrics.get((int) (series.key(number) >>> 32)),
                                own,
                                periods[number]);
                    }
                    firsts[set] = 0;
                };
        scan.run(new LabelPass(choice(), receiver));
        return tally;
    }

    private SeriesCounter(
            Fragment fragment, Fragment.Count task, boolean keepsPairs, QueryMemory memory) {
        if (!(fragment.source() instanceof Fragment.Source.Physical(var names))) {
            throw PromValues.invalid("only the series of logical tables are counted");
        }
        this.fragment = fragment;
        this.sinceMillis = task.since();
        this.memory = memory;
        this.labels = new LabelPairs(fragment.matchers(), keepsPairs, memory);
        names.forEach((dataId, name) -> {
            metricNumbers.put(dataId, metrics.size());
            metrics.add(name);
        });
    }

    @Override
    public SeriesChoice choice() {
        return MatcherPushdown.choice(fragment);
    }

    @Override
    public boolean remembersSeries() {
        return true;
    }

    @Override
    public int open(List<String> tags) {
        QueryMemory.checkInterrupt();
        var metric = metricNumbers.get(tags.getFirst());
        return metric == null
                ? UNWANTED
                : open(metric, tags.getLast().getBytes(StandardCharsets.UTF_8));
    }

    private synchronized int open(int metric, byte[] json) {
        int set = openLabels(json);
        return set == UNWANTED ? UNWANTED : openSeries(metric, set);
    }

    @Override
    public long sinceMillis() {
        return sinceMillis;
    }

    @Override
    public int openMetric(byte[] dataId) {
        return metricNumbers.getOrDefault(new String(dataId, StandardCharsets.UTF_8), UNWANTED);
    }

    @Override
    public int openLabels(byte[] json) {
        QueryMemory.checkInterrupt();
        return labels.add(json);
    }

    @Override
    public int openSeries(int metric, int set) {
        int number = series.number(((long) metric << 32) | set);
        if (number == periods.length) {
            memory.add((long) SERIES_BYTES * number);
            periods = Arrays.copyOf(periods, 2 * number);
        }
        return number;
    }

    @Override
    public synchronized void add(int number, long[] times, double[] values, int from, int to) {
        QueryMemory.checkInterrupt();
        for (int i = from; i < to; i++) {
            addRow(number, times[i]);
        }
    }

    @Override
    public void addRow(int number, long millis) {
        if (millis < sinceMillis) {
            periods[number] |= EARLIER;
        } else {
            periods[number] |= CURRENT;
            firstMillis = Math.min(firstMillis, millis);
            lastMillis = Math.max(lastMillis, millis);
        }
    }

    @Override
    public void add(int number, long time, NativeHistogram histogram) {
        add(number, new long[] {time}, new double[] {ABSENT}, 0, 1);
    }

    @Override
    public void end() {}

    private synchronized List<RawSeries> result() {
        var result = new ArrayList<RawSeries>();
        if (firstMillis <= lastMillis) {
            result.add(CountKind.TIMES.of("", "", "", (double) firstMillis, (double) lastMillis));
        }
        long[] byMetric =
                IntStream.range(0, series.size())
                        .filter(number -> periods[number] != 0)
                        .mapToLong(number -> (series.key(number) >>> 32 << 32) | number)
                        .sorted()
                        .toArray();
        var tally = new Tally();
        for (int i = 0; i < byMetric.length; i++) {
            int number = (int) byMetric[i];
            int metric = (int) (byMetric[i] >>> 32);
            tally.add(labels.pairsOf((int) series.key(number)), periods[number]);
            if (i + 1 == byMetric.length || byMetric[i + 1] >>> 32 != metric) {
                tally.endMetric(metrics.get(metric), result);
            }
        }
        reportLabels(tally.seriesOfPair, result);
        return result;
    }

    private void reportLabels(int[] seriesOfPair, List<RawSeries> result) {
        var hashes = new TreeMap<Integer, LongStream.Builder>();
        var bytes = new TreeMap<Integer, Long>();
        var common = LongStream.builder();
        for (int number = 0; number < seriesOfPair.length; number++) {
            long count = seriesOfPair[number];
            if (count > 0) {
                var pair = labels.pair(number);
                var text = labels.name(pair.name()) + pair.value();
                hashes.computeIfAbsent(pair.name(), _ -> LongStream.builder())
                        .add(labels.hash(number));
                bytes.merge(
                        pair.name(),
                        count * text.getBytes(StandardCharsets.UTF_8).length,
                        Long::sum);
                common.add((-count << 32) | number);
            }
        }
        hashes.forEach((name, all) ->
                result.add(
                        CountKind.VALUES.of(
                                "", labels.name(name), "", ValueSketch.of(all.build()).hashes())));
        bytes.forEach((name, sum) ->
                result.add(CountKind.LABEL_BYTES.of("", labels.name(name), "", (double) sum)));
        for (long each : common.build().sorted().limit(PAIRS_MAX).toArray()) {
            var pair = labels.pair((int) each);
            result.add(
                    CountKind.PAIR.of(
                            "", labels.name(pair.name()), pair.value(), seriesOfPair[(int) each]));
        }
    }

    /// Counts one metric after the other.
    private final class Tally {
        /// Over all metrics.
        final int[] seriesOfPair = new int[labels.pairCount()];

        private final byte[] periodsOfPair = new byte[labels.pairCount()];
        private final int[] seriesInMetric = new int[labels.pairCount()];
        private final int[] seriesByPeriods = new int[(EARLIER | CURRENT) + 1];
        private IntStream.Builder pairsOfMetric = IntStream.builder();

        void add(int[] pairs, byte inPeriods) {
            seriesByPeriods[inPeriods]++;
            for (int pair : pairs) {
                if (periodsOfPair[pair] == 0) {
                    pairsOfMetric.add(pair);
                }
                periodsOfPair[pair] |= inPeriods;
                seriesInMetric[pair] += (inPeriods & CURRENT) == 0 ? 0 : 1;
            }
        }

        /// By the numbers of the labels' names.
        private Map<Integer, double[]> samples(int[] pairs) {
            long held = memory.heldBytes();
            var samples = new HashMap<Integer, ValueSample>();
            for (int pair : pairs) {
                samples.computeIfAbsent(
                                labels.pair(pair).name(),
                                _ -> new ValueSample(ValueSample.OF_METRIC, memory))
                        .add(labels.hash(pair), periodsOfPair[pair]);
            }
            var exported = new HashMap<Integer, double[]>();
            samples.forEach((name, sample) -> exported.put(name, sample.export()));
            memory.add(held - memory.heldBytes());
            return exported;
        }

        void endMetric(String metric, List<RawSeries> result) {
            QueryMemory.checkInterrupt();
            int added = seriesByPeriods[CURRENT];
            result.add(
                    CountKind.METRIC.of(
                            metric,
                            "",
                            "",
                            added + seriesByPeriods[EARLIER | CURRENT],
                            added,
                            seriesByPeriods[EARLIER]));
            int[] pairs = pairsOfMetric.build().toArray();
            var samples = sendsSamples() ? samples(pairs) : Map.<Integer, double[]>of();
            var byName = new TreeMap<Integer, long[]>();
            // A value of the earlier period alone is not new in another region.
            samples.keySet().forEach(name -> byName.put(name, new long[3]));
            for (int pair : pairs) {
                if (seriesInMetric[pair] > 0) {
                    var counts = byName.computeIfAbsent(labels.pair(pair).name(), _ -> new long[3]);
                    counts[0] += seriesInMetric[pair];
                    counts[1]++;
                    counts[2] += periodsOfPair[pair] == CURRENT ? 1 : 0;
                }
                seriesOfPair[pair] += seriesInMetric[pair];
                seriesInMetric[pair] = 0;
                periodsOfPair[pair] = 0;
            }
            memory.add(256L * (1 + byName.size()));
            byName.forEach((name, counts) -> {
                double[] sample = samples.getOrDefault(name, new double[0]);
                memory.add(8L * sample.length);
                var all = new LabelCounts(counts[0], counts[1], counts[2], false, sample);
                result.add(
                        CountKind.LABEL_OF_METRIC.of(metric, labels.name(name), "", all.encode()));
            });
            Arrays.fill(seriesByPeriods, 0);
            pairsOfMetric = IntStream.builder();
        }
    }
}
