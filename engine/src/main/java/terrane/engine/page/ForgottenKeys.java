package terrane.engine.page;

/// When entries that [CacheEntries] no longer has were last used. A key has one of a few slots,
/// which it shares with others. Where they are too many, the oldest is lost and counts as new.
final class ForgottenKeys {
    private static final int SLOTS_MIN = 1 << 15;
    private static final int SLOTS_MAX = 1 << 21;

    /// Of the cache, for each slot: a quarter of the smallest whole page.
    private static final int SLOT_BYTES = 4 << 10;

    /// Among how many slots a key chooses. In a repeated scan, each key that is lost pushes a page
    /// out that the scan is about to need.
    private static final int CHOICES = 8;

    private final int[] hashes;
    private final long[] uses;

    ForgottenKeys(long cacheBytes) {
        int slots =
                Integer.highestOneBit(Math.clamp(cacheBytes / SLOT_BYTES, SLOTS_MIN, SLOTS_MAX));
        this.hashes = new int[slots];
        this.uses = new long[slots];
    }

    void note(ScanCache.Key key, long lastUse) {
        int hash = key.hashCode();
        int slot = slot(hash);
        hashes[slot] = hash;
        uses[slot] = lastUse;
    }

    /// 0 if that is not known.
    long lastUse(ScanCache.Key key) {
        int hash = key.hashCode();
        int slot = slot(hash);
        return hashes[slot] == hash ? uses[slot] : 0;
    }

    /// The slot that has a hash, or else the oldest of its choices.
    private int slot(int hash) {
        int first = (hash * 0x9E37_79B9) >>> Integer.numberOfLeadingZeros(uses.length - 1);
        int oldest = first & -CHOICES;
        for (int slot = oldest; slot <= (first | (CHOICES - 1)); slot++) {
            if (hashes[slot] == hash) {
                return slot;
            }
            oldest = uses[slot] < uses[oldest] ? slot : oldest;
        }
        return oldest;
    }
}
