package terrane.frontend.write;

import org.jspecify.annotations.Nullable;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.MemoryLimiter;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.TerraneException.NotLeader;
import terrane.core.TerraneException.Rejected;
import terrane.core.TerraneException.Unavailable;
import terrane.core.TerraneException.Uncertain;
import terrane.core.WalOffset;
import terrane.core.rows.RegionBatch;
import terrane.core.table.Table;
import terrane.core.table.TableRoute;
import terrane.core.time.Clock;
import terrane.core.wal.IdempotencyKey;
import terrane.core.wal.InheritedKeys;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.RegionLeader;
import terrane.frontend.catalog.RegionPruner;
import terrane.frontend.catalog.RpcClient;
import terrane.frontend.write.WriteResult.Acknowledged;
import terrane.frontend.write.series.Numbering;
import terrane.wire.message.RegionRequest;
import terrane.wire.message.RegionRequest.Describe;
import terrane.wire.message.RegionRequest.Write;
import terrane.wire.message.RegionRequest.Written;
import terrane.wire.message.UnreadableRecordReport;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/// Writes one batch into its region's log under one idempotency key. It finds the leader, repeats
/// the request until a leader acknowledges it, and follows the region when it moves. If the region
/// is split or merged, a [BatchRerouter] goes on. Used once, by one thread.
final class RegionBatchSender {
    /// How many redirects are followed at once. One change of leader needs two at most. With more,
    /// some datanode has outdated information, so each further redirect waits like any other
    /// failure.
    static final int REDIRECTS_MAX = 16;

    /// How long to wait for a leader's reply before the request is sent again: long compared with
    /// an append, short compared with the deadline.
    static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(3);

    /// No further attempt starts with less time left than this, or than a sixteenth of all the
    /// time: it would end before the reply comes, and a write that was only ever refused would get
    /// an unknown outcome.
    private static final Duration ATTEMPT_TIME_MIN = Duration.ofMillis(500);

    private static final String NO_LEADER =
            "no leader is known; if that lasts, the metasrv says why: terrane procedure list, and"
                    + " /admin/quarantine";

    private static final Duration RETRY_DELAY_MIN = Duration.ofMillis(2);
    private static final Duration RETRY_DELAY_MAX = Duration.ofMillis(250);

    /// What the senders of all requests share.
    record Dependencies(
            CatalogCache cache,
            RpcClient rpcClient,
            Clock clock,
            WriteMeters meters,
            Function<RegionId, RegionTraffic> traffic,
            Function<Table, RegionPruner> pruners) {}

    /// The region was split or merged before it acknowledged the batch.
    static final class Replaced extends Exception {
        private static final long serialVersionUID = 1L;

        /// Whether it may have applied the batch.
        final boolean isUnknown;

        /// Present if so, unless the key is a client's.
        final transient Optional<InheritedKeys.Attempt> attempt;

        private Replaced(boolean isUnknown, Optional<InheritedKeys.Attempt> attempt) {
            super(null, null, false, false);
            this.isUnknown = isUnknown;
            this.attempt = attempt;
        }
    }

    /// What this frontend remembers about its writes to one region.
    static final class RegionTraffic {
        /// What is sent at the same time; further writes wait for their turn. The log takes no more
        /// at once, so a leader would only refuse them, and some again and again.
        private static final long SENT_BYTES_MAX = 4L << 20;

        final WriteGapMeter gaps;
        final MemoryLimiter budget;
        final MemoryLimiter sent;
        private final WriteCoalescer<Outcome> groups;
        private Optional<WalOffset> end = Optional.empty();

        RegionTraffic(
                RegionId region, long heldBytesMax, Consumer<WriteGapMeter.Gap> told, Clock clock) {
            groups = new WriteCoalescer<>(clock);
            gaps = new WriteGapMeter(region, told);
            budget = new MemoryLimiter("writes to region " + region, heldBytesMax);
            sent = new MemoryLimiter("earlier writes to region " + region, SENT_BYTES_MAX);
        }

        /// An offset below which a leader has applied everything, as it last reported.
        synchronized Optional<WalOffset> end() {
            return end;
        }

        synchronized void advance(WalOffset applied) {
            if (end.isEmpty() || end.get().compareTo(applied) < 0) {
                end = Optional.of(applied);
            }
        }

        /// Makes the next write ask for the offset again.
        synchronized void forgetEnd() {
            end = Optional.empty();
        }
    }

    private final Dependencies dependencies;
    private RegionBatch batch;
    private Numbering numbering = Numbering.NONE;
    private final IdempotencyKey key;
    private final IdempotencyKeyFactory.RequestKeys keys;
    private final RegionTraffic traffic;
    private final long deadlineNanos;
    private final Duration room;

    private Optional<WalOffset> since = Optional.empty();
    private List<InheritedKeys.Attempt> earlierAttempts = List.of();
    private int redirects;
    private int attempts;
    private Duration pause = RETRY_DELAY_MIN;

    /// Whether an earlier attempt may have been written although no reply came.
    private boolean unknown;

    private @Nullable TerraneException last;

    /// Of the leader that was known at the beginning; NONE if there was none.
    private @Nullable Epoch firstEpoch;

    /// Whether the deadline has passed.
    private boolean isOver;

    /// Set if the first attempt went in a [WriteBundle].
    private @Nullable Bundled bundled;

    private boolean isWrittenInBundle;

    private record Bundled(long beganNanos, WriteGapMeter.Sent sent, Epoch epoch) {}

    RegionBatchSender(
            Dependencies dependencies,
            RegionBatch batch,
            IdempotencyKeyFactory.RequestKeys keys,
            RegionTraffic traffic,
            long deadlineNanos) {
        this.dependencies = dependencies;
        this.batch = batch;
        this.key = keys.part(batch.number());
        this.keys = keys;
        this.traffic = traffic;
        this.deadlineNanos = deadlineNanos;
        var share = dependencies.clock().until(deadlineNanos).dividedBy(16);
        this.room = share.compareTo(ATTEMPT_TIME_MIN) < 0 ? share : ATTEMPT_TIME_MIN;
    }

    RegionBatchSender(
            Dependencies dependencies,
            Inserter.KeyedBatch keyed,
            RegionTraffic traffic,
            long deadlineNanos) {
        this(dependencies, keyed.batch(), keyed.keys(), traffic, deadlineNanos);
        this.numbering = keyed.numbering();
    }

    /// Makes the first attempt, for a [WriteBundle] to send. [#send] goes on from its outcome.
    ///
    /// @return empty if the leader must first be asked for the region's offset, or the batch has
    ///   the numbers of another leader
    Optional<Write> beginInBundle(RegionLeader known) {
        if (numbering instanceof Numbering.Known(var epoch, _) && !epoch.equals(known.epoch())) {
            return Optional.empty();
        }
        since = keys.ofClient() ? Optional.empty() : traffic.end();
        if (since.isEmpty() && !keys.ofClient()) {
            return Optional.empty();
        }
        long began = dependencies.clock().nanos();
        bundled = new Bundled(began, traffic.gaps.sent(began), known.epoch());
        firstEpoch = known.epoch();
        return Optional.of(request(known.epoch(), known.leader().orElseThrow()));
    }

    void endInBundle(RegionRequest.SeriesOutcome reply) {
        if (numbering instanceof Numbering.Wanted(var learner) && reply.numbers().length > 0) {
            learner.learn(
                    Objects.requireNonNull(bundled).epoch(), reply.dictionary(), reply.numbers());
        }
        var outcome = reply.outcome();
        outcome.written().ifPresent(this::learn);
        isWrittenInBundle = outcome.written().isPresent();
        if (outcome.isUnknown()) {
            loseInBundle(
                    TerraneException.uncertain(
                            ErrorCode.OUTCOME_UNKNOWN, "an append has an unknown outcome"));
        }
    }

    /// The attempt may have been written.
    void loseInBundle(TerraneException cause) {
        unknown = true;
        last = cause;
        attempts++;
    }

    /// In place of [#send].
    void abandonBundle() {
        measure(Objects.requireNonNull(bundled).sent(), List.of());
        dependencies.meters().failed();
    }

    boolean isWrittenInBundle() {
        return isWrittenInBundle;
    }

    /// Blocks until the batch is in the log.
    ///
    /// @return the regions that acknowledged its rows
    /// @throws Rejected if it was not written, and repeating it cannot help
    /// @throws Unavailable if it was not written in time
    /// @throws Uncertain if it may have been written
    List<Acknowledged> send() throws InterruptedException {
        long began = bundled == null ? dependencies.clock().nanos() : bundled.beganNanos();
        boolean done = false;
        try {
            var acknowledged =
                    batch.isUncut() ? reroute(Optional.empty(), began) : sendMeasured(began);
            dependencies.meters().written(batch.rowCount(), dependencies.clock().nanos() - began);
            if (isWrittenInBundle && numbering instanceof Numbering.Known) {
                dependencies.meters().writtenByNumber(batch.rowCount());
            }
            done = true;
            return acknowledged;
        } finally {
            if (!done) {
                dependencies.meters().failed();
            }
        }
    }

    private List<Acknowledged> sendMeasured(long began) throws InterruptedException {
        var first = bundled;
        var sent = first == null ? traffic.gaps.sent(began) : first.sent();
        List<Acknowledged> acknowledged = List.of();
        try {
            if (!isWrittenInBundle && numbering instanceof Numbering.Known known) {
                restoreTags(known);
            }
            if (first != null && isWrittenInBundle) {
                acknowledged = List.of(new Acknowledged(batch.region(), first.epoch()));
            } else if (!unknown && keys.isFresh() && WriteCoalescer.isSmall(batch)) {
                acknowledged = writeInGroup(); // perhaps under another key
            } else {
                acknowledged = writeOrReroute();
            }
            return acknowledged;
        } finally {
            measure(sent, acknowledged);
        }
    }

    private void restoreTags(Numbering.Known known) {
        try {
            batch =
                    new RegionBatch(
                            batch.region(),
                            batch.table(),
                            batch.number(),
                            batch.rowCount(),
                            batch.schemaVersion(),
                            known.withTags().get());
        } catch (TerraneException e) {
            throw refusal(e);
        }
    }

    /// As [#send], for rows that a [BatchRerouter] has cut for this region.
    ///
    /// @param began when the client's write began
    Acknowledged sendPiece(List<InheritedKeys.Attempt> earlier, long began)
            throws InterruptedException, Replaced {
        earlierAttempts = earlier;
        var first = bundled;
        var sent = first == null ? traffic.gaps.sent(began) : first.sent();
        List<Acknowledged> acknowledged = List.of();
        try {
            var epoch = first != null && isWrittenInBundle ? first.epoch() : repeatUntilWritten();
            acknowledged = List.of(new Acknowledged(batch.region(), epoch));
            return acknowledged.getFirst();
        } finally {
            measure(sent, acknowledged);
        }
    }

    /// @param acknowledged empty if the write has failed
    private void measure(WriteGapMeter.Sent sent, List<Acknowledged> acknowledged) {
        long now = dependencies.clock().nanos();
        if (acknowledged.isEmpty() || !acknowledged.getFirst().region().equals(batch.region())) {
            if (isOver) {
                traffic.gaps.held(sent, now);
            }
            traffic.gaps.failed(sent);
            return;
        }
        var under = acknowledged.getFirst().epoch();
        if (isBeingReplaced(under)) {
            traffic.gaps.held(sent, now);
        }
        traffic.gaps.acknowledged(sent, under, under.equals(firstEpoch), now);
    }

    private List<Acknowledged> writeOrReroute() throws InterruptedException {
        long began = dependencies.clock().nanos();
        try {
            return List.of(new Acknowledged(batch.region(), repeatUntilWritten()));
        } catch (Replaced e) {
            return reroute(Optional.of(e), began);
        }
    }

    private List<Acknowledged> reroute(Optional<Replaced> cause, long began)
            throws InterruptedException {
        return new BatchRerouter(dependencies, batch, keys, deadlineNanos, began).send(cause);
    }

    /// What became of a batch that another sender has sent.
    ///
    /// @param acknowledged empty if it has failed
    private record Outcome(
            List<Acknowledged> acknowledged,
            @Nullable TerraneException failure,
            @Nullable Epoch firstEpoch,
            boolean isOver) {}

    /// Writes the rows with those of other requests, under the key of the first of them.
    private List<Acknowledged> writeInGroup() throws InterruptedException {
        var appended =
                traffic.groups.write(
                        batch,
                        deadlineNanos,
                        (rows, deadline) ->
                                new RegionBatchSender(dependencies, rows, keys, traffic, deadline)
                                        .outcome());
        var outcome = appended.outcome();
        if (appended.isShared() && outcome.failure() instanceof Rejected) {
            return writeOrReroute(); // nothing was written, perhaps because of another's rows
        }
        firstEpoch = outcome.firstEpoch();
        isOver = outcome.isOver();
        if (outcome.failure() != null) {
            throw outcome.failure();
        }
        return outcome.acknowledged();
    }

    private Outcome outcome() throws InterruptedException {
        try {
            var acknowledged = writeOrReroute();
            return new Outcome(acknowledged, null, firstEpoch, isOver);
        } catch (TerraneException e) {
            return new Outcome(List.of(), e, firstEpoch, isOver);
        }
    }

    private boolean isBeingReplaced(Epoch epoch) {
        return dependencies
                .cache()
                .leader(batch.region())
                .filter(known -> known.handingOver() || known.epoch().isAbove(epoch))
                .isPresent();
    }

    /// @return the epoch under which it was acknowledged
    private Epoch repeatUntilWritten() throws InterruptedException, Replaced {
        while (true) {
            checkLog();
            var epoch = Epoch.NONE;
            try {
                var known = awaitLeader();
                epoch = known.epoch();
                write(known.epoch(), known.leader());
                return epoch;
            } catch (NotLeader e) {
                redirected(epoch, e);
            } catch (Unavailable e) {
                failed(e);
                pause(epoch, e.retryAfter());
            } catch (Uncertain e) {
                unknown = true;
                failed(e);
                pause(epoch, pause);
            } catch (Rejected e) {
                refused(epoch, e);
            }
        }
    }

    /// Does not even try while Kafka has lost the log: after a failed append the leader would drop
    /// the rows in its memory, which a flush can still save.
    private void checkLog() {
        var lost = dependencies.cache().lostLog(batch.region());
        if (lost.isPresent()) {
            throw unknown
                    ? new Uncertain(ErrorCode.OUTCOME_UNKNOWN, lost.get().text(), lost.get())
                    : lost.get();
        }
    }

    private record Known(Epoch epoch, TableRoute.Leader leader) {}

    private Known awaitLeader() throws InterruptedException, Replaced {
        while (true) {
            var known = dependencies.cache().leader(batch.region());
            if (known.isEmpty() && dependencies.cache().replacedIn(batch.region()).isPresent()) {
                throw new Replaced(
                        unknown,
                        since.filter(_ -> unknown)
                                .map(offset -> new InheritedKeys.Attempt(batch.region(), offset)));
            }
            if (known.isEmpty()) {
                throw TerraneException.rejected(
                        ErrorCode.TABLE_NOT_FOUND,
                        "table '%s' does not exist any more",
                        batch.table());
            }
            var leader = known.get().leader();
            if (firstEpoch == null) {
                firstEpoch = leader.isPresent() ? known.get().epoch() : Epoch.NONE;
            }
            if (leader.isPresent()) {
                return new Known(known.get().epoch(), leader.get());
            }
            checkLog();
            checkDeadline();
            var below = new Epoch(Math.max(0, known.get().epoch().value() - 1));
            dependencies
                    .cache()
                    .awaitLeaderAbove(batch.region(), below, remaining(ATTEMPT_TIMEOUT));
        }
    }

    private void write(Epoch epoch, TableRoute.Leader leader) throws InterruptedException {
        checkDeadline();
        if (!keys.ofClient() && since.isEmpty()) {
            since = Optional.of(offsetNow(leader));
        }
        var left = remaining(ATTEMPT_TIMEOUT);
        if (attempts > 0 && left.compareTo(room) < 0) {
            throw tooLate();
        }
        if (attempts > 0) {
            dependencies.meters().repeated();
        }
        attempts++;
        var request = request(epoch, leader);
        RegionRequest<Written> asked =
                earlierAttempts.isEmpty()
                        ? request
                        : new RegionRequest.WriteRerouted(request, earlierAttempts);
        learn(dependencies.rpcClient().call(leader.address(), asked, left));
    }

    private Write request(Epoch epoch, TableRoute.Leader leader) {
        return new Write(
                batch.region(),
                epoch,
                leader.node().incarnation(),
                Optional.of(key),
                since,
                batch.schemaVersion(),
                batch.bytes());
    }

    private void learn(Written written) {
        traffic.advance(written.end());
        written.successor().ifPresent(dependencies.cache()::learn);
    }

    /// The region's offset when the key is first used. The leader is asked for it if this frontend
    /// does not know it yet.
    private WalOffset offsetNow(TableRoute.Leader leader) throws InterruptedException {
        var known = traffic.end();
        if (known.isPresent()) {
            return known.get();
        }
        try {
            var question = new Describe(batch.region());
            var said =
                    dependencies
                            .rpcClient()
                            .call(leader.address(), question, remaining(ATTEMPT_TIMEOUT));
            traffic.advance(said.applied());
            return said.applied();
        } catch (Uncertain e) {
            // The lost request changed nothing.
            throw new Unavailable(e.code(), e.text(), pause, e);
        }
    }

    private void redirected(Epoch epoch, NotLeader e) throws InterruptedException {
        last = e;
        dependencies.meters().redirected();
        e.hint().ifPresent(dependencies.cache()::learn);
        boolean newer =
                dependencies
                        .cache()
                        .leader(batch.region())
                        .filter(known -> known.epoch().isAbove(epoch))
                        .isPresent();
        if (!newer || ++redirects > REDIRECTS_MAX) {
            pause(epoch, pause);
        }
    }

    private void failed(TerraneException e) {
        if (isOver) {
            throw e; // its message contains the last failure already
        }
        last = e;
    }

    /// Waits for a leader with a later epoch, or until it is time to ask the same leader again.
    private void pause(Epoch epoch, Duration atLeast) throws InterruptedException {
        checkDeadline();
        var wait = atLeast.compareTo(pause) > 0 ? atLeast : pause;
        if (redirects > REDIRECTS_MAX) {
            dependencies.clock().sleep(remaining(wait));
        } else {
            dependencies.cache().awaitLeaderAbove(batch.region(), epoch, remaining(wait));
        }
        var doubled = pause.multipliedBy(2);
        pause = doubled.compareTo(RETRY_DELAY_MAX) < 0 ? doubled : RETRY_DELAY_MAX;
    }

    private void refused(Epoch epoch, Rejected e) throws InterruptedException {
        switch (e.code()) {
            case REGION_NOT_FOUND -> {
                // The replica that was the leader is closed. Whether the table still exists is seen
                // in the cache before the next attempt.
                failed(e);
                pause(epoch, pause);
            }
            case KEY_FORGOTTEN -> keyForgotten(e);
            default -> throw refusal(e);
        }
    }

    /// The leader did not write the batch now and cannot tell whether it was written earlier,
    /// because the key's first offset is too old. If no earlier attempt can have been written, a
    /// new offset is as good.
    private void keyForgotten(Rejected e) {
        if (unknown
                || keys.ofClient()
                || !earlierAttempts.isEmpty()
                || ++redirects > REDIRECTS_MAX) {
            throw refusal(e);
        }
        last = e;
        traffic.forgetEnd();
        since = Optional.empty();
    }

    /// What a refusal means for the whole write: an earlier attempt may have succeeded.
    private TerraneException refusal(TerraneException e) {
        return unknown
                ? new Uncertain(
                        ErrorCode.OUTCOME_UNKNOWN,
                        "refused now, but an earlier attempt may have been written: " + e.text(),
                        e)
                : e;
    }

    private Duration remaining(Duration atMost) {
        var left = dependencies.clock().until(deadlineNanos);
        return left.compareTo(atMost) < 0 ? left : atMost;
    }

    private void checkDeadline() {
        if (dependencies.clock().passed(deadlineNanos)) {
            throw tooLate();
        }
    }

    private TerraneException tooLate() {
        isOver = true;
        var cause = last;
        var why =
                dependencies
                        .cache()
                        .unreadableRecord(batch.region())
                        .map(UnreadableRecordReport::refusal)
                        .orElse(cause == null ? NO_LEADER : cause.text());
        if (unknown) {
            return new Uncertain(
                    ErrorCode.OUTCOME_UNKNOWN,
                    "no reply from a leader of region %s says whether the rows were written: %s"
                            .formatted(batch.region(), why),
                    cause);
        }
        return new Unavailable(
                ErrorCode.TIMED_OUT,
                "no leader of region %s accepted the write in time: %s"
                        .formatted(batch.region(), why),
                Duration.ofSeconds(1),
                cause);
    }
}
