package terrane.engine.aggregate;

import terrane.core.scan.AggregateRequest.Function;
import terrane.engine.page.ValuePage;
import terrane.engine.statistics.ValueRange;

import java.util.Arrays;

/// One aggregate in all states. Loops over plain arrays take 0.3 to 0.6 ns for each value.
///
/// As in DuckDB, NaN is greater than every other number. A sum of integers that does not fit into
/// 64 bits ends in an `ArithmeticException`; then DuckDB must compute it.
final class ColumnStates {
    private final Function function;
    private final boolean isDouble;
    private long[] counts = new long[0];
    private long[] longs = new long[0];
    private double[] doubles = new double[0];

    /// Of the first or last values, which are in `longs` as bits.
    private long[] times = new long[0];

    ColumnStates(Function function, boolean isDouble) {
        this.function = function;
        this.isDouble = isDouble && !function.isPoint();
    }

    ColumnStates empty() {
        return new ColumnStates(function, isDouble);
    }

    Function function() {
        return function;
    }

    void resize(int states) {
        counts = Arrays.copyOf(counts, states);
        if (function != Function.COUNT && isDouble) {
            doubles = Arrays.copyOf(doubles, states);
        } else if (function != Function.COUNT) {
            longs = Arrays.copyOf(longs, states);
        }
        if (function.isPoint()) {
            times = Arrays.copyOf(times, states);
        }
    }

    long count(int state) {
        return counts[state];
    }

    long[] counts(int[] states) {
        return chosen(counts, states);
    }

    /// Integers, or the bits of doubles.
    long[] values(int[] states) {
        if (function == Function.COUNT) {
            return counts(states);
        }
        if (function == Function.FIRST_TIME || function == Function.LAST_TIME) {
            return chosen(times, states);
        }
        if (!isDouble) {
            return chosen(longs, states);
        }
        long[] bits = new long[states.length];
        for (int i = 0; i < bits.length; i++) {
            bits[i] = Double.doubleToRawLongBits(doubles[states[i]]);
        }
        return bits;
    }

    private static long[] chosen(long[] all, int[] states) {
        long[] chosen = new long[states.length];
        for (int i = 0; i < chosen.length; i++) {
            chosen[i] = all[states[i]];
        }
        return chosen;
    }

    void addCount(int state, long rows) {
        counts[state] += rows;
    }

    /// Adds the result of some integers.
    void addResult(int state, long result, long count) {
        if (function != Function.COUNT) {
            boolean isFirst = counts[state] == 0;
            longs[state] =
                    switch (function) {
                        case SUM, COUNT -> Math.addExact(longs[state], result);
                        case MIN -> isFirst ? result : Math.min(longs[state], result);
                        case MAX -> isFirst ? result : Math.max(longs[state], result);
                        case FIRST, LAST, FIRST_TIME, LAST_TIME -> throw function.unexpected();
                    };
        }
        counts[state] += count;
    }

    /// Whether this is a least or greatest value that the bounds of some rows cannot beat.
    boolean keepsExtreme(int state, ValuePage page, int from, int to) {
        return hasExtreme(state)
                && (function == Function.MIN
                        ? key(state) <= page.lowerBound(from, to)
                        : key(state) >= page.upperBound(from, to));
    }

    boolean keepsExtreme(int state, ValueRange range) {
        return hasExtreme(state)
                && (function == Function.MIN
                        ? key(state) <= range.least()
                        : key(state) >= range.most());
    }

    private boolean hasExtreme(int state) {
        return counts[state] > 0 && (function == Function.MIN || function == Function.MAX);
    }

    private long key(int state) {
        return isDouble ? ValuePage.sortKey(doubles[state]) : longs[state];
    }

    /// Adds the first or the last of some values.
    ///
    /// @param value an integer or the bits of a double
    void addPoint(int state, long time, long value) {
        if (counts[state] == 0 || function.replaces(time, value, times[state], longs[state])) {
            times[state] = time;
            longs[state] = value;
        }
        counts[state] = 1;
    }

    /// Adds times, of which the first and the last are known.
    void addTimes(int state, long first, long last, long count) {
        addResult(state, function == Function.MIN ? first : last, count);
    }

    /// Adds what another thread has found.
    ///
    /// @param from the first of so many states of the other one
    /// @param to where that belongs in this one
    void add(ColumnStates other, int from, int to, int states) {
        for (int i = 0; i < states; i++) {
            int own = to + i;
            int state = from + i;
            long more = other.counts[state];
            if (more > 0 && function.isPoint()) {
                addPoint(own, other.times[state], other.longs[state]);
            } else if (more > 0 && isDouble && function != Function.COUNT) {
                addDoubles(own, other.doubles, state, state + 1);
                counts[own] += more - 1;
            } else if (more > 0) {
                addResult(own, function == Function.COUNT ? 0 : other.longs[state], more);
            }
        }
    }

    void addDoubles(int state, double[] values, int from, int to) {
        boolean isFirst = counts[state] == 0;
        counts[state] += to - from;
        double result = isFirst && function != Function.SUM ? values[from] : doubles[state];
        switch (function) {
            case SUM -> {
                for (int i = from; i < to; i++) {
                    result += values[i];
                }
            }
            case MIN -> {
                for (int i = from; i < to; i++) {
                    if (values[i] < result || Double.isNaN(result)) {
                        result = values[i];
                    }
                }
            }
            case MAX -> {
                for (int i = from; i < to; i++) {
                    if (values[i] > result || Double.isNaN(values[i])) {
                        result = values[i];
                    }
                }
            }
            case COUNT -> {
                return;
            }
            case FIRST, LAST, FIRST_TIME, LAST_TIME -> throw function.unexpected();
        }
        doubles[state] = result;
    }
}
