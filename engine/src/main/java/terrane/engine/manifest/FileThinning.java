package terrane.engine.manifest;

import terrane.core.scan.ThinnedTimes;
import terrane.core.scan.TimeRange;
import terrane.core.table.ColumnType;
import terrane.engine.manifest.Manifest.DataFile;

import java.util.Collection;
import java.util.List;

/// What the options `downsample` and `retention` have done to a data file.
///
/// @param rules a checksum of the rules that were applied to all its rows; 0 for none
/// @param intervalSeconds a multiple of each interval by which it has lost samples; 0 if it has
///   lost none to downsampling
/// @param times where it has lost them, in the unit of the time index
/// @param lacksHistograms whether native histograms are among them
public record FileThinning(
        long rules, long intervalSeconds, TimeRange times, boolean lacksHistograms) {
    public static final FileThinning NONE = new FileThinning(0, 0, new TimeRange(0, -1), false);

    /// What a merge of these files inherits. No rules have been applied to it as a whole.
    public static FileThinning ofMerged(Collection<DataFile> files) {
        var merged = NONE;
        for (var file : files) {
            var own = file.thinning();
            merged = merged.and(own.intervalSeconds, own.times, own.lacksHistograms);
        }
        return merged;
    }

    /// This, and samples lost by an interval in some more times.
    ///
    /// @param seconds 0 for none
    public FileThinning and(long seconds, TimeRange more, boolean hasLostHistograms) {
        if (seconds == 0) {
            return this;
        }
        return intervalSeconds == 0
                ? new FileThinning(rules, seconds, more, hasLostHistograms)
                : new FileThinning(
                        rules,
                        ThinnedTimes.commonInterval(intervalSeconds, seconds),
                        new TimeRange(
                                Math.min(times.from(), more.from()),
                                Math.max(times.to(), more.to())),
                        lacksHistograms || hasLostHistograms);
    }

    public FileThinning withRules(long applied) {
        return new FileThinning(applied, intervalSeconds, times, lacksHistograms);
    }

    /// For a file that has only these times.
    FileThinning within(TimeRange file) {
        var left =
                new TimeRange(Math.max(times.from(), file.from()), Math.min(times.to(), file.to()));
        return NONE.withRules(rules)
                .and(left.isEmpty() ? 0 : intervalSeconds, left, lacksHistograms);
    }

    /// @param type of the time index
    public static ThinnedTimes timesOf(List<DataFile> files, ColumnType type) {
        var spans =
                files.stream()
                        .map(DataFile::thinning)
                        .filter(each -> each.intervalSeconds > 0)
                        .map(each ->
                                new ThinnedTimes.Span(
                                        new TimeRange(
                                                millis(each.times.from(), type),
                                                millis(each.times.to(), type)),
                                        each.intervalSeconds * 1_000,
                                        each.lacksHistograms))
                        .toList();
        return spans.isEmpty() ? ThinnedTimes.NONE : new ThinnedTimes(spans);
    }

    /// A time of the time index as PromQL sees it.
    public static long millis(long time, ColumnType type) {
        long perSecond = type.unitsPerSecond();
        return perSecond == 1
                ? Math.clamp(time, Long.MIN_VALUE / 1_000, Long.MAX_VALUE / 1_000) * 1_000
                : Math.floorDiv(time, perSecond / 1_000);
    }
}
