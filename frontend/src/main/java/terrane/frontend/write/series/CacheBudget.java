package terrane.frontend.write.series;

import terrane.core.HeapLimit;

/// Says when a parser forgets its series. If they seldom came again before its cache was full, it
/// keeps few for a while: small tables stay in the processor's cache, and die young.
public final class CacheBudget {
    /// What a parser may remember: the texts of about 250,000 hosts of the TSBS shape.
    public static final long BYTES_MAX = HeapLimit.of(64L << 20, 12);

    /// What a series takes at least, with its place among the values of its tags.
    private static final int SERIES_BYTES = 200;

    static final int FEW_SERIES = 1 << 13;

    /// It tries a full cache again when it has learned so many times as many series.
    static final int PAUSE_FACTOR = 16;

    private final long bytesMax;

    /// Since the cache was empty.
    private long lineCount;

    private long seriesOfPause;

    public CacheBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    public void countLine() {
        lineCount++;
    }

    /// Is asked before each request. If so, the caller empties the cache.
    public boolean mustForget(long seriesCount, long bytes) {
        boolean isFull = Math.max(bytes, seriesCount * SERIES_BYTES) > bytesMax;
        if (!isFull && (seriesOfPause <= 0 || seriesCount < FEW_SERIES)) {
            return false;
        }
        if (seriesOfPause > 0) {
            seriesOfPause -= seriesCount;
        } else if (lineCount < 2 * seriesCount) {
            seriesOfPause = PAUSE_FACTOR * seriesCount;
        }
        lineCount = 0;
        return true;
    }
}
