package terrane.frontend.write;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.PackedBatchCutter;
import terrane.core.rows.RegionBatch;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.table.Table;
import terrane.core.wal.InheritedKeys;
import terrane.frontend.write.Inserter.KeyedBatch;
import terrane.frontend.write.RegionBatchSender.Replaced;
import terrane.frontend.write.WriteResult.Acknowledged;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Writes one batch to the regions that have its rows now: after a split or a merge, or because a
/// client's key must mean the same rows under every rule. Used once, by one thread.
///
/// All pieces go under the batch's key. A region that has the key takes it for all rows of the
/// batch within its share. So the pieces go in rounds: the next is cut only when all of the last
/// have ended, and none follows a failure.
final class BatchRerouter {
    private final RegionBatchSender.Dependencies dependencies;
    private final RegionBatch batch;
    private final IdempotencyKeyFactory.RequestKeys keys;
    private final long deadlineNanos;
    private final long beganNanos;
    private final PackedBatch packed;
    private final RowBatch rows;

    /// The rows that no region has acknowledged, and those of them that one may have applied.
    private final BitSet pending = new BitSet();

    private final BitSet unknown = new BitSet();

    private final List<Unanswered> unanswered = new ArrayList<>();
    private final List<Acknowledged> acknowledged = new ArrayList<>();

    private record Unanswered(InheritedKeys.Attempt attempt, BitSet rows) {}

    private record Piece(RegionBatch batch, BitSet rows) {}

    /// Exactly one is present.
    private record Outcome(
            @Nullable Acknowledged acknowledged,
            @Nullable Replaced replaced,
            @Nullable TerraneException failure) {}

    /// @param beganNanos when the client's write began
    BatchRerouter(
            RegionBatchSender.Dependencies dependencies,
            RegionBatch batch,
            IdempotencyKeyFactory.RequestKeys keys,
            long deadlineNanos,
            long beganNanos) {
        this.dependencies = dependencies;
        this.batch = batch;
        this.keys = keys;
        this.deadlineNanos = deadlineNanos;
        this.beganNanos = beganNanos;
        this.packed = PackedBatch.read(batch.bytes());
        this.rows = RowBatchCodec.decodeKeys(packed);
        pending.set(0, rows.rowCount());
    }

    /// Blocks until every row is in a log.
    ///
    /// @param cause what became of the batch in its own region; empty if it was not sent there
    /// @throws TerraneException as [RegionBatchSender#send]
    List<Acknowledged> send(Optional<Replaced> cause) throws InterruptedException {
        if (packed.isTruncate()) {
            throw TerraneException.rejected(
                    ErrorCode.REGION_NOT_FOUND, "region %s was split or merged", batch.region());
        }
        cause.ifPresent(replaced -> note(replaced, (BitSet) pending.clone()));
        for (boolean isFirst = cause.isEmpty(); !pending.isEmpty(); isFirst = false) {
            var table =
                    dependencies
                            .cache()
                            .table(batch.region().table())
                            .orElseThrow(() ->
                                    failure(
                                            TerraneException.rejected(
                                                    ErrorCode.TABLE_NOT_FOUND,
                                                    "table '%s' does not exist any more",
                                                    batch.table())));
            var pieces = cut(table);
            note(pieces, isFirst ? sendBundled(pieces) : Inserter.atOnce(pieces, this::send));
        }
        return acknowledged;
    }

    private void note(Replaced replaced, BitSet its) {
        if (replaced.isUnknown) {
            unknown.or(its);
        }
        replaced.attempt.ifPresent(attempt -> unanswered.add(new Unanswered(attempt, its)));
    }

    private List<Piece> cut(Table table) {
        int[] places = dependencies.pruners().apply(table).locate(rows);
        if (table.partitions().isByBatch()) {
            Arrays.fill(places, table.partitions().placeOf(keys.part(batch.number()).point()));
        }
        var byPlace = new TreeMap<Integer, BitSet>();
        pending.stream()
                .forEach(row -> byPlace.computeIfAbsent(places[row], _ -> new BitSet()).set(row));
        var first = byPlace.firstEntry();
        if (first.getValue().cardinality() == rows.rowCount()) {
            return List.of(piece(table.regionAt(first.getKey()), first.getValue(), batch.bytes()));
        }
        var cutter = new PackedBatchCutter(packed, rows);
        var pieces = new ArrayList<Piece>();
        byPlace.forEach((place, own) ->
                pieces.add(
                        piece(table.regionAt(place), own, cutter.encode(own.stream().toArray()))));
        return Collections.unmodifiableList(pieces);
    }

    private Piece piece(RegionId region, BitSet own, byte[] bytes) {
        return new Piece(
                new RegionBatch(
                        region,
                        batch.table(),
                        batch.number(),
                        own.cardinality(),
                        batch.schemaVersion(),
                        bytes),
                own);
    }

    /// Only for pieces without earlier attempts, which a [WriteBundle] does not name.
    private List<Outcome> sendBundled(List<Piece> pieces) throws InterruptedException {
        return WriteBundle.sendAll(
                pieces.stream().map(piece -> List.of(new KeyedBatch(piece.batch(), keys))).toList(),
                dependencies,
                deadlineNanos,
                place -> send(pieces.get(place)),
                (_, sender) -> outcome(sender, List.of()));
    }

    /// Ends a round.
    private void note(List<Piece> pieces, List<Outcome> outcomes) {
        TerraneException failure = null;
        for (int i = 0; i < pieces.size(); i++) {
            var outcome = outcomes.get(i);
            var its = pieces.get(i).rows();
            if (outcome.acknowledged() != null) {
                acknowledged.add(outcome.acknowledged());
                pending.andNot(its);
                unknown.andNot(its);
            } else if (outcome.replaced() != null) {
                note(outcome.replaced(), its);
            } else {
                failure = failure == null ? outcome.failure() : failure;
                if (outcome.failure() instanceof TerraneException.Uncertain) {
                    unknown.or(its);
                }
            }
        }
        if (failure != null) {
            throw failure(failure);
        }
    }

    private Outcome send(Piece piece) throws InterruptedException {
        var earlier =
                unanswered.stream()
                        .filter(each -> each.rows().intersects(piece.rows()))
                        .map(Unanswered::attempt)
                        .toList();
        var traffic = dependencies.traffic().apply(piece.batch().region());
        var sender =
                new RegionBatchSender(dependencies, piece.batch(), keys, traffic, deadlineNanos);
        var clock = dependencies.clock();
        // A batch that was cut has had its turn in its own region.
        try (var _ =
                batch.isUncut()
                        ? traffic.sent.reserve(
                                piece.batch().bytes().length, clock, clock.until(deadlineNanos))
                        : null) {
            return outcome(sender, earlier);
        } catch (TerraneException e) {
            return new Outcome(null, null, e);
        }
    }

    private Outcome outcome(RegionBatchSender sender, List<InheritedKeys.Attempt> earlier)
            throws InterruptedException {
        try {
            return new Outcome(sender.sendPiece(earlier, beganNanos), null, null);
        } catch (Replaced e) {
            return new Outcome(null, e, null);
        } catch (TerraneException e) {
            return new Outcome(null, null, e);
        }
    }

    /// What the failure of a piece means for the batch.
    private TerraneException failure(TerraneException e) {
        int written = rows.rowCount() - pending.cardinality();
        if (written == 0 && (unknown.isEmpty() || e instanceof TerraneException.Uncertain)) {
            return e;
        }
        return new TerraneException.Uncertain(
                ErrorCode.OUTCOME_UNKNOWN,
                "of %d rows in several regions, %d were written and %d may have been: %s"
                        .formatted(rows.rowCount(), written, unknown.cardinality(), e.text()),
                e);
    }
}
