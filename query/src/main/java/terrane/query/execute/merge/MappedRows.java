package terrane.query.execute.merge;

import org.apache.arrow.flatbuf.Message;
import org.apache.arrow.flatbuf.RecordBatch;
import org.apache.arrow.vector.BufferLayout;
import org.apache.arrow.vector.TypeLayout;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.ArrowType.ArrowTypeID;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/// Some columns of the batches of Arrow in a file, which are read where they lie.
public final class MappedRows {
    /// A message begins with a marker and the length of its header.
    private static final int PREFIX_BYTES = 8;

    /// The buffers of a column whose values differ in length: validity, offsets and data.
    private static final int VARIABLE_BUFFERS = 3;

    private static final Set<ArrowTypeID> FLAT =
            Set.of(
                    ArrowTypeID.Bool,
                    ArrowTypeID.Int,
                    ArrowTypeID.FloatingPoint,
                    ArrowTypeID.Decimal,
                    ArrowTypeID.Date,
                    ArrowTypeID.Timestamp,
                    ArrowTypeID.Utf8,
                    ArrowTypeID.Binary);

    /// See [#noteRead].
    private static final long UNLOAD_ROWS = 1 << 22;

    private final MemorySegment messages;
    private final AtomicLong readRows = new AtomicLong();
    private final List<ArrowType> types;
    private final List<Batch> batches;

    record Batch(int rowCount, List<MappedColumn> columns) {
        MappedColumn column(int place) {
            return columns.get(place);
        }
    }

    private MappedRows(MemorySegment messages, List<ArrowType> types, List<Batch> batches) {
        this.messages = messages;
        this.types = types;
        this.batches = batches;
    }

    /// @param messages only those of batches
    /// @param places of the wanted columns in the schema
    /// @return empty if a column is nested or has a dictionary
    public static Optional<MappedRows> of(
            Schema schema, MemorySegment messages, List<Integer> places) {
        if (!schema.getFields().stream().allMatch(MappedRows::isFlat)) {
            return Optional.empty();
        }
        var all = schema.getFields().stream().map(Field::getType).toList();
        var batches = new ArrayList<Batch>();
        long at = 0;
        while (at < messages.byteSize()) {
            int length = messages.get(ValueLayout.JAVA_INT_UNALIGNED, at + Integer.BYTES);
            at += PREFIX_BYTES;
            var message = Message.getRootAsMessage(messages.asSlice(at, length).asByteBuffer());
            var header = (RecordBatch) message.header(new RecordBatch());
            var columns = columns(all, header, messages.asSlice(at + length));
            var wanted = places.stream().map(columns::get).toList();
            batches.add(new Batch(Math.toIntExact(header.length()), wanted));
            at += length + message.bodyLength();
        }
        return Optional.of(
                new MappedRows(messages, places.stream().map(all::get).toList(), batches));
    }

    private static boolean isFlat(Field field) {
        return FLAT.contains(field.getType().getTypeID()) && field.getDictionary() == null;
    }

    private static List<MappedColumn> columns(
            List<ArrowType> types, RecordBatch header, MemorySegment body) {
        var columns = new ArrayList<MappedColumn>();
        int first = 0;
        for (var type : types) {
            int count = layout(type).size();
            boolean hasNulls = header.nodes(columns.size()).nullCount() > 0;
            columns.add(
                    new MappedColumn(
                            hasNulls ? buffer(header, first, body) : null,
                            isVariable(type) ? buffer(header, first + 1, body) : null,
                            buffer(header, first + count - 1, body),
                            bits(type)));
            first += count;
        }
        return columns;
    }

    private static MemorySegment buffer(RecordBatch header, int index, MemorySegment body) {
        var buffer = header.buffers(index);
        return body.asSlice(buffer.offset(), buffer.length());
    }

    private static List<BufferLayout> layout(ArrowType type) {
        return TypeLayout.getTypeLayout(type).getBufferLayouts();
    }

    /// Whether its values differ in length.
    static boolean isVariable(ArrowType type) {
        return layout(type).size() == VARIABLE_BUFFERS;
    }

    /// Of each value, unless they [differ][#isVariable].
    static int bits(ArrowType type) {
        return layout(type).getLast().getTypeBitWidth();
    }

    ArrowType type(int place) {
        return types.get(place);
    }

    List<Batch> batches() {
        return batches;
    }

    long rowCount() {
        return batches.stream().mapToLong(Batch::rowCount).sum();
    }

    /// Now and then leaves the pages of the file to the kernel's cache again. Otherwise all would
    /// count as memory of this process. Safe from any thread.
    void noteRead(int rowCount) {
        long after = readRows.addAndGet(rowCount);
        if (after / UNLOAD_ROWS > (after - rowCount) / UNLOAD_ROWS && messages.isMapped()) {
            messages.unload();
        }
    }

    /// The bytes of a column's longest value.
    int lengthMax(int place) {
        if (!isVariable(type(place))) {
            return Math.ceilDiv(bits(type(place)), Byte.SIZE);
        }
        int most = 0;
        for (var batch : batches) {
            var column = batch.column(place);
            for (int row = 0; row < batch.rowCount(); row++) {
                most = Math.max(most, column.length(row));
            }
            noteRead(batch.rowCount());
        }
        return most;
    }
}
