package terrane.query.plan;

import java.util.List;

/// A join by keys and a time, for which the frontend merges the rows of both sides itself.
///
/// @param keys must be equal
/// @param time is compared as `match` says
public record MergeJoin(Kind kind, List<Key> keys, Key time, Match match, List<Output> outputs) {
    public MergeJoin {
        keys = List.copyOf(keys);
        outputs = List.copyOf(outputs);
    }

    /// Named as in SQL.
    public enum Kind {
        INNER,
        LEFT,
        SEMI,
        ANTI
    }

    /// Which right rows are partners of a left one: all with its time, or the nearest one.
    public enum Match {
        EQUAL,
        AT_OR_BEFORE,
        BEFORE,
        AT_OR_AFTER,
        AFTER;

        /// The same condition, seen from the other side.
        public Match flipped() {
            return switch (this) {
                case EQUAL -> EQUAL;
                case AT_OR_BEFORE -> AT_OR_AFTER;
                case BEFORE -> AFTER;
                case AT_OR_AFTER -> AT_OR_BEFORE;
                case AFTER -> BEFORE;
            };
        }
    }

    /// The places of two columns of one type.
    ///
    /// @param matchesNull whether two nulls are equal
    public record Key(int left, int right, boolean matchesNull) {}

    /// A column of the result, by its place in one side.
    public record Output(boolean isRight, int place) {}
}
