package terrane.core.histogram;

import java.util.Arrays;

/// Adds up buckets of one schema in place, and keeps what the additions lose by rounding. Not
/// thread-safe.
public final class BucketSums {
    private static final double[] NO_CELLS = {};

    /// Of all buckets so far. Never changed, so histograms share it.
    private int[] indexes = HistogramBuckets.NONE.indexes();

    /// Two for each index: see [#add(double[], int, double)].
    private double[] cells = NO_CELLS;

    /// Adds to a sum, and to its rounding error in the next cell.
    public static void add(double[] cells, int at, double value) {
        double known = cells[at];
        double sum = known + value;
        double taken = sum - known;
        double lost = (known - (sum - taken)) + (value - taken);
        cells[at] = sum;
        cells[at + 1] += Double.isFinite(lost) ? lost : 0;
    }

    public void add(HistogramBuckets more) {
        for (int i = 0, place = 0; i < more.size(); i++, place++) {
            int index = more.index(i);
            while (place < indexes.length && indexes[place] < index) {
                place++;
            }
            if (place == indexes.length || indexes[place] != index) {
                extend(more.indexes());
            }
            add(cells, 2 * place, more.count(i));
        }
    }

    private void extend(int[] more) {
        int[] all = new int[indexes.length + more.length];
        double[] moved = new double[2 * all.length];
        int size = 0;
        for (int mine = 0, theirs = 0; mine < indexes.length || theirs < more.length; size++) {
            int left = mine < indexes.length ? indexes[mine] : Integer.MAX_VALUE;
            int right = theirs < more.length ? more[theirs] : Integer.MAX_VALUE;
            all[size] = Math.min(left, right);
            if (left <= right) {
                moved[2 * size] = cells[2 * mine];
                moved[2 * size + 1] = cells[2 * mine + 1];
                mine++;
            }
            theirs += right <= left ? 1 : 0;
        }
        indexes = size == more.length ? more : Arrays.copyOf(all, size);
        cells = size == all.length ? moved : Arrays.copyOf(moved, 2 * size);
    }

    public HistogramBuckets get(Part part) {
        double[] counts = new double[indexes.length];
        for (int i = 0; i < counts.length; i++) {
            counts[i] = part.of(cells, 2 * i);
        }
        return HistogramBuckets.ofSparse(indexes, counts);
    }

    /// What is wanted of a sum.
    public enum Part {
        ROUNDED,
        ERROR,
        CORRECTED;

        public double of(double[] cells, int at) {
            return this == ROUNDED
                    ? cells[at]
                    : this == ERROR ? cells[at + 1] : cells[at] + cells[at + 1];
        }
    }

    public long sizeBytes() {
        return 56 + 20L * indexes.length;
    }
}
