package terrane.frontend.write.log;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.TerraneException;

/// Estimates the heap that logs and spans take while they are written, besides their text.
public final class LogSizes {
    private static final long ROW_BYTES = 600;
    private static final long VALUE_BYTES = 150;

    /// See [SharedCells].
    private static final long SHARED_VALUE_BYTES = 16;

    /// The least that a line, or an object or array of JSON, takes when it is decoded.
    private static final long PART_BYTES = 250;

    /// Of one request: five eighths of the heap.
    private static final long BYTES_MAX = 5 * HeapLimit.of(Long.MAX_VALUE, 8);

    private LogSizes() {}

    public static long of(long rows, long values) {
        return ROW_BYTES * rows + VALUE_BYTES * values;
    }

    /// @param own those of the values that it shares with no other row
    public static long ofRow(long values, long own) {
        return of(1, own) + SHARED_VALUE_BYTES * (values - own);
    }

    /// Of lines or JSON, by their punctuation; rather too much. That within strings counts too,
    /// because a pipeline may parse these.
    ///
    /// @throws TerraneException.Rejected if even to decode them would exhaust the heap
    public static long ofText(byte[] body) {
        long lines = 0;
        long brackets = 0;
        long commas = 0;
        for (byte character : body) {
            lines += character == '\n' ? 1 : 0;
            brackets += character == '{' || character == '[' ? 1 : 0;
            commas += character == ',' ? 1 : 0;
        }
        long parts = Math.max(lines, brackets);
        check(PART_BYTES * parts);
        return of(parts, lines + commas);
    }

    static void check(long bytes) {
        if (bytes > BYTES_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "the request has more rows and values than fit into the heap; send several"
                            + " smaller ones. Nothing was written");
        }
    }
}
