package terrane.engine.series;

import terrane.engine.memtable.SeriesTable;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.stream.IntStream;

/// Finds the series that have one of some values of a tag. Comparing the values of all series would
/// take longer than the rest of a query of one host.
final class SeriesByTag implements ScanCache.Entry {
    private final int seriesCount;

    /// The codes of the values, sorted by the values.
    private final int[] sorted;

    /// The series by code, and where those of each code end.
    private final int[] series;

    private final int[] ends;

    private SeriesByTag(SeriesTable.View all, SeriesTable.TagView tag) {
        seriesCount = all.count();
        sorted =
                IntStream.range(0, tag.valueCount())
                        .boxed()
                        .sorted(
                                Comparator.comparing(
                                        code -> tag.values()[code], Arrays::compareUnsigned))
                        .mapToInt(code -> code)
                        .toArray();
        ends = new int[tag.valueCount() + 2];
        for (int number = 0; number < seriesCount; number++) {
            ends[tag.codes()[number] + 1]++;
        }
        for (int code = 1; code < ends.length; code++) {
            ends[code] += ends[code - 1];
        }
        series = new int[seriesCount];
        for (int number = 0; number < seriesCount; number++) {
            series[ends[tag.codes()[number]]++] = number;
        }
    }

    /// @param source as the cache names it. A memtable gets more series, which [#find] tests one by
    ///   one until there are many
    static SeriesByTag of(
            Object source, SeriesTable.View series, SeriesTable.TagView tag, ScanCache cache) {
        var key = new ScanCache.Key(source, "series", tag.columnId());
        // A query with a later snapshot may have left series here that this one does not have.
        if (cache.find(key) instanceof SeriesByTag known
                && series.count() >= known.seriesCount
                && series.count() <= 2 * known.seriesCount) {
            return known;
        }
        var found = new SeriesByTag(series, tag);
        cache.put(key, found);
        return found;
    }

    /// @return the numbers of the series
    BitSet find(SeriesTable.View all, SeriesTable.TagView tag, byte[][] values) {
        var found = new BitSet(all.count());
        for (byte[] value : values) {
            int low = 0;
            int high = sorted.length;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (Arrays.compareUnsigned(tag.values()[sorted[middle]], value) < 0) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            if (low < sorted.length && Arrays.equals(tag.values()[sorted[low]], value)) {
                int code = sorted[low] + 1;
                for (int i = ends[code - 1]; i < ends[code]; i++) {
                    found.set(series[i]);
                }
            }
        }
        for (int number = seriesCount; number < all.count(); number++) {
            int code = tag.codes()[number];
            if (code > 0 && contains(values, tag.values()[code - 1])) {
                found.set(number);
            }
        }
        return found;
    }

    private static boolean contains(byte[][] values, byte[] wanted) {
        for (byte[] value : values) {
            if (Arrays.equals(value, wanted)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public long sizeBytes() {
        return 4L * (sorted.length + series.length + ends.length);
    }
}
