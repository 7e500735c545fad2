package terrane.datanode.cardinality;

import terrane.core.Epoch;
import terrane.core.cardinality.ActiveSeries;
import terrane.core.cardinality.KeyNumbers;
import terrane.core.cardinality.SeriesHash;
import terrane.core.histogram.NativeHistogram;
import terrane.core.scan.PresenceSink;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.MetricTables;
import terrane.core.table.ThinningOptions;
import terrane.core.time.Clock;
import terrane.datanode.read.ReadFiles;
import terrane.datanode.replica.RegionReplica;
import terrane.engine.fetch.FileFetcher;
import terrane.engine.manifest.Manifest;
import terrane.engine.region.RegionEngine;
import terrane.engine.scan.ScanStep;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/// Reads which series a region has in its last hour of samples. If the region has been idle, that
/// hour lies in the past.
record StoredSeriesReader(RegionEngine engine, FileFetcher fetcher, Clock clock) {
    /// Takes one series.
    interface Receiver {
        /// @param age of its last sample
        void accept(String dataId, long hash, Duration age);
    }

    void read(RegionReplica replica, Epoch epoch, Receiver receiver) throws InterruptedException {
        var view = replica.read(epoch);
        var schema = view.schema();
        long perSecond = schema.timeIndex().type().unitsPerSecond();
        var now = clock.now();
        long newest =
                LongStream.concat(
                                view.files().stream().mapToLong(Manifest.DataFile::maxTime),
                                view.memtables().stream().mapToLong(each -> each.times().to()))
                        .max()
                        .orElse(0);
        long end =
                Math.clamp(
                        newest / perSecond, -Long.MAX_VALUE / perSecond / 2, now.getEpochSecond());
        var times =
                new TimeRange(
                        (end - ActiveSeries.ACTIVE_TIME.toSeconds()) * perSecond, Long.MAX_VALUE);
        var columns =
                List.of(
                        MetricTables.DATA_ID_COLUMN,
                        MetricTables.LABELS_COLUMN,
                        MetricTables.VALUE_COLUMN);
        var rows =
                new ScanRequest(
                        columns,
                        times,
                        view.shareCondition(times).stream().toList(),
                        ScanRequest.NO_LIMIT);
        var sinks = new ArrayList<LastTimes>();
        try (var open = new ReadFiles(fetcher, _ -> {})) {
            var step = ScanStep.divide(times, view.files(), Long.MAX_VALUE).getFirst();
            var files = open.open(replica.region(), step, ReadFiles.ofJava(rows, schema, false));
            engine.samples(
                    rows,
                    new RegionEngine.RegionSources(schema, files, view.memtables()),
                    () -> {
                        sinks.add(new LastTimes());
                        return sinks.getLast();
                    });
        }
        sinks.forEach(sink -> sink.pass(now, receiver));
    }

    /// Finds the time of the last row of each series.
    private static final class LastTimes implements PresenceSink {
        private static final long NO_ROW = Long.MIN_VALUE;

        private final Map<String, Integer> metricNumbers = new HashMap<>();
        private final List<String> dataIds = new ArrayList<>();

        /// By the hash of their text.
        private final KeyNumbers labels = new KeyNumbers();

        /// The number of the metric in the upper half of a key, that of the labels in the lower.
        private final KeyNumbers numbers = new KeyNumbers();

        private long[] millis = new long[0];

        @Override
        public boolean remembersSeries() {
            return true;
        }

        @Override
        public long sinceMillis() {
            return Long.MIN_VALUE;
        }

        @Override
        public int open(List<String> tags) {
            int metric = metricNumbers.computeIfAbsent(tags.getFirst(), this::addMetric);
            return metric == UNWANTED
                    ? UNWANTED
                    : openSeries(metric, labels.number(SeriesHash.of(tags.getLast())));
        }

        @Override
        public int openMetric(byte[] dataId) {
            return metricNumbers.computeIfAbsent(
                    new String(dataId, StandardCharsets.UTF_8), this::addMetric);
        }

        private int addMetric(String dataId) {
            if (ThinningOptions.nameOf(dataId).equals(MetricTables.METADATA)) {
                return UNWANTED;
            }
            dataIds.add(dataId);
            return dataIds.size() - 1;
        }

        @Override
        public int openLabels(byte[] json) {
            return labels.number(SeriesHash.of(json));
        }

        @Override
        public int openSeries(int metric, int ofLabels) {
            int number = numbers.number(((long) metric << 32) | ofLabels);
            if (number == millis.length) {
                millis = Arrays.copyOf(millis, Math.max(16, 2 * number));
                Arrays.fill(millis, number, millis.length, NO_ROW);
            }
            return number;
        }

        @Override
        public void addRow(int series, long time) {
            millis[series] = Math.max(millis[series], time);
        }

        @Override
        public void add(int series, long[] times, double[] values, int from, int to) {
            if (from < to) {
                addRow(series, times[to - 1]);
            }
        }

        @Override
        public void add(int series, long time, NativeHistogram histogram) {
            addRow(series, time);
        }

        @Override
        public void end() {}

        void pass(Instant now, Receiver receiver) {
            for (int i = 0; i < numbers.size(); i++) {
                if (millis[i] != NO_ROW) {
                    receiver.accept(
                            dataIds.get((int) (numbers.key(i) >>> 32)),
                            labels.key((int) numbers.key(i)),
                            Duration.ofMillis(now.toEpochMilli()).minusMillis(millis[i]));
                }
            }
        }
    }
}
