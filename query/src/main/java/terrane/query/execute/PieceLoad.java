package terrane.query.execute;

import terrane.core.Quoting;
import terrane.duckdb.DuckSession;
import terrane.query.plan.CutSelect;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Fills the relation of a piece. Each INSERT takes most of a millisecond, so the small parts of
/// threads and regions go in as one stream.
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

    /// The statement that makes the relation.
    String definition() {
        var columns =
                piece.table().schema().columns().stream()
                        .map(each -> Quoting.name(each.name()) + " " + each.type().duckType());
        var parts =
                IntStream.range(0, piece.partTypes().size())
                        .mapToObj(i ->
                                CutSelect.partName(i) + " " + piece.partTypes().get(i).duckType());
        return Stream.concat(columns, parts)
                .collect(
                        Collectors.joining(
                                ", ", "CREATE TEMP TABLE " + piece.relation() + " (", ")"));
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

    /// Within a step: inserts what was added.
    boolean flush() throws SQLException, IOException {
        if (stream.size() > 0) {
            var columns =
                    piece.request().rows().columnIds().stream()
                            .map(id ->
                                    Quoting.name(
                                            piece.table()
                                                    .schema()
                                                    .column(id)
                                                    .orElseThrow()
                                                    .name()));
            var parts = IntStream.range(0, piece.partTypes().size()).mapToObj(CutSelect::partName);
            String target =
                    Stream.concat(columns, parts)
                            .collect(Collectors.joining(", ", piece.relation() + " (", ")"));
            ArrowLoad.insert(
                    session, target, piece.relation() + "_" + views++, stream.toByteArray());
            stream.reset();
        }
        return true;
    }
}
