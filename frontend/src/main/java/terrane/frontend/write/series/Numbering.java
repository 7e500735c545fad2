package terrane.frontend.write.series;

import terrane.core.Epoch;

import java.util.function.Supplier;

/// What the first attempt of a batch has to do with the numbers of its series. Later attempts are
/// ordinary writes.
public sealed interface Numbering {
    Numbering NONE = new None();

    record None() implements Numbering {}

    /// The batch has tags, and the leader is asked for its numbers.
    record Wanted(Learner learner) implements Numbering {}

    /// The batch has numbers in place of tags.
    ///
    /// @param epoch under any other, they may name other series
    /// @param withTags gives the same rows as a `PackedBatch`, and has the numbers forgotten
    record Known(Epoch epoch, Supplier<byte[]> withTags) implements Numbering {}

    interface Learner {
        /// @param numbers for each series of the batch
        void learn(Epoch epoch, long dictionary, int[] numbers);
    }
}
