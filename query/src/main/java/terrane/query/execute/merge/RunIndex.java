package terrane.query.execute.merge;

import terrane.core.HeapLimit;
import terrane.query.execute.merge.MappedRows.Batch;
import terrane.query.plan.MergeJoin;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/// Where the right side of a join has the rows of each key. Once made, any thread may read it.
public final class RunIndex {
    private static final long BYTES_MAX = HeapLimit.of(512L << 20, 16);

    private static final int RUN_BYTES = 56;
    private static final int KEY_BYTES = 220;

    /// With fewer rows in a run, DuckDB's join is as fast.
    private static final int RUN_ROWS_MIN = 4;

    /// So many runs may have any length.
    private static final int FEW_RUNS = 16_384;

    /// Each left row is looked for in all layers of its key.
    private static final int LAYERS_MAX = 64;

    private final MappedRows rows;
    private final MergeJoin join;

    /// The runs of each key: first all in one list, then in layers.
    private final Map<ByteBuffer, List<List<Run>>> layers = new HashMap<>();

    private long sizeBytes;
    private long runCount;
    private long rowCount;

    /// Neighbouring rows with one key, whose times do not fall and are not null.
    record Run(Batch batch, MappedColumn times, int from, int to, long first, long last) {}

    private RunIndex(MappedRows rows, MergeJoin join) {
        this.rows = rows;
        this.join = join;
    }

    /// Reads the keys and times of all rows.
    ///
    /// @return empty if the runs are too short or too many, or too many of one key overlap
    /// @throws CancellationException once the query is cancelled
    public static Optional<RunIndex> of(
            MappedRows rows, MergeJoin join, BooleanSupplier isCancelled) {
        var index = new RunIndex(rows, join);
        for (var batch : rows.batches()) {
            if (isCancelled.getAsBoolean()) {
                throw new CancellationException();
            }
            index.add(batch);
            if (index.sizeBytes > BYTES_MAX
                    || index.runCount > FEW_RUNS + index.rowCount / RUN_ROWS_MIN) {
                return Optional.empty();
            }
        }
        for (var ofKey : index.layers.values()) {
            if (!arrange(ofKey.removeFirst(), ofKey)) {
                return Optional.empty();
            }
        }
        return Optional.of(index);
    }

    private void add(Batch batch) {
        var spans = new KeySpans(batch, join.keys(), MergeJoin.Key::right);
        var times = batch.column(join.time().right());
        int row = 0;
        while (row < batch.rowCount()) {
            int end = spans.end(row);
            var key = spans.key(row);
            if (key != null) {
                addRuns(batch, times, row, end, runsOf(key));
            }
            row = end;
        }
        rowCount += batch.rowCount();
        rows.noteRead(batch.rowCount());
    }

    private List<Run> runsOf(ByteBuffer key) {
        var known = layers.get(key);
        if (known == null) {
            known = new ArrayList<>(List.of(new ArrayList<>()));
            layers.put(key, known);
            sizeBytes += KEY_BYTES + key.remaining();
        }
        return known.getFirst();
    }

    private void addRuns(Batch batch, MappedColumn times, int from, int to, List<Run> runs) {
        int row = from;
        while (row < to) {
            int first = row++;
            if (times.isNull(first)) {
                continue;
            }
            while (row < to && !times.isNull(row) && times.time(row) >= times.time(row - 1)) {
                row++;
            }
            runs.add(new Run(batch, times, first, row, times.time(first), times.time(row - 1)));
            runCount++;
            sizeBytes += RUN_BYTES;
        }
    }

    /// Puts each run into the first layer that has ended before it.
    ///
    /// @return false if that takes too many
    private static boolean arrange(List<Run> runs, List<List<Run>> layers) {
        runs.sort(Comparator.comparingLong(Run::first).thenComparingLong(Run::last));
        for (var run : runs) {
            int layer = 0;
            while (layer < layers.size() && layers.get(layer).getLast().last() > run.first()) {
                layer++;
            }
            if (layer == LAYERS_MAX) {
                return false;
            }
            if (layer == layers.size()) {
                layers.add(new ArrayList<>());
            }
            layers.get(layer).add(run);
        }
        return true;
    }

    MappedRows rows() {
        return rows;
    }

    MergeJoin join() {
        return join;
    }

    /// All rows of a key, in layers whose times do not fall. A key has several if it has several
    /// series.
    List<List<Run>> layers(ByteBuffer key) {
        return layers.getOrDefault(key, List.of());
    }
}
