package terrane.query.promql;

import terrane.core.MemoryLimiter;
import terrane.core.scan.SampleSink;
import terrane.core.scan.ThinnedTimes;
import terrane.core.scan.TimeRange;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/// Deals series out to regions. Fragments and their results pass through their codec, as they do
/// between a frontend and a datanode.
record TestRegions(
        List<RawSeries> stored, int regionCount, int pieceSamples, MemoryLimiter limiter) {
    List<RawSeries> read(List<LabelMatcher> matchers, Fragment.Task task, QueryMemory memory)
            throws InterruptedException {
        var names = new TreeMap<String, String>();
        stored.stream()
                .map(series -> series.labels().value(Labels.NAME))
                .forEach(name -> names.put(name, name));
        byte[] request =
                FragmentCodec.encode(
                        new Fragment(new Fragment.Source.Physical(names), matchers, task));
        var all = new ArrayList<RawSeries>();
        for (int region = 0; region < regionCount; region++) {
            try (var held = new QueryMemory(limiter)) {
                var run =
                        new FragmentRun(
                                FragmentCodec.decode(request),
                                held,
                                ThinnedTimes.NONE,
                                stored.stream().anyMatch(RawSeries::hasHistograms));
                scan(region, task.times(), run);
                FragmentCodec.send(run.result(), part -> FragmentCodec.receive(part, all, memory));
            }
        }
        return all;
    }

    /// Passes a piece of each series on, then the next piece of each, as a scan of several files.
    private void scan(int region, TimeRange times, SampleSink sink) {
        var numbers = new TreeMap<Integer, Integer>();
        for (int i = region; i < stored.size(); i += regionCount) {
            var labels = stored.get(i).labels();
            numbers.put(
                    i,
                    sink.open(
                            List.of(
                                    labels.value(Labels.NAME),
                                    labels.with(Labels.NAME, "").toJson())));
        }
        numbers.values().removeIf(number -> number == SampleSink.UNWANTED);
        int longest = stored.stream().mapToInt(series -> series.times().length).max().orElse(0);
        for (int piece = 0; piece < longest; piece += pieceSamples) {
            if (piece + pieceSamples >= longest) {
                sink.beginLastSlice();
            }
            for (var number : numbers.entrySet()) {
                var series = stored.get(number.getKey());
                int from = Math.max(piece, countBefore(series, times.from()));
                int to = Math.min(piece + pieceSamples, countBefore(series, times.to() + 1));
                pass(series, from, to, sink, number.getValue());
            }
        }
        sink.end();
    }

    private static void pass(RawSeries series, int from, int to, SampleSink sink, int number) {
        int floats = from;
        for (int i = from; i <= to; i++) {
            var histogram = i < to ? series.histogram(i) : null;
            if (floats < i && (histogram != null || i == to)) {
                sink.add(number, series.times(), series.values(), floats, i);
            }
            if (histogram != null) {
                sink.add(number, series.times()[i], histogram);
                floats = i + 1;
            }
        }
    }

    private static int countBefore(RawSeries series, long time) {
        return (int) Arrays.stream(series.times()).filter(each -> each < time).count();
    }
}
