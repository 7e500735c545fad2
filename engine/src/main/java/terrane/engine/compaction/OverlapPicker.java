package terrane.engine.compaction;

import terrane.core.scan.TimeRange;
import terrane.core.table.ColumnType;
import terrane.engine.manifest.Manifest.DataFile;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Chooses files of different widths to merge, where many have rows of one time (decision 0120).
/// Rows that come days late leave such files. They lie between each other in the log, so those of
/// one window cannot be merged alone.
public final class OverlapPicker {
    /// Fewer files that hang together cost queries little.
    private static final int GROUP_FILES_MIN = 12;

    /// So many files of a merge have rows of one time.
    private static final int DEPTH_MIN = 4;

    /// So few rows may be merged whatever the sizes and widths of their files.
    static final long FEW_ROWS = 1 << 16;

    /// A query of a short time reads all of a file. So rows go into one that is at most so many
    /// times as wide, on average.
    private static final int WIDENING_MAX = 3;

    private final ColumnType timeType;
    private final long rowsMax;

    /// @param timeType the type of the time index
    /// @param rowsMax of one merge
    public OverlapPicker(ColumnType timeType, long rowsMax) {
        this.rowsMax = rowsMax;
        this.timeType = timeType;
    }

    /// @param files all files of the region, or all that overlap no others
    /// @return a [MergeBatch], the files of each merge from the oldest to the newest
    public List<List<DataFile>> pick(Collection<DataFile> files) {
        var merges = new ArrayList<List<DataFile>>();
        for (var group : FileGroup.of(files)) {
            if (group.files().size() >= GROUP_FILES_MIN) {
                merges.addAll(pickIn(group.files()));
            }
        }
        return MergeBatch.apart(merges.stream());
    }

    private List<List<DataFile>> pickIn(List<DataFile> group) {
        var merges = new ArrayList<List<DataFile>>();
        var taken = new ArrayList<TimeRange>();
        for (var first : group) {
            boolean isWide =
                    TimeWindow.of(first.minTime(), first.maxTime(), timeType).doublings() > 0;
            if (isWide && taken.stream().noneMatch(first.times()::overlaps)) {
                longestFrom(first, group)
                        .ifPresent(merge -> {
                            merges.add(merge);
                            taken.add(FileGroup.times(merge));
                        });
            }
        }
        return merges;
    }

    /// Adds the next newer file of their times again and again.
    private Optional<List<DataFile>> longestFrom(DataFile first, List<DataFile> group) {
        var longest = Optional.<List<DataFile>>empty();
        var chosen = List.of(first);
        var times = first.times();
        for (var next : group) {
            if (chosen.getLast().lastOffset().isBelow(next.lastOffset())
                    && next.times().overlaps(times)) {
                chosen =
                        withThoseBetween(
                                Stream.concat(chosen.stream(), Stream.of(next)).toList(), group);
                if (chosen.size() > CompactionPicker.FILES_MAX
                        || FileGroup.rowCount(chosen) > rowsMax) {
                    break;
                }
                times = FileGroup.times(chosen);
                longest = isWorthwhile(chosen) ? Optional.of(chosen) : longest;
            }
        }
        return longest;
    }

    /// Adds each file that would be older and newer than the result, until there is none or they
    /// are too many.
    private static List<DataFile> withThoseBetween(List<DataFile> some, List<DataFile> group) {
        var chosen = some;
        int before = 0;
        while (chosen.size() > before && chosen.size() <= CompactionPicker.FILES_MAX) {
            before = chosen.size();
            chosen = group.stream().filter(FileGroup.liesAmong(chosen)).toList();
        }
        return chosen;
    }

    private static boolean isWorthwhile(List<DataFile> files) {
        long rows = FileGroup.rowCount(files);
        double widths =
                files.stream().mapToDouble(file -> file.rowCount() * width(file.times())).sum();
        boolean isCheap =
                rows <= FEW_ROWS
                        || (rows * width(FileGroup.times(files)) <= WIDENING_MAX * widths
                                && files.stream().allMatch(file -> 2 * file.rowCount() <= rows));
        return isCheap && FileGroup.depth(files) >= DEPTH_MIN;
    }

    private static double width(TimeRange times) {
        return (double) times.to() - times.from() + 1;
    }
}
