package terrane.engine.index;

import terrane.core.tags.TextRanges;

import java.util.BitSet;
import java.util.function.Consumer;

/// Distinct keys, each with a list of numbers: its *postings*.
interface Terms {
    /// Visits those of some keys that are there.
    ///
    /// @param keys sorted and distinct
    void find(byte[][] keys, Consumer<Term> visitor);

    /// Visits the keys in some ranges, in any order.
    ///
    /// @param ranges all keys, or some of one tag or label
    void scan(TextRanges ranges, Consumer<Term> visitor);

    /// About how many keys [#scan] looks at.
    long scanCost(TextRanges ranges);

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
