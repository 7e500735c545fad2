package terrane.engine.region;

import terrane.core.WalOffset;
import terrane.core.rows.PackedBatch;
import terrane.core.scan.TimeRange;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// At which times this replica has last applied deletes. A compaction removes deleted rows, and
/// with them the times that a flow must compute again. It is a value, and only in memory.
public final class DeletedTimes {
    static final DeletedTimes NONE = from(WalOffset.ZERO);

    /// Hours: half a year of them, in some 250 KiB.
    private static final int ENTRIES_MAX = 4_400;

    /// @param times within one hour
    /// @param offset of the last delete in that hour
    private record Entry(long hour, TimeRange times, WalOffset offset) {}

    /// In order of their offsets.
    private final List<Entry> entries;

    /// Deletes below it were forgotten, or applied by another replica.
    private final WalOffset knownFrom;

    private DeletedTimes(List<Entry> entries, WalOffset knownFrom) {
        this.entries = entries;
        this.knownFrom = knownFrom;
    }

    /// For a replica that applies the log from this offset on.
    static DeletedTimes from(WalOffset first) {
        return new DeletedTimes(List.of(), first);
    }

    boolean knowsAllSince(WalOffset offset) {
        return !offset.isBelow(knownFrom);
    }

    DeletedTimes with(WalOffset offset, PackedBatch deletes) {
        long[] times = new long[deletes.rowCount()];
        deletes.readTimes(times, 0);
        long hour = 3_600 * deletes.timeType().unitsPerSecond();
        var byHour = new TreeMap<Long, TimeRange>();
        for (long time : times) {
            byHour.merge(Math.floorDiv(time, hour), new TimeRange(time, time), DeletedTimes::hull);
        }
        var next = new ArrayList<Entry>();
        for (var entry : entries) {
            if (byHour.containsKey(entry.hour())) {
                byHour.merge(entry.hour(), entry.times(), DeletedTimes::hull);
            } else {
                next.add(entry);
            }
        }
        byHour.forEach((number, range) -> next.add(new Entry(number, range, offset)));
        int dropped = Math.max(0, next.size() - ENTRIES_MAX);
        return new DeletedTimes(
                List.copyOf(next.subList(dropped, next.size())),
                dropped == 0 ? knownFrom : next.get(dropped - 1).offset().next());
    }

    private static TimeRange hull(TimeRange first, TimeRange second) {
        return new TimeRange(
                Math.min(first.from(), second.from()), Math.max(first.to(), second.to()));
    }

    List<TimeRange> since(WalOffset offset) {
        return entries.stream()
                .filter(each -> !each.offset().isBelow(offset))
                .map(Entry::times)
                .toList();
    }
}
