package terrane.frontend.write;

import terrane.core.Address;
import terrane.core.FormatLevel;
import terrane.core.MemoryLimiter;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.rows.RegionBatch;
import terrane.frontend.catalog.RegionLeader;
import terrane.frontend.write.Inserter.KeyedBatch;
import terrane.frontend.write.series.Numbering;
import terrane.wire.message.RegionRequest;
import terrane.wire.message.RegionRequest.Write;
import terrane.wire.message.RegionRequest.WriteAll;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;

/// Sends the batches of one request whose regions have the same leader in one message. That is only
/// their first attempt: each that fails goes on alone, under its key. Used once, by one thread.
final class WriteBundle {
    /// Half of the largest message.
    private static final int BYTES_MAX = 4 << 20;

    private static final int BATCHES_MAX = 256;

    /// The small batches of a request with fewer regions gain more from a [WriteCoalescer].
    private static final int SMALL_BATCHES_MIN = 8;

    private final RegionBatchSender.Dependencies dependencies;
    private final Address leader;
    private final List<Member> members = new ArrayList<>();
    private long bytes;
    private boolean hasNumbering;

    /// @param place of its region in the request
    private record Member(int place, KeyedBatch keyed, RegionLeader route) {}

    private record Begun(int place, RegionBatchSender sender) {}

    /// Goes on with a batch after its first attempt.
    interface Finishing<R> {
        R finish(int place, RegionBatchSender sender) throws InterruptedException;
    }

    private interface Task {
        void run() throws InterruptedException;
    }

    private WriteBundle(RegionBatchSender.Dependencies dependencies, Address leader) {
        this.dependencies = dependencies;
        this.leader = leader;
    }

    /// Sends to all regions at the same time, and blocks until each has ended.
    ///
    /// @param alone sends the batches of a region that is in no bundle, by its place
    /// @return what became of each region
    static <R> List<R> sendAll(
            List<List<KeyedBatch>> regions,
            RegionBatchSender.Dependencies dependencies,
            long deadlineNanos,
            Inserter.Sending<Integer, R> alone,
            Finishing<R> finishing)
            throws InterruptedException {
        if (regions.size() == 1) {
            return List.of(alone.send(0));
        }
        var results = new AtomicReferenceArray<R>(regions.size());
        Inserter.Sending<Integer, R> sendAlone = place -> note(results, place, alone.send(place));
        Finishing<R> finish =
                (place, sender) -> note(results, place, finishing.finish(place, sender));
        var tasks = new ArrayList<Task>();
        var bundled = new BitSet();
        for (var bundle : of(regions, dependencies)) {
            bundle.places().forEach(bundled::set);
            tasks.add(() -> {
                if (!bundle.trySend(finish, deadlineNanos)) {
                    var _ = Inserter.atOnce(bundle.places(), sendAlone);
                }
            });
        }
        bundled.flip(0, regions.size());
        bundled.stream().forEach(place -> tasks.add(() -> sendAlone.send(place)));
        var _ =
                Inserter.atOnce(
                        tasks,
                        task -> {
                            task.run();
                            return true;
                        });
        return IntStream.range(0, regions.size()).mapToObj(results::get).toList();
    }

    private static <R> R note(AtomicReferenceArray<R> results, int place, R result) {
        results.set(place, result);
        return result;
    }

    /// Finds the regions of a request that can share a message.
    ///
    /// @return bundles of at least two regions
    private static List<WriteBundle> of(
            List<List<KeyedBatch>> regions, RegionBatchSender.Dependencies dependencies) {
        if (!dependencies.cache().level().isKnownToHave(FormatLevel.BATCHES)) {
            return List.of();
        }
        var all = new ArrayList<WriteBundle>();
        var open = new HashMap<Address, WriteBundle>();
        for (int place = 0; place < regions.size(); place++) {
            var route = route(regions.get(place), regions.size(), dependencies).orElse(null);
            if (route == null) {
                continue;
            }
            var keyed = regions.get(place).getFirst();
            var address = route.leader().orElseThrow().address();
            var bundle = open.get(address);
            if (bundle == null || !bundle.hasRoomFor(keyed.batch())) {
                bundle = new WriteBundle(dependencies, address);
                open.put(address, bundle);
                all.add(bundle);
            }
            bundle.members.add(new Member(place, keyed, route));
            bundle.bytes += keyed.batch().bytes().length;
            bundle.hasNumbering |= keyed.hasNumbering();
        }
        all.removeIf(bundle -> bundle.members.size() < 2);
        return Collections.unmodifiableList(all);
    }

    /// @return empty unless the region has one batch, for which nothing must be awaited
    private static Optional<RegionLeader> route(
            List<KeyedBatch> batches,
            int regionCount,
            RegionBatchSender.Dependencies dependencies) {
        var batch = batches.getFirst().batch();
        if (batches.size() > 1
                || batch.isUncut()
                || batch.rowCount() == 0
                || (regionCount < SMALL_BATCHES_MIN
                        && !batches.getFirst().hasNumbering()
                        && !batches.getFirst().keys().ofClient()
                        && WriteCoalescer.isSmall(batch))
                || (lacksOffset(batch.region(), dependencies)
                        && !dependencies.cache().level().isKnownToHave(FormatLevel.BUNDLES))) {
            return Optional.empty();
        }
        return route(batch.region(), dependencies);
    }

    private static Optional<RegionLeader> route(
            RegionId region, RegionBatchSender.Dependencies dependencies) {
        var cache = dependencies.cache();
        return cache.lostLog(region).isPresent()
                ? Optional.empty()
                : cache.leader(region)
                        .filter(known -> known.leader().isPresent() && !known.handingOver());
    }

    /// Makes the first attempt of a batch with a [Numbering] that is in no bundle, if its region
    /// has a leader.
    static void beginAlone(
            RegionBatchSender sender,
            RegionBatch batch,
            RegionBatchSender.Dependencies dependencies,
            long deadlineNanos)
            throws InterruptedException {
        var route = route(batch.region(), dependencies).orElse(null);
        if (route == null || dependencies.clock().passed(deadlineNanos)) {
            return;
        }
        var write = sender.beginInBundle(route);
        if (write.isPresent()) {
            var bundle = new WriteBundle(dependencies, route.leader().orElseThrow().address());
            bundle.hasNumbering = true;
            bundle.call(
                    List.of(write.get()),
                    List.of(new Begun(0, sender)),
                    dependencies.clock().until(deadlineNanos));
        }
    }

    private static boolean lacksOffset(
            RegionId region, RegionBatchSender.Dependencies dependencies) {
        return dependencies.traffic().apply(region).end().isEmpty();
    }

    private boolean hasRoomFor(RegionBatch batch) {
        return members.size() < BATCHES_MAX && bytes + batch.bytes().length <= BYTES_MAX;
    }

    /// The places of its regions in the request.
    private List<Integer> places() {
        return members.stream().map(Member::place).toList();
    }

    /// Blocks until each batch is written or has failed.
    ///
    /// @return false, without having sent anything, if a region has no room for its batch now
    private boolean trySend(Finishing<?> finishing, long deadlineNanos)
            throws InterruptedException {
        var reservations = new ArrayList<MemoryLimiter.Reservation>();
        try {
            if (dependencies.clock().passed(deadlineNanos) || !reserve(reservations)) {
                return false;
            }
            askForOffsets(deadlineNanos);
            send(finishing, deadlineNanos);
            return true;
        } finally {
            reservations.forEach(MemoryLimiter.Reservation::close);
        }
    }

    /// Does not wait, because two requests could each hold what the other one waits for.
    private boolean reserve(List<MemoryLimiter.Reservation> reservations) {
        try {
            for (var member : members) {
                var batch = member.keyed().batch();
                var traffic = dependencies.traffic().apply(batch.region());
                reservations.add(traffic.budget.reserve(batch.bytes().length));
                reservations.add(traffic.sent.reserve(batch.bytes().length));
            }
            return true;
        } catch (TerraneException e) {
            return false;
        }
    }

    /// The first write of this frontend to a region needs its offset. After a failure each batch
    /// asks alone.
    private void askForOffsets(long deadlineNanos) throws InterruptedException {
        var regions = new ArrayList<RegionId>();
        for (var member : members) {
            var region = member.keyed().batch().region();
            if (!member.keyed().keys().ofClient() && lacksOffset(region, dependencies)) {
                regions.add(region);
            }
        }
        if (regions.isEmpty() || !dependencies.cache().level().isKnownToHave(FormatLevel.BUNDLES)) {
            return;
        }
        try {
            var reply =
                    dependencies
                            .rpcClient()
                            .call(
                                    leader,
                                    new RegionRequest.GetOffsets(regions),
                                    attemptTimeout(dependencies.clock().until(deadlineNanos)));
            for (int i = 0; i < regions.size(); i++) {
                dependencies.traffic().apply(regions.get(i)).advance(reply.applied().get(i));
            }
        } catch (TerraneException e) {
            // The request has changed nothing.
        }
    }

    private static Duration attemptTimeout(Duration left) {
        return Collections.min(List.of(left, RegionBatchSender.ATTEMPT_TIMEOUT));
    }

    private void send(Finishing<?> finishing, long deadlineNanos) throws InterruptedException {
        var sent = new ArrayList<Begun>();
        var writes = new ArrayList<Write>();
        var unwritten = new ArrayList<Begun>();
        for (var member : members) {
            var batch = member.keyed().batch();
            var traffic = dependencies.traffic().apply(batch.region());
            var sender =
                    new RegionBatchSender(dependencies, member.keyed(), traffic, deadlineNanos);
            var write = sender.beginInBundle(member.route());
            write.ifPresent(writes::add);
            (write.isPresent() ? sent : unwritten).add(new Begun(member.place(), sender));
        }
        if (!writes.isEmpty()) {
            call(writes, sent, dependencies.clock().until(deadlineNanos));
        }
        for (var each : sent) {
            if (each.sender().isWrittenInBundle()) {
                var _ = finishing.finish(each.place(), each.sender());
            } else {
                unwritten.add(each);
            }
        }
        if (!unwritten.isEmpty()) {
            var _ =
                    Inserter.atOnce(
                            unwritten, each -> finishing.finish(each.place(), each.sender()));
        }
    }

    private void call(List<Write> writes, List<Begun> sent, Duration left)
            throws InterruptedException {
        var atMost = attemptTimeout(left);
        try {
            var client = dependencies.rpcClient();
            var outcomes =
                    hasNumbering
                            ? client.call(leader, new RegionRequest.WriteSeries(writes), atMost)
                                    .outcomes()
                            : client.call(leader, new WriteAll(writes), atMost).outcomes().stream()
                                    .map(RegionRequest.SeriesOutcome::of)
                                    .toList();
            for (int i = 0; i < sent.size(); i++) {
                sent.get(i).sender().endInBundle(outcomes.get(i));
            }
        } catch (TerraneException.NotLeader
                | TerraneException.Unavailable
                | TerraneException.Rejected e) {
            // Nothing was written. Each batch gets its own reason from its next attempt.
        } catch (TerraneException e) {
            sent.forEach(each -> each.sender().loseInBundle(e));
        } catch (InterruptedException e) {
            sent.forEach(each -> each.sender().abandonBundle());
            throw e;
        }
    }
}
