package terrane.frontend.read.pushdown;

import terrane.core.LeaderHint;
import terrane.frontend.catalog.RpcClient;
import terrane.query.execute.PieceSource;
import terrane.query.plan.CutSelect;
import terrane.wire.message.RegionRequest;
import terrane.wire.rpc.ReplyStream;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/// Sends the pieces of a statement to the leaders of their regions, and reads the replies in the
/// order of the regions.
public final class RegionPieces implements PieceSource.Parts {
    /// They compute at the same time. A datanode takes 64 queries at once.
    private static final int OPEN_MAX = 16;

    private final RpcClient rpcClient;
    private final Duration atMost;
    private final List<CutSelect.Piece> pieces;
    private final PieceLimits limits;

    /// Of the piece that the first open region is sending.
    private long rowCount;

    /// For each region that has not been asked yet, the places of its pieces.
    private final SequencedMap<LeaderHint, Deque<Integer>> waiting = new LinkedHashMap<>();

    private final Deque<Open> open = new ArrayDeque<>();

    /// @param pieces the places of those that have not ended
    private record Open(ReplyStream<RegionRequest.ScanChunk> chunks, Deque<Integer> pieces) {}

    private RegionPieces(
            RpcClient rpcClient,
            Duration atMost,
            List<CutSelect.Piece> pieces,
            PieceLimits limits) {
        this.limits = limits;
        this.rpcClient = rpcClient;
        this.atMost = atMost;
        this.pieces = List.copyOf(pieces);
    }

    /// @param leaders by the relations of the pieces
    public static PieceSource source(
            Map<String, List<LeaderHint>> leaders,
            PieceLimits limits,
            RpcClient rpcClient,
            Duration atMost) {
        return pieces -> {
            var regions = new RegionPieces(rpcClient, atMost, pieces, limits);
            for (int i = 0; i < pieces.size(); i++) {
                for (var leader : leaders.getOrDefault(pieces.get(i).relation(), List.of())) {
                    regions.waiting.computeIfAbsent(leader, _ -> new ArrayDeque<>()).add(i);
                }
            }
            try {
                regions.send();
                return regions;
            } catch (InterruptedException | RuntimeException e) {
                regions.close();
                throw e;
            }
        };
    }

    private void send() throws InterruptedException {
        while (open.size() < OPEN_MAX && !waiting.isEmpty()) {
            var next = waiting.pollFirstEntry();
            var leader = next.getKey();
            var requests =
                    next.getValue().stream()
                            .map(i -> limits.apply(pieces.get(i).request()))
                            .toList();
            var request =
                    new RegionRequest.Compute(
                            leader.region(),
                            leader.epoch(),
                            leader.leader().incarnation(),
                            requests);
            open.add(
                    new Open(rpcClient.stream(leader.address(), request, atMost), next.getValue()));
        }
    }

    @Override
    public Optional<PieceSource.Part> next() throws InterruptedException {
        while (!open.isEmpty()) {
            var region = open.getFirst();
            var chunk = region.chunks().next();
            if (chunk.isEmpty()) {
                open.removeFirst().chunks().close();
                send();
            } else if (chunk.get().rowCount() == 0) {
                region.pieces().removeFirst();
                rowCount = 0;
            } else {
                rowCount += chunk.get().rowCount();
                limits.check(pieces.get(region.pieces().getFirst()).request(), rowCount);
                return Optional.of(
                        new PieceSource.Part(region.pieces().getFirst(), chunk.get().arrow()));
            }
        }
        return Optional.empty();
    }

    @Override
    public void close() {
        open.forEach(region -> region.chunks().close());
    }
}
