package terrane.frontend.read.pushdown;

import terrane.core.LeaderHint;
import terrane.core.TerraneException;
import terrane.core.cardinality.KeyNumbers;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.Windows;
import terrane.core.table.Column;
import terrane.frontend.read.fanout.RegionStreams;
import terrane.query.execute.Chunk;
import terrane.query.execute.PieceSource;
import terrane.query.plan.CutSelect;
import terrane.query.plan.PieceRefusal;
import terrane.wire.message.RegionRequest;

import java.nio.ByteBuffer;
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
    /// They compute at the same time.
    private static final int OPEN_MAX = 16;

    /// Their hashes take 32 MiB.
    private static final int PARTITIONS_MAX = (1 << 21) - 1;

    private final List<CutSelect.Piece> pieces;
    private final PieceLimits limits;

    /// Of the piece that the first open region is sending.
    private long rowCount;

    /// For each region, the places of its pieces that have not ended.
    private final SequencedMap<LeaderHint, Deque<Integer>> waiting = new LinkedHashMap<>();

    private final RegionStreams<RegionRequest.ScanChunk> chunks;

    /// By the place of a piece with windows, the hashes of the partitions that regions have had.
    private final Map<Integer, KeyNumbers> partitions = new HashMap<>();

    private RegionPieces(
            Map<String, List<LeaderHint>> leaders,
            List<CutSelect.Piece> pieces,
            PieceLimits limits,
            RegionStreams.Client client)
            throws InterruptedException {
        this.limits = limits;
        this.pieces = List.copyOf(pieces);
        for (int i = 0; i < pieces.size(); i++) {
            var own = leaders.getOrDefault(pieces.get(i).relation(), List.of());
            if (hasLabels(pieces.get(i)) || (own.size() > 1 && maySplitPartitions(pieces.get(i)))) {
                partitions.put(i, new KeyNumbers());
            }
            for (var leader : own) {
                waiting.computeIfAbsent(leader, _ -> new ArrayDeque<>()).add(i);
            }
        }
        PieceLimits.checkLookups(pieces, waiting.size());
        this.chunks =
                RegionStreams.open(client, List.copyOf(waiting.keySet()), OPEN_MAX, this::compute);
    }

    /// @param leaders by the relations of the pieces
    public static PieceSource source(
            Map<String, List<LeaderHint>> leaders, PieceLimits first, RegionStreams.Client client) {
        return new PieceSource() {
            private PieceLimits limits = first;

            @Override
            public void takeAllRows() {
                limits = limits.withAllRows();
            }

            @Override
            public Parts compute(List<CutSelect.Piece> pieces) throws InterruptedException {
                var probes =
                        pieces.stream()
                                .filter(RegionPieces::needsProbe)
                                .map(CutSelect.Piece::withOnlyPartitions)
                                .toList();
                if (!probes.isEmpty()) {
                    try (var parts = new RegionPieces(leaders, probes, limits, client)) {
                        parts.skipAll();
                    }
                }
                return new RegionPieces(leaders, pieces, limits, client);
            }

            @Override
            public boolean takesPeriods() {
                return limits.takesPeriods();
            }
        };
    }

    /// Whether the regions should first report their partitions alone. That takes a tenth as long
    /// as sorted windows, which would be in vain if two have the same.
    private static boolean needsProbe(CutSelect.Piece piece) {
        return !hasLabels(piece)
                && maySplitPartitions(piece)
                && piece.request()
                        .windows()
                        .filter(Windows::sorts)
                        .filter(each ->
                                !piece.table()
                                        .keepsTogether(tag -> each.tagIds().contains(tag.id())))
                        .isPresent();
    }

    private void skipAll() throws InterruptedException {
        var part = next();
        while (part.isPresent()) {
            part = next();
        }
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
        var request =
                IndexedSearches.add(
                        limits.apply(pieces.get(piece)), pieces.get(piece).table().schema());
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
                var refusal =
                        hasLabels(pieces.get(piece))
                                ? PieceRefusal.SEVERAL_SERIES
                                : PieceRefusal.SEVERAL_REGIONS;
                throw refusal.exception(null);
            }
        }
    }

    private RegionRequest.Compute compute(LeaderHint leader) {
        var requests =
                Objects.requireNonNull(waiting.get(leader)).stream().map(this::request).toList();
        return new RegionRequest.Compute(
                leader.region(), leader.epoch(), leader.leader().incarnation(), requests);
    }

    @Override
    public Optional<PieceSource.Part> next() throws InterruptedException {
        for (var next = chunks.next(); next.isPresent(); next = chunks.next()) {
            var chunk = next.get();
            var left = Objects.requireNonNull(waiting.get(chunks.region()));
            if (chunk.rowCount() == 0 && chunk.arrow().length > 0) {
                checkPartitions(left.getFirst(), chunk.arrow());
            } else if (chunk.rowCount() == 0) {
                left.removeFirst();
                rowCount = 0;
            } else {
                rowCount += chunk.rowCount();
                limits.check(pieces.get(left.getFirst()).request(), rowCount);
                return Optional.of(
                        new PieceSource.Part(
                                left.getFirst(), new Chunk(chunk.rowCount(), chunk.arrow())));
            }
        }
        return Optional.empty();
    }

    @Override
    public void close() {
        chunks.close();
    }
}
