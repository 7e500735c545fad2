package terrane.cli.bench.query;

import terrane.core.time.Clock;
import terrane.engine.storage.ObjectStore;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// Makes a shared storage on this machine answer reads of data files as late as S3 does, and counts
/// them. It does not limit the bandwidth. Thread-safe.
public final class RemoteStorage {
    public static final Duration REQUEST_DELAY = Duration.ofMillis(30);

    private final Clock clock;
    private final AtomicLong requests = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();

    public RemoteStorage(Clock clock) {
        this.clock = clock;
    }

    /// What was read of data files.
    public record Fetched(long requests, long bytes) {
        public Fetched minus(Fetched earlier) {
            return new Fetched(requests - earlier.requests, bytes - earlier.bytes);
        }
    }

    public Fetched fetched() {
        return new Fetched(requests.get(), bytes.get());
    }

    public ObjectStore wrap(ObjectStore store) {
        return new DelayedStore(store);
    }

    private void request(String name, long sizeBytes) throws InterruptedException {
        if (name.endsWith(".parquet")) {
            requests.incrementAndGet();
            bytes.addAndGet(sizeBytes);
            clock.sleep(REQUEST_DELAY);
        }
    }

    private final class DelayedStore implements ObjectStore {
        private final ObjectStore store;

        DelayedStore(ObjectStore store) {
            this.store = store;
        }

        @Override
        public Optional<byte[]> read(String name) throws InterruptedException {
            return delayed(name, store.read(name));
        }

        @Override
        public Optional<byte[]> read(String name, long position, int length)
                throws InterruptedException {
            return delayed(name, store.read(name, position, length));
        }

        private Optional<byte[]> delayed(String name, Optional<byte[]> content)
                throws InterruptedException {
            request(name, content.map(read -> read.length).orElse(0));
            return content;
        }

        @Override
        public boolean download(String name, Path file) throws InterruptedException {
            boolean exists = store.download(name, file);
            request(name, file.toFile().length());
            return exists;
        }

        @Override
        public CreateResult create(String name, byte[] content) throws InterruptedException {
            return store.create(name, content);
        }

        @Override
        public void upload(String name, Path file) throws InterruptedException {
            store.upload(name, file);
        }

        @Override
        public boolean copy(String name, String copy) throws InterruptedException {
            return store.copy(name, copy);
        }

        @Override
        public List<ObjectInfo> list(String prefix) throws InterruptedException {
            return store.list(prefix);
        }

        @Override
        public List<ObjectInfo> listAfter(String prefix, String name) throws InterruptedException {
            return store.listAfter(prefix, name);
        }

        @Override
        public void delete(String name) throws InterruptedException {
            store.delete(name);
        }

        @Override
        public int deleteAbandonedUploads() throws InterruptedException {
            return store.deleteAbandonedUploads();
        }

        @Override
        public void close() {
            store.close();
        }
    }
}
