package terrane.frontend.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// A message of Protocol Buffers, whose fields are searched by their numbers when they are needed.
record ProtoMessage(byte[] bytes, int from, int length) {
    private static final ProtoMessage EMPTY = new ProtoMessage(new byte[0], 0, 0);

    /// Of one repeated field. Each takes more memory here than in the message.
    private static final int REPEATED_MAX = 1 << 20;

    CodedInputStream open() {
        return CodedInputStream.newInstance(bytes, from, length);
    }

    /// The tag of a field that has a message, a text or bytes.
    static int sizedTag(int field) {
        return (field << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    }

    List<ProtoMessage> all(int field) throws IOException {
        var found = new ArrayList<ProtoMessage>();
        var in = open();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag != sizedTag(field)) {
                in.skipField(tag);
                continue;
            }
            if (found.size() == REPEATED_MAX) {
                throw new IOException("it has too many rows; send fewer: max=" + REPEATED_MAX);
            }
            int size = in.readRawVarint32();
            found.add(new ProtoMessage(bytes, from + in.getTotalBytesRead(), size));
            in.skipRawBytes(size);
        }
        return found;
    }

    /// Empty if the field is missing.
    ProtoMessage message(int field) throws IOException {
        var found = all(field);
        return found.isEmpty() ? EMPTY : found.getLast();
    }

    String text(int field) throws IOException {
        var text = message(field);
        return new String(text.bytes, text.from, text.length, StandardCharsets.UTF_8);
    }

    long number(int field) throws IOException {
        var in = open();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == (field << 3)) {
                return in.readInt64();
            }
            in.skipField(tag);
        }
        return 0;
    }
}
