package terrane.query.promql.cardinality;

import terrane.core.cardinality.KeyNumbers;
import terrane.query.promql.QueryMemory;

import java.util.Arrays;
import java.util.stream.IntStream;

/// The values of a label with the least hashes, and the periods in which each has a row. Counts are
/// exact until it is full, and then estimated from half as many at least. Not thread-safe.
final class ValueSample {
    /// For one label in one metric. The standard error of more is 1.6 % at most.
    static final int OF_METRIC = (1 << 13) - 1;

    private static final int EMPTY_BYTES = 512;
    private static final int VALUE_BYTES = 17;

    private final int capacity;
    private final QueryMemory memory;

    /// Without their lowest bit, so that they are not negative.
    private KeyNumbers hashes = new KeyNumbers();

    private byte[] periods = new byte[16];

    /// Greater ones are not kept.
    private long bound = Long.MAX_VALUE;

    /// @param capacity 1 less than a power of two uses the memory best
    ValueSample(int capacity, QueryMemory memory) {
        this.capacity = capacity;
        this.memory = memory;
        memory.add(EMPTY_BYTES);
    }

    void add(long hash, int inPeriods) {
        if (hash >>> 1 > bound) {
            return;
        }
        int number = hashes.number(hash >>> 1);
        if (number == periods.length) {
            memory.add((long) VALUE_BYTES * number);
            periods = Arrays.copyOf(periods, 2 * number);
        }
        periods[number] |= (byte) inPeriods;
        if (hashes.size() == capacity) {
            halve();
        }
    }

    private void halve() {
        var all = hashes;
        bound = IntStream.range(0, capacity).mapToLong(all::key).sorted().toArray()[capacity / 2];
        hashes = new KeyNumbers();
        for (int number = 0; number < capacity; number++) {
            if (all.key(number) <= bound) {
                periods[hashes.number(all.key(number))] = periods[number];
            }
        }
        Arrays.fill(periods, hashes.size(), periods.length, (byte) 0);
    }

    /// How many values have rows in just these periods.
    double count(int inPeriods) {
        long kept =
                IntStream.range(0, hashes.size())
                        .filter(number -> periods[number] == inPeriods)
                        .count();
        return Math.rint(kept * (0x1p63 / (double) bound));
    }

    boolean isPartial() {
        return bound < Long.MAX_VALUE;
    }

    /// First a bound, then a number below it for each value: the start of its hash, and its
    /// periods.
    double[] export() {
        int cut = Long.SIZE - 1 - LabelCounts.SAMPLE_BITS + LabelCounts.PERIOD_BITS;
        double[] all = new double[1 + hashes.size()];
        all[0] = (double) (((bound >>> cut) + 1) << LabelCounts.PERIOD_BITS);
        for (int number = 0; number < hashes.size(); number++) {
            all[1 + number] =
                    (double)
                            (((hashes.key(number) >>> cut) << LabelCounts.PERIOD_BITS)
                                    + periods[number]);
        }
        return all;
    }

    ValueSketch sketch() {
        return ValueSketch.of(
                IntStream.range(0, hashes.size()).mapToLong(number -> hashes.key(number) << 1));
    }
}
