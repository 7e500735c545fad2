package terrane.query.execute.merge;

import org.jspecify.annotations.Nullable;

import terrane.query.execute.merge.RunIndex.Run;

import java.util.List;

/// A place between two rows in a layer of a [RunIndex], or at one of its ends.
final class RunCursor {
    /// A row that is further away is searched for.
    private static final int STEPS_MAX = 8;

    private final List<Run> runs;
    private final Row earlier = new Row();
    private final Row later = new Row();

    /// That of the later row.
    private int run;

    /// It changes as the cursor moves.
    static final class Row {
        /// Null beyond an end of the layer.
        @Nullable Run run;

        int row;
        long time;

        boolean exists() {
            return run != null;
        }

        private void set(Run newRun, int newRow) {
            run = newRun;
            row = newRow;
            time = newRun.times().time(newRow);
        }
    }

    /// @param runs at least one
    RunCursor(List<Run> runs) {
        this.runs = runs;
        later.set(runs.getFirst(), runs.getFirst().from());
    }

    Row earlier() {
        return earlier;
    }

    Row later() {
        return later;
    }

    /// Goes to the place of another cursor in the same layer, but does not know its earlier row.
    void follow(RunCursor other) {
        run = other.run;
        later.run = other.later.run;
        later.row = other.later.row;
        later.time = other.later.time;
    }

    /// Goes before the rows of a time, or behind them.
    void seek(long time, boolean isBehind) {
        if (earlier.exists() && !isPassed(earlier.time, time, isBehind)) {
            search(time, isBehind);
            return;
        }
        for (int steps = 0; later.exists() && isPassed(later.time, time, isBehind); steps++) {
            if (steps == STEPS_MAX) {
                search(time, isBehind);
                return;
            }
            advance();
        }
    }

    private static boolean isPassed(long own, long time, boolean isBehind) {
        return isBehind ? own <= time : own < time;
    }

    /// Goes behind the later row, which must exist.
    void advance() {
        var current = runs.get(run);
        earlier.run = current;
        earlier.row = later.row;
        earlier.time = later.time;
        if (later.row + 1 < current.to()) {
            later.time = current.times().time(++later.row);
        } else if (++run < runs.size()) {
            later.set(runs.get(run), runs.get(run).from());
        } else {
            later.run = null;
        }
    }

    private void search(long time, boolean isBehind) {
        int low = 0;
        int high = runs.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (isPassed(runs.get(middle).first(), time, isBehind)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        run = Math.max(0, low - 1);
        var found = runs.get(run);
        if (low == 0) {
            earlier.run = null;
            later.set(found, found.from());
        } else {
            later.set(found, lastPassed(found, time, isBehind));
            advance();
        }
    }

    /// @param run whose first row is passed
    private static int lastPassed(Run run, long time, boolean isBehind) {
        int low = run.from();
        int high = run.to() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (isPassed(run.times().time(middle), time, isBehind)) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }
}
