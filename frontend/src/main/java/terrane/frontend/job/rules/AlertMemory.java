package terrane.frontend.job.rules;

import terrane.core.HeapLimit;
import terrane.core.MemoryLimiter;

import java.util.List;
import java.util.Map;

/// One group's share of the memory that a frontend has for the alerts of large rules. Each rule may
/// have [#GRANTED_COUNT] alerts without it, so a large one cannot silence the others. For one
/// thread.
final class AlertMemory implements AutoCloseable {
    static final int GRANTED_COUNT = 2_000;

    /// Without its labels and annotations.
    private static final int ALERT_BYTES = 256;

    /// Of a label or annotation, without its value's characters.
    private static final int ENTRY_BYTES = 88;

    private final MemoryLimiter limiter;
    private long heldBytes;

    AlertMemory(MemoryLimiter limiter) {
        this.limiter = limiter;
    }

    /// For all groups of a frontend. An evaluation needs about four times as much for a moment.
    static MemoryLimiter newLimiter() {
        return new MemoryLimiter("alerts", HeapLimit.of(128 << 20, 32));
    }

    /// @param count how many alerts its rule has without this one
    /// @return false if there is no room for it
    boolean tryAdd(Alert alert, int count) {
        if (count < GRANTED_COUNT) {
            return true;
        }
        long bytes = sizeBytes(alert);
        if (limiter.usedBytes() + bytes > limiter.limitBytes()) {
            return false;
        }
        limiter.force(bytes);
        heldBytes += bytes;
        return true;
    }

    /// Holds what these alerts take instead of all earlier ones, even beyond the limit. Resolved
    /// ones leave their room to new ones, because all but a few are gone an evaluation later.
    void hold(GroupState state) {
        long bytes =
                state.rules().stream()
                        .flatMap(rule ->
                                rule.alerts().stream().filter(Alert::isActive).skip(GRANTED_COUNT))
                        .mapToLong(AlertMemory::sizeBytes)
                        .sum();
        limiter.force(bytes);
        limiter.release(heldBytes);
        heldBytes = bytes;
    }

    private static long sizeBytes(Alert alert) {
        long bytes = ALERT_BYTES;
        for (Map<String, String> texts : List.of(alert.labels(), alert.annotations())) {
            for (var text : texts.values()) {
                bytes += ENTRY_BYTES + text.length();
            }
        }
        return bytes;
    }

    @Override
    public void close() {
        hold(GroupState.NONE);
    }
}
