package terrane.datanode.warmup;

import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.Incarnation;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.rows.PackedBatch;
import terrane.core.table.TableSchema;
import terrane.core.wal.IdempotencyKey;
import terrane.core.wal.IdempotencyWindow;
import terrane.core.wal.WalRecord;
import terrane.core.wal.WalRecordCodec;
import terrane.engine.manifest.Manifest;
import terrane.engine.memtable.Memtable;
import terrane.engine.region.RegionData;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.RegionEngine.RegionSources;
import terrane.engine.region.SourceFile;
import terrane.wire.message.MessageCodec;
import terrane.wire.message.RegionRequest;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// A region for a warm-up, without a log or shared storage. Its writes pass the codecs of both.
final class ImaginaryRegion implements AutoCloseable {
    static final RegionId ID = new RegionId(0);
    static final Epoch EPOCH = new Epoch(1);
    static final ClusterId CLUSTER = new ClusterId(new UUID(0, 0));
    static final Node NODE = new Node(new PeerId(0), new Incarnation(0, 0));

    private final RegionData data;
    private int records;

    ImaginaryRegion(TableSchema schema) {
        data = new RegionData(manifest(schema));
        apply(new WalRecord.Fence(new WalRecord.Header(ID, EPOCH, 1), NODE, 1, Optional.empty()));
    }

    static Manifest manifest(TableSchema schema) {
        return new Manifest(
                CLUSTER,
                ID,
                1,
                new Manifest.Writer(EPOCH, NODE.incarnation(), 0),
                new WalPartition("rehearsal", 0),
                "",
                schema,
                WalOffset.ZERO,
                Epoch.NONE,
                List.of(),
                new IdempotencyWindow.Image(WalOffset.ZERO, List.of()),
                List.of(),
                List.of());
    }

    void write(byte[] batch) {
        var offset = new WalOffset(records);
        var key = new IdempotencyKey(NODE.incarnation(), records, 0);
        var sent =
                new RegionRequest.Write(
                        ID,
                        EPOCH,
                        NODE.incarnation(),
                        Optional.of(key),
                        Optional.of(offset),
                        1,
                        batch);
        var received = (RegionRequest.Write) transfer(sent);
        var rows = PackedBatch.read(received.batch());
        Memtable.check(rows, data.schema());
        var header = new WalRecord.Header(ID, EPOCH, records + 1L);
        apply(new WalRecord.Rows(header, 1, received.key(), received.batch()));
        transfer(new RegionRequest.Written(offset, offset.next(), Optional.empty()));
    }

    /// Encodes a message and decodes it again, as if it had been sent.
    static Object transfer(Object message) {
        var out = new ByteWriter();
        MessageCodec.encode(out, message);
        return MessageCodec.decode(new ByteReader(out.toBytes()));
    }

    private void apply(WalRecord record) {
        var stored = WalRecordCodec.decode(WalRecordCodec.encode(CLUSTER, record));
        data.apply(new WalOffset(records++), stored.record(), Optional.empty());
    }

    /// Its rows in memory.
    RegionSources unflushed() {
        var view = data.view();
        return new RegionSources(view.schema(), List.of(), view.memtables());
    }

    /// The same rows in files, which this writes.
    ///
    /// @param prefix of their paths
    RegionSources flushed(RegionEngine engine, Path prefix) throws InterruptedException {
        var view = data.view();
        var files = new ArrayList<SourceFile>();
        for (var file :
                engine.write(view.memtables().getFirst(), view.schema(), List.of(), prefix)) {
            files.add(new SourceFile(file.path(), file.named(file.path().toString())));
        }
        return new RegionSources(view.schema(), files, List.of());
    }

    @Override
    public void close() {
        data.close();
    }
}
