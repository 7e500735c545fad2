package terrane.frontend.protocol.http;

import terrane.core.HeapLimit;

import java.util.ArrayDeque;
import java.util.Deque;

/// Keeps the memory of some bodies for the next ones. A client that writes sends hundreds of large
/// requests in a second, and the processor's caches still have these bytes. Thread-safe.
public final class BodyBuffers {
    /// Enough for some clients that write at a time.
    private static final long BYTES_MAX = HeapLimit.of(32L << 20, 32);

    /// The next body of a client is rarely just as long. Smaller ones are not worth keeping.
    private static final int ROUNDED_TO_BYTES = 256 << 10;

    private final Deque<byte[]> free = new ArrayDeque<>();
    private long freeBytes;

    /// @return at least so many bytes, with anything in them
    byte[] take(int atLeast) {
        if (atLeast < ROUNDED_TO_BYTES) {
            return new byte[atLeast];
        }
        synchronized (free) {
            while (!free.isEmpty()) {
                byte[] bytes = free.pop();
                freeBytes -= bytes.length;
                if (bytes.length >= atLeast) {
                    return bytes;
                }
            }
        }
        return new byte[atLeast + (-atLeast & (ROUNDED_TO_BYTES - 1))];
    }

    /// Takes bytes back that nobody uses any more.
    void give(byte[] bytes) {
        synchronized (free) {
            if (bytes.length >= ROUNDED_TO_BYTES && freeBytes + bytes.length <= BYTES_MAX) {
                free.push(bytes);
                freeBytes += bytes.length;
            }
        }
    }
}
