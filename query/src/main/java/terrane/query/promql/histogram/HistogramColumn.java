package terrane.query.promql.histogram;

import org.jspecify.annotations.Nullable;

import terrane.core.histogram.NativeHistogram;

/// The histograms of a series, by the places of its values. It has no array before the first one.
public final class HistogramColumn {
    private final int length;
    private @Nullable NativeHistogram @Nullable [] histograms;
    private int count;

    public HistogramColumn(int length) {
        this.length = length;
    }

    public boolean isEmpty() {
        return count == 0;
    }

    public @Nullable NativeHistogram get(int place) {
        return histograms == null ? null : histograms[place];
    }

    /// @return about how many more bytes this holds, if places are set in ascending order
    public long set(int place, @Nullable NativeHistogram histogram) {
        long bytes = 0;
        if (histograms == null) {
            if (histogram == null) {
                return 0;
            }
            histograms = new NativeHistogram[length];
            bytes = 8L * length;
        }
        count += (histogram == null ? 0 : 1) - (histograms[place] == null ? 0 : 1);
        histograms[place] = histogram;
        return bytes + sizeBytes(place);
    }

    /// Whether a place has the very histogram of the place before it, as the steps between two
    /// samples do.
    @SuppressWarnings("ReferenceEquality") // what is shared takes no memory
    public boolean isRepeated(int place) {
        return place > 0 && get(place) == get(place - 1);
    }

    private long sizeBytes(int place) {
        var histogram = get(place);
        return histogram == null || isRepeated(place) ? 0 : histogram.sizeBytes();
    }

    public long sizeBytes() {
        if (histograms == null) {
            return 0;
        }
        long bytes = 8L * length;
        for (int place = 0; place < length; place++) {
            bytes += sizeBytes(place);
        }
        return bytes;
    }
}
