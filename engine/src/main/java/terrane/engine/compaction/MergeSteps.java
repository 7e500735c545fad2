package terrane.engine.compaction;

import terrane.core.memory.LargeArrays;
import terrane.engine.parquet.FileColumn;
import terrane.engine.parquet.PageLayout;
import terrane.engine.parquet.ParquetWriter;

import java.io.IOException;
import java.util.Arrays;

/// The order in which a merge takes rows from its input files. It is found from the times alone,
/// and then each column is written by it. A step takes four bytes.
final class MergeSteps {
    /// What to do with the next rows of a file.
    enum Action {
        /// Append them.
        COPY(0),
        /// Leave them out: newer files have the same keys and times.
        SKIP(1),
        /// One of several versions of a row, from the oldest to the newest. Of each field the
        /// newest value that is not null counts.
        COMBINE(2),
        /// The newest of these versions.
        COMBINE_LAST(3);

        private final int bits;

        Action(int bits) {
            this.bits = bits;
        }
    }

    static final int FILES_MAX = 1 << 8;

    /// By their bits.
    private static final Action[] ACTIONS = {
        Action.COPY, Action.SKIP, Action.COMBINE, Action.COMBINE_LAST
    };

    private static final int ACTION_BITS = 2;
    private static final int ROWS_BITS = 22;
    private static final int ROWS_MAX = (1 << ROWS_BITS) - 1;

    /// The file in the upper 8 bits, then the action, then the number of rows.
    private int[] steps = new int[1 << 10];

    private int count;
    private int rowCount;

    /// For each row of the result that is deleted or was written after a delete: its number, and in
    /// the lowest two bits the state.
    private long[] states = new long[0];

    private int stateCount;

    int count() {
        return count;
    }

    /// How many rows the result has.
    int rowCount() {
        return rowCount;
    }

    int file(int step) {
        return steps[step] >>> (ACTION_BITS + ROWS_BITS);
    }

    Action action(int step) {
        return ACTIONS[(steps[step] >>> ROWS_BITS) & ((1 << ACTION_BITS) - 1)];
    }

    int rows(int step) {
        return steps[step] & ROWS_MAX;
    }

    void add(int file, Action action, int rows) {
        int head = ((file << ACTION_BITS) | action.bits) << ROWS_BITS;
        int left = rows;
        if (action == Action.COPY || action == Action.COMBINE_LAST) {
            rowCount = Math.addExact(rowCount, rows);
        }
        boolean joins = action == Action.COPY || action == Action.SKIP;
        if (joins && count > 0 && (steps[count - 1] & ~ROWS_MAX) == head) {
            int more = Math.min(left, ROWS_MAX - rows(count - 1));
            steps[count - 1] += more;
            left -= more;
        }
        while (left > 0) {
            if (count == steps.length) {
                steps = Arrays.copyOf(steps, LargeArrays.doubled(count));
            }
            int taken = Math.min(left, ROWS_MAX);
            steps[count++] = head | taken;
            left -= taken;
        }
    }

    /// Sets the state of the last row, which is not ordinary.
    void mark(int state) {
        if (stateCount == states.length) {
            states = Arrays.copyOf(states, 2 * stateCount + 64);
        }
        states[stateCount++] = (long) (rowCount - 1) << 2 | state;
    }

    boolean hasState() {
        return stateCount > 0;
    }

    /// Writes the column `__state`.
    void writeStates(ParquetWriter file) throws IOException {
        file.begin(FileColumn.STATE.fieldId());
        long[] page = new long[PageLayout.PAGE_ROWS_MAX];
        int next = 0;
        for (int row = 0; row < rowCount; row += page.length) {
            Arrays.fill(page, FileColumn.ORDINARY);
            for (; next < stateCount && states[next] >> 2 < (long) row + page.length; next++) {
                page[(int) (states[next] >> 2) - row] = states[next] & 3;
            }
            file.append(page, null, 0, Math.min(page.length, rowCount - row));
        }
        file.end();
    }
}
