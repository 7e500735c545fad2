package terrane.query.promql.window;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/// The summaries of a sliding window, in two stacks. It gives that of the whole window with a few
/// joins on average, and never subtracts, so a value that has left has no effect on the rounding.
final class SummaryQueue {
    /// The oldest last. Each is joined with all that stand before it.
    private final List<Summary> older = new ArrayList<>();

    /// The oldest first.
    private final List<Summary> newer = new ArrayList<>();

    private @Nullable Summary ofNewer;

    int size() {
        return older.size() + newer.size();
    }

    void add(Summary latest) {
        newer.add(latest);
        ofNewer = ofNewer == null ? latest : ofNewer.join(latest);
    }

    /// Removes the summaries that begin at or before a time.
    ///
    /// @return that of the others; null if there are none
    @Nullable Summary after(long time) {
        removeOlder(time);
        if (ofNewer != null && ofNewer.firstTime() <= time) {
            for (var summary : newer.reversed()) {
                older.add(older.isEmpty() ? summary : summary.join(older.getLast()));
            }
            newer.clear();
            ofNewer = null;
            removeOlder(time);
        }
        if (older.isEmpty()) {
            return ofNewer;
        }
        return ofNewer == null ? older.getLast() : older.getLast().join(ofNewer);
    }

    private void removeOlder(long time) {
        while (!older.isEmpty() && older.getLast().firstTime() <= time) {
            older.removeLast();
        }
    }
}
