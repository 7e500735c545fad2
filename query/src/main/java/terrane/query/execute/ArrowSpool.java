package terrane.query.execute;

import org.apache.arrow.flatbuf.Message;
import org.apache.arrow.vector.ipc.ArrowReader;
import org.apache.arrow.vector.ipc.ArrowStreamReader;
import org.apache.arrow.vector.ipc.message.MessageSerializer;
import org.jspecify.annotations.Nullable;

import terrane.duckdb.DuckSession;
import terrane.duckdb.ScratchFile;
import terrane.query.execute.merge.MappedRows;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// Joins parts with one schema, each an Arrow stream of its own, into a stream that can be read
/// many times. It lies on the heap until it is spilled.
final class ArrowSpool {
    /// A message of Arrow begins with a marker and a length. A stream ends with these alone.
    private static final int PREFIX_BYTES = 8;

    private final DuckSession session;
    private final List<ByteBuffer> messages = new ArrayList<>();
    private final ByteBuffer schema;
    private @Nullable ScratchFile file;

    /// Places in the file at which a message begins, and its end.
    private final List<Long> bounds = new ArrayList<>(List.of(0L));

    /// @param schema see [#schemaOf]
    ArrowSpool(DuckSession session, ByteBuffer schema) {
        this.session = session;
        this.schema = schema;
    }

    /// A copy of the first message of a part.
    static ByteBuffer schemaOf(byte[] part) {
        byte[] schema = new byte[schemaLength(part)];
        System.arraycopy(part, 0, schema, 0, schema.length);
        return ByteBuffer.wrap(schema);
    }

    private static int schemaLength(byte[] part) {
        return PREFIX_BYTES
                + ByteBuffer.wrap(part).order(ByteOrder.LITTLE_ENDIAN).getInt(Integer.BYTES);
    }

    /// @param part must not change any more
    void add(byte[] part) {
        int from = schemaLength(part);
        messages.add(ByteBuffer.wrap(part, from, part.length - from - PREFIX_BYTES));
    }

    /// Within a step: moves what is on the heap to the disk.
    void spill() throws IOException {
        if (messages.isEmpty()) {
            return;
        }
        var open = file == null ? session.scratchFile() : file;
        file = open;
        bounds.add(open.append(messages));
        messages.clear();
    }

    /// Divides the rows into some streams, in their order. Call it after the last [#add], and
    /// within a step if it was spilled.
    List<ArrowReader> read(int countMax) throws IOException {
        var open = file;
        if (open == null) {
            return List.of(readHeap());
        }
        spill();
        int ranges = bounds.size() - 1;
        int count = Math.min(countMax, ranges);
        var readers = new ArrayList<ArrowReader>();
        for (long i = 0; i < count; i++) {
            long from = bounds.get((int) (i * ranges / count));
            long to = bounds.get((int) ((i + 1) * ranges / count));
            readers.add(new ArrowStreamReader(open.read(schema, from, to), session.allocator()));
        }
        return Collections.unmodifiableList(readers);
    }

    /// Within a step, for rows that were spilled: some of their columns, where they lie.
    Optional<MappedRows> map(List<Integer> places) throws IOException {
        spill();
        var header = schema.slice(PREFIX_BYTES, schema.remaining() - PREFIX_BYTES);
        return MappedRows.of(
                MessageSerializer.deserializeSchema(Message.getRootAsMessage(header)),
                Objects.requireNonNull(file).map(),
                places);
    }

    private ArrowReader readHeap() {
        var parts =
                Stream.concat(Stream.of(schema), messages.stream())
                        .map(each ->
                                new ByteArrayInputStream(
                                        each.array(),
                                        each.arrayOffset() + each.position(),
                                        each.remaining()))
                        .toList();
        return new ArrowStreamReader(
                new SequenceInputStream(Collections.enumeration(parts)), session.allocator());
    }

    /// Within a step: frees its memory and its disk space.
    void discard() throws IOException {
        messages.clear();
        if (file != null) {
            file.close();
        }
    }
}
