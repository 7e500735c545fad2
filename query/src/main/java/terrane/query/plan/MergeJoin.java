package terrane.query.plan;

import java.util.List;

/// A join by keys and a time, for which the frontend merges the rows of both sides itself.
///
/// @param keys must be equal
/// @param time is compared as `match` says
/// @param range counts only for [Match#EQUAL]
public record MergeJoin(
        Kind kind, List<Key> keys, Key time, Match match, Range range, List<Output> outputs) {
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

    /// Which right rows are partners of a left one: all in its [Range], or the nearest one.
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

    /// The times of the partners of a left row.
    public record Range(End first, End last) {
        /// Only the time in one column.
        public static Range at(int place) {
            return new Range(new End(place, 0, false), new End(place, 0, false));
        }

        public boolean isPoint() {
            return first.equals(last);
        }
    }

    /// The time in a left column, and so many of its units more.
    ///
    /// @param isOpen whether that time itself lies outside of the range
    public record End(int place, long added, boolean isOpen) {
        /// As DuckDB holds it; no interval moves it.
        private static final long INFINITE = Long.MAX_VALUE;

        /// For the first end: the latest time that lies before the range.
        public long before(long time) {
            long moved = moved(time, -INFINITE + 1, INFINITE);
            return isOpen && !isBeyond(time, -1) ? moved : moved - 1;
        }

        /// For the last end: the latest time that lies in the range.
        public long upTo(long time) {
            long moved = moved(time, -INFINITE, INFINITE - 1);
            return isOpen && !isBeyond(time, 1) ? moved - 1 : moved;
        }

        /// Whether the sum lies behind all finite times on one side.
        private boolean isBeyond(long time, int sign) {
            return Math.abs(time) != INFINITE
                    && Long.signum(added) == sign
                    && time * sign >= INFINITE - added * sign;
        }

        private long moved(long time, long least, long most) {
            if (Math.abs(time) == INFINITE) {
                return time;
            }
            return isBeyond(time, 1) ? most : isBeyond(time, -1) ? least : time + added;
        }
    }

    /// The places of two columns of one type.
    ///
    /// @param matchesNull whether two nulls are equal
    public record Key(int left, int right, boolean matchesNull) {}

    /// A column of the result, by its place in one side.
    public record Output(boolean isRight, int place) {}
}
