package terrane.query.promql.select;

import terrane.query.promql.LabelMatcher;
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
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;

/// Leaves of an expression the series with one of some values of a label, by adding matchers to its
/// selectors.
///
/// @param values none is empty
record LabelRestriction(String label, SortedSet<String> values) {
    /// Their results depend on series with other labels than their own.
    private static final Set<String> OPAQUE = Set.of("absent", "absent_over_time", "info");

    private static final Set<String> OVER_BUCKETS =
            Set.of("histogram_quantile", "histogram_quantiles", "histogram_fraction");

    /// The first text among their arguments names a label that they set.
    private static final Set<String> SETTING =
            Set.of("label_replace", "label_join", "histogram_quantiles", "count_values");

    /// @return has exactly these series, with the same samples; empty if matchers cannot do that
    Optional<PromExpr> apply(PromExpr expression) {
        if (expression.type() == ValueType.SCALAR) {
            return Optional.of(expression);
        }
        return switch (expression) {
            case Constant _, Text _ -> Optional.of(expression);
            case Selection selection -> Optional.of(apply(selection));
            case Negation(var operand) -> apply(operand).map(Negation::new);
            case Subquery(var inner, long range, long step, var shift) ->
                    apply(inner).map(narrow -> new Subquery(narrow, range, step, shift));
            case Call(var function, var arguments, var type) ->
                    apply(function, arguments).map(narrow -> new Call(function, narrow, type));
            case Aggregation(var operator, var grouping, var arguments) ->
                    grouping.isKept(label)
                            ? apply(operator, arguments)
                                    .map(narrow -> new Aggregation(operator, grouping, narrow))
                            : Optional.empty();
            case Binary binary -> apply(binary);
        };
    }

    private Optional<List<PromExpr>> apply(String function, List<PromExpr> arguments) {
        if (!passes(function, arguments)) {
            return Optional.empty();
        }
        var narrow = arguments.stream().flatMap(each -> apply(each).stream()).toList();
        return Optional.of(narrow).filter(all -> all.size() == arguments.size());
    }

    private Optional<PromExpr> apply(Binary binary) {
        boolean hasScalar =
                binary.left().type() == ValueType.SCALAR
                        || binary.right().type() == ValueType.SCALAR;
        boolean isShared = hasScalar || binary.matching().grouping().isKept(label);
        Optional<PromExpr> left =
                isShared || comesFrom(binary, true) ? apply(binary.left()) : Optional.empty();
        Optional<PromExpr> right =
                isShared || comesFrom(binary, false) ? apply(binary.right()) : Optional.empty();
        boolean isExact =
                (left.isPresent() && right.isPresent())
                        || (!hasScalar && left.isPresent() && needsPartner(binary, false))
                        || (!hasScalar && right.isPresent() && needsPartner(binary, true));
        return isExact
                ? Optional.of(
                        new Binary(
                                binary.operator(),
                                left.orElse(binary.left()),
                                right.orElse(binary.right()),
                                binary.isBool(),
                                binary.matching(),
                                binary.type()))
                : Optional.empty();
    }

    /// Whether the series of one side have no effect without a partner.
    static boolean needsPartner(Binary binary, boolean isLeft) {
        if (binary.operator() == PromOperator.OR) {
            return false;
        }
        if (binary.operator() == PromOperator.UNLESS) {
            return !isLeft;
        }
        var matching = binary.matching();
        return (isLeft ? matching.fillRight() : matching.fillLeft()).isEmpty();
    }

    private Selection apply(Selection selection) {
        var matchers = new ArrayList<>(selection.matchers());
        boolean isImplied =
                matchers.stream()
                        .anyMatch(each ->
                                each.isEquality()
                                        && each.name().equals(label)
                                        && values.contains(each.value()));
        if (isImplied) {
            return selection;
        }
        matchers().stream().filter(each -> !matchers.contains(each)).forEach(matchers::add);
        return new Selection(matchers, selection.range(), selection.shift(), selection.edges());
    }

    private List<LabelMatcher> matchers() {
        return values.isEmpty()
                ? List.of(LabelMatcher.equal(label, "-"), new LabelMatcher(label, false, true, "-"))
                : List.of(LabelMatcher.oneOf(label, values));
    }

    private boolean passes(String function, List<PromExpr> arguments) {
        boolean isSet =
                SETTING.contains(function)
                        && arguments.stream()
                                .filter(Text.class::isInstance)
                                .limit(1)
                                .anyMatch(new Text(label)::equals);
        boolean hasSeries =
                arguments.stream()
                        .map(PromExpr::type)
                        .anyMatch(type -> type != ValueType.SCALAR && type != ValueType.STRING);
        return hasSeries
                && !isSet
                && !OPAQUE.contains(function)
                && !(OVER_BUCKETS.contains(function) && label.equals("le"));
    }

    /// Whether all results take the label, which does not join the sides, from one of them.
    private boolean comesFrom(Binary binary, boolean isLeft) {
        var matching = binary.matching();
        if (binary.operator().isSet()) {
            return isLeft && binary.operator() != PromOperator.OR;
        }
        if (matching.cardinality() == Cardinality.ONE_TO_ONE
                || matching.fillLeft().isPresent()
                || matching.fillRight().isPresent()) {
            return false;
        }
        boolean isMany = isLeft == (matching.cardinality() == Cardinality.MANY_TO_ONE);
        return isMany != matching.included().contains(label);
    }
}
