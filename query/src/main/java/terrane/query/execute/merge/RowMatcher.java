package terrane.query.execute.merge;

import org.jspecify.annotations.Nullable;

import terrane.query.execute.merge.MappedRows.Batch;
import terrane.query.plan.MergeJoin;
import terrane.query.plan.MergeJoin.Kind;
import terrane.query.plan.MergeJoin.Match;

import java.nio.ByteBuffer;

/// Finds the partners of the left rows in one batch.
final class RowMatcher {
    private static final RunCursor[] NONE = {};

    private final MergeJoin join;
    private final RunIndex index;
    private final Batch batch;
    private final MappedColumn times;
    private final MappedColumn ends;
    private final KeySpans spans;
    private final SideRows left;
    private final SideRows right;
    private final boolean isBand;
    private int row;
    private int spanEnd;

    /// For the layers of the span's key.
    private RunCursor[] cursors = NONE;

    /// They go through the partners of a row, so that the others need not go back for the next.
    private RunCursor[] walkers = NONE;

    /// The layer in which the row's partners go on, if the result was full; else negative.
    private int pausedLayer = -1;

    /// @param left gets a row for each that `right` gets
    RowMatcher(RunIndex index, Batch batch, SideRows left, SideRows right) {
        this.join = index.join();
        this.isBand = !join.range().isPoint();
        this.index = index;
        this.batch = batch;
        this.times = batch.column(join.time().left());
        this.ends = batch.column(join.range().last().place());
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
            if (times.isNull(row) || ends.isNull(row)) {
                endRow(false);
            } else if (join.match() != Match.EQUAL) {
                pickNearest(times.time(row));
            } else if (join.kind() == Kind.SEMI || join.kind() == Kind.ANTI) {
                endRow(hasPartner(times.time(row)));
            } else {
                pickAll(times.time(row));
            }
        }
    }

    private void beginSpan() {
        spanEnd = spans.end(row);
        var key = spans.key(row);
        cursors = key == null ? NONE : newCursors(key);
        walkers = key == null || !isBand ? cursors : newCursors(key);
    }

    private RunCursor[] newCursors(ByteBuffer key) {
        return index.layers(key).stream().map(RunCursor::new).toArray(RunCursor[]::new);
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

    private boolean hasPartner(long time) {
        long last = join.range().last().upTo(ends.time(row));
        for (var cursor : cursors) {
            cursor.seek(join.range().first().before(time), true);
            if (isUpTo(cursor, last)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isUpTo(RunCursor cursor, long time) {
        return cursor.later().exists() && cursor.later().time <= time;
    }

    private void pickAll(long time) {
        long before = join.range().first().before(time);
        long last = join.range().last().upTo(ends.time(row));
        boolean hasPartner = false;
        for (int layer = Math.max(0, pausedLayer); layer < cursors.length; layer++) {
            var cursor = walkers[layer];
            if (layer != pausedLayer) {
                cursors[layer].seek(before, true);
                cursor.follow(cursors[layer]);
            }
            for (; isUpTo(cursor, last); cursor.advance()) {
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
