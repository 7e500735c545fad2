package terrane.frontend.protocol.postgres.copy;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.query.load.ClientRows;
import terrane.query.value.SqlValue;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Reads the rows of PostgreSQL's binary format of COPY.
public final class BinaryRows implements ClientRows {
    /// What the data begins with, as ISO 8859-1.
    public static final String SIGNATURE = "PGCOPY\n\377\r\n\0";

    /// Twice what a row may have.
    private static final int ROW_BYTES_MAX = 8 << 20;

    private final DataInputStream in;
    private final List<Column> columns;
    private final List<Function<byte[], SqlValue>> decoders;
    private long rowCount;
    private boolean isDone;

    /// @param decoders one for each column
    public BinaryRows(
            InputStream in, List<Column> columns, List<Function<byte[], SqlValue>> decoders) {
        this.in = new DataInputStream(new BufferedInputStream(in));
        this.columns = columns;
        this.decoders = decoders;
    }

    @Override
    public List<Column> columns() {
        return columns;
    }

    @Override
    public Optional<Row> next() throws IOException {
        try {
            if (rowCount == 0 && !isDone) {
                readHeader();
            }
            rowCount++;
            int first = isDone ? -1 : in.read();
            int count = first < 0 ? -1 : (short) (first << 8 | in.readUnsignedByte());
            isDone = count == -1;
            if (isDone && in.read() >= 0) {
                throw malformed("data follows the end mark");
            }
            return isDone ? Optional.empty() : Optional.of(row(count));
        } catch (EOFException _) {
            throw malformed("the data ends within it");
        }
    }

    private void readHeader() throws IOException {
        byte[] signature = in.readNBytes(SIGNATURE.length());
        if (!new String(signature, StandardCharsets.ISO_8859_1).equals(SIGNATURE)
                || in.readInt() >>> 16 != 0) {
            throw malformed("the data is not in PostgreSQL's binary format; check FORMAT");
        }
        in.skipNBytes(in.readInt());
    }

    private Row row(int count) throws IOException {
        if (count != columns.size()) {
            throw malformed("it has %d values for %d columns".formatted(count, columns.size()));
        }
        var values = new ArrayList<SqlValue>(count);
        int sizeBytes = 0;
        for (int i = 0; i < count; i++) {
            int length = in.readInt();
            if (length < -1 || length > ROW_BYTES_MAX - sizeBytes) {
                throw malformed("a value is too long, or its length is wrong");
            }
            byte[] bytes = new byte[Math.max(0, length)];
            in.readFully(bytes);
            sizeBytes += bytes.length;
            values.add(length < 0 ? new SqlValue.Null() : value(i, bytes));
        }
        return new Row(values, "row " + rowCount, sizeBytes);
    }

    private SqlValue value(int index, byte[] bytes) {
        try {
            return decoders.get(index).apply(bytes);
        } catch (TerraneException.Rejected e) {
            throw new TerraneException.Rejected(
                    ErrorCode.TYPE_MISMATCH,
                    "row %d, column '%s': %s"
                            .formatted(rowCount, columns.get(index).name(), e.text()),
                    e);
        }
    }

    private TerraneException malformed(String problem) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT, "row %d: %s", Math.max(1, rowCount), problem);
    }
}
