package terrane.frontend.write.log;

import terrane.core.time.Clock;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.Supplier;

/// The requests that this frontend has written in part and has told their senders to repeat. The
/// next request with the same rows goes on under the same id, so that it writes only what is
/// missing. If that one is in fact a new request, the repetition gets a new id, and the table still
/// has the rows of both. Thread-safe.
final class FailedRequests {
    /// A megabyte.
    private static final int ENTRIES_MAX = 10_000;

    /// Senders wait up to five minutes between two attempts.
    private static final Duration MEMORY_TIMEOUT = Duration.ofMinutes(10);

    private record Entry(int rowCount, Fingerprint rows, Fingerprint id, long endNanos) {}

    private final Clock clock;
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();

    FailedRequests(Clock clock) {
        this.clock = clock;
    }

    synchronized void add(int rowCount, Fingerprint rows, Fingerprint id) {
        entries.addLast(new Entry(rowCount, rows, id, clock.nanosAfter(MEMORY_TIMEOUT)));
        if (entries.size() > ENTRIES_MAX) {
            entries.removeFirst();
        }
    }

    /// Removes a failed request with these rows, and returns its id.
    ///
    /// @param rows is computed only if a request with so many rows has failed
    Optional<Fingerprint> take(int rowCount, Supplier<Fingerprint> rows) {
        return has(rowCount) ? take(rows.get()) : Optional.empty();
    }

    private synchronized boolean has(int rowCount) {
        while (!entries.isEmpty() && clock.passed(entries.getFirst().endNanos())) {
            entries.removeFirst();
        }
        return entries.stream().anyMatch(entry -> entry.rowCount() == rowCount);
    }

    private synchronized Optional<Fingerprint> take(Fingerprint rows) {
        var found = entries.stream().filter(entry -> entry.rows().equals(rows)).findFirst();
        found.ifPresent(entries::remove);
        return found.map(Entry::id);
    }
}
