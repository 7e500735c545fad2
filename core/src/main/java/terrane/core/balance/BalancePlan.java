package terrane.core.balance;

import terrane.core.PeerId;
import terrane.core.RegionId;

import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/// The next moves, and what prevents others.
///
/// @param moves in the order in which they help
/// @param before load of the busiest datanode, as a multiple of the mean
/// @param after the same, once the moves have ended
/// @param blocked what would have to move next, and why it does not. If `moves` is empty, this says
///   why; it is empty only if there is nothing to move
/// @param unfinished what the next plan has to continue
/// @param resizes the splits and merges that the cluster needs
public record BalancePlan(
        List<Move> moves,
        double before,
        double after,
        List<Blocked> blocked,
        ClusterView.Unfinished unfinished,
        List<Resize> resizes) {
    public BalancePlan {
        moves = List.copyOf(moves);
        blocked = List.copyOf(blocked);
        resizes = List.copyOf(resizes);
    }

    public BalancePlan with(List<Resize> needed) {
        return new BalancePlan(moves, before, after, blocked, unfinished, needed);
    }

    /// The split or merge that begins with this plan.
    public Optional<Resize> resize() {
        return resizes.stream().filter(Resize::begins).findFirst();
    }

    /// @param reason [Verdict.Good] or [Verdict.RequiredByPin]
    public record Move(RegionId region, PeerId source, PeerId target, Verdict reason) {}

    /// The busiest region of a datanode that can move nothing.
    ///
    /// @param target the datanode with the least to do
    public record Blocked(RegionId region, PeerId source, PeerId target, Verdict reason) {}

    /// Names what begins: two plans with the same moves and the same split or merge have the same
    /// id.
    public String id() {
        var ofMoves =
                moves.stream()
                        .flatMapToLong(move ->
                                LongStream.of(
                                        move.region().value(),
                                        move.source().value(),
                                        move.target().value()));
        var ofResize =
                resize().stream()
                        .flatMap(each -> each.regions().stream())
                        .mapToLong(RegionId::value);
        long hash = 0;
        for (long part : LongStream.concat(ofMoves, ofResize).toArray()) {
            hash = (hash ^ part) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> 32;
        }
        return "%016x".formatted(hash);
    }
}
