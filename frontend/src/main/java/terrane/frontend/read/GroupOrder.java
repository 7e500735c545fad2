package terrane.frontend.read;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/// Sorts groups by some numbers of each. If these fit into 63 bits with the group's own number, as
/// they mostly do, plain integers are sorted.
record GroupOrder(int groupCount, List<long[]> keys) {
    private static final int DIGIT_BITS = 8;

    /// Of fewer groups than this share, a heap finds the first ones faster than a sort.
    private static final int HEAP_SHARE = 32;

    /// The first so many of [#sorted].
    int[] first(long limit) {
        if (limit == 0 || limit >= groupCount / HEAP_SHARE) {
            return Arrays.copyOf(sorted(), (int) Math.min(groupCount, limit));
        }
        Comparator<Integer> order = this::compare;
        var best = new PriorityQueue<>(order.thenComparing(Integer::compare).reversed());
        for (int group = 0; group < groupCount; group++) {
            if (best.size() < limit) {
                best.add(group);
            } else if (compare(group, best.element()) < 0) {
                best.remove();
                best.add(group);
            }
        }
        int[] first = new int[best.size()];
        for (int i = first.length - 1; i >= 0; i--) {
            first[i] = best.remove();
        }
        return first;
    }

    /// The groups, sorted by the first key, then by the next. Groups with equal keys keep their
    /// order.
    int[] sorted() {
        long[] packed = new long[groupCount];
        int bits = Integer.SIZE - Integer.numberOfLeadingZeros(groupCount);
        int bitsOfGroup = bits;
        for (long[] key : keys) {
            long least = Long.MAX_VALUE;
            long most = Long.MIN_VALUE;
            for (long value : key) {
                least = Math.min(least, value);
                most = Math.max(most, value);
            }
            long range = most - least; // negative if it overflows
            int width = Long.SIZE - Long.numberOfLeadingZeros(range);
            bits += width;
            if (bits >= Long.SIZE) {
                return compared();
            }
            for (int group = 0; group < groupCount; group++) {
                packed[group] = (packed[group] << width) | (key[group] - least);
            }
        }
        for (int group = 0; group < groupCount; group++) {
            packed[group] = (packed[group] << bitsOfGroup) | group;
        }
        for (int shift = bitsOfGroup; shift < bits; shift += DIGIT_BITS) {
            packed = sortedByDigit(packed, shift);
        }
        int[] sorted = new int[groupCount];
        for (int i = 0; i < groupCount; i++) {
            sorted[i] = (int) (packed[i] & ((1L << bitsOfGroup) - 1));
        }
        return sorted;
    }

    /// One pass of a radix sort. An hour and a host take two.
    private static long[] sortedByDigit(long[] numbers, int shift) {
        int mask = (1 << DIGIT_BITS) - 1;
        int[] places = new int[mask + 2];
        for (long number : numbers) {
            places[((int) (number >>> shift) & mask) + 1]++;
        }
        for (int digit = 1; digit <= mask; digit++) {
            places[digit] += places[digit - 1];
        }
        long[] sorted = new long[numbers.length];
        for (long number : numbers) {
            sorted[places[(int) (number >>> shift) & mask]++] = number;
        }
        return sorted;
    }

    private int[] compared() {
        var groups = new Integer[groupCount];
        Arrays.setAll(groups, i -> i);
        Arrays.sort(groups, this::compare);
        return Arrays.stream(groups).mapToInt(group -> group).toArray();
    }

    private int compare(int left, int right) {
        for (long[] key : keys) {
            if (key[left] != key[right]) {
                return Long.compare(key[left], key[right]);
            }
        }
        return 0;
    }
}
