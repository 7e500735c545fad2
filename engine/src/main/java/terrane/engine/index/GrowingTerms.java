package terrane.engine.index;

import terrane.core.tags.TextRanges;
import terrane.core.tags.ValueList;

import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Keys and postings in memory, which get more. The keys are shared with their owner, not copied.
/// Not thread-safe.
class GrowingTerms implements Terms, Terms.Term {
    final PostingLists postings = new PostingLists();

    private ValueList keys = ValueList.EMPTY;
    private int keyCount;

    /// Code + 1 at each taken place; at most half full. Has the first `hashedCount` keys.
    private int[] places = new int[16];

    private int hashedCount;

    /// The key that is being visited.
    private int code;

    /// @param all begin with the keys that were passed before
    void setKeys(ValueList all) {
        if (all.count() > keyCount) {
            keys = all;
            keyCount = all.count();
        }
    }

    int keyCount() {
        return keyCount;
    }

    private int firstPlace(byte[] key) {
        long mixed = Arrays.hashCode(key) * 0x9E37_79B9_7F4A_7C15L;
        return (int) (mixed >>> 32) & (places.length - 1);
    }

    private void hashNewKeys() {
        if (2 * keyCount > places.length) {
            places = new int[4 * Integer.highestOneBit(keyCount)];
            hashedCount = 0;
        }
        for (; hashedCount < keyCount; hashedCount++) {
            int place = firstPlace(keys.get(hashedCount));
            while (places[place] != 0) {
                place = (place + 1) & (places.length - 1);
            }
            places[place] = hashedCount + 1;
        }
    }

    @Override
    public void find(byte[][] wanted, Consumer<Term> visitor) {
        hashNewKeys();
        for (byte[] key : wanted) {
            int place = firstPlace(key);
            while (places[place] != 0 && !Arrays.equals(keys.get(places[place] - 1), key)) {
                place = (place + 1) & (places.length - 1);
            }
            if (places[place] != 0) {
                code = places[place] - 1;
                visitor.accept(this);
            }
        }
    }

    /// The codes of all keys that may lie in some ranges.
    IntStream candidates(TextRanges ranges) {
        return IntStream.range(0, keyCount);
    }

    /// The keys have no order, so it passes over them only once.
    @Override
    public void scan(TextRanges ranges, Consumer<Term> visitor) {
        candidates(ranges)
                .forEach(each -> {
                    if (ranges.contains(keys.get(each))) {
                        code = each;
                        visitor.accept(this);
                    }
                });
    }

    @Override
    public long scanCost(TextRanges ranges) {
        return keyCount;
    }

    @Override
    public int code() {
        return code;
    }

    @Override
    public byte[] key() {
        return keys.get(code);
    }

    @Override
    public int count() {
        return postings.count(code);
    }

    @Override
    public int[] postings() {
        return postings.toArray(code);
    }

    @Override
    public void addTo(BitSet set) {
        postings.addTo(code, set);
    }

    @Override
    public int anyIn(BitSet set) {
        return postings.anyIn(code, set);
    }
}
