package terrane.engine.scan;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.WalOffset;
import terrane.core.histogram.NativeHistogram;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.scan.SampleSink;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.engine.memtable.Memtable;
import terrane.engine.region.ParquetFlushWriter;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.SourceFile;
import terrane.engine.series.FileCaches;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// Flushes in the middle of scrapes, as a region of metrics does, so that neighbouring files
/// overlap. Some samples come again much later, with other values.
class SampleScanTest {
    private static final int HOSTS = 20;
    private static final int OPEN_SERIES_MAX = 2_000;
    private static final int SCRAPES = 200;
    private static final long INTERVAL = 15_000;
    private static final ColumnType TIME = ColumnType.TIMESTAMP_MILLISECOND;
    private static final TableSchema SCHEMA =
            new TableSchema(
                    1,
                    List.of(
                            new Column(1, "host", ColumnType.STRING, Column.Semantic.TAG, true),
                            new Column(2, "ts", TIME, Column.Semantic.TIMESTAMP, false),
                            new Column(3, "v", ColumnType.FLOAT64, Column.Semantic.FIELD, true)),
                    MergeMode.LAST_ROW);

    @TempDir Path folder;
    private final Random random = new Random(1);
    private final Map<String, TreeMap<Long, Double>> written = new TreeMap<>();
    private final List<SourceFile> files = new ArrayList<>();
    private Memtable memtable = new Memtable(SCHEMA);
    private long offset;
    private long heldMillis;
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicInteger mostOpen = new AtomicInteger();

    @Test
    void eachSampleComesOnceInOrderOfTimeAndWithItsLatestValue() throws Exception {
        for (int scrape = 0; scrape < SCRAPES; scrape++) {
            for (int host = 0; host < HOSTS; host++) {
                write(host, scrape);
                if (random.nextInt(500) == 0) {
                    write(host, Math.max(0, scrape - random.nextInt(30)));
                }
                if (random.nextInt(200) == 0) {
                    flush();
                }
            }
        }
        assertThat(files).hasSizeGreaterThan(16);
        var region = new RegionEngine.RegionSources(SCHEMA, files, List.of(memtable.snapshot()));
        try (var scanner = new AggregateScanner(new FileCaches())) {
            check(scanner, region, TimeRange.ALL);
            for (int i = 0; i < 20; i++) {
                long from = random.nextLong(SCRAPES * INTERVAL / 2);
                check(scanner, region, new TimeRange(from, from + (i + 1) * 9L * INTERVAL));
            }
        }
    }

    @Test
    void moreSeriesThanTheSinksHaveRoomForAreReadInTurns() throws Exception {
        for (int scrape = 0; scrape < 3; scrape++) {
            for (int host = scrape; host < 8_000; host += 1 + scrape) {
                write(host, scrape);
            }
            if (scrape < 2) {
                flush();
            }
        }
        var region = new RegionEngine.RegionSources(SCHEMA, files, List.of(memtable.snapshot()));
        try (var scanner = new AggregateScanner(new FileCaches())) {
            check(scanner, region, TimeRange.ALL);
        }
        assertThat(mostOpen.get()).isLessThan(2 * OPEN_SERIES_MAX);
    }

    @Test
    void fewSeriesWithLongWindowsAreReadInTurns() throws Exception {
        for (int scrape = 1; scrape <= SCRAPES; scrape++) {
            for (int host = 0; host < 60; host++) {
                write(host, scrape);
            }
            if (scrape % 15 == 0) {
                flush();
            }
        }
        heldMillis = SCRAPES * INTERVAL;
        var region = new RegionEngine.RegionSources(SCHEMA, files, List.of(memtable.snapshot()));
        try (var scanner = new AggregateScanner(new FileCaches())) {
            check(scanner, region, TimeRange.ALL);
        }
        assertThat(mostOpen.get()).isLessThan(2 * OPEN_SERIES_MAX / SCRAPES);
    }

    @Test
    void seriesThatComeLaterAreReadInTurnsToo() throws Exception {
        write(0, 0);
        flush();
        for (int host = 0; host < 8_000; host++) {
            write(host, 5);
        }
        var region = new RegionEngine.RegionSources(SCHEMA, files, List.of(memtable.snapshot()));
        try (var scanner = new AggregateScanner(new FileCaches())) {
            check(scanner, region, TimeRange.ALL);
        }
        assertThat(mostOpen.get()).isLessThan(2 * OPEN_SERIES_MAX);
    }

    @Test
    void seriesThatReplaceEachOtherAreReadInTurns() throws Exception {
        for (int scrape = 0; scrape < 8; scrape++) {
            for (int host = 0; host < 1_500; host++) {
                write(1_000 * scrape + host, scrape);
            }
            flush();
        }
        var region = new RegionEngine.RegionSources(SCHEMA, files, List.of());

        try (var scanner = new AggregateScanner(new FileCaches())) {
            check(scanner, region, TimeRange.ALL);
        }

        assertThat(mostOpen.get()).isLessThan(2 * OPEN_SERIES_MAX);
    }

    private void write(int host, int scrape) {
        var name = "host_" + host;
        long[] time = {scrape * INTERVAL + host * 7_919L % INTERVAL};
        double[] value = {random.nextInt(1_000)};
        byte[][] tag = {name.getBytes(StandardCharsets.UTF_8)};
        var columns =
                List.<ColumnValues>of(
                        new ColumnValues.Bytes(
                                1, ColumnType.STRING, Optional.empty(), tag, new int[1]),
                        new ColumnValues.Longs(2, TIME, Optional.empty(), time),
                        new ColumnValues.Doubles(3, ColumnType.FLOAT64, Optional.empty(), value));
        memtable.append(
                new WalOffset(++offset),
                PackedBatch.read(RowBatchCodec.encode(new RowBatch(1, 1, columns), SCHEMA)));
        written.computeIfAbsent(name, _ -> new TreeMap<>()).put(time[0], value[0]);
    }

    private void flush() throws InterruptedException {
        try (var writer = new ParquetFlushWriter()) {
            var target = folder.resolve("flush-" + offset);
            for (var file : writer.write(memtable.snapshot(), SCHEMA, List.of(), target)) {
                files.add(new SourceFile(file.path(), file.named(file.path().toString())));
            }
        }
        memtable = new Memtable(SCHEMA);
    }

    private void check(AggregateScanner scanner, RegionEngine.RegionSources region, TimeRange times)
            throws InterruptedException {
        var read = new ConcurrentHashMap<String, List<Map.Entry<Long, Double>>>();
        var request = new ScanRequest(List.of(1, 3), times, List.of(), ScanRequest.NO_LIMIT);
        scanner.samples(request, region, () -> new Collector(read));
        written.forEach((host, samples) ->
                assertThat(read.get(host))
                        .as("%s in %s", host, times)
                        .containsExactlyElementsOf(
                                samples.subMap(times.from(), true, times.to(), true).entrySet()));
    }

    private final class Collector implements SampleSink {
        private final Map<String, List<Map.Entry<Long, Double>>> byHost;
        private final List<List<Map.Entry<Long, Double>>> byNumber = new ArrayList<>();
        private final LinkedHashSet<Integer> ofLastSlice = new LinkedHashSet<>();
        private boolean isLastSlice;

        Collector(Map<String, List<Map.Entry<Long, Double>>> byHost) {
            this.byHost = byHost;
        }

        @Override
        public long openSeriesMax(long samples) {
            return OPEN_SERIES_MAX / Math.max(1, samples);
        }

        @Override
        public long heldMillis() {
            return heldMillis;
        }

        @Override
        public void beginLastSlice() {
            isLastSlice = true;
        }

        @Override
        public int open(List<String> tags) {
            mostOpen.accumulateAndGet(open.incrementAndGet(), Math::max);
            byNumber.add(new ArrayList<>());
            assertThat(byHost.put(tags.getFirst(), byNumber.getLast())).isNull();
            return byNumber.size() - 1;
        }

        @Override
        public void add(int series, long[] times, double[] values, int from, int to) {
            if (isLastSlice) {
                ofLastSlice.add(series);
                assertThat(ofLastSlice.getLast()).isEqualTo(series);
            }
            for (int i = from; i < to; i++) {
                byNumber.get(series).add(Map.entry(times[i], values[i]));
            }
        }

        @Override
        public void add(int series, long time, NativeHistogram histogram) {
            throw new AssertionError("the table has no histograms");
        }

        @Override
        public void end() {
            open.addAndGet(-byNumber.size());
        }
    }
}
