package terrane.engine.index;

import org.jspecify.annotations.Nullable;

import terrane.core.memory.LargeArrays;
import terrane.core.tags.SeriesTag;

import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntPredicate;

/// The series of each text of labels. Most texts have few, so each series names the one before it.
/// Not thread-safe.
final class SeriesChains {
    // 1 more than the number of a series, or 0: by the code that series have for a text, and by
    // series.
    private int[] lasts = new int[16];
    private int[] previous = new int[16];
    private int seriesCount;

    /// Adds those of the first `count` series that are new.
    void extend(SeriesTag texts, int count) {
        while (lasts.length <= texts.valueCount()) {
            lasts = Arrays.copyOf(lasts, LargeArrays.doubled(lasts.length));
        }
        while (previous.length < count) {
            previous = Arrays.copyOf(previous, LargeArrays.doubled(previous.length));
        }
        for (int[] codes = texts.codes(); seriesCount < count; seriesCount++) {
            previous[seriesCount] = lasts[codes[seriesCount]];
            lasts[codes[seriesCount]] = seriesCount + 1;
        }
    }

    /// @param text its place among the values
    /// @return one of its series that passes a test; -1 if there is none
    int any(int text, IntPredicate test) {
        int series = text + 1 < lasts.length ? lasts[text + 1] - 1 : -1;
        while (series >= 0 && !test.test(series)) {
            series = previous[series] - 1;
        }
        return series;
    }

    /// @param texts their places among the values
    /// @return their series, ascending; null if these are more than `countMax`
    int @Nullable [] find(BitSet texts, int countMax) {
        int[] found = new int[16];
        int count = 0;
        for (int text = texts.nextSetBit(0);
                text >= 0 && text + 1 < lasts.length;
                text = texts.nextSetBit(text + 1)) {
            for (int series = lasts[text + 1] - 1; series >= 0; series = previous[series] - 1) {
                if (count == countMax) {
                    return null;
                }
                found = count < found.length ? found : Arrays.copyOf(found, 2 * count);
                found[count++] = series;
            }
        }
        Arrays.sort(found, 0, count);
        return Arrays.copyOf(found, count);
    }
}
