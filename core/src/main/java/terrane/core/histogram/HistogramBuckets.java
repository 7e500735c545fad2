package terrane.core.histogram;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.util.Arrays;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;

/// The buckets on one side of zero whose count is not 0, by ascending index.
public final class HistogramBuckets {
    public static final HistogramBuckets NONE = new HistogramBuckets(new int[0], new double[0]);

    /// Far beyond the greatest double in every schema, and far from an overflow.
    private static final int INDEX_MAX = 1 << 30;

    private final int[] indexes;
    private final double[] counts;

    private HistogramBuckets(int[] indexes, double[] counts) {
        this.indexes = indexes;
        this.counts = counts;
    }

    /// Buckets with consecutive indexes.
    public static HistogramBuckets of(int firstIndex, double... counts) {
        var builder = new Builder(counts.length);
        for (int i = 0; i < counts.length; i++) {
            builder.add((long) firstIndex + i, counts[i]);
        }
        return builder.build();
    }

    /// Collects buckets, for one call of [#build].
    public static final class Builder {
        private int[] indexes;
        private double[] counts;
        private int size;

        public Builder(int expectedBuckets) {
            indexes = new int[expectedBuckets];
            counts = new double[expectedBuckets];
        }

        /// Adds to the last bucket, or appends one.
        ///
        /// @throws TerraneException.Rejected if the index is out of range, or less than the last
        public Builder add(long index, double count) {
            if (index < -INDEX_MAX || index > INDEX_MAX || (size > 0 && index < last())) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "a bucket of a histogram is out of order or out of range: index=%d",
                        index);
            }
            if (size > 0 && index == last()) {
                counts[size - 1] += count;
                size -= counts[size - 1] == 0 ? 1 : 0;
            } else {
                append((int) index, count);
            }
            return this;
        }

        private void append(int index, double count) {
            if (count == 0) {
                return;
            }
            if (size == indexes.length) {
                indexes = Arrays.copyOf(indexes, 2 * size + 8);
                counts = Arrays.copyOf(counts, indexes.length);
            }
            indexes[size] = index;
            counts[size++] = count;
        }

        private int last() {
            return indexes[size - 1];
        }

        public HistogramBuckets build() {
            if (size == 0) {
                return NONE;
            }
            return size == indexes.length
                    ? new HistogramBuckets(indexes, counts)
                    : new HistogramBuckets(
                            Arrays.copyOf(indexes, size), Arrays.copyOf(counts, size));
        }
    }

    public int size() {
        return indexes.length;
    }

    /// @param place from 0 to [#size], exclusive
    public int index(int place) {
        return indexes[place];
    }

    /// The observations of this bucket alone.
    public double count(int place) {
        return counts[place];
    }

    public double total() {
        double total = 0;
        for (double count : counts) {
            total += count;
        }
        return total;
    }

    /// The same observations in an exponential schema that is lower by some steps.
    public HistogramBuckets coarser(int steps) {
        if (steps == 0) {
            return this;
        }
        var builder = new Builder(size());
        for (int i = 0; i < size(); i++) {
            builder.add(((indexes[i] - 1L) >> Math.min(steps, Long.SIZE - 1)) + 1, counts[i]);
        }
        return builder.build();
    }

    /// Without the first buckets.
    HistogramBuckets from(int place) {
        return place == 0
                ? this
                : new HistogramBuckets(
                        Arrays.copyOfRange(indexes, place, size()),
                        Arrays.copyOfRange(counts, place, size()));
    }

    HistogramBuckets map(DoubleUnaryOperator mapping) {
        var builder = new Builder(size());
        for (int i = 0; i < size(); i++) {
            builder.append(indexes[i], mapping.applyAsDouble(counts[i]));
        }
        return builder.build();
    }

    /// @param operator gets 0 for a bucket that one side lacks
    HistogramBuckets combine(HistogramBuckets other, DoubleBinaryOperator operator) {
        var builder = new Builder(Math.max(size(), other.size()));
        int mine = 0;
        int theirs = 0;
        while (mine < size() || theirs < other.size()) {
            int left = mine < size() ? indexes[mine] : Integer.MAX_VALUE;
            int right = theirs < other.size() ? other.indexes[theirs] : Integer.MAX_VALUE;
            builder.append(
                    Math.min(left, right),
                    operator.applyAsDouble(
                            left <= right ? counts[mine++] : 0,
                            right <= left ? other.counts[theirs++] : 0));
        }
        return builder.build();
    }

    /// Whether a bucket of an earlier sample has lost observations.
    boolean hasFewerThan(HistogramBuckets earlier) {
        int mine = 0;
        for (int theirs = 0; theirs < earlier.size(); theirs++) {
            while (mine < size() && indexes[mine] < earlier.indexes[theirs]) {
                mine++;
            }
            boolean isHere = mine < size() && indexes[mine] == earlier.indexes[theirs];
            if ((isHere ? counts[mine] : 0) < earlier.counts[theirs]) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof HistogramBuckets buckets
                && Arrays.equals(indexes, buckets.indexes)
                && Arrays.equals(counts, buckets.counts);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(indexes) + Arrays.hashCode(counts);
    }

    @Override
    public String toString() {
        return Arrays.toString(indexes) + "=" + Arrays.toString(counts);
    }
}
