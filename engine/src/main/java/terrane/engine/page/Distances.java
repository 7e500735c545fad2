package terrane.engine.page;

/// The integers of a page as their distances from an origin, on the way into an [IntegerPage].
/// Processors without AVX-512 compare several integers at once only up to 32 bits. One object
/// serves for page after page, on one thread.
public final class Distances {
    /// From here on, a distance could come of a subtraction that has wrapped around.
    private static final long ORIGIN_MAX = Long.MAX_VALUE >> 1;

    long origin;

    /// One for each row, and perhaps more.
    int[] values = new int[0];

    void reserve(int rows) {
        if (values.length < rows) {
            values = new int[rows];
        }
    }

    /// @return whether all distances fit
    boolean measure(long[] integers, int rows) {
        reserve(rows);
        long first = integers[0];
        if (first > -ORIGIN_MAX && first < ORIGIN_MAX && measure(integers, rows, first)) {
            return true;
        }
        long least = first;
        long most = first;
        for (int i = 0; i < rows && (most - least) >>> Integer.SIZE == 0; i++) {
            least = Math.min(least, integers[i]);
            most = Math.max(most, integers[i]);
        }
        long width = most - least;
        return width >>> Integer.SIZE == 0 && measure(integers, rows, least + (width + 1) / 2);
    }

    private boolean measure(long[] integers, int rows, long from) {
        int[] into = values;
        long bits = 0;
        for (int i = 0; i < rows; i++) {
            long distance = integers[i] - from;
            into[i] = (int) distance;
            bits |= distance - Integer.MIN_VALUE;
        }
        origin = from;
        return bits >>> Integer.SIZE == 0;
    }
}
