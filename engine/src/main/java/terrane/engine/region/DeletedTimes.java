package terrane.engine.region;

import terrane.core.WalOffset;
import terrane.core.rows.PackedBatch;
import terrane.core.scan.TimeRange;
import terrane.engine.manifest.Manifest.Deletion;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/// At which times rows of a region were deleted. A compaction removes deleted rows, and with them
/// the times that a flow must compute again. It is a value. It forgets no delete, but knows the
/// times of old ones only roughly.
public final class DeletedTimes {
    static final DeletedTimes NONE = of(List.of());

    /// Hours: half a year of them, in some 250 KiB.
    private static final int ENTRIES_MAX = 4_400;

    /// Every manifest version repeats them, in about 20 bytes each.
    private static final int DELETIONS_MAX = 32;

    /// @param times within one hour
    /// @param offset of the last delete in that hour
    private record Entry(long hour, TimeRange times, WalOffset offset) {
        Deletion deletion() {
            return new Deletion(offset, times);
        }
    }

    /// From the manifest, and from entries for which there was no room.
    private final List<Deletion> older;

    /// In order of their offsets.
    private final List<Entry> entries;

    private DeletedTimes(List<Deletion> older, List<Entry> entries) {
        this.older = older;
        this.entries = entries;
    }

    static DeletedTimes of(List<Deletion> stored) {
        return new DeletedTimes(stored, List.of());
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
                summarize(next.subList(0, dropped)),
                List.copyOf(next.subList(dropped, next.size())));
    }

    /// For a manifest: a few deletions that cover all.
    public List<Deletion> summary() {
        return summarize(entries);
    }

    /// Gives each of the latest records one deletion, and all records before them one together.
    private List<Deletion> summarize(List<Entry> added) {
        var byOffset = new TreeMap<WalOffset, TimeRange>();
        Stream.concat(older.stream(), added.stream().map(Entry::deletion))
                .forEach(each -> byOffset.merge(each.offset(), each.times(), DeletedTimes::hull));
        while (byOffset.size() > DELETIONS_MAX) {
            var oldest = byOffset.pollFirstEntry().getValue();
            byOffset.merge(byOffset.firstKey(), oldest, DeletedTimes::hull);
        }
        return byOffset.entrySet().stream()
                .map(each -> new Deletion(each.getKey(), each.getValue()))
                .toList();
    }

    private static TimeRange hull(TimeRange first, TimeRange second) {
        return new TimeRange(
                Math.min(first.from(), second.from()), Math.max(first.to(), second.to()));
    }

    List<TimeRange> since(WalOffset offset) {
        return Stream.concat(older.stream(), entries.stream().map(Entry::deletion))
                .filter(each -> !each.offset().isBelow(offset))
                .map(Deletion::times)
                .toList();
    }
}
