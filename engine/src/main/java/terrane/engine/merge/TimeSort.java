package terrane.engine.merge;

/// Sorts the rows of one series by time. They mostly are in order, because clients send them so.
/// Stable, so that log order decides between equal times.
public final class TimeSort {
    private final int[] order;
    private final long[] times;
    private int[] spare = new int[0];

    /// @param order numbers of rows, which are moved
    /// @param times by these numbers
    public TimeSort(int[] order, long[] times) {
        this.order = order;
        this.times = times;
    }

    /// Sorts a part of the order.
    public void sort(int from, int to) {
        if (endOfRun(from, to) < to) {
            spare = spare.length < to - from ? new int[to - from] : spare;
            mergeRuns(from, to);
        }
    }

    /// Merges neighbouring ascending runs until one is left. Late rows are few, and so are the
    /// runs.
    private void mergeRuns(int from, int to) {
        int runs;
        do {
            runs = 0;
            int out = 0;
            for (int at = from; at < to; runs++) {
                int middle = endOfRun(at, to);
                int end = middle < to ? endOfRun(middle, to) : to;
                int left = at;
                int right = middle;
                while (left < middle || right < end) {
                    boolean takeRight =
                            left == middle
                                    || (right < end && times[order[right]] < times[order[left]]);
                    spare[out++] = order[takeRight ? right++ : left++];
                }
                at = end;
            }
            System.arraycopy(spare, 0, order, from, to - from);
        } while (runs > 1);
    }

    private int endOfRun(int from, int to) {
        int at = from + 1;
        while (at < to && times[order[at - 1]] <= times[order[at]]) {
            at++;
        }
        return at;
    }
}
