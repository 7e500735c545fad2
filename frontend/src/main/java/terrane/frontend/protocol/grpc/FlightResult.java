package terrane.frontend.protocol.grpc;

import org.apache.arrow.flight.FlightProducer.ServerStreamListener;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorLoader;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ReadChannel;
import org.apache.arrow.vector.ipc.message.MessageSerializer;
import org.apache.arrow.vector.types.pojo.Schema;

import terrane.frontend.statement.ResultSink;
import terrane.query.result.ArrowCells;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/// Sends the result of one statement. A small one is sent whole; a large one while the query runs.
final class FlightResult implements ResultSink, AutoCloseable {
    /// Until then a query can start again if a region moves.
    private static final int HELD_BYTES_MAX = 4 << 20;

    private final BufferAllocator allocator;
    private final Optional<ServerStreamListener> client;
    private final Semaphore ready = new Semaphore(0);
    private final List<byte[]> held = new ArrayList<>();
    private VectorSchemaRoot root = VectorSchemaRoot.of();
    private long heldBytes;
    private long affectedRows;
    private boolean hasSent;

    /// @param client empty if it wants only the number of affected rows
    FlightResult(BufferAllocator allocator, Optional<ServerStreamListener> client) {
        this.allocator = allocator;
        this.client = client;
        client.ifPresent(stream -> stream.setOnReadyHandler(ready::release));
    }

    @Override
    public void expect(int statements) {}

    @Override
    public void affectedRows(long count) {
        affectedRows += count;
    }

    long affectedRows() {
        return affectedRows;
    }

    @Override
    public void begin(Schema columns) {
        held.clear();
        heldBytes = 0;
        root.close();
        root = VectorSchemaRoot.create(ArrowCells.decoded(columns), allocator);
    }

    @Override
    public void add(VectorSchemaRoot rows) {
        if (client.isPresent() && rows.getRowCount() > 0) {
            held.add(ArrowCells.serialize(rows));
            heldBytes += held.getLast().length;
        }
    }

    @Override
    public void flush() {
        if (heldBytes > HELD_BYTES_MAX) {
            send();
        }
    }

    /// Blocks while the client reads slowly.
    void send() {
        var stream = client.orElseThrow();
        if (!hasSent) {
            stream.start(root);
            hasSent = true;
        }
        held.forEach(rows -> GrpcCall.answer(() -> put(rows, stream)));
        held.clear();
        heldBytes = 0;
    }

    private boolean put(byte[] rows, ServerStreamListener stream)
            throws IOException, InterruptedException {
        while (!stream.isReady()) {
            ready.acquire();
        }
        var in = new ReadChannel(Channels.newChannel(new ByteArrayInputStream(rows)));
        try (var batch = MessageSerializer.deserializeRecordBatch(in, allocator)) {
            new VectorLoader(root).load(batch);
        }
        stream.putNext();
        return true;
    }

    @Override
    public void end() {}

    @Override
    public boolean hasSent() {
        return hasSent;
    }

    @Override
    public void close() {
        root.close();
    }
}
