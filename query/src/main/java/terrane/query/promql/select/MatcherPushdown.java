package terrane.query.promql.select;

import terrane.core.scan.SeriesChoice;
import terrane.core.tags.TextRanges;
import terrane.query.promql.Fragment;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.Labels;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Says which series a fragment wants, for the index of a region.
public final class MatcherPushdown {
    private MatcherPushdown() {}

    public static SeriesChoice choice(Fragment fragment) {
        var conditions = new ArrayList<SeriesChoice.Condition>();
        for (var matcher : fragment.matchers()) {
            boolean isStored =
                    switch (fragment.source()) {
                        case Fragment.Source.Physical _ -> !matcher.name().equals(Labels.NAME);
                        case Fragment.Source.Ordinary ordinary ->
                                ordinary.fixed().value(matcher.name()).isEmpty();
                    };
            boolean isAlwaysTrue =
                    matcher.isRegex() && !matcher.isNegated() && matcher.value().equals(".*");
            if (isStored && !isAlwaysTrue) {
                conditions.add(condition(matcher));
            }
        }
        if (!(fragment.task() instanceof Fragment.Listing listing)) {
            return new SeriesChoice(conditions, Optional.empty());
        }
        var distinct =
                Optional.of(listing.only()).filter(only -> !only.isEmpty() || !listing.hasValues());
        return new SeriesChoice(
                conditions,
                distinct,
                listing.hasValues() ? listing.limit() : SeriesChoice.NO_LIMIT);
    }

    /// If the matcher's text or expression accepts the empty value, the condition names the values
    /// that it does not accept, and is turned round.
    static SeriesChoice.Condition condition(LabelMatcher matcher) {
        if (!matcher.isRegex()) {
            return matcher.value().isEmpty()
                    ? ofOthers(matcher, String::isEmpty)
                    : listed(matcher, List.of(matcher.value()));
        }
        var regex = new LabelRegex(matcher.value());
        var values = regex.values().filter(all -> !all.contains(""));
        if (values.isPresent()) {
            return listed(matcher, values.get());
        }
        var accepts = regex.test();
        return accepts.test("")
                ? ofOthers(matcher, accepts)
                : new SeriesChoice.Condition(
                        matcher.name(),
                        new SeriesChoice.Tested(
                                TextRanges.union(
                                        regex.prefixes().stream().map(TextRanges::beginningWith)),
                                accepts),
                        matcher.isNegated());
    }

    private static SeriesChoice.Condition listed(LabelMatcher matcher, List<String> values) {
        return new SeriesChoice.Condition(
                matcher.name(), new SeriesChoice.Listed(values), matcher.isNegated());
    }

    private static SeriesChoice.Condition ofOthers(
            LabelMatcher matcher, Predicate<String> accepts) {
        return new SeriesChoice.Condition(
                matcher.name(),
                new SeriesChoice.Tested(TextRanges.ALL, accepts.negate()),
                !matcher.isNegated());
    }
}
