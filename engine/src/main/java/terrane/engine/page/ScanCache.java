package terrane.engine.page;

import org.jspecify.annotations.Nullable;

import terrane.core.memory.HeapBorrower;

import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/// Remembers what queries have learned of data that never changes: mostly decoded pages, because
/// unpacking one takes longer than all the rest of a small query. [CacheEntries] decides what is
/// forgotten. Safe for many threads; [#find] takes no lock, because scans call it for each page.
public final class ScanCache implements HeapBorrower {
    /// Of a key and its places in the map and in a queue.
    private static final int OVERHEAD_BYTES = 220;

    /// How many times its size it borrows at most. [ForgottenKeys] remembers few more pages.
    private static final int LOAN_FACTOR = 3;

    private final long bytesMax;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile CacheEntries entries;

    /// @param source the name of a data file, which is random, or the identity of a memtable
    /// @param number tells the entries of one kind apart
    public record Key(Object source, Object kind, int number) {}

    /// Immutable, or put again after each change.
    public interface Entry {
        long sizeBytes();
    }

    public ScanCache(long bytesMax) {
        this.bytesMax = bytesMax;
        this.entries = new CacheEntries(bytesMax);
    }

    public long bytesMax() {
        return bytesMax;
    }

    @Override
    public long borrowedBytes() {
        return entries.borrowedBytes();
    }

    /// Only pages that a repeated scan would decode again and again take the loan. No other method
    /// counts them.
    @Override
    public void limitLoan(long bytes) {
        var current = entries;
        current.setLoan(Math.min(bytes, LOAN_FACTOR * bytesMax));
        if (current.borrowedBytes() > bytes) {
            lock.lock();
            try {
                current.repay();
            } finally {
                lock.unlock();
            }
        }
    }

    public @Nullable Entry find(Key key) {
        return entries.find(key);
    }

    public void put(Key key, Entry entry) {
        lock.lock();
        try {
            entries.put(key, entry, size(entry));
        } finally {
            lock.unlock();
        }
    }

    /// So that all threads get the same entry.
    public Entry findOrPut(Key key, Supplier<Entry> made) {
        lock.lock();
        try {
            var entry = entries.find(key);
            if (entry == null) {
                entry = made.get();
                entries.put(key, entry, size(entry));
            }
            return entry;
        } finally {
            lock.unlock();
        }
    }

    /// For entries of which one query may bring any number. Together they take only the free room
    /// and a small part from the others.
    public void putPassing(Key key, Entry entry) {
        lock.lock();
        try {
            entries.putPassing(key, entry, size(entry));
        } finally {
            lock.unlock();
        }
    }

    /// Asks before [#putPassing] of a large entry that is seldom needed again. It gets free room,
    /// or the place of entries that were not used since it was last refused.
    public boolean admits(Key key, long sizeBytes) {
        lock.lock();
        try {
            return entries.admits(key, sizeBytes + OVERHEAD_BYTES);
        } finally {
            lock.unlock();
        }
    }

    /// Asks before a *filter* is made: a small entry that stands for a large one. The first answer
    /// for a key is no. Filters take up to half of the cache, and then the place of those that were
    /// not used since this one was last refused.
    public boolean admitsFilter(Key key) {
        lock.lock();
        try {
            return entries.admitsFilter(key, OVERHEAD_BYTES);
        } finally {
            lock.unlock();
        }
    }

    /// After [#admitsFilter].
    public void putFilter(Key key, Entry entry) {
        lock.lock();
        try {
            entries.putFilter(key, entry, size(entry));
        } finally {
            lock.unlock();
        }
    }

    /// Leaves out an entry that would replace more than half of what the cache can hold.
    public void putUnlessHuge(Key key, Entry entry) {
        if (size(entry) <= bytesMax / 2) {
            put(key, entry);
        }
    }

    /// Whether so many more bytes would replace nothing, and still leave a tenth for queries.
    public boolean hasRoom(long bytes) {
        return sizeBytes() + bytes <= bytesMax - bytesMax / 10;
    }

    public long sizeBytes() {
        lock.lock();
        try {
            return entries.sizeBytes();
        } finally {
            lock.unlock();
        }
    }

    public void clear() {
        lock.lock();
        try {
            entries = new CacheEntries(bytesMax);
        } finally {
            lock.unlock();
        }
    }

    private static long size(Entry entry) {
        return entry.sizeBytes() + OVERHEAD_BYTES;
    }
}
