package terrane.engine.fetch;

import terrane.engine.storage.ObjectStore;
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
import java.util.stream.LongStream;

/// Fetches ranges of objects in blocks, and keeps the last ones in memory. Adjacent blocks come
/// with one request, and a block that another thread is fetching is waited for. Thread-safe.
final class BlockCache {
    /// About a page of a column.
    static final int BLOCK_BYTES = 16 << 10;

    /// A gap of so many blocks costs less than another request.
    private static final int GAP_BLOCKS_MAX = 4;

    /// Longer ranges come faster in several requests at once.
    private static final int REQUEST_BLOCKS_MAX = (2 << 20) / BLOCK_BYTES;

    private final ObjectStore store;
    private final Semaphore places;
    private final long blocksMax;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition fetchEnded = lock.newCondition();

    /// Least recently used first.
    private final LinkedHashMap<Key, byte[]> blocks = new LinkedHashMap<>(64, 0.75f, true);

    private final Set<Key> fetching = new HashSet<>();

    private record Key(String object, long number) {}

    /// @param places each request takes one
    BlockCache(ObjectStore store, Semaphore places, long bytesMax) {
        this.places = places;
        this.store = store;
        this.blocksMax = bytesMax / BLOCK_BYTES;
    }

    void clear() {
        lock.lock();
        try {
            blocks.clear();
        } finally {
            lock.unlock();
        }
    }

    static int numberOf(long position) {
        return Math.toIntExact(position / BLOCK_BYTES);
    }

    long bytesMax() {
        return blocksMax * BLOCK_BYTES;
    }

    /// Fetches those of some blocks that are not here, with all requests at once. Blocks that lie
    /// close share a request.
    ///
    /// @throws TerraneException.Corrupt as [#read]
    void load(StoredFile file, BitSet numbers, StoreTraffic traffic) throws InterruptedException {
        var missing = missing(file, numbers);
        var requests = new ArrayList<Transfers.Transfer>();
        for (int next = missing.nextSetBit(0); next >= 0; ) {
            int first = next;
            int last = first;
            while (next >= 0
                    && next - last <= GAP_BLOCKS_MAX + 1
                    && next - first < REQUEST_BLOCKS_MAX) {
                last = next;
                next = missing.nextSetBit(next + 1);
            }
            var found = new byte[last - first + 1][];
            requests.add(() -> load(file, first, found, 0, traffic));
        }
        if (!requests.isEmpty()) {
            Transfers.runAll(requests, FileFetcher.FETCHES_MAX);
        }
    }

    private BitSet missing(StoredFile file, BitSet numbers) {
        var missing = new BitSet();
        lock.lock();
        try {
            numbers.stream()
                    .filter(number -> blocks.get(new Key(file.object(), number)) == null)
                    .forEach(missing::set);
            return missing;
        } finally {
            lock.unlock();
        }
    }

    /// Fills `found` with the blocks from `first` on.
    ///
    /// @return whether it sent a request
    private boolean load(
            StoredFile file, long first, byte[][] found, int aheadBlocks, StoreTraffic traffic)
            throws InterruptedException {
        var claimed = findOrClaim(file, first, found, aheadBlocks);
        if (!claimed.isEmpty()) {
            var fetched = fetch(file, claimed, traffic);
            int from = (int) (claimed.getFirst().number() - first);
            for (int i = 0; i < fetched.size() && from + i < found.length; i++) {
                found[from + i] = fetched.get(i);
            }
        }
        return !claimed.isEmpty();
    }

    /// Reads `length` bytes, above 0, into the begin of `target`.
    ///
    /// @param aheadBytes how many more to fetch if a request is needed
    /// @return whether it sent a request
    /// @throws TerraneException.Corrupt if the object does not exist or is too short
    boolean read(
            StoredFile file,
            long position,
            byte[] target,
            int length,
            int aheadBytes,
            StoreTraffic traffic)
            throws InterruptedException {
        long first = position / BLOCK_BYTES;
        var found = new byte[(int) ((position + length - 1) / BLOCK_BYTES - first + 1)][];
        boolean isFetched = load(file, first, found, aheadBytes / BLOCK_BYTES, traffic);
        int from = (int) (position % BLOCK_BYTES);
        int done = 0;
        for (byte[] block : found) {
            int count = Math.min(length - done, block.length - from);
            System.arraycopy(block, from, target, done, count);
            done += count;
            from = 0;
        }
        return isFetched;
    }

    /// Fills `found` with the blocks that are here.
    ///
    /// @return adjacent blocks that the caller must fetch; they include all that are missing
    private List<Key> findOrClaim(StoredFile file, long first, byte[][] found, int aheadBlocks)
            throws InterruptedException {
        lock.lockInterruptibly();
        try {
            while (LongStream.range(first, first + found.length)
                    .anyMatch(number -> fetching.contains(new Key(file.object(), number)))) {
                fetchEnded.await();
            }
            int from = found.length;
            int to = -1;
            for (int i = 0; i < found.length; i++) {
                byte[] block = blocks.get(new Key(file.object(), first + i));
                if (block == null) {
                    from = Math.min(from, i);
                    to = i;
                } else {
                    found[i] = block;
                }
            }
            var claimed = new ArrayList<Key>();
            if (to < 0) {
                return claimed;
            }
            long last = Math.min(first + to + aheadBlocks, (file.sizeBytes() - 1) / BLOCK_BYTES);
            for (long number = first + from; number <= last; number++) {
                var key = new Key(file.object(), number);
                if ((number > first + to && blocks.containsKey(key)) || !fetching.add(key)) {
                    break;
                }
                claimed.add(key);
            }
            return claimed;
        } finally {
            lock.unlock();
        }
    }

    private List<byte[]> fetch(StoredFile file, List<Key> claimed, StoreTraffic traffic)
            throws InterruptedException {
        var fetched = new ArrayList<byte[]>();
        try {
            long start = claimed.getFirst().number() * BLOCK_BYTES;
            int length =
                    (int) Math.min((long) claimed.size() * BLOCK_BYTES, file.sizeBytes() - start);
            byte[] bytes;
            places.acquire();
            try {
                bytes = file.read(store, start, length, traffic);
            } finally {
                places.release();
            }
            for (int at = 0; at < length; at += BLOCK_BYTES) {
                fetched.add(Arrays.copyOfRange(bytes, at, Math.min(length, at + BLOCK_BYTES)));
            }
            return fetched;
        } finally {
            endFetch(claimed, fetched);
        }
    }

    private void endFetch(List<Key> claimed, List<byte[]> fetched) {
        lock.lock();
        try {
            claimed.forEach(fetching::remove);
            for (int i = 0; i < fetched.size(); i++) {
                blocks.put(claimed.get(i), fetched.get(i));
            }
            while (blocks.size() > blocksMax) {
                blocks.pollFirstEntry();
            }
            fetchEnded.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
