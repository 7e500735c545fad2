package terrane.frontend.protocol.prometheus;

import org.jspecify.annotations.Nullable;

import terrane.core.HeapLimit;
import terrane.frontend.write.CachedShape;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;

/// Remembers the shapes that senders use, by the bytes of their metric and their labels' names
/// (decision 0070). An entry follows from these bytes alone, but for the table that its
/// [CachedShape] has for one version of the catalog. New shapes replace others one by one.
/// Thread-safe, without locks.
public final class ShapeCache {
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    /// About 30,000 shapes; the exporters of a large Kubernetes cluster have some thousands.
    private static final long SIZE_BYTES_MAX = HeapLimit.of(32L << 20, 64);

    /// One place for so many bytes of the limit.
    private static final int PLACE_BYTES = 512;

    /// In how many neighbouring places a shape may be.
    private static final int CHOICES = 4;

    /// @param order the places, among the labels as they are sent, of those in the shape
    record Entry(byte[] key, CachedShape shape, int[] order) {
        long sizeBytes() {
            return 400 + 4L * key.length + 56L * order.length;
        }
    }

    private final AtomicReferenceArray<@Nullable Entry> places;
    private final AtomicLong sizeBytes = new AtomicLong();
    private final AtomicLong replacedCount = new AtomicLong();
    private final long sizeBytesMax;

    public ShapeCache() {
        this(SIZE_BYTES_MAX);
    }

    ShapeCache(long sizeBytesMax) {
        this.sizeBytesMax = sizeBytesMax;
        int count = (int) Math.max(CHOICES, sizeBytesMax / PLACE_BYTES);
        this.places = new AtomicReferenceArray<>(Integer.highestOneBit(count));
    }

    /// @param key its first `length` bytes count
    @Nullable Entry find(byte[] key, int length) {
        int hash = hash(key, length);
        for (int i = 0; i < CHOICES; i++) {
            var entry = places.get(place(hash + i));
            if (entry != null && Arrays.equals(entry.key, 0, entry.key.length, key, 0, length)) {
                return entry;
            }
        }
        return null;
    }

    void put(Entry entry) {
        int hash = hash(entry.key, entry.key.length);
        int choice = 0;
        while (choice < CHOICES && places.get(place(hash + choice)) != null) {
            choice++;
        }
        set(hash + (choice < CHOICES ? choice : nextVictim() & (CHOICES - 1)), entry);
        for (int i = 0; i < places.length() && sizeBytes.get() > sizeBytesMax; i++) {
            set(nextVictim(), null);
        }
    }

    long sizeBytes() {
        return sizeBytes.get();
    }

    private int nextVictim() {
        return (int) replacedCount.getAndIncrement();
    }

    private void set(int number, @Nullable Entry entry) {
        var before = places.getAndSet(place(number), entry);
        sizeBytes.addAndGet(
                (entry == null ? 0 : entry.sizeBytes())
                        - (before == null ? 0 : before.sizeBytes()));
    }

    private int place(int number) {
        return number & (places.length() - 1);
    }

    private static int hash(byte[] key, int length) {
        long hash = length;
        int at = 0;
        for (; at + 8 <= length; at += 8) {
            hash = Long.rotateLeft((hash ^ (long) LONG.get(key, at)) * MULTIPLIER, 29);
        }
        for (; at < length; at++) {
            hash = Long.rotateLeft(hash, 8) ^ key[at];
        }
        return (int) (((hash ^ (hash >>> 32)) * MULTIPLIER) >>> 32);
    }
}
