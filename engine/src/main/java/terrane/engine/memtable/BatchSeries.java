package terrane.engine.memtable;

import java.util.Arrays;
import java.util.BitSet;

/// The memtable's numbers of the series of one record, by their places in it. Clients send their
/// series in the same order each time, and a memtable numbers them in that order. So the numbers
/// mostly form a few runs, and only these are kept. Immutable.
final class BatchSeries {
    /// With shorter runs on average, each number is kept by itself.
    private static final int RUN_LENGTH_MIN = 4;

    private static final int[] NONE = new int[0];

    /// The first number of each run.
    private final int[] firsts;

    /// The place behind each run; empty if each number is a run.
    private final int[] ends;

    private final int least;
    private final int greatest;

    /// @param numbers at least one; they must not change
    BatchSeries(int[] numbers) {
        int runs = 1;
        int low = numbers[0];
        int high = low;
        for (int i = 1; i < numbers.length; i++) {
            runs += numbers[i] == numbers[i - 1] + 1 ? 0 : 1;
            low = Math.min(low, numbers[i]);
            high = Math.max(high, numbers[i]);
        }
        least = low;
        greatest = high;
        boolean hasRuns = runs * RUN_LENGTH_MIN <= numbers.length;
        firsts = hasRuns ? new int[runs] : numbers;
        ends = hasRuns ? new int[runs] : NONE;
        for (int i = 0, run = -1; hasRuns && i < numbers.length; i++) {
            if (i == 0 || numbers[i] != numbers[i - 1] + 1) {
                firsts[++run] = numbers[i];
            }
            ends[run] = i + 1;
        }
    }

    int count() {
        return end(firsts.length - 1);
    }

    private int end(int run) {
        return ends.length == 0 ? run + 1 : ends[run];
    }

    private int start(int run) {
        return run == 0 ? 0 : end(run - 1);
    }

    /// Not to be changed.
    int[] toArray() {
        if (ends.length == 0) {
            return firsts;
        }
        int[] numbers = new int[count()];
        for (int run = 0; run < firsts.length; run++) {
            int shift = firsts[run] - start(run);
            for (int place = start(run), end = ends[run]; place < end; place++) {
                numbers[place] = place + shift;
            }
        }
        return numbers;
    }

    int number(int place) {
        if (ends.length == 0) {
            return firsts[place];
        }
        int found = Arrays.binarySearch(ends, place);
        int run = found >= 0 ? found + 1 : -found - 1;
        return firsts[run] + place - start(run);
    }

    /// Ranges that contain all numbers, each as its first number and the one behind its last.
    ///
    /// @param countMax with more runs, there is one range
    int[] ranges(int countMax) {
        if (firsts.length > countMax) {
            return new int[] {least, greatest + 1};
        }
        int[] bounds = new int[2 * firsts.length];
        for (int run = 0; run < firsts.length; run++) {
            bounds[2 * run] = firsts[run];
            bounds[2 * run + 1] = firsts[run] + end(run) - start(run);
        }
        return bounds;
    }

    void addTo(BitSet numbers) {
        for (int run = 0; run < firsts.length; run++) {
            numbers.set(firsts[run], firsts[run] + end(run) - start(run));
        }
    }

    boolean hasAny(SeriesSet wanted) {
        if (!wanted.overlaps(least, greatest)) {
            return false;
        }
        for (int run = 0; run < firsts.length; run++) {
            int end = firsts[run] + end(run) - start(run);
            if (wanted.next(firsts[run], end) < end) {
                return true;
            }
        }
        return false;
    }

    /// The places of the wanted series, ascending.
    int[] places(SeriesSet wanted) {
        int[] places = new int[16];
        int found = 0;
        for (int run = 0; run < firsts.length; run++) {
            int shift = firsts[run] - start(run);
            int end = end(run) + shift;
            for (int at = wanted.next(firsts[run], end); at < end; at = wanted.next(at + 1, end)) {
                places = found < places.length ? places : Arrays.copyOf(places, 4 * found);
                places[found++] = at - shift;
            }
        }
        return Arrays.copyOf(places, found);
    }

    long sizeBytes() {
        return 4L * (firsts.length + ends.length);
    }
}
