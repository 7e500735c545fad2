package terrane.engine.series;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Divides the rows that several sources have of one series by their times, so that each stretch
/// has about one block of each source. A [MergedRun] holds all of its values, and a series of logs
/// may have gigabytes.
final class MergeStretches {
    /// From the oldest to the newest source.
    private final List<Rest> rests = new ArrayList<>();

    /// @param blockTime the last in the first block; the greatest of all if no block follows
    private record Rest(SourceRows rows, long firstTime, long blockTime) {
        static Rest of(SourceRows rows) throws IOException {
            var block = rows.block();
            return new Rest(
                    rows,
                    rows.firstTime(),
                    block.to() < rows.to() ? block.lastTime() : Long.MAX_VALUE);
        }
    }

    /// @param rows from the oldest to the newest source
    void begin(List<SourceRows> rows) throws IOException {
        for (var each : rows) {
            rests.add(Rest.of(each));
        }
    }

    void clear() {
        rests.clear();
    }

    boolean hasNext() {
        return !rests.isEmpty();
    }

    /// Has all rows of its times, in the order of their sources.
    List<SourceRows> next() throws IOException {
        long last = rests.stream().mapToLong(Rest::blockTime).min().orElseThrow();
        var stretch = new ArrayList<SourceRows>();
        for (var each = rests.listIterator(); each.hasNext(); ) {
            var rest = each.next();
            if (rest.firstTime() > last) {
                continue;
            }
            var rows = rest.rows();
            int end = last == Long.MAX_VALUE ? rows.to() : firstAfter(rows, last);
            stretch.add(new SourceRows(rows.source(), rows.number(), rows.from(), end));
            if (end == rows.to()) {
                each.remove();
            } else {
                each.set(Rest.of(new SourceRows(rows.source(), rows.number(), end, rows.to())));
            }
        }
        return stretch;
    }

    /// Goes block by block: a binary search of all rows would decode distant pages.
    private static int firstAfter(SourceRows rows, long time) throws IOException {
        var source = rows.source();
        int low = rows.from();
        int end = low;
        while (low == end && low < rows.to()) {
            end = Math.min(rows.to(), source.blockEnd(low));
            int high = end;
            while (low < high) {
                int middle = (low + high) >>> 1;
                if (source.time(middle) <= time) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
        }
        return low;
    }
}
