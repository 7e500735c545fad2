package terrane.engine.compaction;

import terrane.core.WalOffset;
import terrane.core.scan.TimeRange;
import terrane.core.table.ColumnType;
import terrane.engine.manifest.Manifest.DataFile;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;

/// Chooses the next step towards one thinned file for each old day of a physical table.
///
/// Rows are removed only from a whole [FileGroup]. Otherwise a removed row could uncover an older
/// version of itself. If a group is too wide or too large for that, its files are first cut in two
/// at one time, which removes nothing. A group within one second is not cut. Its files lose their
/// deleted and expired rows one by one, the oldest first, and have nothing to downsample.
public final class ThinningPicker {
    private static final Duration DAY = Duration.ofDays(1);

    /// Where a group is cut: at a multiple of the first of these that has one within it.
    private static final List<Duration> CUTS =
            List.of(DAY, TimeWindow.width(0), Duration.ofMinutes(5), Duration.ofSeconds(1));

    /// Late rows wait until they are an hour old, so that a trickle of them does not rewrite a day
    /// again and again; but not if they are this part of the group, or lie in so many files.
    private static final int LATE_ONE_IN = 5;

    private static final int LATE_FILES_MAX = 8;

    /// What to do next.
    public sealed interface Task {
        /// Replaces a file by one with its rows before a time, and one with the others.
        record Cut(DataFile file, long time) implements Task {}

        /// Replaces all files of some times by one.
        ///
        /// @param files from the oldest to the newest
        record Rewrite(List<DataFile> files, TimeRange times) implements Task {}

        /// Takes the rows that a file deletes out of the older ones, and then its deletes out of
        /// it.
        record Erase(DataFile deletes, List<DataFile> older) implements Task {}

        /// Takes the expired series out of a file. The older files of its times have lost them.
        record Expire(DataFile file) implements Task {}
    }

    private final ColumnType timeType;
    private final long rowsMax;
    private final long mergedRowsMax;

    /// @param timeType the type of the time index
    public ThinningPicker(ColumnType timeType) {
        this(timeType, CompactionPicker.ROWS_MAX);
    }

    /// @param rowsMax of one merge
    ThinningPicker(ColumnType timeType, long rowsMax) {
        this(timeType, rowsMax, rowsMax);
    }

    private ThinningPicker(ColumnType timeType, long rowsMax, long mergedRowsMax) {
        this.mergedRowsMax = mergedRowsMax;
        this.timeType = timeType;
        this.rowsMax = rowsMax;
    }

    /// For a region whose files have too many series for larger merges. A file that overlaps no
    /// other is not cut for that.
    public ThinningPicker mergingAtMost(long rows) {
        return new ThinningPicker(timeType, rowsMax, Math.min(rowsMax, rows));
    }

    /// What the options want of a region now.
    ///
    /// @param horizon where the first 2 h window begins to which no rule applies
    /// @param rulesAt the checksum of the rules for a file that ends at a time before the horizon
    public record Goal(long horizon, LongUnaryOperator rulesAt) {}

    /// The files that are left to the other pickers. All others end before these begin.
    public static List<DataFile> young(Collection<DataFile> files, long horizon) {
        return FileGroup.of(files).stream()
                .filter(group -> group.times().from() >= horizon)
                .flatMap(group -> group.files().stream())
                .toList();
    }

    /// @param files all files of the region
    /// @param quietBelow late rows below this offset have waited long enough
    /// @param isBusy whether some times must be left as they are for now
    public Optional<Task> pick(
            Collection<DataFile> files,
            Goal goal,
            WalOffset quietBelow,
            Predicate<TimeRange> isBusy) {
        var old =
                FileGroup.of(files).stream()
                        .filter(group -> group.times().from() < goal.horizon)
                        .toList();
        for (var batch : joinDays(old, goal.horizon)) {
            var times = batch.times();
            if (isBusy.test(times)) {
                continue;
            }
            Optional<Task> task;
            if (!fits(batch, DAY)) {
                task = cut(batch).or(() -> erase(batch)).or(() -> expire(batch, goal));
            } else if (times.to() >= goal.horizon) {
                task = cut(batch, goal.horizon);
            } else {
                boolean isDue = isDue(batch, goal.rulesAt.applyAsLong(times.to()), quietBelow);
                task = isDue ? Optional.of(rewrite(batch)) : Optional.empty();
            }
            if (task.isPresent()) {
                return task;
            }
        }
        return Optional.empty();
    }

    /// Chooses the next step towards files without deleted rows.
    ///
    /// @param files all files of the region
    /// @param below deletes from this offset on may stay
    public Optional<Task> pickDeletes(Collection<DataFile> files, WalOffset below) {
        return FileGroup.of(files).stream()
                .filter(group ->
                        group.files().stream()
                                .anyMatch(file ->
                                        file.hasState() && file.firstOffset().isBelow(below)))
                .flatMap(group ->
                        (fits(group, TimeWindow.width(0))
                                        ? Optional.of(rewrite(group))
                                        : cut(group).or(() -> erase(group)))
                                .stream())
                .findFirst();
    }

    /// Joins the groups of each day that is wholly old, as far as one merge can take them.
    private List<FileGroup> joinDays(List<FileGroup> groups, long horizon) {
        var batches = new ArrayList<FileGroup>();
        for (var group : groups) {
            boolean isOldDay = number(group.times().to(), DAY) < number(horizon, DAY);
            var joined = batches.isEmpty() || !isOldDay ? null : batches.getLast().and(group);
            if (joined != null && fits(joined, DAY)) {
                batches.set(batches.size() - 1, joined);
            } else {
                batches.add(group);
            }
        }
        return batches;
    }

    private static boolean isDue(FileGroup batch, long rules, WalOffset quietBelow) {
        var late = batch.files().stream().filter(file -> file.thinning().rules() != rules).toList();
        if (late.isEmpty()) {
            return batch.files().size() > 1;
        }
        return late.size() >= LATE_FILES_MAX
                || late.stream().mapToLong(DataFile::rowCount).sum() * LATE_ONE_IN
                        >= batch.rowCount()
                || late.getFirst().lastOffset().isBelow(quietBelow);
    }

    private boolean fits(FileGroup group, Duration width) {
        return group.rowCount() <= (group.files().size() == 1 ? rowsMax : mergedRowsMax)
                && number(group.times().from(), width) == number(group.times().to(), width);
    }

    private static Task rewrite(FileGroup group) {
        return new Task.Rewrite(group.files(), group.times());
    }

    private static Optional<Task> erase(FileGroup group) {
        var files = group.files();
        return files.stream()
                .filter(DataFile::hasState)
                .findFirst()
                .map(file -> new Task.Erase(file, files.subList(0, files.indexOf(file))));
    }

    private static Optional<Task> expire(FileGroup group, Goal goal) {
        long rules = goal.rulesAt.applyAsLong(group.times().to());
        return group.files().stream()
                .filter(file -> file.thinning().rules() != rules)
                .findFirst()
                .map(Task.Expire::new);
    }

    /// Cuts near the middle. Empty for a group within one second.
    private Optional<Task> cut(FileGroup group) {
        for (var width : CUTS) {
            long first = number(group.times().from(), width);
            long last = number(group.times().to(), width);
            if (first < last) {
                long middle = last - ((last - first) >>> 1);
                return cut(group, middle * units(width));
            }
        }
        return Optional.empty();
    }

    private static Optional<Task> cut(FileGroup group, long time) {
        return group.files().stream()
                .filter(file -> file.minTime() < time && time <= file.maxTime())
                .findFirst()
                .map(file -> new Task.Cut(file, time));
    }

    private long number(long time, Duration width) {
        return Math.floorDiv(time, units(width));
    }

    private long units(Duration width) {
        return width.toSeconds() * timeType.unitsPerSecond();
    }
}
