package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.core.memory.WorkerMemory;
import terrane.core.rows.ColumnValues;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.PieceRequest.SortKey;
import terrane.core.scan.RowExpr;
import terrane.core.scan.TimeRange;
import terrane.engine.series.RowCollector;
import terrane.engine.series.SeriesRun;
import terrane.engine.statistics.RowGroup;
import terrane.engine.statistics.RowGroupMemo;
import terrane.engine.statistics.TextBounds;
import terrane.engine.statistics.ValueRange;
import terrane.engine.top.DeferredRows;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;

/// Keeps the first rows of an order, of each group of series, times and values of fields. The last
/// of them is a threshold: a block whose bounds cannot beat it is not read, and the other columns
/// are read only for the rows that are left at the end. Merged rows are read when they beat it.
final class TopOutput implements PieceOutput {
    private static final byte[] NO_TEXT = new byte[0];

    private static final int CANDIDATE_BYTES = 256;

    /// With room for beaten rows.
    private static final long TEXT_BYTES_HELD_MAX = PieceWorker.TEXT_BYTES_MAX * 5 / 4;

    private final List<Key> keys;
    private final int limit;
    private final PieceRequest.Ties ties;

    private final long groupsMax;

    /// Only ties can be so many.
    private final long keptMax;

    private final RowCollector rows;
    private final DeferredRows deferred;
    private final int timeId;

    /// Whether later rows of a run tend to be the better ones.
    private final boolean isBackward;

    /// Whether no row of a block is better than one that was offered before it.
    private final boolean isInOrder;

    /// Whether the first key is the time, descending.
    private final boolean isNewestFirst;

    /// Of the first key.
    private final RowGroupMemo<ValueRange> ranges;

    /// The same if it is a column of texts.
    private final RowGroupMemo<Optional<TextBounds>> texts;

    private final TagGroups groups;
    private final GroupParts parts;

    /// Whether a series may have rows in several groups.
    private final boolean hasParts;

    /// Whether only stored values tell the groups of a series apart.
    private final boolean hasPlainParts;

    /// Whether neighbouring rows mostly are of one group, as those of a period or day are.
    private final boolean hasRuns;

    /// Null if a group has all times of its series.
    private final PieceRequest.@Nullable TimeSpans spans;

    /// Among [#groups], that of the series at hand.
    private int tagGroup;

    /// By group.
    private final List<Heap> heaps = new ArrayList<>();

    /// By group, at least its [#threshold]. Most rows need no more than this.
    private long[] thresholds = new long[0];

    /// That of the rows at hand.
    private Heap best = new Heap();

    /// In all heaps.
    private int keptCount;

    private final List<Candidate> entered = new ArrayList<>();
    private Candidate next;

    /// @param numbers empty for a text
    /// @param tag present for a text that is a tag
    /// @param place of a text that is a field
    private record Key(
            SortKey order, Optional<CompiledExpr> numbers, Optional<TagMemo> tag, int place) {
        /// Makes the better value the less one.
        long directed(long sortKey) {
            return order.isDescending() ? ~sortKey : sortKey;
        }

        /// Negative if the first text is the better one.
        int directed(byte[] text, byte[] other) {
            return order.isDescending()
                    ? Arrays.compareUnsigned(other, text)
                    : Arrays.compareUnsigned(text, other);
        }

        int rank(boolean isNull) {
            if (!isNull) {
                return 0;
            }
            return order.hasNullsFirst() ? -1 : 1;
        }
    }

    /// The best rows of a group.
    private final class Heap {
        /// The last row of the order comes first. If ties are kept, one row stands for its equals.
        final PriorityQueue<Candidate> queue = new PriorityQueue<>(1, (a, b) -> compare(b, a));

        int rowCount;

        Candidate element() {
            return queue.element();
        }
    }

    private static final class Candidate {
        /// The next row with the same keys, and how many this one stands for.
        @Nullable Candidate equal;

        int rowCount = 1;

        /// By key: 0 for a value, and -1 or 1 for a null that comes first or last.
        final int[] ranks;

        final long[] numbers;
        final byte[][] texts;

        /// In its block at first, and then in the collector; -1 once it is beaten.
        int row;

        /// Present while its columns are not in the collector.
        DeferredRows.@Nullable RowAddress address;

        /// Whether it is a row of the block at hand.
        boolean isEntered;

        Candidate(int keyCount) {
            ranks = new int[keyCount];
            numbers = new long[keyCount];
            texts = new byte[keyCount][];
            Arrays.fill(texts, NO_TEXT);
        }

        void copy(Candidate other) {
            for (int i = 0; i < ranks.length; i++) {
                ranks[i] = other.ranks[i];
                numbers[i] = other.numbers[i];
                texts[i] = other.texts[i];
            }
            row = other.row;
        }
    }

    TopOutput(
            PieceRequest.Shape.TopOfGroups grouped,
            ExprCompiler compiler,
            RowCollector rows,
            DeferredRows deferred,
            int rowBytes) {
        var shape = grouped.top();
        this.groupsMax = groupsMax(shape, rowBytes);
        this.groups =
                new TagGroups(
                        grouped.keys().filter(compiler::readsOnlyTags).toList(),
                        compiler,
                        groupsMax);
        this.parts = new GroupParts(compiler.rowKeys(grouped.keys(), grouped.spans()), groupsMax);
        this.hasPlainParts = grouped.spans().isEmpty() && grouped.computed().isEmpty();
        this.hasParts = grouped.spans().isPresent() || parts.hasFields();
        this.hasRuns =
                !grouped.computed().isEmpty()
                        && grouped.withComputed(List.of()).keys().allMatch(compiler::readsOnlyTags);
        this.spans = compiler.stretches(grouped.spans()).orElse(null);
        ExprCompiler.check(spans == null || spans.length() > 0, grouped);
        this.keys = shape.keys().stream().map(key -> key(key, compiler)).toList();
        this.ranges =
                new RowGroupMemo<>(group -> compiler.range(shape.keys().getFirst().value(), group));
        this.texts =
                new RowGroupMemo<>(group ->
                        shape.keys().getFirst().value() instanceof RowExpr.Stored(int id)
                                ? group.texts(compiler.column(id))
                                : Optional.empty());
        this.limit = shape.count();
        this.ties = shape.ties();
        this.keptMax = WorkerMemory.BYTES_MAX / (2L * rowBytes + CANDIDATE_BYTES);
        this.rows = rows;
        this.deferred = deferred;
        this.timeId = compiler.timeId();
        this.isBackward = shape.keys().stream().anyMatch(key -> isTime(key) && key.isDescending());
        this.isNewestFirst =
                shape.keys().stream().limit(1).anyMatch(key -> isTime(key) && key.isDescending());
        var ofRows = shape.keys().stream().filter(key -> !compiler.readsOnlyTags(key.value()));
        this.isInOrder = ofRows.allMatch(key -> isTime(key) && key.isDescending() == isBackward);
        this.next = new Candidate(keys.size());
    }

    static long groupsMax(PieceRequest.Shape.Top shape, int rowBytes) {
        return WorkerMemory.BYTES_MAX
                / ((2L * rowBytes + CANDIDATE_BYTES) * Math.max(1, shape.count()));
    }

    private static Key key(SortKey key, ExprCompiler compiler) {
        if (key.value() instanceof RowExpr.Stored(int id) && compiler.column(id).type().isText()) {
            int place = compiler.place(id);
            var tag = Optional.of(new TagMemo(id, _ -> 0)).filter(_ -> place < 0);
            return new Key(key, Optional.empty(), tag, place);
        }
        return new Key(key, Optional.of(compiler.compile(key.value())), Optional.empty(), -1);
    }

    /// Whether a row must be as good as the last one of the group at hand.
    private boolean isFull() {
        return (ties == PieceRequest.Ties.DENSE_RANK ? best.queue.size() : best.rowCount) >= limit;
    }

    private boolean isTime(SortKey key) {
        return key.value() instanceof RowExpr.Stored(int id) && id == timeId;
    }

    private int compare(Candidate one, Candidate other) {
        int order = 0;
        for (int i = 0; order == 0 && i < keys.size(); i++) {
            if (one.ranks[i] != 0 || other.ranks[i] != 0) {
                order = one.ranks[i] - other.ranks[i];
            } else if (keys.get(i).numbers().isPresent()) {
                order = Long.compare(one.numbers[i], other.numbers[i]);
            } else {
                order = keys.get(i).directed(one.texts[i], other.texts[i]);
            }
        }
        return order;
    }

    @Override
    public void expect(long rowCount) {
        if (hasPlainParts) {
            parts.beginTrial(rowCount);
        }
    }

    @Override
    public boolean wants(RowBlock series) throws IOException {
        tagGroup = groups.of(series);
        if (hasParts) {
            return limit > 0;
        }
        moveTo(tagGroup);
        return limit > 0 && !hasWorseTag(series);
    }

    private void moveTo(int group) {
        if (group == heaps.size()) {
            heaps.add(new Heap());
            if (group == thresholds.length) {
                thresholds = Arrays.copyOf(thresholds, 2 * group + 1);
            }
            thresholds[group] = Long.MAX_VALUE;
        }
        best = heaps.get(group);
    }

    /// Whether the first key is a tag, whose value keeps all rows of a series out.
    private boolean hasWorseTag(RowBlock series) {
        if (!isFull() || keys.isEmpty() || keys.getFirst().tag().isEmpty()) {
            return false;
        }
        var first = keys.getFirst();
        byte[] text = first.tag().orElseThrow().value(series);
        var last = best.element();
        if (text == null || last.ranks[0] != 0) {
            return first.rank(text == null) > last.ranks[0];
        }
        return first.directed(text, last.texts[0]) > 0;
    }

    @Override
    public boolean wants(TimeRange times) {
        if (!isFull() || groups.hasKeys() || hasParts) {
            return true;
        }
        return limit > 0
                && !keys.isEmpty()
                && (!isTime(keys.getFirst().order()) || canEnter(times.from(), times.to()));
    }

    @Override
    public boolean wants(RowGroup group) {
        if (hasParts
                || limit == 0
                || !isFull()
                || keys.isEmpty()
                || keys.getFirst().tag().isPresent()
                || best.element().ranks[0] != 0) {
            return true;
        }
        if (keys.getFirst().numbers().isEmpty()) {
            return texts.of(group).map(this::canEnter).orElse(true);
        }
        long bound = ranges.of(group).best(keys.getFirst().order());
        boolean canTie =
                keys.size() > 1 || ties != PieceRequest.Ties.ANY || bound == Long.MIN_VALUE;
        return bound < threshold() || (canTie && bound == threshold());
    }

    @Override
    public boolean wantsNewestFirst() {
        return spans == null && limit > 0 && isNewestFirst;
    }

    @Override
    public long oldestWanted() {
        return wantsNewestFirst() && !hasParts ? ~threshold() : Long.MIN_VALUE;
    }

    /// The directed value of the first key that a row needs at least.
    private long threshold() {
        var last = !isFull() ? null : best.element();
        if (last == null || last.ranks[0] > 0) {
            return Long.MAX_VALUE;
        }
        return last.ranks[0] < 0 ? Long.MIN_VALUE : last.numbers[0];
    }

    /// Whether a first key between two bounds could be good enough.
    private boolean canEnter(long least, long most) {
        var first = keys.getFirst();
        return Math.min(first.directed(least), first.directed(most)) <= threshold();
    }

    /// Whether a first key that is a text could be good enough.
    private boolean canEnter(TextBounds bounds) {
        var first = keys.getFirst();
        byte[] text = bounds.first(first.order().isDescending());
        return (bounds.hasNulls() && first.order().hasNullsFirst())
                || first.directed(text, best.element().texts[0]) <= 0;
    }

    @Override
    public void add(RowBlock block, @Nullable RowVector condition) throws IOException {
        for (int from = 0; from < block.count(); ) {
            int to =
                    spans == null
                            ? block.count()
                            : block.firstAfter(from, block.count(), spans.last(block.time(from)));
            if (hasParts) {
                parts.moveTo(block, tagGroup, spans == null ? 0 : spans.of(block.time(from)));
            }
            if (parts.isOne()) {
                moveTo(hasParts ? parts.of(from) : tagGroup);
                add(block, condition, from, to);
            } else if (hasRuns) {
                addRuns(block, condition, from, to);
            } else {
                addEach(block, condition, from, to);
            }
            from = to;
        }
        collect(block);
    }

    private void addRuns(RowBlock block, @Nullable RowVector condition, int from, int to)
            throws IOException {
        for (int row = from; row < to; ) {
            int end = parts.endOfRun(row, to);
            moveTo(parts.of(row));
            add(block, condition, row, end);
            row = end;
        }
    }

    /// Offers each of some rows to its own group.
    private void addEach(RowBlock block, @Nullable RowVector condition, int from, int to)
            throws IOException {
        var leading = leading(block);
        var values = values(block, leading);
        long[] passed = condition == null ? null : condition.longs();
        for (int i = 0; i < to - from; i++) {
            int row = isBackward ? to - 1 - i : from + i;
            if (passed == null || passed[row] == 1) {
                int group = parts.of(row);
                if (group == heaps.size() || !isWorse(leading, row, thresholds[group])) {
                    moveTo(group);
                    var _ = offer(block, values, row);
                    thresholds[group] = leading == null ? Long.MAX_VALUE : threshold();
                }
            }
        }
    }

    private boolean isWorse(@Nullable RowVector leading, int row, long threshold) {
        return leading != null
                && !leading.isNull(row)
                && keys.getFirst().directed(leading.sortKey(row)) > threshold;
    }

    /// The first key, if it is a number.
    private @Nullable RowVector leading(RowBlock block) throws IOException {
        var first = keys.isEmpty() ? Optional.<CompiledExpr>empty() : keys.getFirst().numbers();
        return first.isPresent() ? first.get().of(block) : null;
    }

    /// Of the keys that are numbers.
    private @Nullable RowVector[] values(RowBlock block, @Nullable RowVector leading)
            throws IOException {
        var values = new RowVector[keys.size()];
        for (int i = 0; i < values.length; i++) {
            var numbers = keys.get(i).numbers();
            values[i] = i == 0 || numbers.isEmpty() ? leading : numbers.get().of(block);
        }
        return values;
    }

    /// Offers some rows of a block to the group at hand.
    private void add(RowBlock block, @Nullable RowVector condition, int from, int to)
            throws IOException {
        var leading = leading(block);
        if (leading != null
                && leading.validity() == null
                && !canEnter(leading.least(), leading.most())) {
            return;
        }
        var values = values(block, leading);
        if (isBeaten(values)) {
            return;
        }
        long[] passed = condition == null ? null : condition.longs();
        int step = isBackward ? -1 : 1;
        int end = isBackward ? from - 1 : to;
        int row = skip(leading, isBackward ? to - 1 : from, step, end);
        while (row != end) {
            if ((passed == null || passed[row] == 1) && !offer(block, values, row) && isInOrder) {
                break;
            }
            row = skip(leading, row + step, step, end);
        }
    }

    /// Whether the bounds of a block's keys show that none of its rows is better than the last one
    /// that is kept. A later key decides where many rows have the best value of the first.
    private boolean isBeaten(@Nullable RowVector[] values) {
        if (!isFull()) {
            return false;
        }
        var last = best.element();
        for (int i = 0; i < values.length; i++) {
            var key = keys.get(i);
            var vector = key.numbers().isPresent() ? values[i] : null;
            if (vector == null || vector.validity() != null || last.ranks[i] != 0) {
                return false;
            }
            long bound = Math.min(key.directed(vector.least()), key.directed(vector.most()));
            if (bound != last.numbers[i]) {
                return bound > last.numbers[i];
            }
        }
        return ties == PieceRequest.Ties.ANY;
    }

    /// Passes over rows whose first key is worse than the threshold.
    private int skip(@Nullable RowVector leading, int from, int step, int end) {
        if (leading == null) {
            return from;
        }
        long threshold = threshold();
        long flip = keys.getFirst().directed(0);
        int row = from;
        if (!leading.isReal() && leading.validity() == null) {
            long[] values = leading.longs();
            while (row != end && (values[row] ^ flip) > threshold) {
                row += step;
            }
            return row;
        }
        while (row != end && !leading.isNull(row) && (leading.sortKey(row) ^ flip) > threshold) {
            row += step;
        }
        return row;
    }

    /// @return whether the row is among the best so far
    private boolean offer(RowBlock block, @Nullable RowVector[] values, int row)
            throws IOException {
        for (int i = 0; i < values.length; i++) {
            var key = keys.get(i);
            boolean isNull;
            if (key.numbers().isPresent()) {
                var vector = Objects.requireNonNull(values[i]);
                isNull = vector.isNull(row);
                next.numbers[i] = key.directed(vector.sortKey(row));
            } else {
                byte[] text = text(key, block, row);
                isNull = text == null;
                next.texts[i] = text == null ? NO_TEXT : text;
            }
            next.ranks[i] = key.rank(isNull);
        }
        int order = isFull() ? compare(next, best.element()) : -1;
        if (order > 0 || (order == 0 && ties == PieceRequest.Ties.ANY)) {
            return false;
        }
        next.row = row;
        if (ties == PieceRequest.Ties.ANY && isFull()) {
            replaceLast();
            return true;
        }
        enter(next);
        dropBeaten();
        next = new Candidate(values.length);
        return true;
    }

    /// Makes no object: those of many groups would each outlive a collection.
    private void replaceLast() {
        var last = limit == 1 ? best.element() : best.queue.remove();
        last.copy(next);
        if (limit > 1) {
            best.queue.add(last);
        }
        if (!last.isEntered) {
            last.isEntered = true;
            entered.add(last);
        }
    }

    private void enter(Candidate candidate) {
        candidate.isEntered = true;
        best.rowCount++;
        keptCount++;
        entered.add(candidate);
        if (ties != PieceRequest.Ties.ANY) {
            if (keptCount > keptMax) {
                throw PieceWorker.tooLarge("rows with equal keys");
            }
            for (var other : best.queue) {
                if (compare(candidate, other) == 0) {
                    candidate.equal = other.equal;
                    other.equal = candidate;
                    other.rowCount++;
                    return;
                }
            }
        }
        best.queue.add(candidate);
    }

    /// Drops the last row with its equals, if the others are enough.
    private void dropBeaten() {
        var last = best.element();
        int others =
                ties == PieceRequest.Ties.DENSE_RANK
                        ? best.queue.size() - 1
                        : best.rowCount - last.rowCount;
        if (others >= limit) {
            best.queue.remove();
            best.rowCount -= last.rowCount;
            keptCount -= last.rowCount;
            for (var each = last; each != null; each = each.equal) {
                each.row = -1;
            }
        }
    }

    private static byte @Nullable [] text(Key key, RowBlock block, int row) throws IOException {
        if (key.tag().isPresent()) {
            return key.tag().get().value(block);
        }
        var texts = (ColumnValues.Bytes) block.run().values(key.place());
        int at = block.from() + row;
        return texts.isNull(at) ? null : texts.dictionary()[texts.codes()[at]];
    }

    /// Keeps the block's rows that are still among the best.
    private void collect(RowBlock block) throws IOException {
        if (entered.isEmpty()) {
            return;
        }
        int[] places = new int[entered.size()];
        int count = 0;
        for (var candidate : entered) {
            candidate.isEntered = false;
            if (candidate.row >= 0 && block.run() instanceof PageRun run) {
                candidate.address = run.address(block.from() + candidate.row);
            } else if (candidate.row >= 0) {
                candidate.address = null;
                places[count] = block.from() + candidate.row;
                candidate.row = rows.count() + count++;
            }
        }
        entered.clear();
        if (count > 0) {
            rows.add(block.run(), places, count);
        }
        if (rows.count() > 2 * keptCount + RowBlock.ROWS_MAX
                || rows.textBytes() > TEXT_BYTES_HELD_MAX) {
            keepOnly(kept(true));
            checkTexts(PieceWorker.TEXT_BYTES_MAX);
        }
    }

    private void checkTexts(long bytesMax) {
        if (rows.textBytes() > bytesMax) {
            throw PieceWorker.tooLarge("long texts");
        }
    }

    /// The best rows that are in the collector, or those that are not.
    private List<Candidate> kept(boolean areCollected) {
        var kept = new ArrayList<Candidate>();
        for (var heap : heaps) {
            for (var first : heap.queue) {
                for (var candidate = first; candidate != null; candidate = candidate.equal) {
                    kept.add(candidate);
                }
            }
        }
        kept.removeIf(candidate -> (candidate.address == null) != areCollected);
        return kept;
    }

    private void keepOnly(List<Candidate> collected) {
        int[] order = new int[collected.size()];
        for (int i = 0; i < order.length; i++) {
            order[i] = collected.get(i).row;
            collected.get(i).row = i;
        }
        rows.keep(order);
    }

    private void take(SeriesRun run, int[] places, int count) throws IOException {
        PieceWorker.checkInterrupt();
        rows.add(run, places, count);
        checkTexts(TEXT_BYTES_HELD_MAX);
    }

    @Override
    public PieceWorker.Found result() throws IOException {
        keepOnly(kept(true));
        deferred.read(
                kept(false).stream().map(each -> Objects.requireNonNull(each.address)).toList(),
                this::take);
        return new PieceWorker.Found(rows.count(), rows.values());
    }

    @Override
    public long sizeBytes() {
        return keptCount * (WorkerMemory.BYTES_MAX / Math.max(1, keptMax)) + rows.textBytes();
    }

    @Override
    public double fullness() {
        return heaps.size() <= 1 ? 0 : (double) heaps.size() / (double) groupsMax;
    }

    @Override
    public long groupRowCount() {
        return keptCount;
    }

    @Override
    public int seriesGroupCount() {
        return groups.count();
    }

    @Override
    public int groupCount() {
        return heaps.size();
    }
}
