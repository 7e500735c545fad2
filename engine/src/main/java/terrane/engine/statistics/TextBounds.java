package terrane.engine.statistics;

import terrane.core.tags.TextRanges;

import java.util.Arrays;

/// Two texts between which those of a column lie in a row group. They need not be among them.
public final class TextBounds {
    private final byte[] least;
    private final byte[] most;
    private final boolean hasNulls;

    TextBounds(byte[] least, byte[] most, boolean hasNulls) {
        this.least = least;
        this.most = most;
        this.hasNulls = hasNulls;
    }

    public boolean hasNulls() {
        return hasNulls;
    }

    /// No text comes before this one. Nobody may change it.
    public byte[] first(boolean isDescending) {
        return isDescending ? most : least;
    }

    boolean mayHave(byte[] text) {
        return Arrays.compareUnsigned(least, text) <= 0 && Arrays.compareUnsigned(text, most) <= 0;
    }

    boolean mayHaveAny(TextRanges ranges) {
        for (int range = 0; range < ranges.count(); range++) {
            byte[] end = ranges.end(range);
            if (end == null || Arrays.compareUnsigned(least, end) < 0) {
                return Arrays.compareUnsigned(ranges.from(range), most) <= 0;
            }
        }
        return false;
    }
}
