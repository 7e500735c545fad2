package terrane.engine.storage;

import java.util.concurrent.atomic.AtomicLong;

/// Counts what one query fetches from shared storage. Thread-safe.
public final class StoreTraffic {
    private final AtomicLong requests = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();

    void addRequest(long sizeBytes) {
        requests.incrementAndGet();
        bytes.addAndGet(sizeBytes);
    }

    public long requests() {
        return requests.get();
    }

    public long bytes() {
        return bytes.get();
    }
}
