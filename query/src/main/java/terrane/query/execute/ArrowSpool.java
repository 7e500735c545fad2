package terrane.query.execute;

import org.apache.arrow.vector.ipc.ArrowReader;
import org.apache.arrow.vector.ipc.ArrowStreamReader;
import org.jspecify.annotations.Nullable;

import terrane.duckdb.DuckSession;
import terrane.duckdb.ScratchFile;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Joins parts with one schema, each an Arrow stream of its own, into a stream that can be read
/// many times. It lies on the heap until it is spilled.
final class ArrowSpool {
    /// A message of Arrow begins with a marker and a length. A stream ends with these alone.
    private static final int PREFIX_BYTES = 8;

    private final DuckSession session;
    private final List<ByteBuffer> messages = new ArrayList<>();
    private @Nullable ScratchFile file;

    /// @param schema see [#schemaOf]
    ArrowSpool(DuckSession session, ByteBuffer schema) {
        this.session = session;
        messages.add(schema);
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
        var open = file == null ? session.scratchFile() : file;
        file = open;
        open.append(messages);
        messages.clear();
    }

    /// Within a step, if it was spilled. Call it after the last [#add].
    ArrowReader read() throws IOException {
        var open = file;
        if (open != null) {
            spill();
            return new ArrowStreamReader(open.read(), session.allocator());
        }
        var parts =
                messages.stream()
                        .map(each ->
                                new ByteArrayInputStream(
                                        each.array(), each.position(), each.remaining()))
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
