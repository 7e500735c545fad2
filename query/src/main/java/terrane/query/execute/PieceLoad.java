package terrane.query.execute;

import terrane.core.Quoting;
import terrane.core.table.ColumnType;
import terrane.duckdb.DuckSession;
import terrane.query.plan.CutSelect;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.StringJoiner;

/// Fills the relation of a piece. Each statement takes a millisecond, so the small parts of threads
/// and regions go in as one stream.
final class PieceLoad {
    private static final int BYTES_MAX = 8 << 20;

    /// A message of Arrow begins with a marker and a length. A stream ends with these alone.
    private static final int PREFIX_BYTES = 8;

    private final DuckSession session;
    private final CutSelect.Piece piece;
    private final ByteArrayOutputStream stream = new ByteArrayOutputStream();
    private byte[] schema = new byte[0];
    private int views;

    PieceLoad(DuckSession session, CutSelect.Piece piece) {
        this.session = session;
        this.piece = piece;
    }

    /// Regions may differ in their types for a moment, after a change of schema.
    void add(byte[] arrow) throws InterruptedException {
        int length =
                PREFIX_BYTES
                        + ByteBuffer.wrap(arrow)
                                .order(ByteOrder.LITTLE_ENDIAN)
                                .getInt(Integer.BYTES);
        if (stream.size() > BYTES_MAX
                || !Arrays.equals(schema, 0, schema.length, arrow, 0, length)) {
            var _ = stream.size() > 0 && session.run(this::flush);
            schema = Arrays.copyOf(arrow, length);
            stream.writeBytes(schema);
        }
        stream.write(arrow, length, arrow.length - length - PREFIX_BYTES);
    }

    /// Within a step: makes the relation if it is not there, and inserts what was added.
    boolean flush() throws SQLException, IOException {
        boolean hasRows = stream.size() > 0;
        String view = piece.relation() + "_" + views;
        String select = "SELECT " + items(hasRows) + (hasRows ? " FROM " + view : " LIMIT 0");
        String sql =
                (views++ == 0 ? "CREATE TEMP TABLE %s AS %s" : "INSERT INTO temp.main.%s %s")
                        .formatted(piece.relation(), select);
        if (hasRows) {
            ArrowLoad.read(session, view, stream.toByteArray(), sql);
        } else {
            session.execute(sql);
        }
        stream.reset();
        return true;
    }

    private String items(boolean hasRows) {
        var sent = piece.request().rows().columnIds();
        var items = new StringJoiner(", ");
        for (var column : piece.table().schema().columns()) {
            if (sent.contains(column.id()) || piece.namedIds().contains(column.id())) {
                items.add(
                        item(
                                hasRows ? sent.indexOf(column.id()) : -1,
                                column.type(),
                                column.name()));
            }
        }
        for (int i = 0; i < piece.partTypes().size(); i++) {
            items.add(
                    item(
                            hasRows ? sent.size() + i : -1,
                            piece.partTypes().get(i),
                            CutSelect.partName(i)));
        }
        return items.toString();
    }

    /// @param place negative for null
    private static String item(int place, ColumnType type, String name) {
        return "%s::%s AS %s"
                .formatted(
                        place < 0 ? "NULL" : "#" + (place + 1),
                        type.duckType(),
                        Quoting.name(name));
    }
}
