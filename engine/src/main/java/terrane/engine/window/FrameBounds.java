package terrane.engine.window;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.Windows;
import terrane.core.time.CalendarSpans;

import java.util.Arrays;

/// The frame of each row of a partition. Neither end ever moves back, and an empty frame ends where
/// it begins.
///
/// @param from for each row the place of the first row of its frame
/// @param to the place behind the last one
/// @param rowCount of the partition; more than the frames if only some rows are passed on
record FrameBounds(int[] from, int[] to, int rowCount) {
    FrameBounds(int[] from, int[] to) {
        this(from, to, from.length);
    }

    /// One frame for each span with a row.
    ///
    /// @param times ascending, and at least one
    static FrameBounds ofBuckets(PieceRequest.TimeSpans spans, long[] times) {
        long spanCount = (times[times.length - 1] - times[0]) / spans.length() + 2;
        int[] starts = new int[(int) Math.min(times.length, spanCount) + 1];
        int count = 0;
        long last = Long.MIN_VALUE;
        for (int row = 0; row < times.length; row++) {
            if (times[row] > last || row == 0) {
                // A division takes longer than all else.
                last =
                        row > 0 && spans.isInNext(last, times[row])
                                ? last + spans.length()
                                : spans.last(times[row]);
                starts[count++] = row;
            }
        }
        return between(starts, count, times.length);
    }

    /// As [#ofBuckets].
    ///
    /// @throws TerraneException.Rejected if the times of a span may lie apart
    static FrameBounds ofCalendar(CalendarSpans spans, long[] times) {
        var zone = spans.zone().resolve();
        int[] starts = new int[times.length + 1];
        int count = 0;
        long last = Long.MIN_VALUE;
        for (int row = 0; row < times.length; row++) {
            if (times[row] > last || row == 0) {
                var span = spans.at(times[row], zone);
                if (!span.isExact()) {
                    throw TerraneException.rejected(
                            ErrorCode.UNSUPPORTED, "a day begins twice, or lies too far from 1970");
                }
                last = span.last();
                starts[count++] = row;
            }
        }
        return between(starts, count, times.length);
    }

    /// One frame with all rows.
    static FrameBounds whole(int rowCount) {
        return new FrameBounds(new int[1], new int[] {rowCount}, rowCount);
    }

    /// A frame from the first row on, and one from each change on.
    static FrameBounds ofChanges(boolean[] changes) {
        int[] starts = new int[changes.length + 1];
        int count = 1;
        for (int row = 1; row < changes.length; row++) {
            starts[count] = row;
            count += changes[row] ? 1 : 0;
        }
        return between(starts, count, changes.length);
    }

    /// For each row the number of its frame, if these follow each other.
    long[] numbers() {
        long[] numbers = new long[rowCount];
        for (int i = 0; i < from.length; i++) {
            Arrays.fill(numbers, from[i], to[i], i);
        }
        return numbers;
    }

    /// @param starts has room for one more
    private static FrameBounds between(int[] starts, int count, int rowCount) {
        starts[count] = rowCount;
        return new FrameBounds(
                Arrays.copyOf(starts, count), Arrays.copyOfRange(starts, 1, count + 1), rowCount);
    }

    /// The most rows of one frame.
    int longest() {
        int longest = 0;
        for (int i = 0; i < from.length; i++) {
            longest = Math.max(longest, to[i] - from[i]);
        }
        return longest;
    }

    /// The frames within each of some parts of the rows.
    ///
    /// @param measures ascend within a part; needed only for a frame that does not count rows
    static FrameBounds of(Windows.Frame frame, long[] measures, FrameBounds parts) {
        int[] from = new int[parts.rowCount];
        int[] to = new int[parts.rowCount];
        int rowsBefore = Math.clamp(frame.first(), -from.length, from.length);
        int rowsBehind = Math.clamp(frame.last(), -from.length - 1, from.length) + 1;
        for (int part = 0; part < parts.from.length; part++) {
            int first = parts.from[part];
            int end = parts.to[part];
            if (frame.isByTime()) {
                byMeasure(frame.first(), false, measures, first, end, from);
                byMeasure(frame.last(), true, measures, first, end, to);
            } else {
                byRows(rowsBefore, first, end, from);
                byRows(rowsBehind, first, end, to);
            }
        }
        for (int row = 0; row < from.length; row++) {
            to[row] = Math.max(from[row], to[row]);
        }
        return new FrameBounds(from, to);
    }

    private static void byRows(int offset, int first, int end, int[] places) {
        for (int row = first; row < end; row++) {
            places[row] = Math.max(first, Math.min(end, row + offset));
        }
    }

    /// @param isBehind whether the place lies behind the rows at that distance, or before them
    private static void byMeasure(
            long offset, boolean isBehind, long[] measures, int first, int end, int[] places) {
        boolean isBounded = offset != Long.MIN_VALUE && offset != Long.MAX_VALUE;
        int place = offset == Long.MAX_VALUE ? end : first;
        for (int row = first; row < end; row++) {
            long bound = isBounded ? Math.addExact(measures[row], offset) : 0;
            while (isBounded
                    && place < end
                    && (measures[place] < bound || (isBehind && measures[place] == bound))) {
                place++;
            }
            places[row] = place;
        }
    }
}
