package terrane.core.scan;

import terrane.core.tags.TextRanges;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// What a [SampleSink] says beforehand of the series that it wants, so that an index can leave the
/// others out. A scan may still offer it more.
///
/// @param conditions all hold for each series that is wanted
/// @param distinct if present, one series is enough for each value of this label; if that is
///   [#ALL_NAMES], one for each name of a label
/// @param limit so many of the series that are then left are enough
public record SeriesChoice(List<Condition> conditions, Optional<String> distinct, int limit) {
    public static final int NO_LIMIT = Integer.MAX_VALUE;

    public static final SeriesChoice ALL = new SeriesChoice(List.of(), Optional.empty());

    public static final String ALL_NAMES = "";

    /// The label that stands for the logical table of a series.
    public static final String METRIC = "__name__";

    public SeriesChoice(List<Condition> conditions, Optional<String> distinct) {
        this(conditions, distinct, NO_LIMIT);
    }

    /// A label, or a tag of an ordinary table, has one of some values. A series without the label
    /// meets the condition only if that is negated.
    public record Condition(String label, Values values, boolean isNegated) {}

    /// Some texts.
    public sealed interface Values {}

    public record Listed(List<String> texts) implements Values {}

    /// @param ranges they have all the texts, and may have others
    /// @param test for many threads
    public record Tested(TextRanges ranges, Predicate<String> test) implements Values {}
}
