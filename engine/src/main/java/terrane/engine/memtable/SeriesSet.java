package terrane.engine.memtable;

import java.util.BitSet;

/// Some series of a memtable, by their numbers. Immutable.
public final class SeriesSet {
    private final long[] words;
    private final int least;

    private SeriesSet(long[] words, int least) {
        this.words = words;
        this.least = least;
    }

    public static SeriesSet of(BitSet numbers) {
        return new SeriesSet(numbers.toLongArray(), Math.max(0, numbers.nextSetBit(0)));
    }

    /// @param numbers ascending, at least one
    public static SeriesSet of(int[] numbers) {
        long[] words = new long[(numbers[numbers.length - 1] >> 6) + 1];
        for (int number : numbers) {
            words[number >> 6] |= 1L << number;
        }
        return new SeriesSet(words, numbers[0]);
    }

    /// Whether it may have a number from `from` to `to`, both included.
    boolean overlaps(int from, int to) {
        return to >= least && from >> 6 < words.length;
    }

    /// The first number from `from` on; `end` if there is none below that.
    int next(int from, int end) {
        int last = Math.min((end - 1) >> 6, words.length - 1);
        long mask = -1L << from;
        for (int word = from >> 6; word <= last; word++, mask = -1L) {
            long bits = words[word] & mask;
            if (bits != 0) {
                return Math.min(end, (word << 6) + Long.numberOfTrailingZeros(bits));
            }
        }
        return end;
    }
}
