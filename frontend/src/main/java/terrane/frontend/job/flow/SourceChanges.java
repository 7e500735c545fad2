package terrane.frontend.job.flow;

import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.scan.TimeRange;
import terrane.wire.message.RegionRequest.ChangedTimes;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// At which times the rows of a flow's source have changed.
///
/// @param offsets from where the next run must look; none for a region without rows
/// @param mayBeTruncated whether a region has lost all the rows that it had at its offset, or has
///   rewritten them. A region does not say at which times those were
record SourceChanges(
        List<TimeRange> times, Map<RegionId, WalOffset> offsets, boolean mayBeTruncated) {
    interface Regions {
        ChangedTimes changes(RegionId region, WalOffset since) throws InterruptedException;
    }

    static SourceChanges find(List<RegionId> all, Map<RegionId, WalOffset> since, Regions regions)
            throws InterruptedException {
        var times = new ArrayList<TimeRange>();
        var offsets = new TreeMap<RegionId, WalOffset>();
        // A region that was replaced does not say what it has deleted since its offset.
        boolean mayBeTruncated = !Set.copyOf(all).containsAll(since.keySet());
        for (var region : all) {
            var known = since.get(region);
            var reply = regions.changes(region, known == null ? WalOffset.ZERO : known);
            times.addAll(reply.times());
            if (known != null || !reply.times().isEmpty()) {
                offsets.put(region, reply.applied());
            }
            if (known != null && known.isBelow(reply.applied())) {
                // In this order, so that a row that is written in between counts as changed.
                var present = regions.changes(region, WalOffset.ZERO).times();
                mayBeTruncated |= covers(regions.changes(region, known).times(), present);
            }
        }
        return new SourceChanges(TimeRange.union(times), offsets, mayBeTruncated);
    }

    private static boolean covers(List<TimeRange> outer, List<TimeRange> inner) {
        var both = new ArrayList<>(outer);
        both.addAll(inner);
        return TimeRange.union(both).equals(TimeRange.union(outer));
    }
}
