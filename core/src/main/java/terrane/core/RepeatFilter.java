package terrane.core;

import java.time.Duration;
import java.util.LinkedHashMap;

/// Lets each message pass once a minute, so that a failure that is retried does not flood the log.
/// Messages that differ only in their numbers count as the same. Thread-safe.
public final class RepeatFilter {
    private static final long REPEAT_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    /// More kinds of messages than a process has at a time. The oldest is forgotten.
    private static final int MESSAGES_MAX = 256;

    private final LinkedHashMap<String, Long> passedAtNanos = new LinkedHashMap<>();

    /// Returns whether to log the message now.
    public synchronized boolean admit(String message, long nowNanos) {
        var kind = message.replaceAll("-?\\d+", "#");
        var last = passedAtNanos.get(kind);
        if (last != null && nowNanos - last < REPEAT_INTERVAL_NANOS) {
            return false;
        }
        passedAtNanos.putLast(kind, nowNanos);
        if (passedAtNanos.size() > MESSAGES_MAX) {
            passedAtNanos.pollFirstEntry();
        }
        return true;
    }
}
