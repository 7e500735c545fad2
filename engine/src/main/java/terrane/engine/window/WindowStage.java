package terrane.engine.window;

import org.jspecify.annotations.Nullable;

import terrane.core.cardinality.SeriesHash;
import terrane.core.memory.WorkerMemory;
import terrane.core.rows.ColumnValues;
import terrane.core.scan.Percentile;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.RowExpr;
import terrane.core.scan.Windows;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.tags.SeriesKeys;
import terrane.core.time.CalendarSpans;
import terrane.core.time.Spans;
import terrane.engine.compute.PieceWorker;
import terrane.engine.compute.RunExpr;
import terrane.engine.index.LabelText;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.series.RowCollector;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesRun;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// Collects all rows of some partitions, and passes them to a [PieceWorker] with the values of
/// their [Windows]. For one thread.
public final class WindowStage {
    /// Of the objects that stand for a series, and for each of its runs.
    private static final int SERIES_BYTES = 200;

    private static final int RUN_BYTES = 16;

    /// What a function or a key of its sorting needs for each row while it is computed.
    private static final int FUNCTION_BYTES = 24;

    private final PartitionRows.Layout layout;
    private final SeriesRequest stored;
    private final RunExpr onTags;
    private final RunExpr onRows;
    private final boolean hasSteps;

    /// What a row takes while its partition is computed.
    private final long bytesOfRow;

    private final RowCollector rows;
    private final int[] selected = new int[RunExpr.ROWS_MAX];
    private final List<Integer> tagIds;
    private final SeriesKeys seriesKeys;
    private final SeriesKeys partitionKeys;
    private final LabelText labelText = new LabelText();
    private final List<Series> series = new ArrayList<>();
    private final List<Partition> partitions = new ArrayList<>();

    /// Of the texts and stretches of the rows.
    private long otherBytes;

    /// The bucket behind the last [#passComplete].
    private OptionalLong openBucket = OptionalLong.empty();

    private long droppedBytes;
    private long rowsRead;

    /// The source of the last run, and its tags in the order of [#tagIds].
    private SeriesTable.@Nullable View source;

    private final SeriesTable.@Nullable TagView[] sourceTags;

    /// The number of the last run's series. A source mostly has them in the order of the one
    /// before.
    private int lastSeries = -1;

    private static final class Partition {
        final long hash;
        final List<Series> members = new ArrayList<>(1);
        Map<Integer, EarlierRows> earlier = Map.of();

        /// So many of its first rows are passed on, and held only for the frames of later ones.
        int passedCount;

        Partition(long hash) {
            this.hash = hash;
        }
    }

    private static final class Series {
        final SeriesTable.View source;
        final int number;

        /// Where each stretch of its rows begins and ends among the collected ones.
        int[] stretches = new int[2];

        int stretchEnd;
        int rowCount;

        Series(SeriesTable.View source, int number) {
            this.source = source;
            this.number = number;
        }

        void add(int from, int to) {
            rowCount += to - from;
            if (stretchEnd > 0 && stretches[stretchEnd - 1] == from) {
                stretches[stretchEnd - 1] = to;
                return;
            }
            if (stretchEnd == stretches.length) {
                stretches = Arrays.copyOf(stretches, 2 * stretchEnd);
            }
            stretches[stretchEnd++] = from;
            stretches[stretchEnd++] = to;
        }

        void clear() {
            stretchEnd = 0;
            rowCount = 0;
        }

        PartitionRows.Member member() {
            int[] places = new int[rowCount];
            int count = 0;
            for (int i = 0; i < stretchEnd; i += 2) {
                for (int row = stretches[i]; row < stretches[i + 1]; row++) {
                    places[count++] = row;
                }
            }
            return new PartitionRows.Member(source, number, places);
        }
    }

    /// @param stored the columns that are read
    /// @param rows of these columns, and empty
    public WindowStage(PieceRequest request, SeriesRequest stored, RowCollector rows) {
        var windows = request.windows().orElseThrow();
        this.stored = stored;
        this.layout = layout(windows, extend(stored, windows));
        var ofPartitions = request.filters().stream().filter(windows::keepsPartitions);
        var filters = Stream.concat(windows.filters().stream(), ofPartitions).toList();
        this.onTags = all(filters.stream().filter(this::readsOnlyTags));
        this.onRows = all(filters.stream().filter(each -> !readsOnlyTags(each)));
        this.hasSteps = new FrameReach(windows).isBounded();
        var sortings = windows.functions().stream().map(Windows.Function::sorting).distinct();
        long keyCount = sortings.flatMap(Windows.Sorting::expressions).count();
        this.bytesOfRow =
                FUNCTION_BYTES * (windows.functions().size() + keyCount) + rowBytes(stored);
        this.rows = rows;
        this.tagIds = stored.schema().tags().stream().map(Column::id).toList();
        FrameAggregates.check(tagIds.containsAll(windows.tagIds()), windows.tagIds());
        FrameAggregates.check(
                windows.labels().isEmpty() || windows.tagIds().equals(Windows.SERIES_TAGS),
                windows.labels());
        windows.buckets().ifPresent(each -> FrameAggregates.check(isValid(each.spans()), each));
        this.sourceTags = new SeriesTable.TagView[tagIds.size()];
        this.seriesKeys = new SeriesKeys(tagIds.size());
        this.partitionKeys = new SeriesKeys(windows.tagIds().size());
    }

    private static boolean isValid(Spans spans) {
        return spans instanceof CalendarSpans(var start, long unitsPerSecond, _)
                ? CalendarSpans.hasSpans(start) && unitsPerSecond > 0
                : spans instanceof PieceRequest.TimeSpans(long length, long _, long since)
                        && length > 0
                        && since == Long.MIN_VALUE;
    }

    private boolean readsOnlyTags(RowExpr condition) {
        return condition.columnIds().allMatch(id -> stored.place(id) < 0);
    }

    private RunExpr all(Stream<RowExpr> conditions) {
        var joined = conditions.reduce(RowExpr.Operation.AND::of);
        return new RunExpr(joined.orElse(new RowExpr.WholeValue(1)), stored);
    }

    /// What the worker behind a stage reads: the stored columns, and then those of the functions.
    public static SeriesRequest extend(SeriesRequest stored, Windows windows) {
        var schema = windows.extend(stored.schema());
        var functions = schema.columns().stream().filter(each -> Windows.isFunction(each.id()));
        var columns = Stream.concat(stored.columns().stream(), functions).toList();
        return new SeriesRequest(schema, columns, stored.tagConditions(), List.of());
    }

    /// About what a row takes until it is passed on, without its texts.
    public static int rowBytes(SeriesRequest stored) {
        return Integer.BYTES + 2 * Long.BYTES * stored.columns().size();
    }

    private static PartitionRows.Layout layout(Windows windows, SeriesRequest request) {
        var operands = new HashMap<Integer, RunExpr>();
        var others = new HashMap<RowExpr, RunExpr>();
        for (int i = 0; i < windows.functions().size(); i++) {
            int own = Windows.columnId(i);
            var function = windows.function(own);
            FrameAggregates.check(
                    function.expressions().flatMap(RowExpr::columnIds).allMatch(id -> id < own),
                    function);
            FrameAggregates.check(!function.sorts() || !windows.dropsRows(), function);
            function.expressions()
                    .skip(1)
                    .filter(each -> !isComparedAsItIs(each, request))
                    .forEach(each -> others.computeIfAbsent(each, _ -> new RunExpr(each, request)));
            FrameAggregates.check(
                    function.percentile().stream().allMatch(Percentile::isValid), function);
            if (!isTakenAsItIs(function, request)) {
                operands.put(own, new RunExpr(function.operand(), request));
            }
        }
        return new PartitionRows.Layout(request, windows, operands, others);
    }

    /// Whether a key is a text, or a field or time whose bits have its order.
    private static boolean isComparedAsItIs(RowExpr key, SeriesRequest request) {
        if (!(key instanceof RowExpr.Stored(int id))) {
            return false;
        }
        var type = request.schema().column(id).map(Column::type);
        FrameAggregates.check(type.isPresent(), key);
        return type.orElseThrow().physical() == ColumnType.Physical.BYTES
                || (request.place(id) >= 0 && type.orElseThrow() != ColumnType.UINT64);
    }

    /// Whether the operand is a field or the time, whose values need no check.
    private static boolean isTakenAsItIs(Windows.Function function, SeriesRequest request) {
        if (!(function.operand() instanceof RowExpr.Stored(int id)) || request.place(id) < 0) {
            return false;
        }
        var type = request.columns().get(request.place(id)).type();
        return function.kind().picksRow()
                || function.kind() == Windows.Kind.COUNT
                || (type != ColumnType.UINT64 && type.physical() != ColumnType.Physical.BYTES);
    }

    /// Whether a row of a series could pass the filters.
    public boolean wants(SeriesTable.View source, int number) throws IOException {
        return onTags.holdsFor(source, number);
    }

    /// @param run of a series that it [#wants], and later than that series' runs so far
    /// @throws terrane.core.TerraneException.Rejected with code UNSUPPORTED if it holds too much
    public void add(SeriesRun run) throws IOException {
        int before = rows.count();
        rowsRead += run.to() - run.from();
        for (int from = run.from(); from < run.to(); from += RunExpr.ROWS_MAX) {
            int count = onRows.select(run, from, selected);
            if (count > 0) {
                rows.add(run, selected, count);
                countTexts(run, count);
                checkRoom(0);
            }
        }
        if (rows.count() > before) {
            otherBytes += RUN_BYTES;
            series(run).add(before, rows.count());
        }
    }

    /// Rows share the texts of a dictionary.
    private void countTexts(SeriesRun run, int count) throws IOException {
        for (int place = 0; place < stored.columns().size(); place++) {
            if (stored.columns().get(place).type().physical() == ColumnType.Physical.BYTES
                    && run.values(place) instanceof ColumnValues.Bytes texts
                    && texts.dictionary().length >= count) {
                for (int i = 0; i < count; i++) {
                    int row = selected[i];
                    otherBytes +=
                            texts.isNull(row)
                                    ? 0
                                    : 16 + texts.dictionary()[texts.codes()[row]].length;
                }
            }
        }
    }

    /// About what it holds.
    public long sizeBytes() {
        return (long) rows.count() * rowBytes(stored)
                + otherBytes
                + (long) SERIES_BYTES * series.size();
    }

    /// What it would hold without [#passComplete].
    public long addedBytes() {
        return droppedBytes + sizeBytes();
    }

    private void checkRoom(long moreBytes) {
        if (sizeBytes() + moreBytes > WorkerMemory.BYTES_MAX) {
            throw PieceWorker.tooLarge(Windows.PARTITION_ROWS);
        }
    }

    private Series series(SeriesRun run) {
        var own = run.series();
        int next = lastSeries + 1 < series.size() ? lastSeries + 1 : 0;
        if (next < series.size()
                && series.get(next).number == run.number()
                && series.get(next).source.equals(own)) {
            lastSeries = next;
            return series.get(next);
        }
        if (!own.equals(source)) {
            source = own;
            Arrays.setAll(sourceTags, i -> own.tag(tagIds.get(i)).orElse(null));
        }
        byte[] @Nullable [] key = new byte[sourceTags.length][];
        for (int i = 0; i < key.length; i++) {
            key[i] = value(sourceTags[i], run.number());
        }
        int hash = SeriesKeys.hash(key);
        lastSeries = seriesKeys.find(key, hash);
        if (lastSeries >= 0) {
            return series.get(lastSeries);
        }
        lastSeries = seriesKeys.add(key, hash);
        series.add(new Series(run.series(), run.number()));
        partition(key(run, layout.windows().tagIds())).members.add(series.getLast());
        return series.getLast();
    }

    private Partition partition(byte[] @Nullable [] key) {
        long hash = 0;
        for (byte[] value : key) {
            hash = SeriesHash.of(hash, SeriesHash.ofTag(value));
        }
        int number = partitionKeys.find(key, (int) hash);
        if (number < 0) {
            number = partitionKeys.add(key, (int) hash);
            var labels = layout.windows().labels();
            partitions.add(
                    new Partition(
                            labels.isEmpty()
                                    ? hash
                                    : labelText.hash(
                                            Objects.requireNonNullElse(
                                                    key[key.length - 1], new byte[0]),
                                            labels)));
        }
        return partitions.get(number);
    }

    private static byte[] @Nullable [] key(SeriesRun run, List<Integer> ids) {
        byte[] @Nullable [] key = new byte[ids.size()][];
        for (int i = 0; i < key.length; i++) {
            key[i] = tagValue(run, ids.get(i));
        }
        return key;
    }

    static byte @Nullable [] tagValue(SeriesRun run, int id) {
        return value(run.series().tag(id).orElse(null), run.number());
    }

    private static byte @Nullable [] value(SeriesTable.@Nullable TagView tag, int series) {
        int code = tag == null ? 0 : tag.codes()[series];
        return tag == null || code == 0 ? null : tag.value(code - 1);
    }

    /// Whether [#passComplete] is possible.
    public boolean hasSteps() {
        return hasSteps;
    }

    /// Passes on the rows whose frames are complete, and keeps only those that later frames need.
    ///
    /// @param known all rows up to this time are added, and no others
    public void passComplete(PieceWorker worker, long known) throws IOException {
        var buckets = layout.windows().buckets();
        if (buckets.isPresent()) {
            var open = OptionalLong.of(buckets.get().spans().of(known + 1));
            if (open.equals(openBucket)) {
                return; // it would copy all rows, and pass none
            }
            openBucket = open;
        }
        var reach = new FrameReach(layout.windows());
        var collected = rows.values();
        int[] kept = new int[rows.count()];
        int keptCount = 0;
        for (var partition : partitions) {
            var own = partition.members.stream().filter(each -> each.rowCount > 0).toList();
            if (own.isEmpty()) {
                continue;
            }
            partition.earlier = new HashMap<>(partition.earlier);
            var members = own.stream().map(Series::member).toList();
            var held = open(partition, members, collected);
            int complete =
                    Math.max(
                            partition.passedCount,
                            reach.completeCount(held.times(), known, held::lastPresent));
            pass(held, partition.passedCount, complete, worker);
            int[] spareCounts = reach.spareCounts(held.times(), complete, known);
            int spare = Arrays.stream(spareCounts).min().orElse(complete);
            int[] forgotten = held.forget(spareCounts, spare);
            partition.passedCount = complete - spare;
            for (int i = 0; i < members.size(); i++) {
                int count = members.get(i).rows().length - forgotten[i];
                System.arraycopy(members.get(i).rows(), forgotten[i], kept, keptCount, count);
                own.get(i).clear();
                own.get(i).add(keptCount, keptCount + count);
                keptCount += count;
            }
        }
        long before = sizeBytes();
        otherBytes = otherBytes * keptCount / Math.max(1, kept.length);
        rows.keep(Arrays.copyOf(kept, keptCount));
        droppedBytes += before - sizeBytes();
    }

    /// Call this once, after the last run of all its partitions.
    public void passRest(PieceWorker worker) throws IOException {
        var collected = rows.values();
        for (var partition : partitions) {
            var members =
                    partition.members.stream()
                            .filter(each -> each.rowCount > 0)
                            .map(Series::member)
                            .toList();
            if (!members.isEmpty()) {
                var held = open(partition, members, collected);
                pass(held, partition.passedCount, held.count(), worker);
            }
        }
    }

    private PartitionRows open(
            Partition partition, List<PartitionRows.Member> members, List<ColumnValues> collected) {
        checkRoom(bytesOfRow * members.stream().mapToLong(each -> each.rows().length).sum());
        return new PartitionRows(layout, collected, members, partition.earlier);
    }

    private void pass(PartitionRows rows, int from, int to, PieceWorker worker) throws IOException {
        // No row of a bucket that is passed on is held.
        for (var run : layout.windows().dropsRows() ? rows.bucketRuns(to) : rows.runs(from, to)) {
            worker.add(run);
        }
    }

    /// Of each partition with a row. They are the same in every region and release.
    public long[] partitionHashes() {
        return partitions.stream().mapToLong(each -> each.hash).toArray();
    }

    public long rowsRead() {
        return rowsRead;
    }
}
