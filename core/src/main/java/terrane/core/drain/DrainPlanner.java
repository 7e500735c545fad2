package terrane.core.drain;

import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.WalPartition;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Plans the moves of a drain: a few at a time, those of one log partition together.
///
/// A datanode reads each partition once for all regions that it opens at the same time. So the
/// regions of a partition go to the same datanode as far as the regions stay evenly spread.
public final class DrainPlanner {
    /// How many regions of one datanode move at the same time. With 8, a drain of 64 regions took
    /// 4.7 s on two cores instead of 2.8 s, and clients wrote no more meanwhile.
    public static final int MOVES_MAX = 16;

    private static final Comparator<Region> BY_ID = Comparator.comparing(Region::id);

    private DrainPlanner() {}

    /// A region that waits for its move.
    ///
    /// @param unflushedBytes size of its rows that are not in files yet
    /// @param preferred where it belongs or has a follower; chosen if it has the memory
    /// @param failed the target that its last move has failed at; chosen only if there is no other
    public record Region(
            RegionId id,
            WalPartition wal,
            long unflushedBytes,
            Optional<PeerId> preferred,
            Optional<PeerId> failed) {}

    /// A datanode that can take regions, with those that it leads or is about to lead.
    ///
    /// @param partitions how many of its regions log to each partition
    /// @param freeBytes how many more bytes of unflushed rows it can hold; [#UNKNOWN_BYTES] if it
    ///   has not reported that yet
    public record Target(PeerId peer, Map<WalPartition, Integer> partitions, long freeBytes) {
        /// More than any datanode has. The sum for a million datanodes is still a `long`.
        public static final long UNKNOWN_BYTES = Long.MAX_VALUE >> 20;

        public Target {
            partitions = Map.copyOf(partitions);
        }

        int regions() {
            return partitions.values().stream().mapToInt(Integer::intValue).sum();
        }
    }

    /// Moves a region to a datanode.
    public record Move(RegionId region, PeerId target) {}

    /// Returns how much memory is missing for the unflushed rows of all regions of a datanode. If
    /// that is above zero, the targets cannot take all of them, however they are distributed.
    ///
    /// @param unflushedBytes of each region
    public static long missingBytes(List<Long> unflushedBytes, List<Target> targets) {
        long needed = unflushedBytes.stream().mapToLong(Long::longValue).sum();
        long largest = unflushedBytes.stream().mapToLong(Long::longValue).max().orElse(0);
        long free = targets.stream().mapToLong(Target::freeBytes).sum();
        long mostFree = targets.stream().mapToLong(Target::freeBytes).max().orElse(0);
        return Math.max(0, Math.max(needed - free, largest - mostFree));
    }

    /// Returns the moves to begin now.
    ///
    /// @param moving how many regions of the datanode move already
    /// @param targets none of them is drained; if there is none, no region can move
    public static List<Move> plan(List<Region> waiting, int moving, List<Target> targets) {
        if (targets.isEmpty()) {
            return List.of();
        }
        var candidates = targets.stream().map(Candidate::new).toList();
        int regions = waiting.size() + targets.stream().mapToInt(Target::regions).sum();
        int fairShare = Math.ceilDiv(regions, targets.size());
        return next(waiting, MOVES_MAX - moving).stream()
                .map(region -> choose(region, candidates, fairShare).add(region))
                .toList();
    }

    /// Selects whole partitions. If half of all moves may begin, it also divides a partition: no
    /// region waits long for a few moves that take long.
    ///
    /// @param count how many moves may begin
    private static List<Region> next(List<Region> waiting, int count) {
        var partitions = new TreeMap<WalPartition, List<Region>>();
        for (var region : waiting) {
            partitions.computeIfAbsent(region.wal(), _ -> new ArrayList<>()).add(region);
        }
        var next = new ArrayList<Region>();
        for (var regions : partitions.values()) {
            int left = count - next.size();
            if (regions.size() <= left || left >= MOVES_MAX / 2) {
                regions.stream().sorted(BY_ID).limit(left).forEach(next::add);
            }
        }
        return next;
    }

    /// @param fairShare no datanode gets more regions than this while another one has fewer
    private static Candidate choose(Region region, List<Candidate> candidates, int fairShare) {
        var others =
                candidates.stream()
                        .filter(each -> !region.failed().equals(Optional.of(each.peer)))
                        .toList();
        var preferred =
                others.stream()
                        .filter(each -> region.preferred().equals(Optional.of(each.peer)))
                        .filter(each -> each.hasMemoryFor(region))
                        .findFirst();
        return preferred.orElseGet(() ->
                (others.isEmpty() ? candidates : others)
                        .stream()
                                .min(
                                        Comparator.comparing((Candidate each) ->
                                                        !each.hasMemoryFor(region))
                                                .thenComparing(each -> each.regions >= fairShare)
                                                .thenComparingInt(each -> -each.count(region.wal()))
                                                .thenComparingInt(each -> each.regions)
                                                .thenComparing(each -> each.peer))
                                .orElseThrow());
    }

    /// A target, with the regions that this plan adds.
    private static final class Candidate {
        private final PeerId peer;
        private final Map<WalPartition, Integer> partitions;
        private int regions;
        private long freeBytes;

        Candidate(Target target) {
            peer = target.peer();
            partitions = new TreeMap<>(target.partitions());
            regions = target.regions();
            freeBytes = target.freeBytes();
        }

        boolean hasMemoryFor(Region region) {
            return region.unflushedBytes() <= freeBytes;
        }

        int count(WalPartition wal) {
            return partitions.getOrDefault(wal, 0);
        }

        Move add(Region region) {
            regions++;
            freeBytes -= region.unflushedBytes();
            partitions.merge(region.wal(), 1, Integer::sum);
            return new Move(region.id(), peer);
        }
    }
}
