package terrane.engine.window;

import terrane.core.rows.ColumnValues;

import java.util.Optional;
import java.util.function.IntPredicate;

/// Makes a [ColumnValues#validity].
final class Validity {
    private Validity() {}

    static Optional<long[]> of(int count, IntPredicate isPresent) {
        long[] words = new long[(count + 63) >> 6];
        int present = 0;
        for (int row = 0; row < count; row++) {
            int bit = isPresent.test(row) ? 1 : 0;
            words[row >> 6] |= (long) bit << row;
            present += bit;
        }
        return present == count ? Optional.empty() : Optional.of(words);
    }
}
