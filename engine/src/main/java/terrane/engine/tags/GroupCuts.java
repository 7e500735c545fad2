package terrane.engine.tags;

import terrane.core.HeapLimit;
import terrane.core.tags.ValueList;
import terrane.engine.parquet.PageLayout;

import java.util.BitSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Finds the series with which a row group must begin. The values of a tag in a row group are one
/// page, which each reader unpacks whole.
public final class GroupCuts {
    private static final long VALUE_BYTES_MAX = HeapLimit.of(15L << 20, 64);

    private final BitSet series = new BitSet();

    /// @param codes gives for each series the place of its value, or -1 for null
    public void addTag(ValueList values, Supplier<int[]> codes) {
        if (IntStream.range(0, values.count()).mapToLong(values::length).sum() <= VALUE_BYTES_MAX) {
            return;
        }
        int[] all = codes.get();
        var seen = new BitSet(values.count());
        long bytes = 0;
        for (int number = 0; number < all.length; number++) {
            int code = all[number];
            if (code < 0 || seen.get(code)) {
                continue;
            }
            if (bytes > VALUE_BYTES_MAX) {
                series.set(number);
                seen.clear();
                bytes = 0;
            }
            seen.set(code);
            bytes += values.length(code);
        }
    }

    /// See [PageLayout#of(int[], int)].
    public PageLayout layout(int[] seriesEnds, int seriesCount) {
        return PageLayout.of(seriesEnds, seriesCount, series);
    }
}
