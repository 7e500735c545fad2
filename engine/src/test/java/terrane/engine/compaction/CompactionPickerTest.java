package terrane.engine.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.core.WalOffset;
import terrane.core.scan.TimeRange;
import terrane.core.table.ColumnType;
import terrane.engine.manifest.Manifest.DataFile;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;

class CompactionPickerTest {
    private static final long HOUR = 3_600;
    private static final WalOffset NEVER = WalOffset.ZERO;
    private static final WalOffset ALL = new WalOffset(Long.MAX_VALUE);
    private static final CompactionPicker PICKER =
            new CompactionPicker(ColumnType.TIMESTAMP_SECOND, CompactionPicker.ROWS_MAX);

    private final List<DataFile> files = new ArrayList<>();
    private long rewritten;
    private Optional<PeriodPicker> periods = Optional.empty();

    private static PeriodPicker periodPicker(Optional<Duration> ttl) {
        var bounds =
                new PeriodPicker.Bounds(
                        ttl, Duration.ofDays(7), Long.MAX_VALUE, CompactionPicker.ROWS_MAX);
        return new PeriodPicker(
                ColumnType.TIMESTAMP_SECOND, bounds, Instant.parse("2030-01-01T00:00:00Z"));
    }

    private static DataFile file(long rows, long from, long to, long first, long last) {
        return new DataFile(
                first + "-" + last + "@" + from,
                rows,
                rows,
                from,
                to,
                new WalOffset(first),
                new WalOffset(last),
                1,
                false);
    }

    /// A flush of the log from `offset * 10`, whose rows lie in one stretch of time.
    private void flush(int offset, long rows, long from, long to) {
        files.add(file(rows, from, to, offset * 10L, offset * 10L + 9));
    }

    @Test
    void appendModeNeedsAllFilesMergedWhoseTimesOverlap() {
        flush(1, 10, 0, 5);
        flush(2, 10, 90_000, 99_000);
        flush(3, 10, 10, 20);
        assertThat(CompactionPicker.pickUnmerged(files)).isEmpty();

        flush(4, 10, 20, 90_000);
        assertThat(CompactionPicker.pickUnmerged(files)).contains(files.subList(1, 4));

        flush(5, Integer.MAX_VALUE, 15, 15);
        assertThatThrownBy(() -> CompactionPicker.pickUnmerged(files))
                .hasMessageContaining("too large");
    }

    @Test
    void aFileOfTheSameVersionGoesAlongIfTheMergedOneWouldOverlapIt() {
        files.add(file(1_000_000, 0, 100, 0, 0));
        files.add(file(10, 101, 110, 0, 0));
        files.add(file(1, 50, 50, 1, 1));
        assertThat(PICKER.pick(files, ALL)).containsExactly(files);
        files.set(2, file(1, 105, 105, 1, 1));
        assertThat(PICKER.pick(files, ALL)).containsExactly(files.subList(1, 3));
    }

    /// The versions are those that a restore or a split gives.
    @Test
    void noMergeMakesTwoFilesOfOneVersionOverlap() {
        var random = new Random(5);
        int merges = 0;
        for (int round = 0; round < 500; round++) {
            files.clear();
            for (int i = 0; i < 20; i++) {
                long from = random.nextInt(200) * 30L + i;
                var times = new TimeRange(from, from + random.nextInt(600));
                long version =
                        files.stream()
                                .filter(older -> older.times().overlaps(times))
                                .mapToLong(older -> older.lastOffset().value() + 1)
                                .max()
                                .orElse(0);
                files.add(
                        file(1L << random.nextInt(16), times.from(), times.to(), version, version));
            }
            for (var picked : PICKER.pick(files, round % 2 == 0 ? ALL : NEVER)) {
                merges++;
                files.removeAll(picked);
                var merged =
                        new TimeRange(
                                picked.stream().mapToLong(DataFile::minTime).min().orElseThrow(),
                                picked.stream().mapToLong(DataFile::maxTime).max().orElseThrow());
                assertThat(files)
                        .filteredOn(other -> other.times().overlaps(merged))
                        .allMatch(other ->
                                other.lastOffset().isBelow(picked.getFirst().firstOffset())
                                        || picked.getLast()
                                                .lastOffset()
                                                .isBelow(other.firstOffset()));
            }
        }
        assertThat(merges).isGreaterThan(200);
    }

    private void compact(WalOffset quietBelow) {
        while (true) {
            var picked = PICKER.pick(files, quietBelow);
            if (picked.isEmpty() && periods.isPresent()) {
                picked = periods.get().pick(files);
            }
            if (picked.isEmpty()) {
                return;
            }
            picked.forEach(this::merge);
        }
    }

    /// Replaces the files by one, and checks that one version is enough for all its rows.
    private void merge(List<DataFile> picked) {
        assertThat(picked).hasSizeGreaterThan(1);
        assertThat(files).containsAll(picked);
        files.removeAll(picked);
        var merged =
                file(
                        picked.stream().mapToLong(DataFile::rowCount).sum(),
                        picked.stream().mapToLong(DataFile::minTime).min().orElseThrow(),
                        picked.stream().mapToLong(DataFile::maxTime).max().orElseThrow(),
                        picked.stream()
                                .mapToLong(each -> each.firstOffset().value())
                                .min()
                                .orElseThrow(),
                        picked.getLast().lastOffset().value());
        for (var other : files) {
            boolean meets =
                    other.minTime() <= merged.maxTime() && other.maxTime() >= merged.minTime();
            boolean mixes =
                    other.firstOffset().compareTo(merged.lastOffset()) <= 0
                            && other.lastOffset().compareTo(merged.firstOffset()) >= 0;
            if (meets && mixes) {
                throw new AssertionError(merged + " has other rows between its own: " + other);
            }
        }
        files.add(merged);
        rewritten += merged.rowCount();
    }

    @Test
    void smallMergesOfOtherTimesShareABatchAndLargeOnesDoNot() {
        for (long rows : List.of(10L, 5_000_000L)) {
            files.clear();
            for (int window = 0; window < 100; window++) {
                flush(0, rows, window * 2L * HOUR, window * 2L * HOUR + 1);
                flush(1, rows, window * 2L * HOUR, window * 2L * HOUR + 1);
            }
            assertThat(PICKER.pickAny(files)).hasSize(rows == 10 ? 64 : 1);
        }
    }

    @Test
    void aMergeWaitsForAnEarlierOneOfItsTimesEvenIfThatWaitsToo() {
        flush(0, 1, 0, 10);
        flush(1, 1, 10, 20);
        flush(2, 1, 20, 30);
        flush(3, 1, 31, 40);
        assertThat(MergeBatch.apart(files.stream().map(List::of)))
                .containsExactly(files.subList(0, 1), files.subList(3, 4));
    }

    @Test
    void eightFilesOfTheNewestWindowBecomeOne() {
        for (int i = 0; i < 7; i++) {
            flush(i, 1_000, 0, HOUR);
        }
        assertThat(PICKER.pick(files, NEVER)).isEmpty();
        flush(7, 1_000, 0, HOUR);
        assertThat(PICKER.pick(files, NEVER)).containsExactly(files);
    }

    @Test
    void fourFilesOfPastWindowBecomeOne() {
        for (int i = 0; i < 4; i++) {
            flush(i, 1_000, 0, HOUR);
        }
        var past = List.copyOf(files);
        assertThat(PICKER.pick(files, NEVER)).isEmpty();
        flush(4, 1_000, 2 * HOUR, 3 * HOUR);
        assertThat(PICKER.pick(files, NEVER)).containsExactly(past);
    }

    @Test
    void quietWindowBecomesOneFileUnlessLittleCameLate() {
        flush(0, 100_000, 0, HOUR);
        flush(1, 100, 0, HOUR);
        flush(2, 100, 0, HOUR);
        assertThat(PICKER.pick(files, NEVER)).isEmpty();
        assertThat(PICKER.pick(files, new WalOffset(29))).isEmpty();
        assertThat(PICKER.pick(files, new WalOffset(30))).containsExactly(files.subList(1, 3));
        flush(3, 10_000, 0, HOUR);
        assertThat(PICKER.pick(files, ALL)).containsExactly(files);
    }

    @Test
    void fileOfSeveralWindowsKeepsItsNeighboursApart() {
        flush(0, 1_000, 0, HOUR);
        flush(1, 1_000, 0, 9 * HOUR);
        flush(2, 1_000, 0, HOUR);
        assertThat(PICKER.pickAny(files)).isEmpty();
        flush(3, 1_000, 0, HOUR);
        assertThat(PICKER.pickAny(files)).containsExactly(files.subList(2, 4));
    }

    /// A flush every 10 minutes for a week, 5 % of the rows up to an hour late.
    @Test
    void steadyWritesAreRewrittenTwice() {
        long inserted = 0;
        for (int i = 0; i < 7 * 24 * 6; i++) {
            long now = (i + 1) * HOUR / 6;
            long window = (now - 1) / (2 * HOUR) * 2 * HOUR;
            long late = Math.max(0, now - HOUR - HOUR / 6);
            if (late < window) {
                flush(i, 500, late, window - 1);
            }
            flush(i, 9_500, Math.max(window, late), now - 1);
            inserted += 10_000;
            compact(new WalOffset(Math.max(0, i - 6) * 10L));
        }
        assertThat((double) rewritten / inserted).isBetween(1.0, 2.5);
        long past = files.stream().filter(file -> file.maxTime() < 6 * 24 * HOUR).count();
        assertThat(past).isLessThanOrEqualTo(2 * 6 * 12L);
    }

    /// A flush of ten rows every hour. The leader changes too often for a window to be quiet.
    private int trickle(int days, Optional<Duration> ttl) {
        periods = Optional.of(periodPicker(ttl));
        int most = 0;
        for (int i = 0; i < days * 24; i++) {
            flush(i, 10, i * HOUR, (i + 1) * HOUR - 1);
            compact(NEVER);
            most = Math.max(most, files.size());
        }
        return most;
    }

    @Test
    void aTricklingTableKeepsFewFilesForHalfAYear() {
        assertThat(trickle(182, Optional.empty())).isLessThanOrEqualTo(48);
        assertThat(rewritten).isLessThan(6 * 182 * 24 * 10L);
    }

    @Test
    void mergedFilesCoverAQuarterOfTheTtlAtMost() {
        trickle(10, Optional.of(Duration.ofDays(2)));
        assertThat(files.stream().mapToLong(file -> file.maxTime() - file.minTime()).max())
                .hasValue(8 * HOUR - 1);
    }

    @Test
    void aYearHasHundredsOfFilesAndEachRowIsRewrittenAboutTwice() {
        for (long rows : new long[] {20_000, 300_000, 700_000}) {
            files.clear();
            rewritten = 0;
            windows(365, rows);
            assertThat(files).hasSizeLessThan(rows == 20_000 ? 100 : 400);
            assertThat((double) rewritten / (365 * 12 * rows)).isBetween(0.9, 3.0);
            assertThat(files).allMatch(file -> file.rowCount() <= 32 << 20);
        }
    }

    /// A file for each window. They are merged once a day.
    private void windows(int days, long rows) {
        periods = Optional.of(periodPicker(Optional.empty()));
        for (int i = 0; i < days * 12; i++) {
            flush(i, rows, 2L * i * HOUR, (2L * i + 2) * HOUR - 1);
            if (i % 12 == 11) {
                compact(NEVER);
            }
        }
    }

    @Test
    void fewDaysAndTheLastDayAndFullFilesStayApart() {
        windows(3, 300_000);
        assertThat(rewritten).isZero();
        files.clear();
        windows(10, 20 << 20);
        assertThat(rewritten).isZero();
        files.clear();
        windows(60, 700_000);
        assertThat(files).filteredOn(file -> file.maxTime() > 58 * 24 * HOUR).hasSize(24);
    }

    @Test
    void lateRowsDoNotHaveADayRewrittenAgainAndAgain() {
        windows(60, 700_000);
        int before = files.size();
        rewritten = 0;
        for (int i = 0; i < 300; i++) {
            flush(1_000 + i, 1_000, i % 12 * 2L * HOUR, i % 12 * 2L * HOUR + 60);
            compact(NEVER);
        }
        assertThat(files).hasSizeLessThan(before + 8);
        assertThat(rewritten).isLessThan(20 * 300 * 1_000);

        periods.orElseThrow().pickOverlapping(files).forEach(this::merge);
        assertThat(files).hasSize(before);
    }

    @Test
    void noLateOrWideFlushMixesTheVersionsOfDaysAndWeeks() {
        var picker = periodPicker(Optional.empty());
        periods = Optional.of(picker);
        for (int seed = 0; seed < 6; seed++) {
            var random = new SplittableRandom(seed);
            files.clear();
            for (int i = 0; i < 150; i++) {
                long from = random.nextInt(-15 * 24, 15 * 24) * HOUR;
                for (int part = random.nextInt(4); part >= 0; part--) {
                    long to = from + random.nextInt(random.nextInt(10) == 0 ? 100 : 2) * HOUR + 1;
                    flush(i, 1L << random.nextInt(22), from, to);
                    from = to + 1 + random.nextInt(30) * HOUR;
                }
                compact(new WalOffset(random.nextInt(i + 1) * 10L));
                if (random.nextInt(10) == 0) {
                    picker.pickOverlapping(files).forEach(this::merge);
                }
            }
            assertThat(files).hasSizeLessThan(250);
        }
    }

    @Test
    void noOrderOfFlushesMixesVersions() {
        var acrossWindows = periodPicker(Optional.empty());
        int step = Boolean.getBoolean("terrane.soak") ? 1 : 5;
        for (int seed = 0; seed < 130; seed += step) {
            periods = seed < 100 ? Optional.empty() : Optional.of(acrossWindows);
            var random = new SplittableRandom(seed);
            files.clear();
            for (int i = 0; i < 120; i++) {
                long from = (random.nextInt(20) - 10) * HOUR;
                for (int part = 0; part < 1 + random.nextInt(4); part++) {
                    long to = from + random.nextInt(random.nextInt(4) == 0 ? 12 : 2) * HOUR + 1;
                    flush(i, 1 + random.nextInt(100_000), from, to);
                    from = Math.floorDiv(to, 2 * HOUR) * 2 * HOUR + 2 * HOUR; // the next window
                }
                compact(new WalOffset(random.nextInt(i + 1) * 10L));
            }
            while (!PICKER.pickAny(files).isEmpty()) {
                PICKER.pickAny(files).forEach(this::merge);
            }
        }
    }
}
