package terrane.frontend.protocol.influx;

/// Reads the times at the ends of lines. Most lines have the time of the line before, which is not
/// read again. Not thread-safe.
final class TimeReader {
    private final NumberParser numbers = new NumberParser();
    private Precision precision = Precision.NANOSECONDS;
    private long nowNanos;
    private long nanos;
    private long value;

    /// Where the last time stands in the request, and how long it is with the line feed.
    private int lastAt;

    private int lastLength;
    private long lastUnit;
    private long lastValue;

    void begin(Precision given, long now) {
        precision = given;
        nowNanos = now;
        lastLength = 0;
    }

    /// What was read, in the unit of the table's time index.
    long value() {
        return value;
    }

    /// @param at behind the fields
    /// @param end of the request; a line feed stands there
    /// @param nanosPerUnit of the table's time index
    /// @return the beginning of the next line; -1 if this is no time
    int read(byte[] in, int at, int end, long nanosPerUnit) {
        if (in[at] == '\n') {
            value = Math.floorDiv(nowNanos, nanosPerUnit);
            return at + 1;
        }
        int from = at + 1;
        if (in[at] != ' ') {
            return -1;
        }
        if (isSameAgain(in, from)) {
            if (lastUnit != nanosPerUnit) {
                convert(nanosPerUnit);
            }
            value = lastValue;
            return from + lastLength;
        }
        int to = from;
        while ((in[to] & 0xFF) > ' ') {
            to++;
        }
        int next = in[to] == '\r' && to + 1 < end ? to + 2 : to + 1;
        if (in[next - 1] != '\n' || !numbers.whole(in, from, to)) {
            return -1;
        }
        long time = numbers.value();
        long precisionNanos = precision.nanos(time);
        nanos = time * precisionNanos;
        if (Math.multiplyHigh(time, precisionNanos) != nanos >> 63) {
            return -1;
        }
        convert(nanosPerUnit);
        value = lastValue;
        lastAt = from;
        lastLength = next - from;
        return next;
    }

    private void convert(long nanosPerUnit) {
        lastValue = nanosPerUnit == 1 ? nanos : Math.floorDiv(nanos, nanosPerUnit);
        lastUnit = nanosPerUnit;
    }

    private boolean isSameAgain(byte[] in, int from) {
        int compared = 0;
        for (; compared + 8 <= lastLength; compared += 8) {
            if (ByteWords.get(in, from + compared) != ByteWords.get(in, lastAt + compared)) {
                return false;
            }
        }
        int rest = lastLength - compared;
        return lastLength > 0
                && (rest == 0
                        || ((ByteWords.get(in, from + compared)
                                                ^ ByteWords.get(in, lastAt + compared))
                                        & ByteWords.first(rest))
                                == 0);
    }
}
