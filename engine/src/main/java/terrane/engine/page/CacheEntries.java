package terrane.engine.page;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;

/// The entries of a [ScanCache]. Forgets what was not used for the longest time, with one
/// exception. A repeated scan of more than fits would then lose each page just before it needs it.
/// So a page that was forgotten, and comes back later than all others have, only passes through a
/// small part of the cache, and the rest stays. Not thread-safe.
final class CacheEntries {
    /// The part of the cache that passing entries may take from the others.
    private static final int PASSING_PART = 16;

    /// Keys that share a slot push each other out, and count as new then.
    private static final int FORGOTTEN_SLOTS_MIN = 1 << 15;

    /// Of the cache, for each slot: a quarter of the smallest whole page.
    private static final int SLOT_BYTES = 4 << 10;

    private final long bytesMax;
    private final Queue kept = new Queue();
    private final Queue passing = new Queue();
    private final int[] forgottenHashes;
    private final long[] forgottenUses;

    /// Serves as the time; the first use is 1.
    private long uses;

    private static final class Held {
        final ScanCache.Entry entry;
        final long sizeBytes;
        long lastUse;

        Held(ScanCache.Entry entry, long sizeBytes, long lastUse) {
            this.entry = entry;
            this.sizeBytes = sizeBytes;
            this.lastUse = lastUse;
        }
    }

    private static final class Queue {
        /// In the order of their last use.
        final LinkedHashMap<ScanCache.Key, Held> entries = new LinkedHashMap<>(16, 0.75f, true);

        long sizeBytes;

        long oldestUse() {
            return entries.isEmpty() ? Long.MAX_VALUE : entries.firstEntry().getValue().lastUse;
        }

        boolean remove(ScanCache.Key key) {
            var held = entries.remove(key);
            sizeBytes -= held == null ? 0 : held.sizeBytes;
            return held != null;
        }
    }

    CacheEntries(long bytesMax) {
        this.bytesMax = bytesMax;
        int slots =
                Integer.highestOneBit(
                        Math.clamp(bytesMax / SLOT_BYTES, FORGOTTEN_SLOTS_MIN, 1 << 21));
        this.forgottenHashes = new int[slots];
        this.forgottenUses = new long[slots];
    }

    long sizeBytes() {
        return kept.sizeBytes + passing.sizeBytes;
    }

    ScanCache.@Nullable Entry find(ScanCache.Key key) {
        var held = kept.entries.get(key);
        held = held == null ? passing.entries.get(key) : held;
        if (held == null) {
            return null;
        }
        held.lastUse = ++uses;
        return held.entry;
    }

    /// The entry stays at least until the next one comes, however large it is.
    void put(ScanCache.Key key, ScanCache.Entry entry, long sizeBytes) {
        boolean wasKept = kept.remove(key);
        boolean wasPassing = passing.remove(key);
        boolean isFull = sizeBytes() + sizeBytes > bytesMax;
        var queue = wasPassing || (!wasKept && isFull && comesBackLate(key)) ? passing : kept;
        add(queue, key, entry, sizeBytes);
    }

    /// See [ScanCache#putPassing].
    void putPassing(ScanCache.Key key, ScanCache.Entry entry, long sizeBytes) {
        if (sizeBytes <= bytesMax / PASSING_PART && find(key) == null) {
            add(passing, key, entry, sizeBytes);
        }
    }

    /// See [ScanCache#admits].
    boolean admits(ScanCache.Key key, long sizeBytes) {
        if (sizeBytes > bytesMax / PASSING_PART) {
            return false;
        }
        long lastUse = forgottenUse(key);
        while (sizeBytes() + sizeBytes > bytesMax) {
            var older = passing.oldestUse() < kept.oldestUse() ? passing : kept;
            if (older.oldestUse() > lastUse) {
                noteForgotten(key, ++uses);
                return false;
            }
            forgetOldest(older);
        }
        return true;
    }

    private void add(Queue queue, ScanCache.Key key, ScanCache.Entry entry, long sizeBytes) {
        while (sizeBytes() > 0 && sizeBytes() + sizeBytes > bytesMax) {
            boolean hasShare = passing.sizeBytes > bytesMax / PASSING_PART;
            forgetOldest(hasShare || passing.oldestUse() < kept.oldestUse() ? passing : kept);
        }
        queue.entries.put(key, new Held(entry, sizeBytes, ++uses));
        queue.sizeBytes += sizeBytes;
    }

    private boolean comesBackLate(ScanCache.Key key) {
        long lastUse = forgottenUse(key);
        return lastUse > 0 && lastUse < kept.oldestUse() && !kept.entries.isEmpty();
    }

    private void forgetOldest(Queue queue) {
        var oldest = queue.entries.pollFirstEntry();
        queue.sizeBytes -= oldest.getValue().sizeBytes;
        noteForgotten(oldest.getKey(), oldest.getValue().lastUse);
    }

    private void noteForgotten(ScanCache.Key key, long lastUse) {
        int hash = key.hashCode();
        forgottenHashes[slot(hash)] = hash;
        forgottenUses[slot(hash)] = lastUse;
    }

    /// The last use of an entry that is not here; 0 if that is not known.
    private long forgottenUse(ScanCache.Key key) {
        int hash = key.hashCode();
        return forgottenHashes[slot(hash)] == hash ? forgottenUses[slot(hash)] : 0;
    }

    private int slot(int hash) {
        return (hash * 0x9E37_79B9) >>> Integer.numberOfLeadingZeros(forgottenUses.length - 1);
    }
}
