package terrane.query.promql.select;

import terrane.query.promql.LabelMatcher;
import terrane.query.promql.Labels;
import terrane.query.promql.PromExpr;
import terrane.query.promql.PromExpr.Aggregation;
import terrane.query.promql.PromExpr.Binary;
import terrane.query.promql.PromExpr.Call;
import terrane.query.promql.PromExpr.Cardinality;
import terrane.query.promql.PromExpr.Constant;
import terrane.query.promql.PromExpr.Negation;
import terrane.query.promql.PromExpr.Selection;
import terrane.query.promql.PromExpr.Subquery;
import terrane.query.promql.PromExpr.Text;
import terrane.query.promql.PromExpr.ValueType;
import terrane.query.promql.PromOperator;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/// Decides which side of an operator between two vectors comes first, and narrows the other one to
/// the series that can have a partner (decision 0102).
public final class JoinNarrowing {
    /// So many values of a label are looked up in about a millisecond.
    private static final int VALUES_MAX = 512;

    private static final int VALUE_CHARS_MAX = 32 << 10;

    /// A side with so few series narrows the other one, even if nothing in its text said so.
    private static final int FEW_SERIES = 64;

    /// A matcher on a label by which the sides are joined weighs so much more than another one.
    private static final int JOINED_WEIGHT = 4;

    private static final Set<String> CHOOSERS = Set.of("topk", "bottomk", "limitk", "limit_ratio");

    private final Binary binary;
    private final boolean isLeftFirst;

    /// The most series of the first side that are worth a look at their labels; -1 for none.
    private final int seriesMax;

    /// @param binary has a vector on each side
    public JoinNarrowing(Binary binary) {
        this.binary = binary;
        boolean mayNarrowLeft = LabelRestriction.needsPartner(binary, true);
        boolean mayNarrowRight = LabelRestriction.needsPartner(binary, false);
        if (!mayNarrowLeft && !mayNarrowRight) {
            this.isLeftFirst = true;
            this.seriesMax = -1;
            return;
        }
        var left = new Filters(binary.left());
        var right = new Filters(binary.right());
        int ofLeft = weight(left, right);
        int ofRight = weight(right, left);
        boolean isRightOne =
                binary.operator() == PromOperator.AND
                        || binary.matching().cardinality() == Cardinality.MANY_TO_ONE;
        boolean isLeftSmaller = ofLeft > ofRight || (ofLeft == ofRight && !isRightOne);
        this.isLeftFirst = (mayNarrowLeft && mayNarrowRight) ? isLeftSmaller : mayNarrowRight;
        if ((isLeftFirst ? ofLeft : ofRight) > 0) {
            this.seriesMax = Integer.MAX_VALUE;
        } else {
            // Sides with the same matchers, as on a dashboard, have about the same series.
            this.seriesMax = (isLeftFirst ? left : right).matchers.isEmpty() ? FEW_SERIES : -1;
        }
    }

    /// How much says that one side has fewer series than the other.
    private int weight(Filters own, Filters other) {
        int weight = own.hasChoice ? JOINED_WEIGHT : own.hasComparison ? 1 : 0;
        for (var matcher : own.matchers) {
            if (!other.matchers.contains(matcher)) {
                weight += binary.matching().grouping().isKept(matcher.name()) ? JOINED_WEIGHT : 1;
            }
        }
        return weight;
    }

    public boolean isLeftFirst() {
        return isLeftFirst;
    }

    public PromExpr first() {
        return isLeftFirst ? binary.left() : binary.right();
    }

    public PromExpr second() {
        return isLeftFirst ? binary.right() : binary.left();
    }

    /// The second side, without series that the first one has no partner for.
    ///
    /// @param found the series of the first side
    public PromExpr second(List<Labels> found) {
        return found.size() > seriesMax ? second() : narrow(second(), joinedLabels(found), found);
    }

    /// Leaves out series of an expression that differ in some labels from all that were found.
    public static PromExpr narrow(
            PromExpr expression, Collection<String> names, List<Labels> found) {
        var narrow = expression;
        for (var label : names) {
            var values = values(label, found);
            if (values.isPresent()) {
                narrow = new LabelRestriction(label, values.get()).apply(narrow).orElse(narrow);
            }
        }
        return narrow;
    }

    /// Those with two underscores say what a metric is, or where it lies.
    private List<String> joinedLabels(List<Labels> found) {
        var grouping = binary.matching().grouping();
        var names = new ArrayList<String>();
        if (!grouping.isWithout()) {
            names.addAll(grouping.labels());
        } else if (found.isEmpty()) {
            names.add("instance"); // any label will do to select nothing
        } else {
            names.addAll(found.getFirst().toMap().keySet());
        }
        return names.stream()
                .filter(name -> grouping.isKept(name) && !name.startsWith("__"))
                .toList();
    }

    /// @return empty if a series lacks the label, or an index would not find the values quickly
    private static Optional<SortedSet<String>> values(String label, List<Labels> found) {
        var values = new HashSet<String>();
        int chars = 0;
        for (var labels : found) {
            var value = labels.value(label);
            if (values.add(value)) {
                chars += value.length();
                // A binary tag that is no UTF-8 has other bytes than its text.
                boolean isStored = !value.isEmpty() && value.indexOf(0xFFFD) < 0;
                if (!isStored || values.size() > VALUES_MAX || chars > VALUE_CHARS_MAX) {
                    return Optional.empty();
                }
            }
        }
        return Optional.of(new TreeSet<>(values));
    }

    /// What in the text of a side leaves series out. It is only a hint.
    private static final class Filters {
        final Set<LabelMatcher> matchers = new HashSet<>();
        boolean hasChoice;
        boolean hasComparison;

        Filters(PromExpr expression) {
            add(expression);
        }

        private void add(PromExpr expression) {
            if (expression.type() == ValueType.SCALAR) {
                return;
            }
            switch (expression) {
                case Selection selection ->
                        selection.matchers().stream()
                                .filter(Filters::isSelective)
                                .forEach(matchers::add);
                case Aggregation aggregation ->
                        hasChoice |= CHOOSERS.contains(aggregation.operator());
                case Binary binary ->
                        hasComparison |= binary.operator().isComparison() && !binary.isBool();
                case Call _, Constant _, Text _, Negation _, Subquery _ -> {}
            }
            if (expression instanceof Binary binary && binary.operator() == PromOperator.UNLESS) {
                add(binary.left());
            } else {
                expression.children().forEach(this::add);
            }
        }

        private static boolean isSelective(LabelMatcher matcher) {
            boolean takesAll = matcher.isRegex() && Set.of(".*", ".+").contains(matcher.value());
            return !matcher.isNegated() && !takesAll && !matcher.name().startsWith("__");
        }
    }
}
