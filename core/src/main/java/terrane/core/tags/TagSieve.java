package terrane.core.tags;

import java.util.List;
import java.util.function.IntPredicate;

/// A condition on series that no postings answer, so that each is tested by its tags.
public interface TagSieve {
    /// @param tags of the series of one source, in the order of their columns
    /// @return takes the number of a series. For one thread
    IntPredicate open(List<? extends SeriesTag> tags);

    default TagSieve negate() {
        return tags -> open(tags).negate();
    }
}
