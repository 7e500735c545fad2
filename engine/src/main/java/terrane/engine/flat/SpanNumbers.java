package terrane.engine.flat;

import terrane.core.scan.PieceRequest;
import terrane.engine.group.KeyTable;

import java.util.Arrays;

/// Numbers the spans of times that come in no order, from 0. Groups are found faster by such small
/// numbers, and most times need no division.
public final class SpanNumbers {
    private static final int PLACES = 1 << 12;
    private static final int SPAN_BYTES = 64;

    private final PieceRequest.TimeSpans spans;
    private final long spansMax;
    private final KeyTable all = new KeyTable(1);
    private final long[] key = new long[1];

    /// The times of one place are at most an eighth of a span, so most places lie within one.
    private final int shift;

    // By place, the span that was last found there.
    private final long[] firsts = new long[PLACES];
    private final long[] lasts = new long[PLACES];
    private final int[] numbers = new int[PLACES];

    public SpanNumbers(PieceRequest.TimeSpans spans, long bytesMax) {
        this.spans = spans;
        this.spansMax = bytesMax / SPAN_BYTES;
        this.shift = Long.SIZE - Long.numberOfLeadingZeros(spans.length() >> 4);
        Arrays.fill(lasts, -1);
    }

    /// @return false if the spans take too much memory
    public boolean find(long[] times, long[] into, int count) {
        for (int row = 0; row < count; row++) {
            long time = times[row];
            int place = (int) (time >> shift) & (PLACES - 1);
            if (time < firsts[place] || time > lasts[place]) {
                key[0] = spans.of(time);
                firsts[place] = key[0];
                lasts[place] = spans.last(time);
                numbers[place] = all.number(key);
            }
            into[row] = numbers[place];
        }
        return all.size() <= spansMax;
    }
}
