package terrane.query.plan;

import java.util.List;

/// A join by keys and a time, for which the frontend merges the rows of both sides itself.
///
/// @param keys must be equal
/// @param time is compared as `match` says
/// @param distance counts only for [Match#EQUAL]
public record MergeJoin(
        Kind kind, List<Key> keys, Key time, Match match, Distance distance, List<Output> outputs) {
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

    /// Which right rows are partners of a left one: all at a [Distance] from it, or the nearest
    /// one.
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

    /// By how many of its units the time of a partner is later than that of a left row.
    ///
    /// @param matchesInfinite whether two equal infinite times are partners. No shift moves these
    public record Distance(long least, long most, boolean matchesInfinite) {
        public static final Distance NONE = new Distance(0, 0, true);

        private static final long INFINITE = Long.MAX_VALUE;

        /// The earliest time of a partner.
        public long first(long time) {
            return isInfinite(time) ? time : Math.max(-INFINITE + 1, added(time, least));
        }

        /// The latest time of a partner.
        public long last(long time) {
            if (isInfinite(time)) {
                return matchesInfinite ? time : time - 1;
            }
            return Math.min(INFINITE - 1, added(time, most));
        }

        private static boolean isInfinite(long time) {
            return time == INFINITE || time == -INFINITE;
        }

        private static long added(long time, long units) {
            long sum = time + units;
            boolean overflows = ((time ^ sum) & (units ^ sum)) < 0;
            return overflows ? Long.signum(units) * INFINITE : sum;
        }
    }

    /// The places of two columns of one type.
    ///
    /// @param matchesNull whether two nulls are equal
    public record Key(int left, int right, boolean matchesNull) {}

    /// A column of the result, by its place in one side.
    public record Output(boolean isRight, int place) {}
}
