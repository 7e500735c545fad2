package terrane.frontend.read.pushdown;

import terrane.core.ErrorCode;
import terrane.core.LeaderHint;
import terrane.core.TerraneException;
import terrane.core.cardinality.KeyNumbers;
import terrane.core.scan.PieceRequest;
import terrane.core.table.Column;
import terrane.frontend.catalog.RpcClient;
import terrane.query.execute.Chunk;
import terrane.query.execute.PieceSource;
import terrane.query.plan.CutSelect;
import terrane.wire.message.RegionRequest;
import terrane.wire.rpc.ReplyStream;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;

/// Sends the pieces of a statement to the leaders of their regions, and reads the replies in the
/// order of the regions.
public final class RegionPieces implements PieceSource.Parts {
    /// They compute at the same time. A datanode takes 64 queries at once.
    private static final int OPEN_MAX = 16;

    /// Their hashes take 32 MiB.
    private static final int PARTITIONS_MAX = (1 << 21) - 1;

    private final RpcClient rpcClient;
    private final Duration atMost;
    private final List<CutSelect.Piece> pieces;
    private final PieceLimits limits;

    /// Of the piece that the first open region is sending.
    private long rowCount;

    /// For each region that has not been asked yet, the places of its pieces.
    private final SequencedMap<LeaderHint, Deque<Integer>> waiting = new LinkedHashMap<>();

    private final Deque<Open> open = new ArrayDeque<>();

    /// By the place of a piece with windows, the hashes of the partitions that regions have had.
    private final Map<Integer, KeyNumbers> partitions = new HashMap<>();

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
                var own = leaders.getOrDefault(pieces.get(i).relation(), List.of());
                if (hasLabels(pieces.get(i))
                        || (own.size() > 1 && maySplitPartitions(pieces.get(i)))) {
                    regions.partitions.put(i, new KeyNumbers());
                }
                for (var leader : own) {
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

    private static boolean hasLabels(CutSelect.Piece piece) {
        return piece.request().windows().filter(each -> !each.labels().isEmpty()).isPresent();
    }

    /// Whether the rows of one partition of a window may lie in several regions.
    private static boolean maySplitPartitions(CutSelect.Piece piece) {
        var table = piece.table();
        var tagIds = table.schema().tags().stream().map(Column::id);
        return piece.request()
                .windows()
                .filter(windows ->
                        table.partitions().isByBatch() || !windows.keepsPartitions(tagIds))
                .isPresent();
    }

    private PieceRequest request(int piece) {
        var request = limits.apply(pieces.get(piece).request());
        return partitions.containsKey(piece)
                ? request.withWindows(request.windows().orElseThrow().reported())
                : request;
    }

    /// @throws TerraneException.Rejected with code UNSUPPORTED if a partition is reported twice
    private void checkPartitions(int piece, byte[] hashes) {
        var seen = Objects.requireNonNull(partitions.get(piece));
        for (var all = ByteBuffer.wrap(hashes); all.hasRemaining(); ) {
            int known = seen.size();
            if (known == PARTITIONS_MAX || seen.number(all.getLong()) < known) {
                throw TerraneException.rejected(
                        ErrorCode.UNSUPPORTED,
                        hasLabels(pieces.get(piece))
                                ? "a partition of a window may have several series"
                                : "a partition of a window may lie in several regions");
            }
        }
    }

    private void send() throws InterruptedException {
        while (open.size() < OPEN_MAX && !waiting.isEmpty()) {
            var next = waiting.pollFirstEntry();
            var leader = next.getKey();
            var requests = next.getValue().stream().map(this::request).toList();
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
            } else if (chunk.get().rowCount() == 0 && chunk.get().arrow().length > 0) {
                checkPartitions(region.pieces().getFirst(), chunk.get().arrow());
            } else if (chunk.get().rowCount() == 0) {
                region.pieces().removeFirst();
                rowCount = 0;
            } else {
                rowCount += chunk.get().rowCount();
                limits.check(pieces.get(region.pieces().getFirst()).request(), rowCount);
                return Optional.of(
                        new PieceSource.Part(
                                region.pieces().getFirst(),
                                new Chunk(chunk.get().rowCount(), chunk.get().arrow())));
            }
        }
        return Optional.empty();
    }

    @Override
    public void close() {
        open.forEach(region -> region.chunks().close());
    }
}
