package terrane.core.scan;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;

import java.util.Arrays;

/// Some of the groups that an [AggregateRequest] has found. All arrays have one element for each.
///
/// @param buckets the begin of the group's span of time, divided by the length of a span
/// @param tags the group's tags, see [GroupKey]
/// @param counts for each aggregate how many values the group has; 1 for a first or last value. If
///   only the least and greatest times are asked for, replaced rows may count
/// @param values for each aggregate the result: an integer or the bits of a double; not defined
///   where the count is 0
public record AggregateGroups(long[] buckets, byte[][] tags, long[][] counts, long[][] values) {
    public int size() {
        return buckets.length;
    }

    /// Neighbours mostly have the same tags, which are then written and read once.
    public byte[] toBytes() {
        var out = new ByteWriter(size() * (16 + 16 * counts.length) + 16);
        out.varint(size()).varint(counts.length);
        for (int group = 0; group < size(); group++) {
            boolean hasOtherTags = group == 0 || !Arrays.equals(tags[group], tags[group - 1]);
            out.signed(buckets[group]).bool(hasOtherTags);
            if (hasOtherTags) {
                out.bytes(tags[group]);
            }
        }
        for (int i = 0; i < counts.length; i++) {
            out.longs(counts[i], size()).longs(values[i], size());
        }
        return out.toBytes();
    }

    public static AggregateGroups of(byte[] bytes) {
        var in = new ByteReader(bytes);
        int size = in.count(2);
        int aggregates = in.count(0);
        long[] buckets = new long[size];
        byte[][] tags = new byte[size][];
        byte[] last = new byte[0];
        for (int group = 0; group < size; group++) {
            buckets[group] = in.signed();
            last = in.bool() ? in.bytes() : last;
            tags[group] = last;
        }
        long[][] counts = new long[aggregates][];
        long[][] values = new long[aggregates][];
        for (int i = 0; i < aggregates; i++) {
            counts[i] = in.longs(size);
            values[i] = in.longs(size);
        }
        in.end("groups");
        return new AggregateGroups(buckets, tags, counts, values);
    }
}
