package terrane.frontend.write.series;

import com.dynatrace.hash4j.hashing.Hasher128;

/// For each row of one request, a hash of the bytes by which its sender names its series.
public final class Fingerprints {
    private final Hasher128 hasher;
    private final long salt;
    private final long[] words;
    private final int[] keyBytes;
    private int count;

    /// @param salt tells databases apart
    Fingerprints(Hasher128 hasher, long salt, int rowsMax) {
        this.hasher = hasher;
        this.salt = salt;
        this.words = new long[2 * rowsMax];
        this.keyBytes = new int[rowsMax];
    }

    /// Adds a row. Equal bytes must mean the same series.
    public void add(byte[] key, int from, int length) {
        var hash = hasher.hashBytesTo128Bits(key, from, length);
        words[2 * count] = hash.getMostSignificantBits() ^ salt;
        words[2 * count + 1] = hash.getLeastSignificantBits();
        keyBytes[count++] = length;
    }

    public int count() {
        return count;
    }

    /// What the tags of a row may take in a batch. With more, its number must not be learned: the
    /// rows of a numbered batch must fit into one record with their tags too.
    public int tagBytesMax(int row) {
        return 2 * keyBytes[row];
    }

    long high(int row) {
        return words[2 * row];
    }

    long low(int row) {
        return words[2 * row + 1];
    }
}
