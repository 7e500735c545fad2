package terrane.engine.compute;

import org.jspecify.annotations.Nullable;

import terrane.core.memory.WorkerMemory;
import terrane.core.scan.LastRowPiece;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.PieceRequest.TimeSpans;
import terrane.core.scan.RowExpr;
import terrane.core.scan.TimeRange;
import terrane.engine.group.GroupCache;
import terrane.engine.group.KeyTable;
import terrane.engine.group.SpanGroups;
import terrane.engine.series.RowCollector;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// Keeps the first row and the partial aggregates of each group. Groups by tags, spans of time and
/// runs are stretches of a block, which are reduced at once. Only other keys need a look at each
/// row.
final class GroupOutput implements PieceOutput {
    /// If the spans of a block are shorter on average, its rows are grouped one by one.
    private static final int STRETCH_ROWS_MIN = 24;

    /// More groups than these must have so many rows on average, or they save nothing.
    private static final int GROUPS_MIN = 1 << 15;

    /// The same for groups by labels: above what a thread collects before it sends them.
    private static final int LABEL_GROUPS_MIN = 3 << 15;

    private static final int GROUP_ROWS_MIN = 8;

    /// A new value of a tag costs about as much as so many rows do in DuckDB.
    private static final int TAG_GROUP_ROWS_MIN = 16;

    /// The places in [#key]: the tags' number, the span, a bit for each null, then the other keys.
    private static final int SPAN = 1;

    private static final int NULLS = 2;
    private static final int VALUES = 3;

    private final List<CompiledExpr> rowKeys;
    private final Optional<TimeSpans> spans;
    private final CompiledExpr times;
    private final List<GroupPartial> partials;
    private final RowCollector rows;
    private final long groupsMin;
    private final long groupsMax;
    private final long tagGroupsLimit;
    private final TagGroups tagGroups;
    private final KeyTable groups;

    private final long[] key;
    private final RowVector[] values;

    /// The rows of a block that count, their groups, and the places of those that begin a group.
    private final int[] selected = new int[RowBlock.ROWS_MAX];

    private final int[] groupOf = new int[RowBlock.ROWS_MAX];
    private final int[] firsts = new int[RowBlock.ROWS_MAX];
    private int firstCount;
    private final int[] groupOfValue = new int[RowBlock.ROWS_MAX / 2];

    private final PackedKeys packedKeys;
    private final GroupCache cache = new GroupCache();

    /// Numbers the pairs of tags and span, for the cache.
    private final KeyTable contexts = new KeyTable(NULLS);

    /// For short spans. Its lines are the numbers of the tags, or with other keys those of
    /// [#lines].
    private final @Nullable SpanGroups spanGroups;

    private final KeyTable lines = new KeyTable(2);
    private final GroupCache recentLines = new GroupCache();

    /// Whether the next two are those of the block at hand.
    private boolean isPacked;

    /// Of the block; null if its keys do not fit into one integer.
    private long @Nullable [] packed;

    /// 1 for each row of the block without a null in its keys; null if all are such.
    private long @Nullable [] complete;

    /// By the number of the tags, 1 more than the group of their last stretch.
    private int[] lastGroups = new int[0];

    private TimeRange lastSpan = new TimeRange(1, 0);
    private int capacity;
    private long expectedRows;
    private long rowCount;

    /// @param tagGroupsLimit more groups of series than these must be worth it
    GroupOutput(
            PieceRequest.Shape.Grouped shape,
            long tagGroupsLimit,
            ExprCompiler compiler,
            RowCollector rows,
            int rowBytes) {
        this.rowKeys = compiler.rowKeys(shape.keys().stream(), shape.spans());
        this.spans = compiler.stretches(shape.spans());
        ExprCompiler.check(
                shape.keys().size() <= Long.SIZE && spans.stream().allMatch(s -> s.length() > 0),
                shape);
        this.spanGroups = spans.map(SpanGroups::new).orElse(null);
        this.times = compiler.compile(new RowExpr.Stored(compiler.timeId()));
        this.partials =
                shape.partials().stream()
                        .map(each -> GroupPartial.of(each, shape, compiler))
                        .toList();
        this.rows = rows;
        boolean hasLabels =
                shape.keys().stream()
                        .flatMap(RowExpr::parts)
                        .anyMatch(RowExpr.Label.class::isInstance);
        this.groupsMin = hasLabels ? LABEL_GROUPS_MIN : GROUPS_MIN;
        this.tagGroupsLimit =
                hasLabels || tagGroupsLimit == LastRowPiece.FEW
                        ? Math.max(tagGroupsLimit, groupsMin)
                        : tagGroupsLimit;
        this.groupsMax = WorkerMemory.BYTES_MAX / (rowBytes + 32L * (1 + partials.size()));

        this.key = new long[VALUES + rowKeys.size()];
        this.tagGroups =
                new TagGroups(
                        shape.keys().stream().filter(compiler::readsOnlyTags).toList(),
                        compiler,
                        groupsMax);
        this.groups = new KeyTable(key.length);
        this.values = new RowVector[rowKeys.size()];
        this.packedKeys = new PackedKeys(rowKeys.size());
    }

    @Override
    public void expect(long rows) {
        expectedRows = rows;
    }

    /// Also finds the number of the series' tags, for the blocks that follow.
    @Override
    public boolean wants(RowBlock series) throws IOException {
        key[0] = tagGroups.of(series);
        // DISTINCT of tags needs one row of each group.
        return !partials.isEmpty()
                || !rowKeys.isEmpty()
                || spans.isPresent()
                || groups.find(key) < 0;
    }

    @Override
    public void add(RowBlock block, @Nullable RowVector passed) throws IOException {
        rowCount += block.count();
        for (var partial : partials) {
            partial.load(block, passed);
        }
        for (int i = 0; i < values.length; i++) {
            values[i] = rowKeys.get(i).of(block);
        }
        isPacked = false;
        var stretches = block.stretches();
        if (stretches == null) {
            addSeries(block, passed, 0, block.count());
            return;
        }
        long atHand = key[0];
        for (int i = 0; i < stretches.count(); i++) {
            ((PageRun) block.run()).standFor(stretches.series(i));
            key[0] = tagGroups.known(stretches.series(i));
            addSeries(block, passed, stretches.from(i), stretches.to(i));
        }
        key[0] = atHand;
    }

    private void addSeries(RowBlock block, @Nullable RowVector passed, int from, int to)
            throws IOException {
        if (spans.isEmpty() || isInLastSpan(block, from, to)) {
            addSpan(block, passed, from, to);
        } else if (hasShortSpans(block, from, to)) {
            addRows(block, passed, from, to, times.of(block).longs());
        } else {
            addSpans(block, passed, from, to);
        }
        if (firstCount > 0) {
            rows.add(block.run(), firsts, firstCount);
            firstCount = 0;
            if (rows.textBytes() > PieceWorker.TEXT_BYTES_MAX) {
                throw PieceWorker.tooLarge("long texts");
            }
        }
    }

    /// Short series mostly lie in the span of the one before. Then this puts it into the key.
    private boolean isInLastSpan(RowBlock block, int from, int to) throws IOException {
        key[SPAN] = lastSpan.from();
        return block.time(from) >= lastSpan.from() && block.time(to - 1) <= lastSpan.to();
    }

    private boolean hasShortSpans(RowBlock block, int from, int to) throws IOException {
        double length = (double) block.time(to - 1) - (double) block.time(from);
        return length / (double) spans.orElseThrow().length() * STRETCH_ROWS_MIN > to - from;
    }

    private void addSpans(RowBlock block, @Nullable RowVector passed, int first, int end)
            throws IOException {
        var all = spans.orElseThrow();
        for (int from = first; from < end; ) {
            long time = block.time(from);
            lastSpan = new TimeRange(all.of(time), all.last(time));
            key[SPAN] = lastSpan.from();
            int to = block.firstAfter(from, end, lastSpan.to());
            addSpan(block, passed, from, to);
            from = to;
        }
    }

    private void addSpan(RowBlock block, @Nullable RowVector passed, int from, int to)
            throws IOException {
        for (var vector : values) {
            if (!vector.isConstant() && vector.runs() == null) {
                addRows(block, passed, from, to, null);
                return;
            }
        }
        for (int row = from; row < to; ) {
            int end = to;
            for (var vector : values) {
                var runs = vector.runs();
                end = runs == null ? end : Math.min(end, runs.end(runs.at(row)));
            }
            addStretch(block, passed, row, end);
            row = end;
        }
    }

    /// As [#group], without other keys than tags and spans.
    private int groupOfStretch(RowBlock block, int row) {
        int tags = (int) key[0];
        if (tags >= lastGroups.length) {
            lastGroups = Arrays.copyOf(lastGroups, 2 * tags + 64);
        }
        int group = lastGroups[tags] - 1;
        if (group < 0 || (spans.isPresent() && groups.part(group, SPAN) != key[SPAN])) {
            group = group(block, row);
            lastGroups[tags] = group + 1;
        }
        return group;
    }

    private void addStretch(RowBlock block, @Nullable RowVector passed, int from, int to)
            throws IOException {
        int first = passed == null ? from : passed.firstTrue(from, to);
        if (first < to) {
            int group =
                    values.length == 0 ? groupOfStretch(block, first) : groupOfRow(block, first);
            for (var partial : partials) {
                partial.addStretch(group, first, to);
            }
        }
    }

    /// @param rowTimes null if all rows lie in the span of [#key]
    private void addRows(
            RowBlock block,
            @Nullable RowVector condition,
            int from,
            int to,
            long @Nullable [] rowTimes)
            throws IOException {
        if (values.length > 0 && !isPacked) {
            packed = packedKeys.of(values, block.count());
            complete = packedKeys.validity(values, block.count());
            isPacked = true;
        }
        long[] passed = condition == null ? null : condition.longs();
        int count = 0;
        for (int row = from; row < to; row++) {
            selected[count] = row;
            count += passed == null ? 1 : (int) passed[row];
        }
        if (rowTimes != null && values.length == 0) {
            findBySpans(block, rowTimes, count);
        } else if (rowTimes != null) {
            findBySpansAndValues(block, rowTimes, count);
        } else if (packed != null && count > 0) {
            findPacked(block, packed, count);
        } else {
            for (int i = 0; i < count; i++) {
                groupOf[i] = groupOfRow(block, selected[i]);
            }
        }
        for (var partial : partials) {
            partial.addRows(selected, groupOf, count);
        }
    }

    /// Without other keys than tags and spans.
    private void findBySpans(RowBlock block, long[] rowTimes, int count) {
        var known = Objects.requireNonNull(spanGroups);
        int line = (int) key[0];
        long last = 0;
        int group = -1;
        for (int i = 0; i < count; i++) {
            long time = rowTimes[selected[i]];
            if (group < 0 || time > last) {
                last = known.moveTo(time);
                group = groupOfLine(known, line, block, selected[i]);
            }
            groupOf[i] = group;
        }
    }

    private void findBySpansAndValues(RowBlock block, long[] rowTimes, int count) {
        var known = Objects.requireNonNull(spanGroups);
        long[] keys = packed;
        long[] valid = complete;
        long last = 0;
        for (int i = 0; i < count; i++) {
            int row = selected[i];
            if (i == 0 || rowTimes[row] > last) {
                last = known.moveTo(rowTimes[row]);
            }
            if (keys == null || (valid != null && valid[row] == 0)) {
                key[SPAN] = known.firstTime();
                groupOf[i] = groupOfRow(block, row);
            } else {
                groupOf[i] = groupOfLine(known, line(keys[row]), block, row);
            }
        }
    }

    /// The number of the current tags with these values.
    private int line(long packedKey) {
        int line = recentLines.find((int) key[0], packedKey);
        if (line < 0) {
            line = lines.number(new long[] {key[0], packedKey});
            recentLines.put((int) key[0], packedKey, line);
        }
        return line;
    }

    private int groupOfLine(SpanGroups known, int line, RowBlock block, int row) {
        int group = known.find(line);
        if (group < 0) {
            key[SPAN] = known.firstTime();
            group = groupOfRow(block, row);
            known.put(line, group);
        }
        return group;
    }

    private void findPacked(RowBlock block, long[] keys, int count) {
        int context = contexts.number(key);
        long[] valid = complete;
        long width = values[0].most() - values[0].least();
        if (valid == null
                && values.length == 1
                && !values[0].isReal()
                && width >= 0
                && width < count / 2) {
            findNear(block, context, (int) width, count);
            return;
        }
        for (int i = 0; i < count; i++) {
            int row = selected[i];
            groupOf[i] =
                    valid == null || valid[row] == 1
                            ? cachedGroup(block, row, context, keys[row])
                            : groupOfRow(block, row);
        }
    }

    /// For one key whose values lie close together, as the codes of a few texts do.
    private void findNear(RowBlock block, int context, int width, int count) {
        long[] keys = values[0].longs();
        long least = values[0].least();
        Arrays.fill(groupOfValue, 0, width + 1, -1);
        for (int i = 0; i < count; i++) {
            int row = selected[i];
            int place = (int) (keys[row] - least);
            if (groupOfValue[place] < 0) {
                groupOfValue[place] = cachedGroup(block, row, context, keys[row]);
            }
            groupOf[i] = groupOfValue[place];
        }
    }

    private int cachedGroup(RowBlock block, int row, int context, long packedKey) {
        int group = cache.find(context, packedKey);
        if (group < 0) {
            group = groupOfRow(block, row);
            cache.put(context, packedKey, group);
        }
        return group;
    }

    private int groupOfRow(RowBlock block, int row) {
        long nulls = 0;
        for (int i = 0; i < values.length; i++) {
            boolean isNull = values[i].isNull(row);
            nulls |= isNull ? 1L << i : 0;
            key[VALUES + i] = isNull ? 0 : values[i].bits(row);
        }
        key[NULLS] = nulls;
        return group(block, row);
    }

    /// The group of [#key].
    ///
    /// @param row stands for the group if that is new
    private int group(RowBlock block, int row) {
        int known = groups.size();
        int group = groups.number(key);
        if (group < known) {
            return group;
        }
        long worth = Math.max(rowCount, expectedRows);
        if (group >= groupsMax
                || (group > groupsMin
                        && group > (values.length == 0 ? worth : rowCount) / GROUP_ROWS_MIN)
                || (key[0] > tagGroupsLimit && key[0] > worth / TAG_GROUP_ROWS_MIN)) {
            throw PieceWorker.tooLarge("groups");
        }
        firsts[firstCount++] = block.from() + row;
        if (group == capacity) {
            capacity = Math.max(64, 2 * capacity);
            partials.forEach(partial -> partial.resize(capacity));
        }
        return group;
    }

    @Override
    public PieceWorker.Found result() {
        var columns = new ArrayList<>(rows.values());
        partials.forEach(partial -> columns.addAll(partial.columns()));
        return new PieceWorker.Found(groups.size(), columns);
    }

    @Override
    public boolean isDueToSend() {
        long rounds = expectedRows / Math.max(1, rowCount);
        return partials.stream().anyMatch(partial -> partial.isDueToSend(rounds));
    }

    @Override
    public long sizeBytes() {
        long bytes = (long) (fullness() * (double) WorkerMemory.BYTES_MAX) + rows.textBytes();
        for (var partial : partials) {
            bytes += partial.sizeBytes();
        }
        return bytes;
    }

    @Override
    public double fullness() {
        return (double) groups.size() / (double) groupsMax;
    }

    @Override
    public int seriesGroupCount() {
        return tagGroups.count();
    }

    @Override
    public int groupCount() {
        return groups.size();
    }
}
