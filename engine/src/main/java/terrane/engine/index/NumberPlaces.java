package terrane.engine.index;

import java.util.Arrays;

/// Finds the place of a number among ascending ones, by a bit for each number and a count for each
/// word. That takes a step where a binary search takes twenty. Immutable.
public final class NumberPlaces {
    /// Among fewer, a binary search costs less than making the words.
    private static final int COUNT_MIN = 256;

    private final int[] numbers;
    private final long[] words;
    private final int[] firstPlaces;

    /// @param numbers ascending, and not negative
    public NumberPlaces(int[] numbers) {
        this.numbers = numbers;
        words = new long[numbers.length < COUNT_MIN ? 0 : (numbers[numbers.length - 1] >> 6) + 1];
        firstPlaces = new int[words.length];
        for (int place = words.length == 0 ? -1 : numbers.length - 1; place >= 0; place--) {
            words[numbers[place] >> 6] |= 1L << numbers[place];
            firstPlaces[numbers[place] >> 6] = place;
        }
    }

    /// @param number one of them
    public int placeOf(int number) {
        return words.length == 0
                ? Arrays.binarySearch(numbers, number)
                : firstPlaces[number >> 6]
                        + Long.bitCount(words[number >> 6] & ((1L << number) - 1));
    }
}
