package terrane.fuzz;

import terrane.core.bytes.ByteWriter;
import terrane.core.catalog.ChangeCodec;
import terrane.core.catalog.EntryCodec;
import terrane.core.rows.NumberedBatch;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.table.Column;
import terrane.core.table.Column.Semantic;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.core.wal.WalRecord;
import terrane.core.wal.WalRecordCodec;
import terrane.engine.manifest.ManifestCodec;

import java.util.ArrayList;
import java.util.zip.CRC32C;

/// Reads stored bytes: records of the log and their rows, manifests, and entries of the metasrvs'
/// log.
final class StoredBytes {
    private static final int CHECKSUM_BYTES = 4;

    private StoredBytes() {}

    static void wal(byte[] input) {
        var stored = WalRecordCodec.decode(input);
        byte[] bytes = WalRecordCodec.encode(stored.cluster(), stored.record());
        var again = WalRecordCodec.decode(bytes);
        SameBytes.check(bytes, WalRecordCodec.encode(again.cluster(), again.record()));
        if (!WalRecordCodec.regionOf(input).equals(stored.record().header().region())
                || !WalRecordCodec.clusterOf(input).equals(stored.cluster())) {
            throw new AssertionError("whose record it is depends on how it is read");
        }
        if (stored.record() instanceof WalRecord.Rows rows) {
            rows(rows.batch());
        }
    }

    private static void numbered(byte[] input) {
        var batch = NumberedBatch.decode(input);
        batch.definitions().ifPresent(RowBatchCodec::decode);
        RowBatchCodec.decode(batch.rows());
        byte[] bytes = batch.encode();
        SameBytes.check(bytes, NumberedBatch.decode(bytes).encode());
        SameBytes.check(bytes, NumberedBatch.decode(batch.encodeCompressed()).encode());
    }

    static void rows(byte[] input) {
        if (NumberedBatch.isNumbered(input)) {
            numbered(input);
            return;
        }
        var batch = RowBatchCodec.decode(input);
        var schema = schemaOf(PackedBatch.read(input));
        byte[] bytes = RowBatchCodec.encode(batch, schema);
        SameBytes.check(bytes, RowBatchCodec.encode(RowBatchCodec.decode(bytes), schema));
    }

    private static TableSchema schemaOf(PackedBatch batch) {
        var columns = new ArrayList<Column>();
        batch.tags().forEach(tag -> columns.add(column(tag.columnId(), tag.type(), Semantic.TAG)));
        columns.add(column(batch.timeId(), batch.timeType(), Semantic.TIMESTAMP));
        return new TableSchema(batch.schemaVersion(), columns, MergeMode.LAST_ROW);
    }

    private static Column column(int id, ColumnType type, Semantic semantic) {
        return new Column(id, "c" + id, type, semantic, true);
    }

    /// Reads the input as it is, and once more with the right checksum: no search finds a checksum
    /// by chance, but the bytes behind it must be read safely too.
    static void manifest(byte[] input) {
        int length = Math.max(0, input.length - CHECKSUM_BYTES);
        var crc = new CRC32C();
        crc.update(input, 0, length);
        byte[] sealed =
                new ByteWriter(input.length)
                        .raw(input, 0, length)
                        .i32((int) crc.getValue())
                        .toBytes();
        byte[] bytes = ManifestCodec.encode(ManifestCodec.decode(sealed));
        SameBytes.check(bytes, ManifestCodec.encode(ManifestCodec.decode(bytes)));
        ManifestCodec.decode(input);
    }

    static void change(byte[] input) {
        byte[] bytes = entry(input);
        SameBytes.check(bytes, entry(bytes));
    }

    private static byte[] entry(byte[] bytes) {
        return EntryCodec.encode(
                EntryCodec.decode(bytes).stream().map(ChangeCodec::encode).toList());
    }
}
