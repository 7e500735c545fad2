package terrane.frontend.protocol.importing;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.ColumnValues.Bytes;
import terrane.core.rows.ColumnValues.Doubles;
import terrane.core.rows.ColumnValues.Longs;
import terrane.core.rows.PackedBatch;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.TableSchema;
import terrane.query.value.SqlValue;
import terrane.query.value.TypeCoercion;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;

/// The body of `/v1/import/rows`: the schema that the client knows, and a batch of that schema.
/// Columns are matched by name, because the ids of a logical table's labels change when it gets
/// more.
public final class ImportedRows {
    /// Values in one request. Decoded, they take 128 MiB, however well they were packed.
    public static final long VALUES_MAX = 16L << 20;

    private ImportedRows() {}

    public static byte[] encode(RowBatch batch, TableSchema schema) {
        byte[] rows = RowBatchCodec.encode(batch, schema);
        var out = new ByteWriter(rows.length + 1_024);
        schema.encode(out);
        return out.bytes(rows).toBytes();
    }

    /// Checks what a datanode cannot, or what must hold before the rows are split by region.
    ///
    /// @param current the table's schema as this frontend knows it
    static RowBatch decode(byte[] body, TableSchema current, Instant now) {
        try {
            var in = new ByteReader(body);
            var known = TableSchema.decode(in);
            var packed = PackedBatch.read(in.bytes());
            in.end("imported rows");
            if (packed.isDelete() || packed.schemaVersion() != known.version()) {
                throw in.corrupt("no new rows of this schema");
            }
            long columns = 1L + packed.packedTags().size() + packed.fields().size();
            if (columns * packed.rowCount() > VALUES_MAX) {
                throw TerraneException.rejected(
                        ErrorCode.TOO_LARGE, "send at most %d values in a request", VALUES_MAX);
            }
            return bind(RowBatchCodec.decode(packed), known, current, now);
        } catch (TerraneException.Corrupt e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the body is not what 'terrane import' of this release sends: " + e.text(),
                    e);
        }
    }

    private static RowBatch bind(
            RowBatch batch, TableSchema known, TableSchema current, Instant now) {
        if (known.version() > current.version()) {
            throw TerraneException.unavailable(
                    ErrorCode.NOT_READY, "the table's new columns have not reached this frontend");
        }
        var columns = new ArrayList<ColumnValues>();
        var given = new BitSet();
        for (var values : batch.columns()) {
            var column =
                    known.column(values.columnId())
                            .flatMap(own -> current.column(own.name()))
                            .filter(own -> own.type() == values.type() && !given.get(own.id()))
                            .orElseThrow(ImportedRows::changed);
            given.set(column.id());
            if (values instanceof Bytes texts && column.type() == ColumnType.JSON) {
                checkJson(texts, column, batch.rowCount(), now);
            }
            columns.add(renumbered(values, column.id()));
        }
        if (!given.get(current.timeIndex().id())) {
            throw changed();
        }
        return new RowBatch(known.version(), batch.rowCount(), columns);
    }

    private static TerraneException changed() {
        return TerraneException.rejected(
                ErrorCode.TYPE_MISMATCH,
                "a column of the table was changed during the import; repeat the command");
    }

    private static void checkJson(Bytes texts, Column column, int rows, Instant now) {
        var checked = new BitSet();
        for (int row = 0; row < rows; row++) {
            int code = texts.codes()[row];
            if (!texts.isNull(row) && !checked.get(code)) {
                checked.set(code);
                var text = new String(texts.dictionary()[code], StandardCharsets.UTF_8);
                var _ = TypeCoercion.toValueOf(new SqlValue.Text(text), column, now);
            }
        }
    }

    private static ColumnValues renumbered(ColumnValues values, int id) {
        return switch (values) {
            case Longs v -> new Longs(id, v.type(), v.validity(), v.values());
            case Doubles v -> new Doubles(id, v.type(), v.validity(), v.values());
            case Bytes v -> new Bytes(id, v.type(), v.validity(), v.dictionary(), v.codes());
        };
    }
}
