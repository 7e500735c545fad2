package terrane.engine.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import terrane.core.WalOffset;
import terrane.core.table.ColumnType;
import terrane.engine.manifest.Manifest.DataFile;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

class CompactionPickerTest {
    private static final long HOUR = 3_600;
    private static final WalOffset NEVER = WalOffset.ZERO;
    private static final WalOffset ALL = new WalOffset(Long.MAX_VALUE);
    private static final CompactionPicker PICKER =
            new CompactionPicker(ColumnType.TIMESTAMP_SECOND);

    private final List<DataFile> files = new ArrayList<>();
    private long rewritten;
    private Optional<SmallFilePicker> small = Optional.empty();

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

    private void compact(WalOffset quietBelow) {
        while (true) {
            var picked =
                    PICKER.pick(files, quietBelow)
                            .or(() -> small.flatMap(each -> each.pick(files)));
            if (picked.isEmpty()) {
                return;
            }
            merge(picked.get());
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
    void eightFilesOfTheNewestWindowBecomeOne() {
        for (int i = 0; i < 7; i++) {
            flush(i, 1_000, 0, HOUR);
        }
        assertThat(PICKER.pick(files, NEVER)).isEmpty();
        flush(7, 1_000, 0, HOUR);
        assertThat(PICKER.pick(files, NEVER)).contains(files);
    }

    @Test
    void fourFilesOfPastWindowBecomeOne() {
        for (int i = 0; i < 4; i++) {
            flush(i, 1_000, 0, HOUR);
        }
        var past = List.copyOf(files);
        assertThat(PICKER.pick(files, NEVER)).isEmpty();
        flush(4, 1_000, 2 * HOUR, 3 * HOUR);
        assertThat(PICKER.pick(files, NEVER)).contains(past);
    }

    @Test
    void quietWindowBecomesOneFileUnlessLittleCameLate() {
        flush(0, 100_000, 0, HOUR);
        flush(1, 100, 0, HOUR);
        flush(2, 100, 0, HOUR);
        assertThat(PICKER.pick(files, NEVER)).isEmpty();
        assertThat(PICKER.pick(files, new WalOffset(29))).isEmpty();
        assertThat(PICKER.pick(files, new WalOffset(30))).contains(files.subList(1, 3));
        flush(3, 10_000, 0, HOUR);
        assertThat(PICKER.pick(files, ALL)).contains(files);
    }

    @Test
    void fileOfSeveralWindowsKeepsItsNeighboursApart() {
        flush(0, 1_000, 0, HOUR);
        flush(1, 1_000, 0, 9 * HOUR);
        flush(2, 1_000, 0, HOUR);
        assertThat(PICKER.pickAny(files)).isEmpty();
        flush(3, 1_000, 0, HOUR);
        assertThat(PICKER.pickAny(files)).contains(files.subList(2, 4));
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
        small = Optional.of(new SmallFilePicker(ColumnType.TIMESTAMP_SECOND, ttl));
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
    void largeFilesOfDifferentWindowsStayApart() {
        for (int i = 0; i < 100; i++) {
            flush(i, 2 << 20, 2L * i * HOUR, (2L * i + 1) * HOUR);
        }
        assertThat(new SmallFilePicker(ColumnType.TIMESTAMP_SECOND, Optional.empty()).pick(files))
                .isEmpty();
    }

    @Test
    void noOrderOfFlushesMixesVersions() {
        var acrossWindows = new SmallFilePicker(ColumnType.TIMESTAMP_SECOND, Optional.empty());
        for (int seed = 0; seed < 130; seed++) {
            small = seed < 100 ? Optional.empty() : Optional.of(acrossWindows);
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
            while (PICKER.pickAny(files).isPresent()) {
                merge(PICKER.pickAny(files).orElseThrow());
            }
        }
    }
}
