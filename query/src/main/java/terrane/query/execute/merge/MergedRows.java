package terrane.query.execute.merge;

import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.ipc.ArrowReader;
import org.apache.arrow.vector.ipc.message.ArrowFieldNode;
import org.apache.arrow.vector.ipc.message.ArrowRecordBatch;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

import terrane.query.execute.merge.MappedRows.Batch;
import terrane.query.plan.MergeJoin;
import terrane.query.plan.MergeJoin.Output;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// The result of a [MergeJoin], which is computed as it is read, any number of times.
public final class MergedRows {
    private static final int BATCH_ROWS_MAX = 1 << 15;
    private static final int BATCH_BYTES_MAX = 8 << 20;

    /// If one long text would make all batches smaller, DuckDB is faster.
    private static final int BATCH_ROWS_MIN = 128;

    private final MergeJoin join;
    private final MappedRows left;
    private final MappedRows right;
    private final RunIndex index;
    private final int batchRows;

    private MergedRows(MappedRows left, RunIndex index, int batchRows) {
        this.join = index.join();
        this.left = left;
        this.right = index.rows();
        this.index = index;
        this.batchRows = batchRows;
    }

    /// @return empty if a text is too long, or the sides have a key in different types of Arrow
    public static Optional<MergedRows> of(MappedRows left, RunIndex index) {
        var join = index.join();
        var right = index.rows();
        var end = new MergeJoin.Key(join.range().last().place(), join.time().right(), false);
        boolean hasEqualTypes =
                Stream.concat(join.keys().stream(), Stream.of(join.time(), end))
                        .allMatch(key -> left.type(key.left()).equals(right.type(key.right())));
        long rowBytes =
                join.outputs().stream()
                        .mapToLong(each -> (each.isRight() ? right : left).lengthMax(each.place()))
                        .sum();
        int batchRows = (int) Math.min(BATCH_ROWS_MAX, BATCH_BYTES_MAX / Math.max(1, rowBytes));
        return Optional.of(new MergedRows(left, index, batchRows))
                .filter(_ -> hasEqualTypes && batchRows >= BATCH_ROWS_MIN);
    }

    /// Mostly about as many as the result has.
    public long leftRowCount() {
        return left.rowCount();
    }

    /// Divides the result into streams, which different threads may read.
    public List<ArrowReader> read(
            int countMax, BufferAllocator allocator, BooleanSupplier isCancelled) {
        var all = left.batches();
        int count = Math.min(countMax, all.size());
        var readers = new ArrayList<ArrowReader>();
        for (long i = 0; i < count; i++) {
            int from = (int) (i * all.size() / count);
            int to = (int) ((i + 1) * all.size() / count);
            readers.add(new Reader(all.subList(from, to).iterator(), allocator, isCancelled));
        }
        return readers;
    }

    private ArrowType type(Output output) {
        return (output.isRight() ? right : left).type(output.place());
    }

    private final class Reader extends ArrowReader {
        private final Iterator<Batch> batches;
        private final BooleanSupplier isCancelled;
        private @Nullable Picks picks;
        private @Nullable RowMatcher matcher;

        private record Picks(SideRows left, SideRows right) {}

        Reader(Iterator<Batch> batches, BufferAllocator allocator, BooleanSupplier isCancelled) {
            super(allocator);
            this.isCancelled = isCancelled;
            this.batches = batches;
        }

        @Override
        public boolean loadNextBatch() throws IOException {
            prepareLoadNextBatch();
            // Most readers only show DuckDB their schema.
            var own =
                    picks == null
                            ? new Picks(new SideRows(batchRows), new SideRows(batchRows))
                            : picks;
            picks = own;
            pick(own);
            if (own.left().rowCount() > 0) {
                load(own);
            }
            return own.left().rowCount() > 0;
        }

        private void pick(Picks into) {
            into.left().clear();
            into.right().clear();
            while (!into.left().isFull()) {
                if (matcher == null || matcher.isOver()) {
                    if (!batches.hasNext()) {
                        return;
                    }
                    if (isCancelled.getAsBoolean()) {
                        throw new CancellationException();
                    }
                    var batch = batches.next();
                    left.noteRead(batch.rowCount());
                    right.noteRead(batch.rowCount()); // mostly about as many
                    matcher = new RowMatcher(index, batch, into.left(), into.right());
                }
                matcher.pick();
            }
        }

        private void load(Picks rows) {
            var nodes = new ArrayList<ArrowFieldNode>();
            var buffers = new ArrayList<ArrowBuf>();
            try {
                for (var output : join.outputs()) {
                    var side = output.isRight() ? rows.right() : rows.left();
                    nodes.add(side.copy(output.place(), type(output), allocator, buffers));
                }
                loadRecordBatch(new ArrowRecordBatch(rows.left().rowCount(), nodes, buffers));
            } finally {
                buffers.forEach(ArrowBuf::close);
            }
        }

        @Override
        public long bytesRead() {
            return 0;
        }

        @Override
        protected void closeReadSource() {}

        @Override
        protected Schema readSchema() {
            var fields = new ArrayList<Field>();
            for (var output : join.outputs()) {
                fields.add(Field.nullable("c" + fields.size(), type(output)));
            }
            return new Schema(fields);
        }
    }
}
