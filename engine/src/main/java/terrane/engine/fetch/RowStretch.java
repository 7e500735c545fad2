package terrane.engine.fetch;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Adjacent rows of a file. Lists of them ascend.
///
/// @param to the row behind the last
record RowStretch(int from, int to) {
    static long rowCount(List<RowStretch> rows) {
        return rows.stream().mapToLong(each -> each.to - each.from).sum();
    }

    /// Makes one of those that have at most so many rows between them.
    static List<RowStretch> join(Stream<RowStretch> rows, int gapMax) {
        var joined = new ArrayList<RowStretch>();
        rows.filter(each -> each.from < each.to)
                .forEachOrdered(each -> {
                    boolean isClose =
                            !joined.isEmpty() && each.from - joined.getLast().to <= gapMax;
                    joined.add(isClose ? new RowStretch(joined.removeLast().from, each.to) : each);
                });
        return joined;
    }

    static List<RowStretch> intersection(List<RowStretch> some, List<RowStretch> others) {
        var both = new ArrayList<RowStretch>();
        int i = 0;
        int j = 0;
        while (i < some.size() && j < others.size()) {
            int from = Math.max(some.get(i).from, others.get(j).from);
            int to = Math.min(some.get(i).to, others.get(j).to);
            if (from < to) {
                both.add(new RowStretch(from, to));
            }
            if (to == some.get(i).to) {
                i++;
            } else {
                j++;
            }
        }
        return both;
    }

    /// The first so many rows of all.
    static List<RowStretch> first(List<RowStretch> rows, long count) {
        var first = new ArrayList<RowStretch>();
        long left = count;
        for (int i = 0; i < rows.size() && left > 0; i++) {
            var part = rows.get(i).end(left, false);
            first.add(part);
            left -= part.to - part.from;
        }
        return first;
    }

    /// Its first or last so many rows.
    RowStretch end(long count, boolean isLast) {
        int length = (int) Math.min(count, to - from);
        return isLast ? new RowStretch(to - length, to) : new RowStretch(from, from + length);
    }
}
