package terrane.engine.window;

import terrane.core.scan.Windows;

/// The frame of each row of a partition. Neither end ever moves back, and an empty frame ends where
/// it begins.
///
/// @param from for each row the place of the first row of its frame
/// @param to the place behind the last one
record FrameBounds(int[] from, int[] to) {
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
