package terrane.engine.compaction;

import terrane.core.table.ColumnType;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Decides where a flush cuts its rows by time, so that each file has rows of one [TimeWindow].
public final class FlushCut {
    /// A flush that brings a day in order of time writes 12 files. One that touches more windows
    /// than this writes wider files where it has the fewest rows.
    static final int FILES_MAX = 16;

    /// Finding the best wider windows takes time that grows with the square of their number.
    private static final int WINDOWS_MAX = 512;

    /// Rows are spread evenly if no window has more than this part of them.
    private static final int EVEN_ONE_IN = 8;

    private final ColumnType type;
    private final TreeMap<Long, long[]> rowsByWindow = new TreeMap<>();
    private long count;

    /// @param type of the time index
    public FlushCut(ColumnType type) {
        this.type = type;
    }

    /// @param first the number of the first 2 h window with rows
    private record Part(TimeWindow window, long first, long rows) {}

    /// Counts some rows.
    ///
    /// @param times in any order
    public void add(long[] times) {
        count += times.length;
        long from = 0;
        long to = 0; // of the window with the row before
        long[] rows = new long[1];
        for (int i = 0; i < times.length; i++) {
            if (times[i] < from || times[i] >= to) {
                long number = TimeWindow.number(times[i], type);
                from = TimeWindow.start(number, type);
                to = TimeWindow.start(number + 1, type);
                rows = rowsByWindow.computeIfAbsent(number, _ -> new long[1]);
            }
            rows[0]++;
        }
    }

    /// The first time of each file, ascending; a file ends where the next one begins.
    public long[] starts() {
        List<Part> parts = new ArrayList<>();
        rowsByWindow.forEach(
                (number, n) -> parts.add(new Part(new TimeWindow(number, 0), number, n[0])));
        // A backfill in no order spreads its rows evenly. Chance would decide which windows are the
        // emptiest, and files of different widths keep each other from being merged.
        boolean isEven = parts.stream().allMatch(part -> part.rows * EVEN_ONE_IN <= count);
        while (parts.size() > (isEven ? FILES_MAX : WINDOWS_MAX)) {
            widenAll(parts);
        }
        while (parts.size() > FILES_MAX) {
            widenEmptiest(parts);
        }
        return parts.stream().mapToLong(part -> TimeWindow.start(part.first, type)).toArray();
    }

    private static void widenAll(List<Part> parts) {
        var wider = new ArrayList<Part>();
        for (var part : parts) {
            var window = part.window.parent();
            if (!wider.isEmpty() && wider.getLast().window.equals(window)) {
                var last = wider.removeLast();
                wider.add(new Part(window, last.first, last.rows + part.rows));
            } else {
                wider.add(new Part(window, part.first, part.rows));
            }
        }
        parts.clear();
        parts.addAll(wider);
    }

    /// Replaces the parts of the wider window that has the fewest rows. Windows stay aligned, so
    /// that files of several such flushes have the same windows and can be merged.
    private static void widenEmptiest(List<Part> parts) {
        var emptiest = new Part(parts.getFirst().window, 0, Long.MAX_VALUE);
        int begin = 0;
        int end = 0;
        for (int i = 0; i < parts.size(); i++) {
            var parent = parts.get(i).window.parent();
            int first = i;
            while (first > 0 && parent.contains(parts.get(first - 1).window)) {
                first--;
            }
            int last = first;
            long rows = 0;
            while (last < parts.size() && parent.contains(parts.get(last).window)) {
                rows += parts.get(last++).rows;
            }
            if (rows < emptiest.rows && !isAloneOnItsSide(parts, i)) {
                emptiest = new Part(parent, parts.get(first).first, rows);
                begin = first;
                end = last;
            }
        }
        parts.subList(begin, end).clear();
        parts.add(begin, emptiest);
    }

    /// No window reaches across the beginning of 1970, so such a part would never meet another.
    private static boolean isAloneOnItsSide(List<Part> parts, int place) {
        return parts.get(place).first < 0
                ? place == 0 && parts.get(1).first >= 0
                : place == parts.size() - 1 && parts.get(place - 1).first < 0;
    }
}
