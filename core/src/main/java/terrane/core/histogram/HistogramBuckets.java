package terrane.core.histogram;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.util.Arrays;
import java.util.function.DoubleBinaryOperator;

/// The buckets on one side of zero whose count is not 0, by ascending index.
public final class HistogramBuckets {
    public static final HistogramBuckets NONE = new HistogramBuckets(new int[0], new double[0]);

    /// Far beyond the greatest double in every schema, and far from an overflow.
    private static final int INDEX_MAX = 1 << 30;

    /// The samples of a series mostly share this array.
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

    /// Leaves out the empty buckets.
    ///
    /// @param indexes ascending; the result may share them
    /// @param counts are not to be used again
    static HistogramBuckets ofSparse(int[] indexes, double[] counts) {
        int size = 0;
        for (double count : counts) {
            size += count == 0 ? 0 : 1;
        }
        if (size == 0) {
            return NONE;
        }
        if (size == counts.length) {
            return new HistogramBuckets(indexes, counts);
        }
        var kept = new HistogramBuckets(new int[size], new double[size]);
        for (int from = 0, to = 0; to < size; from++) {
            kept.indexes[to] = indexes[from];
            kept.counts[to] = counts[from];
            to += counts[from] == 0 ? 0 : 1;
        }
        return kept;
    }

    /// Not to be changed.
    int[] indexes() {
        return indexes;
    }

    static boolean isInRange(long index) {
        return index >= -INDEX_MAX && index <= INDEX_MAX;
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
            if (!isInRange(index) || (size > 0 && index < last())) {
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

    HistogramBuckets times(double factor) {
        double[] products = new double[counts.length];
        for (int i = 0; i < products.length; i++) {
            products[i] = counts[i] * factor;
        }
        return ofSparse(indexes, products);
    }

    HistogramBuckets dividedBy(double divisor) {
        double[] quotients = new double[counts.length];
        for (int i = 0; i < quotients.length; i++) {
            quotients[i] = counts[i] / divisor;
        }
        return ofSparse(indexes, quotients);
    }

    /// Subtracts, and multiplies the differences. A rate does so at each step, so this makes no
    /// arrays but those of the result.
    HistogramBuckets minus(HistogramBuckets other, double factor) {
        if (!Arrays.equals(indexes, other.indexes)) {
            return combine(other, (left, right) -> left - right).times(factor);
        }
        int size = 0;
        for (int i = 0; i < counts.length; i++) {
            size += counts[i] - other.counts[i] == 0 ? 0 : 1;
        }
        if (size == 0) {
            return NONE;
        }
        boolean hasAll = size == counts.length;
        int[] changed = hasAll ? indexes : new int[size];
        double[] products = new double[size];
        for (int from = 0, to = 0; to < size; from++) {
            double difference = counts[from] - other.counts[from];
            if (!hasAll) {
                changed[to] = indexes[from];
            }
            products[to] = difference * factor;
            to += difference == 0 ? 0 : 1;
        }
        return ofSparse(changed, products);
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
        if (Arrays.equals(indexes, earlier.indexes)) {
            for (int i = 0; i < counts.length; i++) {
                if (counts[i] < earlier.counts[i]) {
                    return true;
                }
            }
            return false;
        }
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
