package terrane.query.execute;

import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ArrowStreamReader;

import terrane.core.Quoting;
import terrane.core.rows.ColumnValues;
import terrane.core.table.ColumnType;
import terrane.duckdb.DuckSession;
import terrane.duckdb.LentRows;
import terrane.query.plan.CutSelect;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/// Brings the result of a piece to DuckDB. Each statement takes a millisecond, so few rows are lent
/// to it, and the parts of a larger result go into a temporary table as one stream.
final class PieceLoad {
    private static final int BYTES_MAX = 8 << 20;

    /// A temporary table copies faster, and DuckDB reads it with all its threads.
    private static final int LENT_BYTES_MAX = 512 << 10;

    /// A message of Arrow begins with a marker and a length. A stream ends with these alone.
    private static final int PREFIX_BYTES = 8;

    private final DuckSession session;
    private final CutSelect.Piece piece;
    private final ByteArrayOutputStream stream = new ByteArrayOutputStream();
    private final List<PieceColumn> columns;
    private byte[] schema = new byte[0];
    private int views;

    /// @param place in the parts; negative if all rows are null
    private record PieceColumn(String name, ColumnType type, int place) {}

    PieceLoad(DuckSession session, CutSelect.Piece piece) {
        this.session = session;
        this.piece = piece;
        this.columns = columns(piece);
    }

    private static List<PieceColumn> columns(CutSelect.Piece piece) {
        var sent = piece.request().rows().columnIds();
        var all = new ArrayList<PieceColumn>();
        for (var column : piece.table().schema().columns()) {
            if (sent.contains(column.id()) || piece.namedIds().contains(column.id())) {
                all.add(new PieceColumn(column.name(), column.type(), sent.indexOf(column.id())));
            }
        }
        for (int i = 0; i < piece.partTypes().size(); i++) {
            all.add(
                    new PieceColumn(
                            CutSelect.partName(i), piece.partTypes().get(i), sent.size() + i));
        }
        return all;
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
            if (stream.size() > 0) {
                store();
            }
            schema = Arrays.copyOf(arrow, length);
            stream.writeBytes(schema);
        }
        stream.write(arrow, length, arrow.length - length - PREFIX_BYTES);
    }

    /// Call this after the last part.
    ///
    /// @return what stands in the place of the relation; empty if that is a temporary table
    Optional<String> end() throws InterruptedException {
        var few =
                views == 0 && stream.size() <= LENT_BYTES_MAX ? copy() : Optional.<LentRows>empty();
        if (few.isEmpty()) {
            store();
        }
        return few.map(session::lend);
    }

    /// @return empty if a column needs a conversion, or another name
    private Optional<LentRows> copy() {
        var names = columns.stream().map(PieceColumn::name).toList();
        var types = columns.stream().map(PieceColumn::type).toList();
        if (!types.stream().allMatch(LentRows::canHave)
                || names.stream().map(name -> name.toLowerCase(Locale.ROOT)).distinct().count()
                        < names.size()) {
            return Optional.empty();
        }
        return (stream.size() == 0 ? Optional.of(List.<LentRows.Batch>of()) : batches())
                .map(batches -> new LentRows(names, types, batches));
    }

    private Optional<List<LentRows.Batch>> batches() {
        var bytes = new ByteArrayInputStream(stream.toByteArray());
        try (var reader = new ArrowStreamReader(bytes, session.allocator())) {
            var batches = new ArrayList<LentRows.Batch>();
            while (reader.loadNextBatch()) {
                var batch = batch(reader.getVectorSchemaRoot());
                if (batch.isEmpty()) {
                    return Optional.empty();
                }
                batches.add(batch.get());
            }
            return Optional.of(batches);
        } catch (IOException e) {
            throw new UncheckedIOException("a datanode sent malformed rows", e);
        }
    }

    private Optional<LentRows.Batch> batch(VectorSchemaRoot rows) {
        var values = new ArrayList<Optional<ColumnValues>>();
        for (var column : columns) {
            if (column.place() < 0) {
                values.add(Optional.empty());
                continue;
            }
            values.add(ArrowColumns.copy(rows.getVector(column.place()), column.type()));
            if (values.getLast().isEmpty()) {
                return Optional.empty();
            }
        }
        return Optional.of(new LentRows.Batch(rows.getRowCount(), values));
    }

    private void store() throws InterruptedException {
        var _ = session.useAllThreads();
        var _ = session.run(this::flush);
    }

    /// Within a step: makes the relation if it is not there, and inserts what was added.
    private boolean flush() throws SQLException, IOException {
        boolean hasRows = stream.size() > 0;
        String view = piece.relation() + "_" + views;
        String select = "SELECT " + items(hasRows) + (hasRows ? " FROM " + view : " LIMIT 0");
        String sql =
                (views++ == 0
                                ? "CREATE OR REPLACE TEMP TABLE %s AS %s"
                                : "INSERT INTO temp.main.%s %s")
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
        return columns.stream()
                .map(column ->
                        "%s::%s AS %s"
                                .formatted(
                                        hasRows && column.place() >= 0
                                                ? "#" + (column.place() + 1)
                                                : "NULL",
                                        column.type().duckType(),
                                        Quoting.name(column.name())))
                .collect(Collectors.joining(", "));
    }
}
