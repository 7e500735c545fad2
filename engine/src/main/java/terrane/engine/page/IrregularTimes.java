package terrane.engine.page;

import java.util.Arrays;

/// A time for each row of a page. They take four bytes if their distances from the first one fit,
/// in the column's unit or a coarser one: clients often write milliseconds into nanoseconds.
final class IrregularTimes {
    private static final long UNIT_MAX = 1_000_000_000;

    /// So many are looked at one by one, as for short spans of time.
    private static final int NEAR_ROWS = 16;

    private final long origin;
    private final long unit;

    /// One of both is empty.
    private final int[] distances;

    private final long[] times;

    /// @param all of so many rows, and perhaps more. Copied
    IrregularTimes(long[] all, int rows) {
        int[] found = new int[rows];
        long tried = 1;
        while (tried <= UNIT_MAX && !findDistances(all, tried, found)) {
            tried *= 1_000;
        }
        this.origin = all[0];
        this.unit = tried;
        this.distances = tried <= UNIT_MAX ? found : new int[0];
        this.times = Arrays.copyOf(all, rows - distances.length);
    }

    private static boolean findDistances(long[] all, long unit, int[] into) {
        double inverse = 1.0 / unit;
        for (int i = 0; i < into.length; i++) {
            long distance = all[i] - all[0];
            into[i] = unit == 1 ? (int) distance : (int) Math.rint(distance * inverse);
            if (into[i] * unit != distance) {
                return false;
            }
        }
        return true;
    }

    long time(int at) {
        return times.length > 0 ? times[at] : origin + unit * distances[at];
    }

    void read(int from, int to, long[] into) {
        if (times.length > 0) {
            System.arraycopy(times, from, into, 0, to - from);
            return;
        }
        for (int i = 0; i < to - from; i++) {
            into[i] = origin + unit * distances[from + i];
        }
    }

    /// As [TimePage#firstAtOrAfter], for at least one place. It begins where the time would be at a
    /// fixed interval, and doubles its steps from there before it halves them. So it mostly reads
    /// three lines of the processor's cache.
    int firstAtOrAfter(int from, int to, long time) {
        if (time(Math.min(to - 1, from + NEAR_ROWS)) >= time) {
            int at = from;
            while (time(at) < time) {
                at++;
            }
            return at;
        }
        int high = to - 1;
        long last = time(high);
        if (last < time) {
            return to;
        }
        long first = time(from);
        int low = from;
        double share = ((double) time - first) / ((double) last - first);
        int next = Math.clamp(low + (long) (share * (high - low)), low + 1, high);
        for (long step = 1; low + 1 < high; step *= 2) {
            boolean isBefore = time(next) < time;
            low = isBefore ? next : low;
            high = isBefore ? high : next;
            int stride = (int) Math.min(step, (high - low) / 2);
            next = isBefore ? low + stride : high - stride;
        }
        return high;
    }

    long sizeBytes() {
        return 8L * times.length + 4L * distances.length;
    }
}
