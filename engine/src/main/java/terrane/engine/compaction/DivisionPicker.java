package terrane.engine.compaction;

import terrane.core.WalOffset;
import terrane.core.scan.TimeRange;
import terrane.core.table.ColumnType;
import terrane.core.table.TableSchema;
import terrane.engine.manifest.Manifest.DataFile;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Chooses wide files to divide by time, where other files have most rows of their times and all
/// cannot become one file (decision 0120). The parts can then be merged with the files of their own
/// weeks, days or windows.
public final class DivisionPicker {
    /// Each part reads the whole file.
    private static final int CUTS_MAX = 12;

    /// If merges leave more files with rows of one time, each merge would have to take too many
    /// neighbours along. Then even small files are divided.
    private static final int DEPTH_MAX = 10;

    /// The widest first. Each period lies within one of each greater width.
    private static final List<Level> LEVELS =
            List.of(
                    new Level(Duration.ofDays(7), PeriodPicker.SMALL.rows()),
                    new Level(Duration.ofDays(1), PeriodPicker.OF_WEEK.rows()),
                    new Level(TimeWindow.width(0), PeriodPicker.OF_DAY.rows()));

    private final ColumnType timeType;
    private final long rowsMax;

    /// @param rowsMax with more rows, a time is cut where the periods of this width begin
    private record Level(Duration width, long rowsMax) {}

    /// @param cuts the first time of each part but the first, ascending
    public record Division(DataFile file, List<Long> cuts) {
        public List<TimeRange> parts() {
            var parts = new ArrayList<TimeRange>();
            long from = Long.MIN_VALUE;
            for (long cut : cuts) {
                parts.add(new TimeRange(from, cut - 1));
                from = cut;
            }
            parts.add(new TimeRange(from, Long.MAX_VALUE));
            return parts;
        }
    }

    public DivisionPicker(TableSchema schema) {
        this(schema.timeIndex().type(), CompactionPicker.rowsMax(schema));
    }

    /// @param timeType the type of the time index
    /// @param rowsMax of one merge
    DivisionPicker(ColumnType timeType, long rowsMax) {
        this.rowsMax = rowsMax;
        this.timeType = timeType;
    }

    /// Only for files of which no picker would merge any.
    ///
    /// @param files all files of the region, or all that overlap no others
    /// @param quietBelow newer files stay whole, because they may still be merged with each other
    /// @return as many as a [MergeBatch] has
    public List<Division> pick(Collection<DataFile> files, WalOffset quietBelow) {
        var divisions =
                FileGroup.of(files).stream()
                        .flatMap(group -> pickIn(group.files(), quietBelow))
                        .limit(MergeBatch.MERGES_MAX / 4)
                        .toList();
        return divisions.subList(
                0, MergeBatch.first(divisions.stream().map(each -> List.of(each.file()))).size());
    }

    /// The widest first, so that the parts of many files are merged before they are divided again.
    private Stream<Division> pickIn(List<DataFile> group, WalOffset quietBelow) {
        return group.stream()
                .filter(file ->
                        file.lastOffset().isBelow(quietBelow) && file.inheritance().isEmpty())
                .sorted(
                        Comparator.comparingDouble(
                                file -> (double) file.minTime() - file.maxTime()))
                .flatMap(file -> divide(file, group).stream());
    }

    private Optional<Division> divide(DataFile file, List<DataFile> group) {
        if (TimeWindow.of(file.minTime(), file.maxTime(), timeType).doublings() == 0
                || hasMostRows(file, group)) {
            return Optional.empty();
        }
        double rows = rowsIn(file.times(), group);
        var beside = group.stream().filter(other -> other.times().overlaps(file.times())).toList();
        long rowsMin = Math.min(OverlapPicker.FEW_ROWS, FileGroup.rowCount(beside) / beside.size());
        var large = beside.stream().filter(other -> other.rowCount() >= rowsMin).toList();
        // Rows with wrong clocks may lie decades from all others.
        var filled = FileGroup.times(large);
        var whole = large.stream().filter(other -> hasMostRows(other, group)).toList();
        boolean isStuck = FileGroup.depth(beside) > DEPTH_MAX;
        return LEVELS.stream()
                .filter(level -> isStuck || rows > Math.min(level.rowsMax(), rowsMax))
                .map(level ->
                        cuts(file, filled, level.width())
                                .filter(cut -> whole.stream().noneMatch(other -> isCut(other, cut)))
                                .boxed()
                                .toList())
                .filter(cuts -> !cuts.isEmpty())
                .findFirst()
                .map(cuts -> new Division(file, cuts));
    }

    /// Such a file stays whole, and the others fit themselves to it.
    private static boolean hasMostRows(DataFile file, List<DataFile> group) {
        return 2.0 * file.rowCount() > rowsIn(file.times(), group);
    }

    /// As if the rows of each file lay evenly over its times.
    private static double rowsIn(TimeRange times, List<DataFile> files) {
        double rows = 0;
        for (var file : files) {
            rows +=
                    file.times().overlaps(times)
                            ? file.rowCount() * file.times().shareIn(times)
                            : 0;
        }
        return rows;
    }

    /// Where periods begin within a file, in and around some times. Of many it takes each second or
    /// fourth and so on, so that other files mostly get the same cuts.
    private LongStream cuts(DataFile file, TimeRange filled, Duration width) {
        long first = Math.max(period(file.minTime(), width) + 1, period(filled.from(), width));
        long last = Math.min(period(file.maxTime(), width), period(filled.to(), width) + 1);
        long step = Math.max(1, 2 * Long.highestOneBit(Math.max(0, last - first) / CUTS_MAX));
        return LongStream.rangeClosed(Math.ceilDiv(first, step), Math.floorDiv(last, step))
                .map(number -> PeriodPicker.start(number * step, width) * timeType.unitsPerSecond())
                .filter(cut -> isCut(file, cut));
    }

    private long period(long time, Duration width) {
        return PeriodPicker.number(PeriodPicker.seconds(time, timeType), width);
    }

    /// @param cut the first time of a part
    private static boolean isCut(DataFile file, long cut) {
        return file.minTime() < cut && cut <= file.maxTime();
    }
}
