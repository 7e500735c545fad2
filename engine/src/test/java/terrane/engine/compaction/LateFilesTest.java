package terrane.engine.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import terrane.core.WalOffset;
import terrane.core.scan.TimeRange;
import terrane.core.table.ColumnType;
import terrane.engine.manifest.Manifest.DataFile;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/// Plays flushes and all pickers against each other, with rows that come in many orders.
class LateFilesTest {
    private static final boolean IS_SOAK = Boolean.getBoolean("terrane.soak");
    private static final int FLUSHES = IS_SOAK ? 600 : 100;
    private static final ColumnType TYPE = ColumnType.TIMESTAMP_SECOND;
    private static final long START = 1_700_000_000;
    private static final long DAY = 86_400;
    private static final long INTERVAL = 1_200;

    private final Map<DataFile, List<Rows>> files = new LinkedHashMap<>();
    private int fileCount;
    private long rewritten;

    enum Order {
        IN_ORDER,
        DAYS_LATE,
        SOME_VERY_LATE,
        WRONG_CLOCKS,
        IMPORT_OF_A_YEAR,
        IMPORT_BY_SERIES
    }

    private record Rows(long time, long count) {}

    @ParameterizedTest
    @EnumSource(Order.class)
    void filesStayFewAndNoVersionsAreMixed(Order order) {
        for (long weight : List.of(40L, 10_000L)) {
            var random = new SplittableRandom(weight);
            files.clear();
            rewritten = 0;
            for (int flush = 1; flush <= FLUSHES; flush++) {
                flush(flush, rows(order, START + flush * INTERVAL, weight, random));
                compact(flush);
            }
            compact(FLUSHES + 3);

            long rows = FileGroup.rowCount(List.copyOf(files.keySet()));
            assertThat(files.size()).isLessThan(IS_SOAK ? 400 : 150);
            assertThat(FileGroup.depth(files.keySet())).isLessThan(12);
            assertThat((double) rewritten / rows).isLessThan(order == Order.IN_ORDER ? 3 : 20);
        }
    }

    /// Merges within windows alone leave files that overlap like bricks, in time and in the log.
    @Test
    void filesThatBlockEachOtherBecomeFew() {
        var random = new SplittableRandom(1);
        for (int flush = 1; flush <= 200; flush++) {
            flush(flush, rows(Order.SOME_VERY_LATE, START + flush * INTERVAL, 10_000, random));
            if (flush % 10 == 0) {
                var _ =
                        merge(
                                new CompactionPicker(TYPE, CompactionPicker.ROWS_MAX)
                                        .pickAny(files.keySet()));
            }
        }
        assertThat(FileGroup.depth(files.keySet())).isGreaterThan(24);

        compact(203);

        assertThat(FileGroup.depth(files.keySet())).isLessThan(12);
    }

    private static List<Rows> rows(Order order, long now, long weight, SplittableRandom random) {
        var rows = new ArrayList<Rows>();
        long history = random.nextLong(30, 700) * DAY;
        for (int i = 0; i < 100; i++) {
            long time =
                    switch (order) {
                        case IMPORT_OF_A_YEAR -> START - random.nextLong(365 * DAY);
                        case IMPORT_BY_SERIES -> START - random.nextLong(history);
                        default -> now - random.nextLong(INTERVAL);
                    };
            rows.add(new Rows(time, weight));
        }
        for (int i = 0; i < 40; i++) {
            switch (order) {
                case DAYS_LATE -> rows.add(new Rows(now - random.nextLong(7 * DAY), 1));
                case SOME_VERY_LATE ->
                        rows.add(new Rows(now - (long) Math.exp(random.nextDouble(16)), 1));
                case WRONG_CLOCKS -> rows.add(new Rows(random.nextLong(-START, 2 * START), 1));
                default -> {}
            }
        }
        return rows;
    }

    private void flush(int number, List<Rows> rows) {
        var cut = new FlushCut(TYPE);
        rows.forEach(each ->
                cut.add(
                        LongStream.generate(each::time)
                                .limit(Math.min(40, each.count()))
                                .toArray()));
        long[] starts = cut.starts();
        for (int i = 0; i < starts.length; i++) {
            var times =
                    new TimeRange(
                            starts[i], i + 1 < starts.length ? starts[i + 1] - 1 : Long.MAX_VALUE);
            add(rows, times, new WalOffset(10L * number), new WalOffset(10L * number + 9));
        }
    }

    /// Checks that each file of its times is wholly older or newer.
    private void add(List<Rows> all, TimeRange wanted, WalOffset first, WalOffset last) {
        var rows = all.stream().filter(each -> wanted.contains(each.time())).toList();
        if (rows.isEmpty()) {
            return;
        }
        long count = rows.stream().mapToLong(Rows::count).sum();
        var times = rows.stream().mapToLong(Rows::time).summaryStatistics();
        var file =
                new DataFile(
                        "f" + fileCount++,
                        3 * count,
                        count,
                        times.getMin(),
                        times.getMax(),
                        first,
                        last,
                        1,
                        false);
        assertThat(
                        files.keySet().stream()
                                .filter(other ->
                                        other.times().overlaps(file.times())
                                                && !other.lastOffset().isBelow(first)
                                                && !last.isBelow(other.firstOffset())))
                .isEmpty();
        files.put(file, rows);
    }

    private List<Rows> remove(DataFile file) {
        rewritten += file.rowCount();
        return Objects.requireNonNull(files.remove(file));
    }

    private void compact(int flush) {
        var bounds =
                new PeriodPicker.Bounds(
                        Optional.empty(),
                        Duration.ofDays(7),
                        Long.MAX_VALUE,
                        CompactionPicker.ROWS_MAX);
        var periods =
                new PeriodPicker(TYPE, bounds, Instant.ofEpochSecond(START + flush * INTERVAL));
        var quiet = new WalOffset(10L * Math.max(0, flush - 2));
        int steps = 0;
        while (merge(
                        new CompactionPicker(TYPE, CompactionPicker.ROWS_MAX)
                                .pick(files.keySet(), quiet))
                || merge(new OverlapPicker(TYPE, CompactionPicker.ROWS_MAX).pick(files.keySet()))
                || merge(periods.pick(files.keySet()))
                || divide(
                        new DivisionPicker(TYPE, CompactionPicker.ROWS_MAX)
                                .pick(files.keySet(), quiet))) {
            assertThat(steps++).as("merges and divisions come to an end").isLessThan(1_000);
        }
    }

    private boolean merge(List<List<DataFile>> merges) {
        for (var inputs : merges) {
            assertThat(inputs).isSortedAccordingTo(Comparator.comparing(DataFile::lastOffset));
            var first =
                    inputs.stream().map(DataFile::firstOffset).reduce(WalOffset::min).orElseThrow();
            add(
                    inputs.stream().flatMap(file -> remove(file).stream()).toList(),
                    TimeRange.ALL,
                    first,
                    inputs.getLast().lastOffset());
        }
        return !merges.isEmpty();
    }

    private boolean divide(List<DivisionPicker.Division> divisions) {
        for (var division : divisions) {
            var file = division.file();
            var rows = remove(file);
            division.parts()
                    .forEach(times -> add(rows, times, file.firstOffset(), file.lastOffset()));
        }
        return !divisions.isEmpty();
    }
}
