package terrane.core.partition;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.HexFormat;

/// Gives each series a *point* of 64 bits. The upper half is a hash of the lead tag, so that a
/// query for one of its values mostly reads one region. The lower half is a hash of all tags, so
/// that a value with many series can be divided.
///
/// Stored rows depend on it, so it never changes: `docs/formats/partition-map.md`. It takes ids of
/// columns and leaves out nulls, so that adding or renaming a tag moves no series.
///
/// @param leadId the lead tag; [#NO_LEAD] if both halves hash all tags
/// @param isLeadHex whether the lead's values begin with their hash, as ids of logical tables do
/// @param isOfBatches whether batches have points, by their idempotency keys, and series have none
public record PartitionHash(int leadId, boolean isLeadHex, boolean isOfBatches) {
    /// No column has this id.
    public static final int NO_LEAD = 0;

    public static final PartitionHash OF_ALL_TAGS = new PartitionHash(NO_LEAD, false);

    /// For tables in append mode, in which a row may lie in any region.
    public static final PartitionHash OF_BATCHES = new PartitionHash(NO_LEAD, false, true);

    /// The lower half of a point.
    public static final long SERIES_BITS = 0xffff_ffffL;

    private static final int HEX_DIGITS = 8;
    private static final long GOLDEN = 0x9E3779B97F4A7C15L;
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /// A hash of series.
    public PartitionHash(int leadId, boolean isLeadHex) {
        this(leadId, isLeadHex, false);
    }

    /// The hash of one tag of a series. [#point] takes the sum of these.
    ///
    /// @param value as `TagBytes` has it
    public static long ofTag(int columnId, byte[] value) {
        if (value.length == 0) {
            return 0; // as a null, because for PromQL both are the same series
        }
        long hash = GOLDEN * (((long) columnId << 32) + value.length + 1);
        int at = 0;
        for (; at + Long.BYTES <= value.length; at += Long.BYTES) {
            hash = Long.rotateLeft((hash ^ (long) LONG.get(value, at)) * GOLDEN, 29);
        }
        long rest = 0;
        for (int shift = 0; at < value.length; at++, shift += Byte.SIZE) {
            rest |= (value[at] & 0xffL) << shift;
        }
        return mix(hash ^ rest);
    }

    /// The finalizer of SplitMix64.
    private static long mix(long value) {
        long mixed = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }

    /// The lowest point of the series that have this value of the lead tag.
    public long ofLead(byte[] value) {
        if (!isLeadHex || value.length < HEX_DIGITS) {
            return ofTag(leadId, value) & ~SERIES_BITS;
        }
        long bits = 0;
        for (int at = 0; at < HEX_DIGITS; at++) {
            if (!HexFormat.isHexDigit(value[at])) {
                return ofTag(leadId, value) & ~SERIES_BITS;
            }
            bits = bits << 4 | HexFormat.fromHexDigit(value[at]);
        }
        return bits << Integer.SIZE;
    }

    /// @param ofLead 0 for a series in which the lead is null
    public static long point(long ofLead, long sumOfTags) {
        return ofLead | (mix(sumOfTags) & SERIES_BITS);
    }

    /// The point of a series if there is no lead.
    public static long point(long sumOfTags) {
        return mix(sumOfTags);
    }

    /// The point of a batch, from the numbers of its idempotency key.
    public static long ofBatch(long... key) {
        long point = 0;
        for (long number : key) {
            point = mix(point + GOLDEN + number);
        }
        return point;
    }
}
