package terrane.frontend.protocol.postgres;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/// Messages to a client, one behind the other. Numbers are big-endian.
final class MessageBuffer {
    private byte[] bytes = new byte[512];
    private int size;

    /// Where the length of the open message stands.
    private int lengthAt;

    byte[] bytes() {
        return bytes;
    }

    int size() {
        return size;
    }

    /// Forgets everything from this place on.
    void cut(int newSize) {
        size = newSize;
    }

    private void room(int more) {
        if (bytes.length - size < more) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, size + more));
        }
    }

    /// @param type the letter that names the message
    MessageBuffer begin(char type) {
        int8(type);
        lengthAt = size;
        return int32(0);
    }

    void end() {
        int32At(lengthAt, size - lengthAt);
    }

    MessageBuffer int8(int value) {
        room(1);
        bytes[size++] = (byte) value;
        return this;
    }

    MessageBuffer int16(int value) {
        return int8(value >> 8).int8(value);
    }

    MessageBuffer int32(int value) {
        room(Integer.BYTES);
        int32At(size, value);
        size += Integer.BYTES;
        return this;
    }

    private void int32At(int at, int value) {
        bytes[at] = (byte) (value >> 24);
        bytes[at + 1] = (byte) (value >> 16);
        bytes[at + 2] = (byte) (value >> 8);
        bytes[at + 3] = (byte) value;
    }

    MessageBuffer int64(long value) {
        return int32((int) (value >> 32)).int32((int) value);
    }

    MessageBuffer raw(byte[] more) {
        return raw(more, 0, more.length);
    }

    MessageBuffer raw(byte[] more, int from, int length) {
        room(length);
        System.arraycopy(more, from, bytes, size, length);
        size += length;
        return this;
    }

    /// A text with a zero at its end. A zero within it would end it, and is left out.
    MessageBuffer text(String text) {
        return raw(text.replace("\0", "").getBytes(StandardCharsets.UTF_8)).int8(0);
    }

    /// Begins a value that stands behind its length.
    ///
    /// @return for [#endValue]
    int beginValue() {
        int32(0);
        return size;
    }

    void endValue(int begin) {
        int32At(begin - Integer.BYTES, size - begin);
    }

    /// The same messages in buffers of about so many bytes; this one if it has no more.
    List<MessageBuffer> split(int partBytes) {
        if (size <= partBytes || lengthOfMessage(0) == size) {
            return List.of(this);
        }
        var parts = new ArrayList<MessageBuffer>();
        int to = 0;
        while (to < size) {
            int from = to;
            while (to < size && to - from < partBytes) {
                to += lengthOfMessage(to);
            }
            parts.add(new MessageBuffer().raw(bytes, from, to - from));
        }
        return Collections.unmodifiableList(parts);
    }

    /// The length of the message that begins there.
    int lengthOfMessage(int at) {
        return 1
                + ((bytes[at + 1] & 0xFF) << 24
                        | (bytes[at + 2] & 0xFF) << 16
                        | (bytes[at + 3] & 0xFF) << 8
                        | (bytes[at + 4] & 0xFF));
    }
}
