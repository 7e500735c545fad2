package terrane.frontend.write.proto;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// A message of Protocol Buffers, whose fields are searched by their numbers when they are needed.
public record ProtoMessage(byte[] bytes, int from, int length) {
    public static final ProtoMessage EMPTY = new ProtoMessage(new byte[0], 0, 0);

    /// Of one repeated field. Each takes more memory here than in the message.
    private static final int REPEATED_MAX = 1 << 20;

    public ProtoMessage(byte[] bytes) {
        this(bytes, 0, bytes.length);
    }

    /// The field whose tag a stream of [#open] has just read.
    public ProtoMessage next(CodedInputStream in) throws IOException {
        int size = in.readRawVarint32();
        var field = new ProtoMessage(bytes, from + in.getTotalBytesRead(), size);
        in.skipRawBytes(size);
        return field;
    }

    public CodedInputStream open() {
        return CodedInputStream.newInstance(bytes, from, length);
    }

    /// The tag of a field that has a message, a text or bytes.
    public static int sizedTag(int field) {
        return (field << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    }

    public List<ProtoMessage> all(int field) throws IOException {
        var found = new ArrayList<ProtoMessage>();
        collect(field, found, field, found);
        return found;
    }

    /// As [#all] for two fields, in one pass.
    public void collect(
            int field, List<ProtoMessage> values, int other, List<ProtoMessage> otherValues)
            throws IOException {
        var in = open();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag != sizedTag(field) && tag != sizedTag(other)) {
                in.skipField(tag);
                continue;
            }
            var found = tag == sizedTag(field) ? values : otherValues;
            if (found.size() == REPEATED_MAX) {
                throw new IOException("it has too many rows; send fewer: max=" + REPEATED_MAX);
            }
            found.add(next(in));
        }
    }

    /// Empty if the field is missing.
    public ProtoMessage message(int field) throws IOException {
        var found = all(field);
        return found.isEmpty() ? EMPTY : found.getLast();
    }

    public String text(int field) throws IOException {
        return message(field).text();
    }

    public String text() {
        return new String(bytes, from, length, StandardCharsets.UTF_8);
    }

    public long number(int field) throws IOException {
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
