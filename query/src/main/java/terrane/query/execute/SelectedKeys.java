package terrane.query.execute;

import org.apache.arrow.vector.BaseIntVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VarBinaryVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.core.TerraneException;
import terrane.core.rows.ColumnBuilder;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchBuilder;
import terrane.core.rows.RowBatchCodec;
import terrane.core.table.Column;
import terrane.core.table.Table;
import terrane.duckdb.DuckDatabase;
import terrane.duckdb.ScratchFile;
import terrane.query.result.RowSink;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Takes the tags and times of the rows that a DELETE selects, and then yields them in batches.
/// They wait packed, on the disk if there are many. Nothing is deleted while the query runs, so it
/// can start again, and does not see its own deletes.
public final class SelectedKeys implements RowSink, AutoCloseable {
    private final DuckDatabase database;
    private final Table table;
    private final long deadlineNanos;

    /// The last batch, which is the only one in memory.
    private RowBatchBuilder open;

    /// Where each of the others ends in the file, and where the first of them begins.
    private final Deque<Long> ends = new ArrayDeque<>();

    private long start;
    private @Nullable ScratchFile file;

    SelectedKeys(DuckDatabase database, Table table, long deadlineNanos) {
        this.database = database;
        this.table = table;
        this.deadlineNanos = deadlineNanos;
        this.open = new RowBatchBuilder(table.schema().version());
    }

    /// The query for the keys of the rows that meet a condition.
    public static String query(Table table, String condition) {
        // The line break ends a comment.
        return "SELECT %s FROM %s WHERE (%s\n)"
                .formatted(
                        columns(table).stream()
                                .map(column -> Quoting.name(column.name()))
                                .collect(Collectors.joining(", ")),
                        name(table),
                        condition);
    }

    /// The query for the number of rows.
    public static String countQuery(Table table) {
        return "SELECT count(*) FROM " + name(table);
    }

    private static String name(Table table) {
        return Quoting.name(table.name().schema()) + "." + Quoting.name(table.name().table());
    }

    private static List<Column> columns(Table table) {
        var schema = table.schema();
        return Stream.concat(schema.tags().stream(), Stream.of(schema.timeIndex())).toList();
    }

    @Override
    public void begin(Schema columns) {
        close();
        ends.clear();
        open = new RowBatchBuilder(table.schema().version());
    }

    @Override
    public void add(VectorSchemaRoot rows) {
        int row = 0;
        while (row < rows.getRowCount()) {
            if (open.full()) {
                spill();
            }
            var builders = columns(table).stream().map(c -> open.column(c.id(), c.type())).toList();
            for (; row < rows.getRowCount() && !open.full(); row++) {
                open.addRow();
                for (int i = 0; i < builders.size(); i++) {
                    put(builders.get(i), rows.getVector(i), row);
                }
            }
        }
    }

    private RowBatch takeOpen() {
        var batch = open.build();
        open = new RowBatchBuilder(table.schema().version());
        return batch;
    }

    private void spill() {
        byte[] packed = RowBatchCodec.encodeDelete(takeOpen(), table.schema());
        try {
            file = file == null ? database.scratchFile() : file;
            ends.add(file.append(List.of(ByteBuffer.wrap(packed))));
        } catch (IOException e) {
            throw diskFailure(e);
        }
    }

    private static TerraneException diskFailure(IOException e) {
        return new TerraneException.Unavailable(
                ErrorCode.FOLDER_FAILED,
                "frontend.folder cannot hold the keys of a DELETE: error=" + e,
                Duration.ofSeconds(1),
                e);
    }

    @Override
    public void flush() {}

    @Override
    public void end() {}

    @Override
    public boolean hasSent() {
        return false;
    }

    /// The next keys, at most [RowBatch#ROWS_MAX]; empty at the end.
    public Optional<RowBatch> next() {
        if (open.rowCount() == 0) {
            return Optional.empty();
        }
        database.checkTime(deadlineNanos);
        if (file == null || ends.isEmpty()) {
            return Optional.of(takeOpen());
        }
        long from = start;
        start = ends.remove();
        try (var in = Channels.newInputStream(file.read(ByteBuffer.allocate(0), from, start))) {
            return Optional.of(RowBatchCodec.decode(in.readAllBytes()));
        } catch (IOException e) {
            throw diskFailure(e);
        }
    }

    private static void put(ColumnBuilder column, FieldVector vector, int row) {
        if (vector.isNull(row)) {
            return;
        }
        switch (vector) {
            case VarCharVector text -> put(column, text.get(row));
            case VarBinaryVector bytes -> put(column, bytes.get(row));
            case BitVector bits -> column.put(bits.get(row));
            case DateDayVector days -> column.put(days.get(row));
            case TimeStampVector times -> column.put(times.get(row));
            case Float4Vector floats -> column.put((double) floats.get(row));
            case Float8Vector doubles -> column.put(doubles.get(row));
            case DecimalVector decimals ->
                    column.put(decimals.getObject(row).unscaledValue().longValueExact());
            case BaseIntVector numbers -> column.put(numbers.getValueAsLong(row));
            default -> throw new IllegalStateException("unexpected " + vector.getField());
        }
    }

    private static void put(ColumnBuilder column, byte[] value) {
        column.put(value, 0, value.length);
    }

    @Override
    public void close() {
        try (var _ = file) {
            file = null;
        } catch (IOException e) {
            throw diskFailure(e);
        }
    }
}
