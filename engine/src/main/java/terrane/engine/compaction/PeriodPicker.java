package terrane.engine.compaction;

import terrane.core.table.ColumnType;
import terrane.engine.manifest.Manifest.DataFile;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Chooses files of a past day or week to merge into one, so that a year has hundreds of files, not
/// one for each two hours (decision 0077). Small files are merged sooner, and over up to 12 weeks.
///
/// A file is sorted by series, so a query of one hour may read all of it. Therefore a wider period
/// allows fewer rows, and a region with few files is left as it is.
public final class PeriodPicker {
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration WEEK = Duration.ofDays(7);

    /// Fewer files cost queries little, and a backup would have to copy their rows again.
    private static final int REGION_FILES_MIN = 48;

    /// Fetching so much takes about as long as two requests. Rows that repeat themselves take
    /// hardly any bytes, but they take time to merge.
    static final Size SMALL = new Size(1 << 20, 4 << 20);

    static final Size OF_WEEK = new Size(8 << 20, 64 << 20);
    static final Size OF_DAY = new Size(32 << 20, 256 << 20);

    /// Small files are merged again for each width, which must be worth it.
    private static final int SMALL_FILES_MIN = 4;

    /// A file is rewritten only with others that have this part of its rows. So late rows cannot
    /// have a week rewritten again and again.
    private static final int REWRITE_ONE_IN = 4;

    /// To write fewer rows than this is not cheaper.
    private static final long ROWS_MIN = 1 << 14;

    /// Expired rows take room until most of their file has expired, so a file covers at most this
    /// part of the ttl.
    private static final int TTL_PARTS = 4;

    /// The widest first: one merge does what several narrower ones would. Each period lies within
    /// one of each greater width.
    private static final List<Level> LEVELS =
            List.of(
                    new Level(WEEK.multipliedBy(12), SMALL, Duration.ZERO),
                    new Level(WEEK.multipliedBy(4), SMALL, Duration.ZERO),
                    new Level(WEEK, OF_WEEK, WEEK),
                    new Level(WEEK, SMALL, Duration.ZERO),
                    new Level(DAY, OF_DAY, DAY),
                    new Level(DAY, SMALL, Duration.ZERO),
                    new Level(Duration.ofHours(8), SMALL, Duration.ZERO));

    /// Periods are counted from a Monday in UTC.
    private static final long ORIGIN_SECONDS = Duration.ofDays(4).toSeconds();

    record Size(long rows, long bytes) {}

    /// @param age so long after its end a period is merged; most queries are about younger rows
    private record Level(Duration width, Size max, Duration age) {
        boolean isSmall() {
            return max.equals(SMALL);
        }
    }

    /// What a table and its datanode allow.
    ///
    /// @param widthMax of files that are not small
    /// @param bytesMax of one file, as is `rowsMax`
    public record Bounds(Optional<Duration> ttl, Duration widthMax, long bytesMax, long rowsMax) {}

    private final ColumnType timeType;
    private final Bounds bounds;
    private final long nowSeconds;

    /// @param timeType the type of the time index
    public PeriodPicker(ColumnType timeType, Bounds bounds, Instant now) {
        this.timeType = timeType;
        this.bounds = bounds;
        this.nowSeconds = now.getEpochSecond();
    }

    /// @param files all files of the region, or all that overlap no others
    /// @return a [MergeBatch], the files of each merge from the oldest to the newest
    public List<List<DataFile>> pick(Collection<DataFile> files) {
        if (files.size() < REGION_FILES_MIN) {
            return List.of();
        }
        // Until their windows are quiet, the files of a few days may be many.
        boolean hasManyWindows =
                files.stream()
                                .map(file ->
                                        TimeWindow.of(file.minTime(), file.maxTime(), timeType))
                                .distinct()
                                .count()
                        >= REGION_FILES_MIN;
        var merges =
                LEVELS.stream()
                        .filter(level -> isAllowed(level) && (level.isSmall() || hasManyWindows))
                        .map(level -> MergeBatch.apart(pick(level, files)))
                        .filter(batch -> !batch.isEmpty())
                        .findFirst()
                        .orElse(List.of());
        int needed = 0;
        for (int left = files.size(); left >= REGION_FILES_MIN && needed < merges.size(); ) {
            left -= merges.get(needed++).size() - 1;
        }
        return merges.subList(0, needed);
    }

    /// For a client that wants as few files as possible now: chooses files of one period whose
    /// times overlap, however few rows have come late or were deleted.
    public List<List<DataFile>> pickOverlapping(Collection<DataFile> files) {
        // A full file must have room for its deletes.
        var max = new Size(2 * OF_DAY.rows, 2 * OF_DAY.bytes);
        var merges =
                LEVELS.stream()
                        .map(Level::width)
                        .distinct()
                        .flatMap(width -> byPeriod(width, files).values().stream())
                        .flatMap(own -> FileGroup.of(own).stream())
                        .map(FileGroup::files)
                        .filter(group ->
                                group.size() > 1
                                        && fits(group, max)
                                        && addsNoWidth(group)
                                        && isApart(group, othersOfTheirTime(group, files)));
        return MergeBatch.apart(merges);
    }

    /// Otherwise a wide file of a few late rows would join what the bounds keep apart.
    private static boolean addsNoWidth(List<DataFile> group) {
        var largest = largest(group);
        return group.stream().allMatch(file -> file.times().overlaps(largest.times()));
    }

    private boolean isAllowed(Level level) {
        return (level.isSmall() || level.width.compareTo(bounds.widthMax) <= 0)
                && bounds.ttl
                        .map(ttl -> level.width.multipliedBy(TTL_PARTS).compareTo(ttl) <= 0)
                        .orElse(true);
    }

    private Stream<List<DataFile>> pick(Level level, Collection<DataFile> files) {
        long newest =
                seconds(files.stream().mapToLong(DataFile::maxTime).max().orElseThrow(), timeType);
        long age = level.age.toSeconds();
        var past = byPeriod(level.width, files);
        // One row with a time in the future does not make the present old.
        past.subMap(number(nowSeconds - age, level.width), number(nowSeconds, level.width) + 1)
                .clear();
        return past.headMap(number(newest - age, level.width)).values().stream()
                .flatMap(own -> batches(own, level.max).stream())
                .flatMap(batch -> choose(batch, level, files).stream());
    }

    /// The files that lie within one period, by its number.
    private SortedMap<Long, List<DataFile>> byPeriod(Duration width, Collection<DataFile> files) {
        var periods = new TreeMap<Long, List<DataFile>>();
        for (var file : files) {
            long number = number(seconds(file.minTime(), timeType), width);
            if (number == number(seconds(file.maxTime(), timeType), width)) {
                periods.computeIfAbsent(number, _ -> new ArrayList<>()).add(file);
            }
        }
        return periods;
    }

    /// Leaves room to subtract from it.
    static long seconds(long time, ColumnType timeType) {
        return Math.max(Long.MIN_VALUE / 2, Math.floorDiv(time, timeType.unitsPerSecond()));
    }

    /// The first second of a period.
    static long start(long number, Duration width) {
        return number * width.toSeconds() + ORIGIN_SECONDS;
    }

    static long number(long seconds, Duration width) {
        return Math.floorDiv(seconds - ORIGIN_SECONDS, width.toSeconds());
    }

    /// Joins neighbours in time as far as they fit into one file.
    private List<List<DataFile>> batches(List<DataFile> own, Size max) {
        var batches = new ArrayList<FileGroup>();
        for (var group : FileGroup.of(own)) {
            var joined = batches.isEmpty() ? null : batches.getLast().and(group);
            if (joined != null && fits(joined.files(), max)) {
                batches.set(batches.size() - 1, joined);
            } else {
                batches.add(group);
            }
        }
        return batches.stream().map(FileGroup::files).toList();
    }

    private boolean fits(List<DataFile> files, Size max) {
        return files.size() <= CompactionPicker.FILES_MAX
                && files.stream().mapToLong(DataFile::rowCount).sum()
                        <= Math.min(max.rows, bounds.rowsMax)
                && files.stream().mapToLong(DataFile::sizeBytes).sum()
                        <= Math.min(max.bytes, bounds.bytesMax);
    }

    /// Leaves out the largest files until the rest is worth a merge. If other files lie between
    /// them in the log, it does the same with each run of neighbours.
    ///
    /// @param batch from the oldest to the newest
    private Optional<List<DataFile>> choose(
            List<DataFile> batch, Level level, Collection<DataFile> all) {
        int countMin = level.isSmall() ? SMALL_FILES_MIN : 2;
        var rest = new ArrayList<>(batch);
        while (rest.size() >= countMin && !(fits(rest, level.max) && isBalanced(rest))) {
            rest.remove(largest(rest));
        }
        if (rest.size() < countMin) {
            return Optional.empty();
        }
        var others = othersOfTheirTime(rest, all);
        if (isApart(rest, others)) {
            return mayUndoDivision(rest, others)
                    ? Optional.empty()
                    : Optional.of(List.copyOf(rest));
        }
        int from = 0;
        for (int to = 1; to <= rest.size(); to++) {
            if (to == rest.size() || !isApart(rest.subList(from, to + 1), others)) {
                var picked = choose(rest.subList(from, to), level, all);
                if (picked.isPresent()) {
                    return picked;
                }
                from = to;
            }
        }
        return Optional.empty();
    }

    private static List<DataFile> othersOfTheirTime(List<DataFile> own, Collection<DataFile> all) {
        var times = FileGroup.times(own);
        var names = own.stream().map(DataFile::name).collect(Collectors.toSet());
        return all.stream()
                .filter(file -> file.times().overlaps(times) && !names.contains(file.name()))
                .toList();
    }

    private static DataFile largest(List<DataFile> files) {
        return Collections.max(files, Comparator.comparingLong(DataFile::rowCount));
    }

    private static boolean isBalanced(List<DataFile> files) {
        long most = largest(files).rowCount();
        long others = files.stream().mapToLong(DataFile::rowCount).sum() - most;
        return most <= ROWS_MIN || others * REWRITE_ONE_IN >= most;
    }

    /// Whether no other file with rows of that time would be older and newer than the result.
    ///
    /// @param own from the oldest to the newest
    private static boolean isApart(List<DataFile> own, List<DataFile> others) {
        return others.stream().noneMatch(FileGroup.liesAmong(own));
    }

    /// The [DivisionPicker] could divide the result again, for ever. Each other merge makes some
    /// rows newer, which comes to an end.
    private static boolean mayUndoDivision(List<DataFile> own, List<DataFile> others) {
        return own.getFirst().lastOffset().equals(own.getLast().lastOffset())
                && FileGroup.rowCount(others) >= FileGroup.rowCount(own);
    }
}
