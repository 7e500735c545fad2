package terrane.engine.fetch;

import static terrane.engine.storage.PartialCopy.BLOCK_BYTES;

import org.jspecify.annotations.Nullable;

import terrane.core.HeapLimit;
import terrane.engine.storage.FileCache;
import terrane.engine.storage.PartialCopy;
import terrane.engine.storage.StoreTraffic;
import terrane.engine.storage.StoredFile;
import terrane.engine.storage.Transfers;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Fetches ranges of objects in blocks. It keeps them in the [FileCache], or the last ones in
/// memory while that has no room. Close blocks come with one request, and a block that another
/// thread is fetching is waited for. Thread-safe.
final class BlockCache {
    /// A gap of so many blocks costs less than another request.
    private static final int GAP_BLOCKS_MAX = 4;

    /// More requests than can run at once also take more round trips, so wider gaps pay.
    private static final int WIDE_GAP_BLOCKS_MAX = 12;

    /// Longer ranges come faster in several requests at once.
    private static final int REQUEST_BLOCKS_MAX = (2 << 20) / BLOCK_BYTES;

    /// Such a request does not wait for the long ones of other queries.
    private static final int SHORT_BLOCKS_MAX = 12;

    /// Of all longer requests at a time, whose replies pass through the heap.
    private static final int TRAVELLING_BLOCKS_MAX =
            (int) Math.max(REQUEST_BLOCKS_MAX, HeapLimit.of(64L << 20, 32) / BLOCK_BYTES);

    private final FileCache disk;
    private final Semaphore places;
    private final Semaphore travelling = new Semaphore(TRAVELLING_BLOCKS_MAX, true);
    private final long heldMax;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition fetchEnded = lock.newCondition();

    /// Least recently used first.
    private final LinkedHashMap<Key, byte[]> held = new LinkedHashMap<>(64, 0.75f, true);

    private final Set<BlockRange> fetching = new HashSet<>();

    private record Key(String object, int number) {}

    /// @param end the block behind the last
    private record BlockRange(StoredFile file, int first, int end) {
        int blockCount() {
            return end - first;
        }

        boolean overlaps(BlockRange other) {
            return first < other.end && other.first < end && file.equals(other.file);
        }
    }

    /// @param places each request takes one
    /// @param heldBytesMax of the blocks in memory
    BlockCache(FileCache disk, Semaphore places, long heldBytesMax) {
        this.places = places;
        this.disk = disk;
        this.heldMax = heldBytesMax / BLOCK_BYTES;
    }

    /// Forgets those in memory.
    void clear() {
        lock.lock();
        try {
            held.clear();
        } finally {
            lock.unlock();
        }
    }

    /// How much it can keep now.
    long roomBytes() {
        return Math.max(disk.roomBytes(), heldMax * BLOCK_BYTES);
    }

    /// Fetches those of some blocks that are not here.
    ///
    /// @param requestsMax at a time
    /// @throws TerraneException.Corrupt if the object does not exist or is too short
    void load(StoredFile file, BitSet numbers, int requestsMax, StoreTraffic traffic)
            throws InterruptedException {
        var missing = missing(file, numbers);
        if (missing.isEmpty()) {
            return;
        }
        var requests = requests(file, missing, GAP_BLOCKS_MAX);
        if (requests.size() > FileFetcher.FETCHES_MAX) {
            requests = requests(file, missing, WIDE_GAP_BLOCKS_MAX);
        }
        int longest = requests.stream().mapToInt(BlockRange::blockCount).max().orElseThrow();
        // More would only stand in line before those of other queries.
        int atOnce = Math.min(requestsMax, TRAVELLING_BLOCKS_MAX / longest);
        Transfers.runAll(
                requests.stream()
                        .<Transfers.Transfer>map(each -> () -> send(each, traffic))
                        .toList(),
                atOnce);
    }

    /// How many [#load] would send at most.
    int requestCount(StoredFile file, BitSet numbers) {
        return requests(file, missing(file, numbers), GAP_BLOCKS_MAX).size();
    }

    private static List<BlockRange> requests(StoredFile file, BitSet numbers, int gapMax) {
        var requests = new ArrayList<BlockRange>();
        for (int next = numbers.nextSetBit(0); next >= 0; ) {
            int first = next;
            int last = first;
            while (next >= 0 && next - last <= gapMax + 1 && next - first < REQUEST_BLOCKS_MAX) {
                last = next;
                next = numbers.nextSetBit(next + 1);
            }
            requests.add(new BlockRange(file, first, last + 1));
        }
        return requests;
    }

    /// Those of some blocks that are not here.
    BitSet missing(StoredFile file, BitSet numbers) {
        var missing = (BitSet) numbers.clone();
        disk.parts(file).ifPresent(parts -> parts.removeFrom(missing));
        for (int at = missing.nextSetBit(0); at >= 0; at = missing.nextSetBit(at + 1)) {
            missing.set(at, held(file, at) == null);
        }
        return missing;
    }

    private byte @Nullable [] held(StoredFile file, int number) {
        lock.lock();
        try {
            return held.isEmpty() ? null : held.get(new Key(file.object(), number));
        } finally {
            lock.unlock();
        }
    }

    private void send(BlockRange request, StoreTraffic traffic) throws InterruptedException {
        int weight = request.blockCount() <= SHORT_BLOCKS_MAX ? 0 : request.blockCount();
        if (weight > 0) {
            travelling.acquire(weight);
        }
        try {
            claim(request);
            try {
                fetchMissing(request, traffic);
            } finally {
                release(request);
            }
        } finally {
            travelling.release(weight);
        }
    }

    private void claim(BlockRange request) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            while (fetching.stream().anyMatch(request::overlaps)) {
                fetchEnded.await();
            }
            fetching.add(request);
        } finally {
            lock.unlock();
        }
    }

    private void release(BlockRange request) {
        lock.lock();
        try {
            fetching.remove(request);
            fetchEnded.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private void fetchMissing(BlockRange request, StoreTraffic traffic)
            throws InterruptedException {
        var file = request.file();
        var all = new BitSet();
        all.set(request.first(), request.end());
        var missing = missing(file, all);
        if (missing.isEmpty()) {
            return;
        }
        long start = (long) missing.nextSetBit(0) * BLOCK_BYTES;
        long end = Math.min((long) missing.length() * BLOCK_BYTES, file.sizeBytes());
        byte[] bytes = fetch(file, start, (int) (end - start), traffic);
        if (disk.roomBytes() < heldMax * BLOCK_BYTES || !disk.addPart(file, start, bytes)) {
            hold(file, start, bytes);
        }
    }

    /// Fetches a range with one request, and does not keep it.
    byte[] fetch(StoredFile file, long position, int length, StoreTraffic traffic)
            throws InterruptedException {
        places.acquire();
        try {
            return file.read(disk.store(), position, length, traffic);
        } finally {
            places.release();
        }
    }

    private void hold(StoredFile file, long position, byte[] bytes) {
        lock.lock();
        try {
            for (int at = 0; at < bytes.length; at += BLOCK_BYTES) {
                held.put(
                        new Key(file.object(), PartialCopy.blockOf(position + at)),
                        Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + BLOCK_BYTES)));
            }
            while (held.size() > heldMax) {
                held.pollFirstEntry();
            }
        } finally {
            lock.unlock();
        }
    }

    /// Whether all blocks of a file would come to lie on the disk.
    boolean canComplete(StoredFile file) {
        boolean hasRoom = disk.roomBytes() >= Math.max(file.sizeBytes(), heldMax * BLOCK_BYTES);
        lock.lock();
        try {
            return hasRoom
                    && held.keySet().stream().noneMatch(key -> key.object().equals(file.object()));
        } finally {
            lock.unlock();
        }
    }

    /// Reads `length` bytes into the begin of `target`, without a request.
    ///
    /// @return false if some are not here
    boolean read(StoredFile file, long position, byte[] target, int length) {
        var parts = disk.parts(file).orElse(null);
        if (parts != null && parts.read(position, target, 0, length)) {
            return true;
        }
        for (int done = 0; done < length; ) {
            int from = (int) ((position + done) % BLOCK_BYTES);
            int count = Math.min(length - done, BLOCK_BYTES - from);
            byte[] block = held(file, PartialCopy.blockOf(position + done));
            if (block != null) {
                System.arraycopy(block, from, target, done, count);
            } else if (parts == null || !parts.read(position + done, target, done, count)) {
                return false;
            }
            done += count;
        }
        return true;
    }
}
