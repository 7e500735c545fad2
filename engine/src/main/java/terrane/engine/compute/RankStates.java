package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.core.cardinality.SeriesHash;
import terrane.core.memory.WorkerMemory;
import terrane.core.rank.RankRequest;
import terrane.core.rank.ValueBuckets;
import terrane.core.rows.ColumnValues;
import terrane.core.scan.PieceRequest;
import terrane.engine.group.PendingValues;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// The [ValueBuckets] of all groups, within a limit on their number.
final class RankStates implements GroupPartial {
    /// With more values of one group, a second round is faster than to send them all.
    private static final int FIRST_VALUES_MAX = 1 << 13;

    /// Of a group whose values are not all kept. So many stay in the processor's nearer caches.
    private static final int COARSE_BUCKETS_MAX = 1_023;

    /// Of all groups. More are mostly not in those caches.
    private static final int CACHED_BUCKETS = 1 << 13;

    /// Of all groups in the first round. With more, it is faster to learn less in it.
    private static final int FIRST_BUCKETS_MAX = 1 << 14;

    /// Of each group from then on. Percents still fit.
    private static final int FIRST_EACH_MAX = 127;

    /// With fewer for each group, the rounds would be too many.
    private static final int BUCKETS_MIN = 31;

    /// With its text.
    private static final int BUCKET_BYTES = 128;

    /// Of all groups and partial aggregates of a thread. Their text fits into a message.
    private static final int BUCKETS_MAX =
            (int) Math.min(1 << 18, WorkerMemory.BYTES_MAX / BUCKET_BYTES);

    /// Of all partial aggregates of a thread: a sixth of what it may hold.
    private static final long PENDING_MAX = WorkerMemory.BYTES_MAX / 6 / PendingValues.VALUE_BYTES;

    /// What a group takes beside its buckets.
    private static final int GROUP_BUCKETS = 2;

    /// Of a thread. More would have more groups than a request can have windows.
    private static final int SENDINGS_MAX = 8;

    private static final long[] NO_WINDOWS = new long[0];

    private final CompiledExpr operand;
    private final RankRequest request;
    private final List<CompiledExpr> keys;
    private final Optional<PieceRequest.TimeSpans> spans;
    private final int allMax;
    private final PendingValues pending;

    private @Nullable ValueBuckets[] states = new ValueBuckets[0];
    private int eachMax;
    private int bucketCount;

    private RowBlock block = new RowBlock();
    private RowVector values = new RowVector(true);
    private long @Nullable [] passed;

    RankStates(
            PieceRequest.Partial partial, PieceRequest.Shape.Grouped shape, ExprCompiler compiler) {
        var given = RankRequest.of(partial);
        ExprCompiler.check(given.isPresent(), partial.reduction());
        this.request = given.orElseThrow();
        this.operand = compiler.compile(partial.operands().getFirst());
        ExprCompiler.check(operand.isReal(), partial.operands().getFirst());
        this.keys = shape.keys().stream().map(compiler::hashed).toList();
        this.spans = shape.spans();
        long sharers =
                shape.partials().stream()
                        .filter(each -> each.reduction() == partial.reduction())
                        .count();
        this.allMax = (int) (BUCKETS_MAX / sharers);
        this.pending = new PendingValues((int) (PENDING_MAX / sharers));
        this.eachMax = request.windows().isEmpty() ? FIRST_VALUES_MAX : allMax / 4;
    }

    @Override
    public long sizeBytes() {
        return (long) BUCKET_BYTES * bucketCount + pending.sizeBytes();
    }

    @Override
    public void resize(int groups) {
        states = Arrays.copyOf(states, groups);
    }

    @Override
    public void load(RowBlock rows, @Nullable RowVector condition) throws IOException {
        block = rows;
        values = operand.of(rows);
        passed = condition == null ? null : condition.longs();
    }

    @Override
    public void addStretch(int group, int from, int to) throws IOException {
        int row = from;
        while (row < to && !counts(row)) {
            row++;
        }
        if (row < to) {
            var state = state(group, row);
            int before = state.size();
            add(state, row, to);
            keepLimits(state, before);
        }
    }

    private void add(ValueBuckets state, int from, int to) {
        double[] all = values.doubles();
        boolean areAll = passed == null && values.validity() == null;
        for (int row = from; row < to; row++) {
            if (areAll || counts(row)) {
                state.add(all[row]);
            }
        }
    }

    private boolean counts(int row) {
        return (passed == null || passed[row] == 1) && !values.isNull(row);
    }

    @Override
    public void addRows(int[] rows, int[] groups, int count) throws IOException {
        double[] all = values.doubles();
        boolean areAll = values.validity() == null;
        boolean isCached = bucketCount <= CACHED_BUCKETS;
        for (int i = 0; i < count; i++) {
            if (areAll || !values.isNull(rows[i])) {
                var state = states[groups[i]];
                state = state == null ? state(groups[i], rows[i]) : state;
                if (isCached) {
                    add(state, all[rows[i]]);
                } else {
                    addLater(groups[i], all[rows[i]]);
                }
            }
        }
    }

    private void add(ValueBuckets state, double value) {
        int before = state.size();
        state.add(value);
        if (state.size() != before || before == 0) {
            keepLimits(state, before);
        }
    }

    private void addLater(int group, double value) {
        pending.add(group, value);
        if (pending.isFull()) {
            addPending();
        }
    }

    private void addPending() {
        pending.passTo(
                states.length,
                (group, all, from, to) -> {
                    var state = Objects.requireNonNull(states[group]);
                    for (int i = from; i < to; i++) {
                        add(state, all[i]);
                    }
                });
    }

    private ValueBuckets state(int group, int row) throws IOException {
        var state = states[group];
        if (state == null) {
            long hash = hash(row);
            state = new ValueBuckets(hash, request.windows().getOrDefault(hash, NO_WINDOWS));
            states[group] = state;
            bucketCount += GROUP_BUCKETS;
        }
        return state;
    }

    /// Names the group of a row in every thread, region and round. Groups with the same hash only
    /// look at more values.
    private long hash(int row) throws IOException {
        long hash = spans.isPresent() ? spans.get().of(block.time(row)) : 0;
        for (var key : keys) {
            var vector = key.of(block);
            hash = SeriesHash.of(hash, vector.isNull(row) ? -1 : vector.bits(row));
        }
        return hash;
    }

    private void keepLimits(ValueBuckets state, int sizeBefore) {
        bucketCount += state.size() - sizeBefore;
        if (bucketCount > FIRST_BUCKETS_MAX
                && eachMax > FIRST_EACH_MAX
                && request.windows().isEmpty()) {
            eachMax = FIRST_EACH_MAX;
            coarsenAll();
        }
        if (state.size() > eachMax) {
            eachMax = Math.min(eachMax, COARSE_BUCKETS_MAX);
            coarsen(state);
        }
        while (bucketCount > allMax) {
            long groups = Arrays.stream(states).filter(Objects::nonNull).count();
            eachMax =
                    Math.min(
                            eachMax / 2,
                            Math.clamp(allMax / 4 / groups, 4 * BUCKETS_MIN, COARSE_BUCKETS_MAX));
            if (eachMax < BUCKETS_MIN) {
                throw PieceWorker.tooLarge("groups");
            }
            coarsenAll();
        }
    }

    /// Tasks come in order of time, so the next ones mostly have other spans. Within windows, few
    /// buckets for each group would never hold the values of their margins.
    @Override
    public boolean isDueToSend(long rounds) {
        if (spans.isEmpty()) {
            return false;
        }
        addPending();
        if (bucketCount <= allMax - allMax / 4) {
            return false;
        }
        return request.windows().isEmpty()
                ? rounds < SENDINGS_MAX && eachMax / 2 < BUCKETS_MIN
                : request.windows().size() > allMax / FIRST_EACH_MAX && rounds < 4 * SENDINGS_MAX;
    }

    private void coarsenAll() {
        Arrays.stream(states).filter(Objects::nonNull).forEach(this::coarsen);
    }

    private void coarsen(ValueBuckets state) {
        bucketCount -= state.size();
        if (state.size() > eachMax) {
            state.coarsen(eachMax - eachMax / 4); // or the next value would do it again
        }
        bucketCount += state.size();
    }

    @Override
    public List<ColumnValues> columns() {
        addPending();
        return List.of(
                GroupPartial.texts(
                        states.length,
                        group ->
                                Optional.ofNullable(states[group])
                                        .map(state -> state.encode(request.search()))));
    }
}
