package terrane.engine.compaction;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.table.ColumnType;
import terrane.core.table.Retention;
import terrane.core.table.TableSchema;
import terrane.engine.manifest.Manifest.DataFile;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/// Chooses files of one time window to merge into one. In a simulated week of steady writes, each
/// row was rewritten two to three times.
///
/// - In the newest window eight files of about one size become one; in a past one, four.
/// - A window that got no rows for an hour becomes one file. If all but its largest file come to
///   less than 5 % of that, only the small ones are merged.
/// - Only neighbours in the order of the log are merged, and only if no other file with rows of
///   that time lies between them: it would be older and newer than the result.
public final class CompactionPicker {
    /// How many files of about one size become one.
    private static final int FILES_IN_NEWEST = 8;

    private static final int FILES_IN_PAST = 4;

    /// The largest file is rewritten if the others have at least this part of its rows.
    private static final int REWRITE_ONE_IN = 20;

    /// Merging 64 files takes twice as long for each row as merging 16. Each needs a file
    /// descriptor and a megabyte of memory.
    public static final int FILES_MAX = 64;

    /// A merge needs four bytes of memory for each row if the rows of the files alternate, and
    /// three times as much while it makes room for them. Larger files are left as they are.
    static final long ROWS_MAX = HeapLimit.of(12L << 26, 6) / 12;

    /// With so many columns, a footer in memory takes a byte for each row.
    private static final int FOOTER_COLUMNS = 256;

    private final ColumnType timeType;
    private final long rowsMax;

    /// @param timeType the type of the time index
    /// @param rowsMax of one merge
    public CompactionPicker(ColumnType timeType, long rowsMax) {
        this.rowsMax = rowsMax;
        this.timeType = timeType;
    }

    /// How many rows one merge takes. Each query of the result reads its whole footer.
    public static long rowsMax(TableSchema schema) {
        return ROWS_MAX * FOOTER_COLUMNS / Math.max(FOOTER_COLUMNS, schema.columns().size());
    }

    /// @param files all files of the region
    /// @param quietBelow the region's flushed offset of an hour ago
    /// @return a [MergeBatch], the files of each merge from the oldest to the newest
    public List<List<DataFile>> pick(Collection<DataFile> files, WalOffset quietBelow) {
        long newest = files.stream().mapToLong(DataFile::maxTime).max().orElse(0);
        return choose(
                files,
                (window, run) -> {
                    boolean quiet = run.stream().allMatch(f -> f.lastOffset().isBelow(quietBelow));
                    var all = quiet ? ofQuiet(run) : Optional.<List<DataFile>>empty();
                    boolean past = window.isBefore(newest, timeType);
                    return all.isPresent()
                            ? all
                            : ofOneSize(run, past ? FILES_IN_PAST : FILES_IN_NEWEST);
                });
    }

    /// As [#pick] for a client that wants as few files as possible now.
    public List<List<DataFile>> pickAny(Collection<DataFile> files) {
        return choose(files, (_, run) -> run.size() > 1 ? Optional.of(run) : Optional.empty());
    }

    /// Finds files that a reader must merge: those whose times overlap, or one with deletes. Their
    /// merged file has no deletes, because no other file has rows of its time.
    ///
    /// @return from the oldest to the newest; empty if each row has one version
    /// @throws TerraneException.Rejected if they are too many for one merge
    public static Optional<List<DataFile>> pickUnmerged(Collection<DataFile> files) {
        var group =
                FileGroup.of(files).stream()
                        .filter(each -> each.files().size() > 1 || each.hasState())
                        .map(FileGroup::files)
                        .findFirst()
                        .orElse(List.of());
        if (group.size() > FILES_MAX || (group.size() > 1 && rows(group) > ROWS_MAX)) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "files of one time are too large to be merged for append mode; create another"
                            + " table and copy the rows: files=%d rows=%d",
                    group.size(),
                    rows(group));
        }
        return group.isEmpty() ? Optional.empty() : Optional.of(group);
    }

    /// Finds the files in which all rows have expired. A file stays while it overlaps an older one
    /// that stays: it may have deleted or replaced rows of that one, which would come back if the
    /// table's `ttl` was raised.

    public static List<DataFile> expired(Collection<DataFile> files, Retention retention) {
        var kept = new ArrayList<DataFile>();
        var expired = new ArrayList<DataFile>();
        for (var file :
                files.stream().sorted(Comparator.comparing(DataFile::lastOffset)).toList()) {
            boolean stays =
                    !retention.hasExpired(file.maxTime())
                            || kept.stream().anyMatch(old -> old.times().overlaps(file.times()));
            (stays ? kept : expired).add(file);
        }
        return expired;
    }

    private interface Rule {
        /// @param run neighbours in the order of the log, which may all become one file
        Optional<List<DataFile>> choose(TimeWindow window, List<DataFile> run);
    }

    /// The choices with the most files come first, and of these the ones with the fewest rows: they
    /// help queries most for their cost.
    private List<List<DataFile>> choose(Collection<DataFile> files, Rule rule) {
        var byWindow = new LinkedHashMap<TimeWindow, List<DataFile>>();
        files.stream()
                .sorted(
                        Comparator.comparing(DataFile::lastOffset)
                                .thenComparingLong(DataFile::minTime))
                .forEach(file ->
                        byWindow.computeIfAbsent(
                                        TimeWindow.of(file.minTime(), file.maxTime(), timeType),
                                        _ -> new ArrayList<>())
                                .add(file));
        var choices = new ArrayList<List<DataFile>>();
        byWindow.forEach((window, own) -> {
            if (own.size() > 1) {
                for (var run : runs(own, files)) {
                    rule.choose(window, run)
                            .flatMap(chosen -> withTies(chosen, run, own))
                            .ifPresent(choices::add);
                }
            }
        });
        choices.sort(
                Comparator.<List<DataFile>>comparingInt(List::size)
                        .reversed()
                        .thenComparingLong(CompactionPicker::rows));
        return MergeBatch.apart(choices.stream());
    }

    /// Files that were restored or inherited have one version if their times are apart. Such a file
    /// goes along if the merged one would overlap it, because neither would be the newer.
    ///
    /// @param own all files of the window
    /// @return empty if one would have to, and is not in the run
    private static Optional<List<DataFile>> withTies(
            List<DataFile> chosen, List<DataFile> run, List<DataFile> own) {
        if (!cutsTie(chosen, own)) {
            return Optional.of(chosen);
        }
        return Optional.of(
                        run.stream()
                                .filter(file ->
                                        isBetween(file, chosen.getFirst(), chosen.getLast()))
                                .toList())
                .filter(wider -> !cutsTie(wider, own));
    }

    private static boolean cutsTie(List<DataFile> chosen, List<DataFile> own) {
        var times = FileGroup.times(chosen);
        return own.stream()
                .anyMatch(file ->
                        isBetween(file, chosen.getFirst(), chosen.getLast())
                                && file.times().overlaps(times)
                                && !chosen.contains(file));
    }

    private static long rows(List<DataFile> files) {
        return files.stream().mapToLong(DataFile::rowCount).sum();
    }

    /// Divides the files of a window, so that the files of each part may become one.
    private List<List<DataFile>> runs(List<DataFile> own, Collection<DataFile> all) {
        long from = own.stream().mapToLong(DataFile::minTime).min().orElse(0);
        long to = own.stream().mapToLong(DataFile::maxTime).max().orElse(0);
        var others =
                all.stream()
                        .filter(file -> file.minTime() <= to && file.maxTime() >= from)
                        .filter(file -> !own.contains(file))
                        .toList();
        var runs = new ArrayList<List<DataFile>>();
        var run = new ArrayList<DataFile>();
        long rows = 0;
        for (var file : own) {
            boolean isFull =
                    run.size() == FILES_MAX || (rows > 0 && rows + file.rowCount() > rowsMax);
            boolean isApart =
                    !run.isEmpty()
                            && others.stream().anyMatch(o -> isBetween(o, run.getLast(), file));
            if (isFull || isApart) {
                runs.add(List.copyOf(run));
                run.clear();
                rows = 0;
            }
            run.add(file);
            rows += file.rowCount();
        }
        runs.add(List.copyOf(run));
        return runs;
    }

    /// Whether a file has a part of the log that also the merged file would claim.
    private static boolean isBetween(DataFile other, DataFile older, DataFile newer) {
        return !other.lastOffset().isBelow(older.firstOffset())
                && !newer.lastOffset().isBelow(other.firstOffset());
    }

    private static Optional<List<DataFile>> ofQuiet(List<DataFile> run) {
        int largest = 0;
        for (int i = 1; i < run.size(); i++) {
            largest = run.get(i).rowCount() > run.get(largest).rowCount() ? i : largest;
        }
        long most = run.get(largest).rowCount();
        if (run.size() > 1 && (rows(run) - most) * REWRITE_ONE_IN >= most) {
            return Optional.of(run);
        }
        var older = run.subList(0, largest);
        var newer = run.subList(largest + 1, run.size());
        var small = newer.size() >= older.size() ? newer : older;
        return small.size() > 1 ? Optional.of(small) : Optional.empty();
    }

    /// Finds `count` files of one size, the smallest first. Smaller ones between them go along.
    ///
    /// @param count also how much larger the next size is
    private static Optional<List<DataFile>> ofOneSize(List<DataFile> run, int count) {
        int[] sizes = run.stream().mapToInt(file -> size(file.rowCount(), count)).toArray();
        return Arrays.stream(sizes)
                .sorted()
                .distinct()
                .mapToObj(size -> ofSize(run, sizes, size, count))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static Optional<List<DataFile>> ofSize(
            List<DataFile> run, int[] sizes, int size, int count) {
        int first = 0;
        int found = 0;
        for (int i = 0; i < sizes.length; i++) {
            if (sizes[i] > size) {
                found = 0;
            } else if (sizes[i] == size) {
                first = found == 0 ? i : first;
                found++;
            }
            if (found == count) {
                return Optional.of(run.subList(first, i + 1));
            }
        }
        return Optional.empty();
    }

    private static int size(long rows, int factor) {
        int size = 0;
        for (long rest = rows; rest >= factor; rest /= factor) {
            size++;
        }
        return size;
    }
}
