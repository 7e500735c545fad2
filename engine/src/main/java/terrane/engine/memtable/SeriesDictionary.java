package terrane.engine.memtable;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.rows.NumberedBatch;

import java.util.Arrays;

/// Translates between the numbers that series have in the log and those that they have in one
/// memtable (`docs/protocols/wal.md`, section 8). It has the definitions of one dictionary: that of
/// the last numbered record.
///
/// Called under the memtable's lock.
final class SeriesDictionary {
    private Epoch epoch = Epoch.NONE;
    private long id;

    /// By the number in the log: 1 more than the memtable's, or 0.
    private int[] seriesOfNumber = new int[0];

    /// By the memtable's number: 1 more than one of those in the log, or 0. A series has several if
    /// it was in several records that were in flight together.
    private int[] numberOfSeries = new int[0];

    /// A bit for each series, all clear between calls of [#namesDistinctSeries].
    private long[] named = new long[0];

    boolean isOf(Epoch leader, long dictionary) {
        return epoch.equals(leader) && id == dictionary;
    }

    /// Forgets all definitions, unless they are of this dictionary.
    void open(Epoch leader, long dictionary) {
        if (!isOf(leader, dictionary)) {
            epoch = leader;
            id = dictionary;
            seriesOfNumber = new int[0];
            numberOfSeries = new int[0];
        }
    }

    /// The memtable's number of a series; negative if no record has defined it.
    int series(int number) {
        return number < seriesOfNumber.length ? seriesOfNumber[number] - 1 : -1;
    }

    int[] series(int[] numbers) {
        int[] series = new int[numbers.length];
        for (int i = 0; i < series.length; i++) {
            series[i] = series(numbers[i]);
        }
        return series;
    }

    /// Whether all of some numbers are defined, and no two for the same series.
    boolean namesDistinctSeries(int[] numbers) {
        if (64L * named.length < numberOfSeries.length) {
            named = new long[Math.ceilDiv(numberOfSeries.length, 64)];
        }
        int count = 0;
        for (; count < numbers.length; count++) {
            int series = series(numbers[count]);
            if (series < 0 || (named[series >> 6] & (1L << series)) != 0) {
                break;
            }
            named[series >> 6] |= 1L << series;
        }
        for (int i = 0; i < count; i++) {
            named[series(numbers[i]) >> 6] = 0;
        }
        return count == numbers.length;
    }

    /// The number of a series in the log, or [NumberedBatch#UNDEFINED].
    ///
    /// @param series negative for one that the memtable does not have
    int number(int series) {
        return series >= 0 && series < numberOfSeries.length
                ? numberOfSeries[series] - 1
                : NumberedBatch.UNDEFINED;
    }

    /// @param series the memtable's numbers of those with `firstNumber` and the following ones
    /// @throws TerraneException.Corrupt if one of the numbers is defined already
    void define(int firstNumber, int[] series) {
        for (int i = 0; i < series.length; i++) {
            if (series(firstNumber + i) >= 0) {
                throw TerraneException.corrupt(
                        ErrorCode.CORRUPT_RECORD,
                        "log record defines a series number again: dictionary=%d number=%d",
                        id,
                        firstNumber + i);
            }
            put(firstNumber + i, series[i]);
        }
    }

    private void put(int number, int series) {
        seriesOfNumber = withPlace(seriesOfNumber, number);
        numberOfSeries = withPlace(numberOfSeries, series);
        seriesOfNumber[number] = series + 1;
        numberOfSeries[series] = number + 1;
    }

    private static int[] withPlace(int[] array, int place) {
        return place < array.length ? array : Arrays.copyOf(array, place + place / 2 + 16);
    }

    /// The memtable has numbered its series anew.
    ///
    /// @param renumbered by the old number the new one; negative for a series that is gone
    void renumber(int[] renumbered) {
        int[] before = seriesOfNumber;
        seriesOfNumber = new int[0];
        numberOfSeries = new int[0];
        for (int number = 0; number < before.length; number++) {
            if (before[number] > 0 && renumbered[before[number] - 1] >= 0) {
                put(number, renumbered[before[number] - 1]);
            }
        }
    }

    long sizeBytes() {
        return 4L * (seriesOfNumber.length + numberOfSeries.length);
    }
}
