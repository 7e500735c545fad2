package terrane.cli.upgrade.format1;

import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.RegionId;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.CoreTypeCodec;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowBatch;
import terrane.core.table.ColumnType;
import terrane.core.wal.IdempotencyKey;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// A record of the log in format 1. That release could neither delete nor truncate.
///
/// @param key of `ROWS`
/// @param rows of `ROWS`
record OldRecord(Kind kind, Epoch epoch, Optional<IdempotencyKey> key, Optional<RowBatch> rows) {
    private static final int CLUSTER_AT = 2;
    private static final int FIXED_BYTES = 26;

    /// In the order of their tags. No process ever appended `TRUNCATE`.
    enum Kind {
        ROWS,
        FENCE,
        SCHEMA,
        TRUNCATE,
        WARM_UP
    }

    /// @return empty if the cluster has not written the record
    static Optional<RegionId> owner(byte[] bytes, ClusterId cluster) {
        if (bytes.length < FIXED_BYTES) {
            return Optional.empty();
        }
        var in = new ByteReader(bytes, CLUSTER_AT, FIXED_BYTES - CLUSTER_AT);
        return in.uuid().equals(cluster.value())
                ? Optional.of(CoreTypeCodec.region(in))
                : Optional.empty();
    }

    /// @throws TerraneException.Corrupt if the bytes are not a record of format 1
    static OldRecord read(byte[] bytes) {
        var in = new ByteReader(bytes);
        in.version(1, "wal record");
        var kind = OldTables.tagged(in, List.of(Kind.values()), "kind of record");
        in.skip(FIXED_BYTES - CLUSTER_AT);
        var epoch = CoreTypeCodec.epoch(in);
        in.varint(); // the record's number
        Optional<IdempotencyKey> key = Optional.empty();
        Optional<RowBatch> rows = Optional.empty();
        switch (kind) {
            case ROWS -> {
                in.varint32(); // the schema version, which the batch repeats
                key =
                        in.optional(each ->
                                new IdempotencyKey(
                                        CoreTypeCodec.incarnation(each),
                                        each.varint(),
                                        each.varint32()));
                rows = Optional.of(batch(new ByteReader(in.bytes())));
            }
            case FENCE -> {
                CoreTypeCodec.node(in);
                in.varint(); // the version of the manifest
                if (in.bool()) {
                    OldMigration.skipSum(in);
                }
            }
            case SCHEMA -> OldTables.schema(in);
            case TRUNCATE -> throw in.corrupt("a truncation, which that release never carried out");
            case WARM_UP -> in.bytes();
        }
        in.end("wal record");
        return new OldRecord(kind, epoch, key, rows);
    }

    private static RowBatch batch(ByteReader in) {
        in.version(1, "row batch");
        int schemaVersion = in.varint32();
        int rowCount = in.varint32();
        if (rowCount > RowBatch.ROWS_MAX) {
            throw in.corrupt("row count " + rowCount);
        }
        var columns = in.list(each -> column(each, rowCount));
        for (int i = 1; i < columns.size(); i++) {
            if (columns.get(i).columnId() <= columns.get(i - 1).columnId()) {
                throw in.corrupt("columns out of order");
            }
        }
        in.end("row batch");
        return new RowBatch(schemaVersion, rowCount, columns);
    }

    private static ColumnValues column(ByteReader in, int rowCount) {
        int id = in.varint32();
        var type = OldTables.type(in);
        var validity = in.optional(each -> each.longs((rowCount + 63) >> 6));
        return switch (type.physical()) {
            case LONG -> new ColumnValues.Longs(id, type, validity, in.longs(rowCount));
            case DOUBLE ->
                    new ColumnValues.Doubles(
                            id,
                            type,
                            validity,
                            Arrays.stream(in.longs(rowCount))
                                    .mapToDouble(Double::longBitsToDouble)
                                    .map(value ->
                                            type == ColumnType.FLOAT32
                                                    ? (double) (float) value
                                                    : value)
                                    .toArray());
            case BYTES -> {
                byte[][] dictionary = in.list(ByteReader::bytes).toArray(byte[][]::new);
                int codeBytes =
                        dictionary.length <= 1 << 8 ? 1 : dictionary.length <= 1 << 16 ? 2 : 4;
                var column =
                        new ColumnValues.Bytes(
                                id, type, validity, dictionary, in.codes(rowCount, codeBytes));
                checkCodes(in, column);
                yield column;
            }
        };
    }

    private static void checkCodes(ByteReader in, ColumnValues.Bytes column) {
        for (int row = 0; row < column.codes().length; row++) {
            int code = column.codes()[row];
            if ((code < 0 || code >= column.dictionary().length)
                    && !(code == 0 && column.isNull(row))) {
                throw in.corrupt("code without an entry");
            }
        }
    }
}
