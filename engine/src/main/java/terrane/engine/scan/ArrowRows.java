package terrane.engine.scan;

import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.dictionary.Dictionary;
import org.apache.arrow.vector.dictionary.DictionaryProvider.MapDictionaryProvider;
import org.apache.arrow.vector.ipc.ArrowStreamWriter;
import org.apache.arrow.vector.ipc.message.ArrowFieldNode;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.DictionaryEncoding;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.FieldType;

import terrane.core.rows.ColumnValues;
import terrane.core.scan.Cells;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.engine.compute.PieceWorker;
import terrane.engine.memtable.ColumnBuffer;
import terrane.engine.memtable.StoredColumn;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Writes rows as an Arrow IPC stream. Where there are many, tags go as a dictionary and two bytes
/// for each row: neighbouring rows mostly are of one series.
final class ArrowRows implements AutoCloseable {
    private static final int PIECE_PART_ROWS = 1 << 15;

    /// With fewer rows the dictionaries cost more than they save.
    private static final int DICTIONARY_ROWS_MIN = 1_024;

    /// About what a message takes besides its values, and most values.
    private static final int HEAD_BYTES = 16_384;

    private static final int VALUE_BYTES = 8;

    private static final ColumnType CODE = ColumnType.INT16;

    private final BufferAllocator allocator;
    private final int from;
    private final int count;
    private final List<Field> fields = new ArrayList<>();
    private final List<FieldVector> vectors = new ArrayList<>();
    private final List<FieldVector> distinct = new ArrayList<>();
    private final MapDictionaryProvider dictionaries = new MapDictionaryProvider();

    private ArrowRows(BufferAllocator allocator, int from, int count) {
        this.allocator = allocator;
        this.from = from;
        this.count = count;
    }

    /// How many rows a part should have, so that one of many columns need not be halved and encoded
    /// again.
    static int partRows(int rowsMax, int columnCount) {
        return Cells.areMany(columnCount)
                ? (int) Math.max(1, 3L * ScanParts.PART_BYTES_MAX / 2 / VALUE_BYTES / columnCount)
                : rowsMax;
    }

    /// @param columns under whose names the values go
    /// @param from the first row
    static byte[] encode(
            BufferAllocator allocator,
            List<Column> columns,
            List<ColumnValues> values,
            int from,
            int count)
            throws IOException {
        try (var rows = new ArrowRows(allocator, from, count)) {
            for (int i = 0; i < columns.size(); i++) {
                rows.add(columns.get(i), values.get(i));
            }
            var root = new VectorSchemaRoot(rows.fields, rows.vectors, count);
            int bytes =
                    Stream.concat(rows.vectors.stream(), rows.distinct.stream())
                            .mapToInt(FieldVector::getBufferSize)
                            .sum();
            var out = new ByteArrayOutputStream(HEAD_BYTES + bytes);
            try (var writer =
                    new ArrowStreamWriter(root, rows.dictionaries, Channels.newChannel(out))) {
                writer.start();
                if (count > 0) {
                    writer.writeBatch();
                }
            }
            return out.toByteArray();
        }
    }

    private void add(Column column, ColumnValues values) {
        boolean hasDictionary =
                column.semantic() == Column.Semantic.TAG
                        && column.type() == ColumnType.STRING
                        && count >= DICTIONARY_ROWS_MIN
                        && values instanceof ColumnValues.Bytes bytes
                        && bytes.dictionary().length <= Short.MAX_VALUE;
        if (hasDictionary) {
            addTag(column, (ColumnValues.Bytes) values);
            return;
        }
        var field = Field.nullable(column.name(), StoredColumn.arrowType(column.type()));
        fields.add(field);
        vectors.add(field.createVector(allocator));
        load(allocator, vectors.getLast(), values, from, count);
    }

    private void addTag(Column column, ColumnValues.Bytes tag) {
        var encoding =
                new DictionaryEncoding(
                        column.id(), false, (ArrowType.Int) StoredColumn.arrowType(CODE));
        int[] numbers = new int[tag.dictionary().length];
        Arrays.setAll(numbers, i -> i);
        var texts =
                new ColumnValues.Bytes(
                        tag.columnId(), tag.type(), Optional.empty(), tag.dictionary(), numbers);
        distinct.add(
                Field.nullable(column.name(), StoredColumn.arrowType(column.type()))
                        .createVector(allocator));
        load(allocator, distinct.getLast(), texts, 0, numbers.length);
        dictionaries.put(new Dictionary(distinct.getLast(), encoding));
        var field =
                new Field(
                        column.name(),
                        new FieldType(true, encoding.getIndexType(), encoding),
                        List.of());
        fields.add(field);
        vectors.add(field.createVector(allocator));
        try (var buffer = new ColumnBuffer(allocator, CODE, count)) {
            buffer.appendCodes(tag, from, count);
            var node = new ArrowFieldNode(count, buffer.nullCount());
            vectors.getLast().loadFieldBuffers(node, buffer.buffers());
        }
    }

    /// Puts some rows into a vector, in place of those that it has.
    static void load(
            BufferAllocator allocator,
            FieldVector vector,
            ColumnValues values,
            int first,
            int rows) {
        try (var buffer = new ColumnBuffer(allocator, values.type(), rows)) {
            buffer.append(values, first, rows, 0);
            var node = new ArrowFieldNode(rows, buffer.nullCount());
            vector.loadFieldBuffers(node, buffer.buffers());
        }
    }

    @Override
    public void close() {
        vectors.forEach(FieldVector::close);
        distinct.forEach(FieldVector::close);
    }

    /// The result of a piece.
    static List<ScanPart> parts(BufferAllocator allocator, PieceWorker.Found found)
            throws IOException {
        // As fields, tags have no dictionary, so that the frontend can put parts together.
        var all = new ArrayList<Column>();
        for (var values : found.columns()) {
            int id = all.size();
            all.add(new Column(id, "c" + id, values.type(), Column.Semantic.FIELD, true));
        }
        var parts = new ArrayList<ScanPart>();
        int rows = partRows(PIECE_PART_ROWS, all.size());
        int from = 0;
        while (from < found.rowCount()) {
            int count = Math.min(rows, found.rowCount() - from);
            byte[] arrow = encode(allocator, all, found.columns(), from, count);
            if (arrow.length > 2 * ScanParts.PART_BYTES_MAX && count > 1) {
                rows = count / 2;
            } else {
                parts.add(new ScanPart(count, arrow));
                from += count;
            }
        }
        return parts;
    }
}
