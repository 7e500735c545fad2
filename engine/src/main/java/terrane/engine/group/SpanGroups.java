package terrane.engine.group;

import terrane.core.cardinality.KeyNumbers;
import terrane.core.scan.PieceRequest.TimeSpans;

import java.util.Arrays;

/// Remembers the groups of recent spans of time, for rows of which nearly each begins another span.
///
/// A *line* stands for all other keys of a group, and has its groups by the numbers of their spans.
/// Spans are numbered as they come, so a series mostly reads along one line, without a hash or a
/// division.
public final class SpanGroups {
    /// Of all lines: four megabytes. Beyond it, the table begins again.
    private static final int PLACES_MAX = 1 << 20;

    /// What a line or a span takes by itself.
    private static final int OWN_PLACES = 8;

    private static final int[] NO_GROUPS = {};

    private final TimeSpans spans;

    /// Of the spans, by their first times.
    private KeyNumbers numbers = new KeyNumbers();

    private long[] lastTimes = new long[16];

    /// The number of the current span; -1 for none.
    private int span = -1;

    /// 1 more than each group; 0 if it is not known.
    private int[][] lines = new int[0][];

    /// Since the table has begun.
    private int[] usedLines = new int[16];

    private int usedCount;
    private int placeCount;

    public SpanGroups(TimeSpans spans) {
        this.spans = spans;
    }

    /// Makes the span of a time the current one.
    ///
    /// @return its last time
    public long moveTo(long time) {
        if (placeCount > PLACES_MAX) {
            clear();
        }
        if (has(span + 1, time)) {
            span++;
        } else if (span < 0 || !has(span, time)) {
            search(time);
        }
        return lastTimes[span];
    }

    private boolean has(int number, long time) {
        return number < numbers.size() && time <= lastTimes[number] && time >= numbers.key(number);
    }

    private void search(long time) {
        int known = numbers.size();
        span = numbers.number(spans.of(time));
        if (span == known) {
            lastTimes = known < lastTimes.length ? lastTimes : Arrays.copyOf(lastTimes, 2 * known);
            lastTimes[span] = spans.last(time);
            placeCount += OWN_PLACES;
        }
    }

    /// Of the current span.
    public long firstTime() {
        return numbers.key(span);
    }

    /// The group of a line in the current span.
    ///
    /// @param line a small number
    /// @return -1 if it is not known
    public int find(int line) {
        int[] groups = line < lines.length ? lines[line] : NO_GROUPS;
        return span < groups.length ? groups[span] - 1 : -1;
    }

    /// Notes the group of a line in the current span, unless the table is full.
    public void put(int line, int group) {
        if (placeCount > PLACES_MAX) {
            return;
        }
        if (line >= lines.length) {
            int known = lines.length;
            lines = Arrays.copyOf(lines, 2 * line + 1);
            Arrays.fill(lines, known, lines.length, NO_GROUPS);
        }
        if (span >= lines[line].length) {
            extend(line);
        }
        lines[line][span] = group + 1;
    }

    private void extend(int line) {
        int before = lines[line].length;
        if (before == 0) {
            usedLines =
                    usedCount < usedLines.length
                            ? usedLines
                            : Arrays.copyOf(usedLines, 2 * usedCount);
            usedLines[usedCount++] = line;
            placeCount += OWN_PLACES;
        }
        lines[line] = Arrays.copyOf(lines[line], Math.max(2 * before, numbers.size()));
        placeCount += lines[line].length - before;
    }

    private void clear() {
        while (usedCount > 0) {
            lines[usedLines[--usedCount]] = NO_GROUPS;
        }
        numbers = new KeyNumbers();
        span = -1;
        placeCount = 0;
    }
}
