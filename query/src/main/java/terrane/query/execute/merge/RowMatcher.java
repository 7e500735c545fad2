package terrane.query.execute.merge;

import org.jspecify.annotations.Nullable;

import terrane.query.execute.merge.MappedRows.Batch;
import terrane.query.plan.MergeJoin;
import terrane.query.plan.MergeJoin.Kind;
import terrane.query.plan.MergeJoin.Match;

/// Finds the partners of the left rows in one batch.
final class RowMatcher {
    private static final RunCursor[] NONE = {};

    private final MergeJoin join;
    private final RunIndex index;
    private final Batch batch;
    private final MappedColumn times;
    private final KeySpans spans;
    private final SideRows left;
    private final SideRows right;
    private int row;
    private int spanEnd;

    /// For the layers of the span's key.
    private RunCursor[] cursors = NONE;

    /// The layer in which the row's partners go on, if the result was full; else negative.
    private int pausedLayer = -1;

    /// @param left gets a row for each that `right` gets
    RowMatcher(RunIndex index, Batch batch, SideRows left, SideRows right) {
        this.join = index.join();
        this.index = index;
        this.batch = batch;
        this.times = batch.column(join.time().left());
        this.spans = new KeySpans(batch, join.keys(), MergeJoin.Key::left);
        this.left = left;
        this.right = right;
    }

    boolean isOver() {
        return row == batch.rowCount();
    }

    /// Goes on until it is over, or the picked rows are full.
    void pick() {
        while (!isOver() && !left.isFull()) {
            if (row == spanEnd) {
                beginSpan();
            }
            if (times.isNull(row)) {
                endRow(false);
            } else if (join.match() != Match.EQUAL) {
                pickNearest(times.time(row));
            } else if (join.kind() == Kind.SEMI || join.kind() == Kind.ANTI) {
                endRow(hasEqual(times.time(row)));
            } else {
                pickEqual(times.time(row));
            }
        }
    }

    private void beginSpan() {
        spanEnd = spans.end(row);
        var key = spans.key(row);
        cursors =
                key == null
                        ? NONE
                        : index.layers(key).stream().map(RunCursor::new).toArray(RunCursor[]::new);
    }

    private void endRow(boolean hasPartner) {
        boolean standsAlone =
                switch (join.kind()) {
                    case INNER -> false;
                    case SEMI -> hasPartner;
                    case LEFT, ANTI -> !hasPartner;
                };
        if (standsAlone) {
            add(null);
        }
        row++;
    }

    private void add(RunCursor.@Nullable Row partner) {
        left.add(batch, row);
        if (partner == null || partner.run == null) {
            right.add(null, 0);
        } else {
            right.add(partner.run.batch(), partner.row);
        }
    }

    private boolean hasEqual(long time) {
        for (var cursor : cursors) {
            cursor.seek(time, false);
            if (isAt(cursor, time)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isAt(RunCursor cursor, long time) {
        return cursor.later().exists() && cursor.later().time == time;
    }

    private void pickEqual(long time) {
        boolean hasPartner = false;
        for (int layer = Math.max(0, pausedLayer); layer < cursors.length; layer++) {
            var cursor = cursors[layer];
            if (layer != pausedLayer) {
                cursor.seek(time, false);
            }
            for (; isAt(cursor, time); cursor.advance()) {
                if (left.isFull()) {
                    pausedLayer = layer;
                    return;
                }
                add(cursor.later());
                hasPartner = true;
            }
        }
        pausedLayer = -1;
        endRow(hasPartner);
    }

    private void pickNearest(long time) {
        var match = join.match();
        boolean isEarlier = match == Match.AT_OR_BEFORE || match == Match.BEFORE;
        RunCursor.Row nearest = null;
        for (var cursor : cursors) {
            cursor.seek(time, match == Match.AT_OR_BEFORE || match == Match.AFTER);
            var own = isEarlier ? cursor.earlier() : cursor.later();
            if (own.exists()
                    && (nearest == null
                            || (isEarlier ? own.time > nearest.time : own.time < nearest.time))) {
                nearest = own;
            }
        }
        if (nearest != null) {
            add(nearest);
        }
        endRow(nearest != null);
    }
}
