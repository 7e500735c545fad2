package terrane.core.scan;

import java.util.List;

/// A request for rows of a region as they are, which needs no SQL.
///
/// @param rows which columns, times, conditions, and how many rows at most
public record RowRequest(ScanRequest rows, Selection selection) {
    /// Which of the rows are wanted, and in which order.
    public sealed interface Selection {
        /// All, in no order.
        record All() implements Selection {}

        /// All, in order of time.
        record ByTime(boolean isDescending) implements Selection {}

        /// Of the rows that have the same values of some tags the last one, in the order of these
        /// tags. There are no conditions on fields.
        ///
        /// @param tagIds at least one
        record Last(List<Integer> tagIds) implements Selection {
            public Last {
                tagIds = List.copyOf(tagIds);
            }
        }
    }
}
