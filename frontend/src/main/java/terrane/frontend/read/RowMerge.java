package terrane.frontend.read;

import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.dictionary.DictionaryEncoder;
import org.apache.arrow.vector.ipc.ArrowStreamReader;
import org.jspecify.annotations.Nullable;

import terrane.core.scan.RowRequest;
import terrane.core.scan.RowRequest.Selection;
import terrane.core.scan.ScanRequest;
import terrane.query.plan.RowQuery;
import terrane.wire.message.RegionRequest.ScanChunk;
import terrane.wire.rpc.ReplyStream;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Merges the rows of several regions, each of which sends them in the order of the result. The
/// last columns are the keys: the tags of the groups of last rows, if such are wanted, and the
/// time. Of rows with equal keys, those of the earlier region come first, so that pages with
/// different offsets fit together.
final class RowMerge implements AutoCloseable {
    private static final int PART_ROWS = 4_096;

    private final BufferAllocator allocator;
    private final Selection selection;
    private final int keys;
    private final List<Source> sources = new ArrayList<>();

    RowMerge(BufferAllocator allocator, Selection selection, List<ReplyStream<ScanChunk>> regions) {
        this.allocator = allocator;
        this.selection = selection;
        this.keys = 1 + (selection instanceof Selection.Last(var tagIds) ? tagIds.size() : 0);
        regions.forEach(region -> sources.add(new Source(region)));
    }

    /// The request that goes to each region.
    static RowRequest withKeys(RowQuery query) {
        var rows = query.request().rows();
        var ids = new ArrayList<>(rows.columnIds());
        if (query.request().selection() instanceof Selection.Last(var tagIds)) {
            ids.addAll(tagIds);
        }
        ids.add(query.table().schema().timeIndex().id());
        return new RowRequest(
                new ScanRequest(ids, rows.times(), rows.predicates(), rows.limit()),
                query.request().selection());
    }

    /// The rows that one region has sent and this has not passed on.
    private final class Source implements AutoCloseable {
        private final ReplyStream<ScanChunk> parts;
        private final List<FieldVector> decoded = new ArrayList<>();
        private List<FieldVector> vectors = List.of();
        private @Nullable ArrowStreamReader reader;
        private int row;
        private int rowCount;

        Source(ReplyStream<ScanChunk> parts) {
            this.parts = parts;
        }

        /// Loads the next part if all rows are passed on.
        ///
        /// @return false at the end
        boolean fill() throws InterruptedException {
            while (row == rowCount) {
                var part = parts.next();
                if (part.isEmpty()) {
                    return false;
                }
                closePart();
                load(part.get().arrow());
            }
            return true;
        }

        private void load(byte[] arrow) {
            var opened = new ArrowStreamReader(new ByteArrayInputStream(arrow), allocator);
            reader = opened;
            row = 0;
            try {
                var root = opened.getVectorSchemaRoot();
                rowCount = opened.loadNextBatch() ? root.getRowCount() : 0;
                vectors = root.getFieldVectors().stream().map(v -> decode(v, opened)).toList();
            } catch (IOException e) {
                throw new UncheckedIOException("a datanode sent malformed rows", e);
            }
        }

        private FieldVector decode(FieldVector vector, ArrowStreamReader from) {
            var encoding = vector.getField().getDictionary();
            if (encoding == null) {
                return vector;
            }
            var dictionary = from.lookup(encoding.getId());
            decoded.add((FieldVector) DictionaryEncoder.decode(vector, dictionary));
            return decoded.getLast();
        }

        private FieldVector key(int number) {
            return vectors.get(vectors.size() - keys + number);
        }

        private long time(int at) {
            return ((TimeStampVector) key(keys - 1)).get(at);
        }

        private void closePart() {
            decoded.forEach(FieldVector::close);
            decoded.clear();
            var open = reader;
            reader = null;
            if (open != null) {
                try {
                    open.close();
                } catch (IOException e) {
                    throw new UncheckedIOException("rows cannot be freed", e);
                }
            }
        }

        @Override
        public void close() {
            closePart();
            parts.close();
        }
    }

    /// The next rows, which the caller closes; without rows at the end. They have the columns of
    /// the result in any case.
    VectorSchemaRoot next() throws InterruptedException {
        for (var source : List.copyOf(sources)) {
            if (!source.fill() && sources.size() > 1) {
                source.close();
                sources.remove(source);
            }
        }
        var columns = sources.getFirst().vectors;
        var merged = new ArrayList<FieldVector>();
        for (var column : columns.subList(0, columns.size() - keys)) {
            merged.add(column.getField().createVector(allocator));
        }
        int count = 0;
        while (count < PART_ROWS && sources.stream().allMatch(each -> each.row < each.rowCount)) {
            var first = sources.getFirst();
            for (var source : sources) {
                first = compare(source, source.row, first) < 0 ? source : first;
            }
            int end = Math.min(endOfRun(first), first.row + PART_ROWS - count);
            for (int i = 0; i < merged.size(); i++) {
                copy(first.vectors.get(i), first.row, end, merged.get(i), count);
            }
            count += end - first.row;
            first.row = end - 1;
            pass(first);
        }
        for (var vector : merged) {
            vector.setValueCount(count);
        }
        return new VectorSchemaRoot(merged);
    }

    private static void copy(FieldVector from, int first, int end, FieldVector to, int place) {
        for (int row = first; row < end; row++) {
            to.copyFromSafe(row, place + row - first, from);
        }
    }

    /// Where the next rows of a source end that come before those of all others. Of a table that is
    /// partitioned by the tags, a region often comes as a whole.
    private int endOfRun(Source first) {
        int end = first.rowCount;
        boolean winsTies = false;
        for (var other : sources) {
            if (other == first) {
                winsTies = true;
            } else {
                end = endBefore(first, end, other, winsTies ? 1 : 0);
            }
        }
        return end;
    }

    /// Looks ever further ahead, and then searches in between, so that short runs take few steps.
    ///
    /// @param bound the rows of the run compare with the other source's below this
    private int endBefore(Source first, int most, Source other, int bound) {
        int low = first.row + 1;
        int step = 1;
        while (low + step <= most && compare(first, low + step - 1, other) < bound) {
            low += step;
            step *= 2;
        }
        int high = Math.min(most, low + step - 1);
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (compare(first, middle, other) < bound) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /// Of last rows the others of the same group are older.
    private void pass(Source first) {
        if (selection instanceof Selection.Last) {
            for (var source : sources) {
                if (source != first && compareTags(source, source.row, first) == 0) {
                    source.row++;
                }
            }
        }
        first.row++;
    }

    /// Compares a row of one source with the next row of another.
    private int compare(Source left, int row, Source right) {
        int order = compareTags(left, row, right);
        if (order != 0) {
            return order;
        }
        boolean isAscending = selection instanceof Selection.ByTime(boolean down) && !down;
        return isAscending
                ? Long.compare(left.time(row), right.time(right.row))
                : Long.compare(right.time(right.row), left.time(row));
    }

    private int compareTags(Source left, int row, Source right) {
        int order = 0;
        for (int i = 0; i < keys - 1 && order == 0; i++) {
            order = compare(left.key(i), row, right.key(i), right.row);
        }
        return order;
    }

    /// Null comes last.
    private static int compare(FieldVector left, int leftRow, FieldVector right, int rightRow) {
        if (left.isNull(leftRow) || right.isNull(rightRow)) {
            return Boolean.compare(left.isNull(leftRow), right.isNull(rightRow));
        }
        return Arrays.compareUnsigned(
                ((VarCharVector) left).get(leftRow), ((VarCharVector) right).get(rightRow));
    }

    @Override
    public void close() {
        sources.forEach(Source::close);
    }
}
