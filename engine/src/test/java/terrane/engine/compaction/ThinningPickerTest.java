package terrane.engine.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import terrane.core.WalOffset;
import terrane.core.table.ColumnType;
import terrane.engine.compaction.ThinningPicker.Goal;
import terrane.engine.compaction.ThinningPicker.Task;
import terrane.engine.manifest.FileThinning;
import terrane.engine.manifest.Manifest.DataFile;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;

/// Carries the tasks out on descriptions of files. Times are in seconds.
class ThinningPickerTest {
    private static final long HOUR = 3_600;
    private static final long DAY = 24 * HOUR;
    private static final long ROWS_MAX = 10_000;
    private static final WalOffset ALL_QUIET = new WalOffset(Long.MAX_VALUE);

    private final ThinningPicker picker = new ThinningPicker(ColumnType.TIMESTAMP_SECOND, ROWS_MAX);
    private final List<DataFile> files = new ArrayList<>();
    private int count;

    private void flush(long from, long to, long rows, boolean hasState) {
        var offset = new WalOffset(count);
        files.add(file(from, to, rows, offset, hasState));
    }

    private DataFile file(long from, long to, long rows, WalOffset offset, boolean hasState) {
        return new DataFile("f" + count++, 1, rows, from, to, offset, offset, 1, hasState);
    }

    /// @return how many tasks there were
    private int settle(Goal goal, WalOffset quietBelow) {
        return settle(goal, () -> picker.pick(files, goal, quietBelow, _ -> false));
    }

    private int settle(Goal goal, Supplier<Optional<Task>> next) {
        int tasks = 0;
        for (var task = next.get(); task.isPresent(); task = next.get()) {
            assertThat(++tasks).as("it comes to an end").isLessThan(5_000);
            switch (task.get()) {
                case Task.Cut(var file, long time) -> cut(file, time);
                case Task.Rewrite rewrite -> rewrite(rewrite, goal);
                case Task.Erase _, Task.Expire _ -> throw new AssertionError("it can be cut");
            }
        }
        return tasks;
    }

    private void cut(DataFile file, long time) {
        long early =
                file.rowCount() * (time - file.minTime()) / (file.maxTime() - file.minTime() + 1);
        var offset = file.lastOffset();
        files.remove(file);
        files.add(file(file.minTime(), time - 1, early, offset, file.hasState()));
        files.add(file(time, file.maxTime(), file.rowCount() - early, offset, file.hasState()));
    }

    private void rewrite(Task.Rewrite task, Goal goal) {
        var times = task.times();
        long rows = task.files().stream().mapToLong(DataFile::rowCount).sum();
        files.removeAll(task.files());
        assertThat(files).as("all rows of its times").noneMatch(f -> f.times().overlaps(times));
        assertThat(times.to()).isLessThan(goal.horizon());
        assertThat(rows).isLessThanOrEqualTo(ROWS_MAX);
        var offset = task.files().getLast().lastOffset();
        files.add(
                file(times.from(), times.to(), rows, offset, false)
                        .with(FileThinning.NONE.withRules(goal.rulesAt().applyAsLong(times.to()))));
    }

    @Test
    void oldWindowsBecomeDaysOnce() {
        for (long start = 0; start < 3 * DAY; start += 2 * HOUR) {
            flush(start, start + 2 * HOUR - 1, 100, false);
        }
        var goal = new Goal(2 * DAY + 4 * HOUR, _ -> 7);
        assertThat(settle(goal, WalOffset.ZERO)).as("two days and two windows").isEqualTo(4);
        assertThat(ThinningPicker.young(files, goal.horizon())).hasSize(10);
        assertThat(settle(goal, ALL_QUIET)).isZero();
        assertThat(settle(new Goal(goal.horizon(), time -> time < DAY ? 8 : 7), WalOffset.ZERO))
                .as("the next step applies to the first day")
                .isEqualTo(1);
    }

    @Test
    void smallerMergesCutOnlyFilesThatOverlap() {
        var goal = new Goal(2 * DAY, _ -> 7);
        flush(0, DAY - 1, 4_000, false);
        flush(DAY, 2 * DAY - 1, 1_500, false);
        flush(DAY, 2 * DAY - 1, 1_500, false);

        settle(goal, () -> picker.mergingAtMost(2_000).pick(files, goal, ALL_QUIET, _ -> false));

        assertThat(files)
                .extracting(DataFile::rowCount)
                .containsExactlyInAnyOrder(4_000L, 1_500L, 1_500L);
    }

    @Test
    void fewLateRowsWaitUntilTheyAreQuiet() {
        var goal = new Goal(DAY, _ -> 7);
        flush(0, DAY - 1, 1_000, false);
        settle(goal, WalOffset.ZERO);
        flush(HOUR, HOUR, 1, false);
        assertThat(settle(goal, WalOffset.ZERO)).isZero();
        assertThat(picker.pick(files, goal, ALL_QUIET, times -> times.contains(5))).isEmpty();
        assertThat(settle(goal, ALL_QUIET)).isEqualTo(1);
    }

    private void flushAtRandom(Random random) {
        files.clear();
        for (int i = random.nextInt(40); i >= 0; i--) {
            long from = random.nextLong(-2 * DAY, 6 * DAY);
            long length = random.nextLong(random.nextInt(4) == 0 ? 5 * DAY : 2 * HOUR) + 100;
            flush(from, from + length, random.nextLong(1, ROWS_MAX), random.nextInt(5) == 0);
        }
    }

    @Test
    void wideAndLargeFilesAreCutUntilAllOldRowsAreThinned() {
        for (int seed = 0; seed < 100; seed++) {
            var random = new Random(seed);
            flushAtRandom(random);
            var goal = new Goal(2 * HOUR * random.nextInt(60), time -> time < DAY ? 8 : 7);
            settle(goal, ALL_QUIET);
            for (var file : files) {
                assertThat(file.thinning().rules() != 0)
                        .as("seed %d: %s", seed, file)
                        .isEqualTo(file.minTime() < goal.horizon());
            }
        }
    }

    @Test
    void deletesAreRemovedWhateverTheyOverlap() {
        for (int seed = 0; seed < 30; seed++) {
            flushAtRandom(new Random(seed));
            settle(new Goal(Long.MAX_VALUE, _ -> 0), () -> picker.pickDeletes(files, ALL_QUIET));
            assertThat(files).as("seed %d", seed).noneMatch(DataFile::hasState);
        }
    }
}
