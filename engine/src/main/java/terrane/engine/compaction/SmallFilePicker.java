package terrane.engine.compaction;

import terrane.core.WalOffset;
import terrane.core.table.ColumnType;
import terrane.engine.manifest.Manifest.DataFile;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Chooses small files of neighbouring time windows to merge into one. A table with few rows is
/// flushed by age, and would otherwise keep twelve tiny files for each day.
///
/// In a region with 48 files or more, four or more files within a past window of 8 h, 32 h, 5 days,
/// 21 days or 85 days become one, if they are small together. So each row is rewritten about once
/// for each of these widths.
public final class SmallFilePicker {
    /// Fewer files cost queries little, and a backup would have to copy their rows again.
    private static final int REGION_FILES_MIN = 48;

    private static final int FILES_MIN = 4;

    /// As for any merge.
    private static final int FILES_MAX = 64;

    /// A query of one hour fetches the whole file. So much takes about as long as two requests.
    private static final long BYTES_MAX = 4 << 20;

    /// Rows that repeat themselves take hardly any bytes, but they take time to merge.
    private static final long ROWS_MAX = 1 << 20;

    /// Each width is four times the one before.
    private static final int DOUBLINGS_STEP = 2;

    private static final int DOUBLINGS_MAX = 10;

    /// A file is deleted when its last row has expired, so it covers at most this part of the ttl.
    private static final int TTL_PARTS = 4;

    private final ColumnType timeType;
    private final Optional<Duration> ttl;

    /// @param timeType the type of the time index
    /// @param ttl of the table
    public SmallFilePicker(ColumnType timeType, Optional<Duration> ttl) {
        this.timeType = timeType;
        this.ttl = ttl;
    }

    /// @param files all files of the region
    /// @return the files to merge next, from the oldest to the newest; empty if there is nothing to
    ///   do
    public Optional<List<DataFile>> pick(Collection<DataFile> files) {
        if (files.size() < REGION_FILES_MIN) {
            return Optional.empty();
        }
        long newest = files.stream().mapToLong(DataFile::maxTime).max().orElse(0);
        var ordered = files.stream().sorted(Comparator.comparing(DataFile::lastOffset)).toList();
        // The widest first: one merge does what several narrower ones would.
        for (int doublings = DOUBLINGS_MAX; doublings > 0; doublings -= DOUBLINGS_STEP) {
            var width = TimeWindow.width(doublings);
            if (ttl.isEmpty() || width.multipliedBy(TTL_PARTS).compareTo(ttl.get()) <= 0) {
                var picked = pick(ordered, doublings, newest);
                if (picked.isPresent()) {
                    return picked;
                }
            }
        }
        return Optional.empty();
    }

    private Optional<List<DataFile>> pick(List<DataFile> files, int doublings, long newest) {
        var byWindow = new LinkedHashMap<TimeWindow, List<DataFile>>();
        for (var file : files) {
            long number = TimeWindow.number(file.minTime(), timeType) >> doublings;
            var window = new TimeWindow(number, doublings);
            if (window.contains(TimeWindow.of(file.minTime(), file.maxTime(), timeType))
                    && window.isBefore(newest, timeType)) {
                byWindow.computeIfAbsent(window, _ -> new ArrayList<>()).add(file);
            }
        }
        return byWindow.values().stream()
                .filter(own -> isWorthMerging(own) && !hasOtherBetween(own, files))
                .findFirst();
    }

    private static boolean isWorthMerging(List<DataFile> own) {
        return own.size() >= FILES_MIN
                && own.size() <= FILES_MAX
                && own.stream().mapToLong(DataFile::sizeBytes).sum() <= BYTES_MAX
                && own.stream().mapToLong(DataFile::rowCount).sum() <= ROWS_MAX;
    }

    /// Whether another file with rows of that time would be older and newer than the result.
    private static boolean hasOtherBetween(List<DataFile> own, List<DataFile> all) {
        long from = own.stream().mapToLong(DataFile::minTime).min().orElse(0);
        long to = own.stream().mapToLong(DataFile::maxTime).max().orElse(0);
        var first = own.stream().map(DataFile::firstOffset).reduce(WalOffset::min).orElseThrow();
        var last = own.getLast().lastOffset();
        var merged = Set.copyOf(own);
        return all.stream()
                .filter(file -> file.minTime() <= to && file.maxTime() >= from)
                .filter(file -> !merged.contains(file))
                .anyMatch(file ->
                        !file.lastOffset().isBelow(first) && !last.isBelow(file.firstOffset()));
    }
}
