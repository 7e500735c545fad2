package terrane.query.promql.thinning;

import terrane.core.TerraneException;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.Labels;
import terrane.query.promql.PromExpr;
import terrane.query.promql.PromValues;
import terrane.query.promql.parse.PromParser;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// A selector that names series whose samples are to be removed. It has nothing that a query would
/// obey and a removal would ignore.
///
/// @param text as it was written
public record PlainSelector(String text, List<LabelMatcher> matchers) {
    /// In a query these choose a database or a field. No series has them as labels.
    private static final Set<String> NO_LABELS = Set.of("__schema__", "__database__", "__field__");

    /// @throws TerraneException.Rejected if the text is not a plain selector
    public static PlainSelector parse(String text) {
        if (!(PromParser.parse(text, 0) instanceof PromExpr.Selection selection)
                || selection.range() != 0
                || !selection.shift().equals(PromExpr.Shift.NONE)
                || selection.edges() != PromExpr.Edges.PLAIN) {
            throw PromValues.invalid(
                    "%s is no plain selector, such as up{job=\"node\"}"
                            .formatted(TerraneException.quoted(text)));
        }
        for (var matcher : selection.matchers()) {
            if (NO_LABELS.contains(matcher.name())) {
                throw PromValues.invalid(
                        "%s is no label of a series; leave it out of %s"
                                .formatted(matcher.name(), TerraneException.quoted(text)));
            }
        }
        return new PlainSelector(text, selection.matchers());
    }

    /// The one metric that it selects, if its name is written out.
    public Optional<String> metric() {
        return matchers.stream()
                .filter(each -> each.isEquality() && each.name().equals(Labels.NAME))
                .map(LabelMatcher::value)
                .findFirst();
    }

    /// Whether it may select series of a metric. As in a query, names that begin with `__` are
    /// Terrane's own, and must be written out.
    public boolean canSelect(String metric) {
        return (!metric.startsWith("__") || metric().isPresent())
                && matchers.stream()
                        .filter(each -> each.name().equals(Labels.NAME))
                        .allMatch(each -> each.compile().test(metric));
    }

    /// @return tests labels that include the metric's name; for one thread
    public Predicate<Labels> compile() {
        var test = LabelMatcher.compile(matchers);
        return metric().isPresent()
                ? test
                : labels -> !labels.value(Labels.NAME).startsWith("__") && test.test(labels);
    }
}
