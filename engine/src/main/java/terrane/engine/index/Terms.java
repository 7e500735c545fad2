package terrane.engine.index;

import java.util.Arrays;
import java.util.BitSet;
import java.util.function.Consumer;

/// Distinct keys, each with a list of numbers: its *postings*.
interface Terms {
    /// Visits those of some keys that are there.
    ///
    /// @param keys sorted and distinct
    void find(byte[][] keys, Consumer<Term> visitor);

    /// Visits the keys that begin with some bytes, in any order.
    void scan(byte[] prefix, Consumer<Term> visitor);

    /// Visits the keys that begin with one of some prefixes, in any order.
    ///
    /// @param prefixes sorted, of one tag or label; none begins with another
    default void scan(byte[][] prefixes, Consumer<Term> visitor) {
        for (byte[] prefix : prefixes) {
            scan(prefix, visitor);
        }
    }

    default long scanCost(byte[][] prefixes) {
        return Arrays.stream(prefixes).mapToLong(this::scanCost).sum();
    }

    /// About how many keys [#scan] looks at.
    int scanCost(byte[] prefix);

    /// Valid while it is visited.
    interface Term {
        /// The number of the key, from 0.
        int code();

        byte[] key();

        /// How many postings it has.
        int count();

        int[] postings();

        void addTo(BitSet postings);

        /// @return one of the postings that is in the set; -1 if there is none
        int anyIn(BitSet set);
    }
}
