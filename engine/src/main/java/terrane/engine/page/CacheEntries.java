package terrane.engine.page;

import org.jspecify.annotations.Nullable;

import java.lang.ref.SoftReference;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/// The entries of a [ScanCache]. Forgets what was not used for the longest time, with one
/// exception. A repeated scan of more than fits would then lose each page just before it needs it.
/// So a page that was forgotten, and comes back later than all others have, replaces none of them.
/// It gets *borrowed* room, or else only passes through a small part of the cache. A *filter*
/// spares the work of a much larger entry, and so ages more slowly.
///
/// Any thread may call [#find], [#borrowedBytes] and [#setLoan] at any time. All other calls must
/// not overlap.
final class CacheEntries {
    /// The part of the cache that passing entries may take from the others.
    private static final int PASSING_PART = 16;

    /// The part of the cache that filters may have.
    private static final int FILTER_PART = 2;

    /// How many times longer a filter stays unused. Otherwise each page that a scan unpacks for
    /// want of one would replace so many others.
    private static final int FILTER_WORTH = 16;

    /// From this share of their part on, a new filter may replace another one.
    private static final double FULL_SHARE = 0.95;

    private static final ScanCache.Entry MARK = () -> 0;

    private final long bytesMax;
    private final Map<ScanCache.Key, Held> entries = new ConcurrentHashMap<>();
    private final Queue kept = new Queue(1);
    private final Queue passing = new Queue(1);
    private final Queue filters = new Queue(FILTER_WORTH);
    private final Queue borrowed = new Queue(1);
    private final ForgottenKeys forgotten;
    private volatile long loanBytes;

    /// A borrowed entry. The collector takes it if the heap fills faster than the loan is repaid.
    private record Reclaimable(SoftReference<ScanCache.Entry> entry) implements ScanCache.Entry {
        @Override
        public long sizeBytes() {
            return 0;
        }
    }

    /// Only a new or refused entry advances it, so that threads which find their entries write
    /// nothing that they share. All uses between two of these are equally old.
    private volatile long time = 1;

    private static final class Held {
        final ScanCache.Key key;
        final ScanCache.Entry entry;
        final long sizeBytes;
        final Queue queue;
        final long added;

        /// The use by which its queue has sorted it.
        long sortedUse;

        volatile long lastUse;

        Held(ScanCache.Key key, ScanCache.Entry entry, long sizeBytes, Queue queue, long added) {
            this.key = key;
            this.entry = entry;
            this.sizeBytes = sizeBytes;
            this.queue = queue;
            this.added = added;
            this.sortedUse = added;
            this.lastUse = added;
        }
    }

    /// Learns of an entry's later uses only when it has come to the front.
    private static final class Queue {
        private final TreeSet<Held> sorted =
                new TreeSet<>(
                        Comparator.<Held>comparingLong(held -> held.sortedUse)
                                .thenComparingLong(held -> held.added));

        private final int worth;
        volatile long sizeBytes;

        Queue(int worth) {
            this.worth = worth;
        }

        /// The queue must not be empty.
        Held oldest() {
            var first = sorted.first();
            while (first.lastUse > first.sortedUse) {
                sorted.pollFirst();
                first.sortedUse = first.lastUse;
                sorted.add(first);
                first = sorted.first();
            }
            return first;
        }

        long oldestUse() {
            return sorted.isEmpty() ? Long.MAX_VALUE : oldest().sortedUse;
        }

        /// As [#oldestUse], to compare with entries of other queues.
        long weightedUse(long now) {
            return sorted.isEmpty() ? Long.MAX_VALUE : now - (now - oldestUse()) / worth;
        }

        void add(Held held) {
            sorted.add(held);
            resize(held.sizeBytes);
        }

        void remove(Held held) {
            sorted.remove(held);
            resize(-held.sizeBytes);
        }

        @SuppressWarnings("NonAtomicVolatileUpdate") // other threads only read it
        private void resize(long bytes) {
            sizeBytes += bytes;
        }
    }

    CacheEntries(long bytesMax) {
        this.bytesMax = bytesMax;
        this.forgotten = new ForgottenKeys(bytesMax);
    }

    long sizeBytes() {
        return kept.sizeBytes + passing.sizeBytes + filters.sizeBytes;
    }

    long borrowedBytes() {
        return borrowed.sizeBytes;
    }

    void setLoan(long bytes) {
        loanBytes = bytes;
    }

    /// Forgets the borrowed entries that the loan no longer covers.
    void repay() {
        while (borrowed.sizeBytes > loanBytes) {
            forgetOldest(borrowed);
        }
    }

    ScanCache.@Nullable Entry find(ScanCache.Key key) {
        var held = entries.get(key);
        if (held == null) {
            return null;
        }
        long now = time;
        if (held.lastUse < now) {
            held.lastUse = now;
        }
        return held.entry instanceof Reclaimable(var entry) ? entry.get() : held.entry;
    }

    /// The entry stays at least until the next one comes, however large it is.
    void put(ScanCache.Key key, ScanCache.Entry entry, long sizeBytes) {
        var replaced = entries.get(key);
        if (replaced != null) {
            replaced.queue.remove(replaced);
        }
        if (replaced != null && replaced.queue != borrowed) {
            add(replaced.queue, key, entry, sizeBytes);
        } else if (sizeBytes() + sizeBytes <= bytesMax || !comesBackLate(key)) {
            add(kept, key, entry, sizeBytes);
        } else if (makeRoomInLoan(key, sizeBytes)) {
            hold(borrowed, key, new Reclaimable(new SoftReference<>(entry)), sizeBytes);
        } else {
            add(passing, key, entry, sizeBytes);
        }
    }

    /// Forgets only borrowed entries that have not been used since this one last was.
    private boolean makeRoomInLoan(ScanCache.Key key, long sizeBytes) {
        long lastUse = forgotten.lastUse(key);
        long loan = loanBytes;
        while (borrowed.sizeBytes + sizeBytes > loan && borrowed.oldestUse() < lastUse) {
            forgetOldest(borrowed);
        }
        return borrowed.sizeBytes + sizeBytes <= loan;
    }

    /// See [ScanCache#putPassing].
    void putPassing(ScanCache.Key key, ScanCache.Entry entry, long sizeBytes) {
        if (sizeBytes <= bytesMax / PASSING_PART && find(key) == null) {
            remove(key); // the place of an entry that the collector has taken
            add(passing, key, entry, sizeBytes);
        }
    }

    /// See [ScanCache#admits].
    boolean admits(ScanCache.Key key, long sizeBytes) {
        if (sizeBytes > bytesMax / PASSING_PART) {
            return false;
        }
        long lastUse = forgotten.lastUse(key);
        while (sizeBytes() + sizeBytes > bytesMax) {
            var older = older();
            if (older.weightedUse(time) > lastUse) {
                forgotten.note(key, tick());
                return false;
            }
            forgetOldest(older);
        }
        return true;
    }

    /// See [ScanCache#admitsFilter]. A refusal leaves a mark in the filter's place, because those
    /// of forgotten keys push each other out.
    boolean admitsFilter(ScanCache.Key key, long markBytes) {
        var mark = entries.get(key);
        boolean isAdmitted =
                mark != null
                        && (filters.sizeBytes <= filterBytesMax() * FULL_SHARE
                                || filters.oldestUse() < mark.added);
        if (!isAdmitted) {
            putFilter(key, MARK, markBytes);
        }
        return isAdmitted;
    }

    void putFilter(ScanCache.Key key, ScanCache.Entry entry, long sizeBytes) {
        remove(key);
        while (filters.sizeBytes > 0 && filters.sizeBytes + sizeBytes > filterBytesMax()) {
            forgetOldest(filters);
        }
        add(filters, key, entry, sizeBytes);
    }

    private void remove(ScanCache.Key key) {
        var held = entries.remove(key);
        if (held != null) {
            held.queue.remove(held);
        }
    }

    private long filterBytesMax() {
        return bytesMax / FILTER_PART;
    }

    private void add(Queue queue, ScanCache.Key key, ScanCache.Entry entry, long sizeBytes) {
        while (sizeBytes() > 0 && sizeBytes() + sizeBytes > bytesMax) {
            forgetOldest(passing.sizeBytes > bytesMax / PASSING_PART ? passing : older());
        }
        hold(queue, key, entry, sizeBytes);
    }

    private void hold(Queue queue, ScanCache.Key key, ScanCache.Entry entry, long sizeBytes) {
        var held = new Held(key, entry, sizeBytes, queue, tick());
        queue.add(held);
        entries.put(key, held);
    }

    /// A time after all earlier uses, and before all later ones.
    private long tick() {
        long now = time + 1;
        time = now + 1;
        return now;
    }

    private Queue older() {
        var pages = passing.oldestUse() <= kept.oldestUse() ? passing : kept;
        return pages.oldestUse() <= filters.weightedUse(time) ? pages : filters;
    }

    private boolean comesBackLate(ScanCache.Key key) {
        long lastUse = forgotten.lastUse(key);
        return lastUse > 0 && kept.sizeBytes > 0 && lastUse < kept.oldestUse();
    }

    private void forgetOldest(Queue queue) {
        var oldest = queue.oldest();
        queue.remove(oldest);
        entries.remove(oldest.key);
        forgotten.note(oldest.key, oldest.sortedUse);
    }
}
