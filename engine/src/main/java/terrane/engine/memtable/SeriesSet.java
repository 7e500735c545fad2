package terrane.engine.memtable;

import java.util.BitSet;

/// Some series of a memtable, by their numbers. Immutable.
public final class SeriesSet {
    /// From the one with the least number on, so that a few series among millions take few.
    private final long[] words;

    private final int least;

    private SeriesSet(long[] words, int least) {
        this.words = words;
        this.least = least;
    }

    public static SeriesSet of(BitSet numbers) {
        int least = Math.max(0, numbers.nextSetBit(0));
        return new SeriesSet(
                numbers.get(least & -Long.SIZE, numbers.length()).toLongArray(), least);
    }

    /// @param numbers ascending, at least one
    public static SeriesSet of(int[] numbers) {
        int first = numbers[0] >> 6;
        long[] words = new long[(numbers[numbers.length - 1] >> 6) - first + 1];
        for (int number : numbers) {
            words[(number >> 6) - first] |= 1L << number;
        }
        return new SeriesSet(words, numbers[0]);
    }

    /// Whether it may have a number from `from` to `to`, both included.
    boolean overlaps(int from, int to) {
        return to >= least && from >> 6 < (least >> 6) + words.length;
    }

    /// The first number from `from` on; `end` if there is none below that.
    int next(int from, int end) {
        int first = least >> 6;
        int start = Math.max(from, least);
        int last = Math.min((end - 1) >> 6, first + words.length - 1);
        long mask = -1L << start;
        for (int word = start >> 6; word <= last; word++, mask = -1L) {
            long bits = words[word - first] & mask;
            if (bits != 0) {
                return Math.min(end, (word << 6) + Long.numberOfTrailingZeros(bits));
            }
        }
        return end;
    }
}
