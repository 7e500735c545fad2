package terrane.frontend.job.flow;

import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.catalog.CatalogObject.SourceOffset;
import terrane.core.scan.TimeRange;
import terrane.wire.message.RegionRequest.ChangedTimes;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

        /// The changes of a region, and of its ancestors since their offsets.
        ///
        /// @return empty if any row may have changed
        Optional<ChangedTimes> inherited(RegionId region, List<SourceOffset> since)
                throws InterruptedException;
    }

    static SourceChanges find(List<RegionId> all, Map<RegionId, WalOffset> since, Regions regions)
            throws InterruptedException {
        var times = new ArrayList<TimeRange>();
        var offsets = new TreeMap<RegionId, WalOffset>();
        var replaced = replaced(all, since);
        var table = all.getFirst().table();
        boolean mayBeTruncated =
                !replaced.stream().allMatch(each -> each.region().table().equals(table));
        for (var region : all) {
            var known = since.get(region);
            if (known == null && !replaced.isEmpty()) {
                var inherited = regions.inherited(region, replaced);
                if (inherited.isPresent()) {
                    times.addAll(inherited.get().times());
                    offsets.put(region, inherited.get().applied());
                    continue;
                }
                mayBeTruncated = true;
            }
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

    /// The offsets of the regions that the source no longer has.
    static List<SourceOffset> replaced(List<RegionId> all, Map<RegionId, WalOffset> since) {
        var present = Set.copyOf(all);
        return since.entrySet().stream()
                .filter(each -> !present.contains(each.getKey()))
                .map(each -> new SourceOffset(each.getKey(), each.getValue()))
                .toList();
    }

    private static boolean covers(List<TimeRange> outer, List<TimeRange> inner) {
        var both = new ArrayList<>(outer);
        both.addAll(inner);
        return TimeRange.union(both).equals(TimeRange.union(outer));
    }
}
