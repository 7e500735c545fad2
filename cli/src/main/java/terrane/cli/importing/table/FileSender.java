package terrane.cli.importing.table;

import org.jspecify.annotations.Nullable;

import terrane.cli.importing.table.LoadHistory.Position;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchSplitter;
import terrane.core.table.TableSchema;
import terrane.frontend.protocol.importing.ImportedRows;

import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/// Sends the rows of one file that its position does not name as written. It reads the next batch
/// while one is on its way.
final class FileSender {
    /// Where rows and positions go. Its methods block, and are called one after the other.
    interface Destination {
        void save(Position position);

        /// @param firstRow names the batch
        void write(Position position, long firstRow, byte[] body) throws InterruptedException;

        /// @param rows that have been written since the last call
        void progress(long readBytes, long rows);
    }

    private final TableSchema schema;
    private final Destination destination;
    private Position position;
    private @Nullable Future<?> sending;

    /// What is left of a batch that reached beyond the rows that were sent.
    private Optional<RowBatch> rest = Optional.empty();

    FileSender(TableSchema schema, Position position, Destination destination) {
        this.schema = schema;
        this.position = position;
        this.destination = destination;
    }

    /// @return false if the file does not begin with the rows that were sent; then nothing is sent
    boolean send(RowFile.Batches batches, String version) throws InterruptedException {
        if (!resume(batches)) {
            return false;
        }
        var sender = Executors.newVirtualThreadPerTaskExecutor();
        try {
            for (var batch = next(batches); batch.isPresent(); batch = next(batches)) {
                submit(sender, batch.get(), batches.readBytes());
            }
            awaitSent();
        } catch (RuntimeException e) {
            // After a bad line the batch on its way still counts.
            awaitSent();
            destination.save(position.written());
            throw e;
        } finally {
            sender.shutdownNow();
            sender.close();
        }
        destination.save(position.finished(version));
        return true;
    }

    private Optional<RowBatch> next(RowFile.Batches batches) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        var batch = rest.isPresent() ? rest : batches.next();
        rest = Optional.empty();
        return batch;
    }

    /// Reads and checks the rows that were sent, and sends the last batch again if it may be
    /// missing.
    private boolean resume(RowFile.Batches batches) throws InterruptedException {
        long row = 0;
        long digest = 0;
        var unsure = new ArrayList<RowBatch>();
        while (row < position.sent()) {
            var next = next(batches);
            if (next.isEmpty()) {
                return false;
            }
            boolean isWritten = row < position.acknowledged();
            var batch =
                    cut(next.get(), (isWritten ? position.acknowledged() : position.sent()) - row);
            digest = RowHashes.digest(digest, row, RowHashes.of(batch, schema.columns()));
            row += batch.rowCount();
            if (!isWritten) {
                unsure.add(batch);
            }
        }
        if (digest != position.digest()) {
            return false;
        }
        if (!unsure.isEmpty()) {
            var batch = BatchJoiner.join(unsure);
            destination.write(
                    position, position.acknowledged(), ImportedRows.encode(batch, schema));
            destination.progress(batches.readBytes(), batch.rowCount());
        }
        return true;
    }

    /// Returns the first rows of the batch, and keeps the others for [#next].
    private RowBatch cut(RowBatch batch, long rowsMax) {
        if (batch.rowCount() <= rowsMax) {
            return batch;
        }
        int rows = (int) rowsMax;
        rest = Optional.of(select(batch, rows, batch.rowCount()));
        return select(batch, 0, rows);
    }

    private static RowBatch select(RowBatch batch, int from, int to) {
        return RowBatchSplitter.select(batch, IntStream.range(from, to).toArray());
    }

    private void submit(ExecutorService sender, RowBatch read, long readBytes)
            throws InterruptedException {
        var batch = cut(read, ImportedRows.VALUES_MAX / schema.columns().size());
        if (batch.rowCount() == 0) {
            return;
        }
        long firstRow = position.sent();
        long[] hashes = RowHashes.of(batch, schema.columns());
        long digest = RowHashes.digest(position.digest(), firstRow, hashes);
        byte[] body = ImportedRows.encode(batch, schema);
        awaitSent();
        var next = position.sending(batch.rowCount(), digest, newestSecond(batch));
        position = next;
        sending =
                sender.submit(() -> {
                    destination.save(next);
                    destination.write(next, firstRow, body);
                    destination.progress(readBytes, batch.rowCount());
                    return null;
                });
    }

    private long newestSecond(RowBatch batch) {
        var time = schema.timeIndex();
        long[] times = ((ColumnValues.Longs) batch.column(time.id()).orElseThrow()).values();
        long newest = Long.MIN_VALUE;
        for (int row = 0; row < batch.rowCount(); row++) {
            newest = Math.max(newest, times[row]);
        }
        return Math.floorDiv(newest, time.type().unitsPerSecond());
    }

    /// Throws what the last batch has thrown, at every call.
    private void awaitSent() throws InterruptedException {
        try {
            if (sending != null) {
                sending.get();
            }
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw new IllegalStateException("sending a batch failed", e.getCause());
        }
    }
}
