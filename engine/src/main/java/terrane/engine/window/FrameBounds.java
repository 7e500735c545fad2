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

    /// Cuts the frame of each row at the ends of its bucket.
    void keepWithin(FrameBounds buckets) {
        for (int bucket = 0; bucket < buckets.from.length; bucket++) {
            int first = buckets.from[bucket];
            int end = buckets.to[bucket];
            for (int row = first; row < end; row++) {
                from[row] = Math.max(first, Math.min(end, from[row]));
                to[row] = Math.max(first, Math.min(end, to[row]));
            }
        }
    }

    /// @param times ascending; needed only for a frame by time
    static FrameBounds of(Windows.Frame frame, long[] times, int count) {
        int[] from = new int[count];
        int[] to = new int[count];
        if (frame.isByTime()) {
            byTime(frame.first(), false, times, from);
            byTime(frame.last(), true, times, to);
        } else {
            byRows(Math.clamp(frame.first(), -count, count), from);
            byRows(Math.clamp(frame.last(), -count - 1, count) + 1, to);
        }
        for (int row = 0; row < count; row++) {
            to[row] = Math.max(from[row], to[row]);
        }
        return new FrameBounds(from, to);
    }

    private static void byRows(int offset, int[] places) {
        for (int row = 0; row < places.length; row++) {
            places[row] = Math.max(0, Math.min(places.length, row + offset));
        }
    }

    /// @param isBehind whether the place lies behind the rows at that distance, or before them
    private static void byTime(long offset, boolean isBehind, long[] times, int[] places) {
        boolean isBounded = offset != Long.MIN_VALUE && offset != Long.MAX_VALUE;
        int place = offset == Long.MAX_VALUE ? places.length : 0;
        for (int row = 0; row < places.length; row++) {
            long bound = isBounded ? Math.addExact(times[row], offset) : 0;
            while (isBounded
                    && place < places.length
                    && (times[place] < bound || (isBehind && times[place] == bound))) {
                place++;
            }
            places[row] = place;
        }
    }
}
