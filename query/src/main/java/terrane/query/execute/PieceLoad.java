package terrane.query.execute;

import org.apache.arrow.vector.VectorSchemaRoot;

import terrane.core.rows.ColumnValues;
import terrane.core.table.ColumnType;
import terrane.duckdb.DuckSession;
import terrane.duckdb.LentRows;
import terrane.query.plan.CutSelect;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Brings the result of a piece to DuckDB. Each statement takes a millisecond, so few rows are lent
/// to it.
final class PieceLoad {
    /// A temporary table copies faster, and DuckDB reads it with all its threads.
    private static final int LENT_BYTES_MAX = 512 << 10;

    private final List<PieceColumn> columns;
    private final FetchedRows rows;

    /// @param place in the parts; negative if all rows are null
    private record PieceColumn(String name, ColumnType type, int place) {}

    PieceLoad(DuckSession session, CutSelect.Piece piece) {
        this.columns = columns(piece);
        this.rows =
                new FetchedRows(
                        session,
                        piece.relation(),
                        columns.stream()
                                .map(each ->
                                        new FetchedRows.Item(
                                                each.name(), each.type().duckType(), each.place()))
                                .toList());
    }

    private static List<PieceColumn> columns(CutSelect.Piece piece) {
        var sent = piece.request().rows().columnIds();
        var places = new HashMap<Integer, Integer>();
        for (int i = 0; i < sent.size(); i++) {
            places.putIfAbsent(sent.get(i), i);
        }
        var all = new ArrayList<PieceColumn>();
        for (var column : piece.table().schema().columns()) {
            int place = places.getOrDefault(column.id(), -1);
            if (place >= 0 || piece.namedIds().contains(column.id())) {
                all.add(new PieceColumn(column.name(), column.type(), place));
            }
        }
        for (int i = 0; i < piece.partTypes().size(); i++) {
            all.add(
                    new PieceColumn(
                            CutSelect.partName(i), piece.partTypes().get(i), sent.size() + i));
        }
        for (int i = 0; i < piece.request().labels().size(); i++) {
            int place = sent.size() + piece.partTypes().size() + i;
            all.add(new PieceColumn(CutSelect.labelName(i), ColumnType.STRING, place));
        }
        return all;
    }

    void add(Chunk part) throws InterruptedException {
        rows.add(part);
    }

    /// Call this after the last part.
    void end(FetchedRelations relations) throws InterruptedException {
        var few = rows.sizeBytes() <= LENT_BYTES_MAX ? copy() : Optional.<LentRows>empty();
        if (few.isPresent()) {
            relations.lend(rows.relation(), few.get());
        } else {
            relations.add(rows);
        }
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
        return (rows.sizeBytes() == 0 ? Optional.of(List.<LentRows.Batch>of()) : batches())
                .map(batches -> new LentRows(names, types, batches));
    }

    private Optional<List<LentRows.Batch>> batches() {
        if (rows.hasSeveralSchemas()) {
            return Optional.empty();
        }
        try (var reader = rows.read()) {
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

    private Optional<LentRows.Batch> batch(VectorSchemaRoot part) {
        var values = new ArrayList<Optional<ColumnValues>>();
        for (var column : columns) {
            if (column.place() < 0) {
                values.add(Optional.empty());
                continue;
            }
            values.add(ArrowColumns.copy(part.getVector(column.place()), column.type()));
            if (values.getLast().isEmpty()) {
                return Optional.empty();
            }
        }
        return Optional.of(new LentRows.Batch(part.getRowCount(), values));
    }
}
