package terrane.core.memory;

/// Lengths for arrays that grow with the series. The collector gives a large array whole regions,
/// whose size is a power of two. With such a length, its header alone would take one more.
public final class LargeArrays {
    private static final int LARGE_LENGTH = 1 << 16;
    private static final int HEADER_ELEMENTS = 8;

    private LargeArrays() {}

    /// A power of two that is at least twice a length, or slightly less if that is large.
    public static int doubled(int length) {
        int power = Math.multiplyExact(2, mask(length) + 1);
        return power < LARGE_LENGTH ? power : power - HEADER_ELEMENTS;
    }

    /// The place of a hash in a table of such a length. That of `place + 1` is the next one, in a
    /// circle.
    public static int place(int hash, int length) {
        int place = hash & mask(length);
        return place < length ? place : 0;
    }

    /// @param length 2 or more
    private static int mask(int length) {
        return -1 >>> Integer.numberOfLeadingZeros(length - 1);
    }
}
