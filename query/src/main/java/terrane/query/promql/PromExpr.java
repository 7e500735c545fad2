package terrane.query.promql;

import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// An expression of PromQL whose types are checked, and whose durations are computed.
public sealed interface PromExpr {
    enum ValueType {
        SCALAR,
        STRING,
        INSTANT_VECTOR,
        RANGE_VECTOR;

        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    default ValueType type() {
        return switch (this) {
            case Constant _ -> ValueType.SCALAR;
            case Text _ -> ValueType.STRING;
            case Selection selection ->
                    selection.range() > 0 ? ValueType.RANGE_VECTOR : ValueType.INSTANT_VECTOR;
            case Subquery _ -> ValueType.RANGE_VECTOR;
            case Aggregation _ -> ValueType.INSTANT_VECTOR;
            case Negation(var operand) -> operand.type();
            case Call call -> call.type();
            case Binary binary -> binary.type();
        };
    }

    default List<PromExpr> children() {
        return switch (this) {
            case Constant _, Text _, Selection _ -> List.of();
            case Subquery subquery -> List.of(subquery.inner());
            case Aggregation aggregation -> aggregation.arguments();
            case Negation(var operand) -> List.of(operand);
            case Call call -> call.arguments();
            case Binary binary -> List.of(binary.left(), binary.right());
        };
    }

    /// Whether this node tells its operands' series apart by their names, even by dropped ones.
    default boolean readsName() {
        Stream<String> labels =
                switch (this) {
                    case Call call ->
                            call.arguments().stream()
                                    .skip(
                                            call.function().startsWith("label_")
                                                    ? 3
                                                    : 0) // these arguments are written
                                    .filter(Text.class::isInstance)
                                    .map(text -> ((Text) text).value());
                    case Aggregation aggregation -> aggregation.grouping().listed();
                    case Binary binary ->
                            Stream.concat(
                                    binary.matching().grouping().listed(),
                                    binary.matching().included().stream());
                    case Constant _, Text _, Selection _, Subquery _, Negation _ -> Stream.empty();
                };
        return labels.anyMatch(Labels::describesMetric);
    }

    record Constant(double value) implements PromExpr {}

    record Text(String value) implements PromExpr {}

    /// @param range 0 for an instant vector
    record Selection(List<LabelMatcher> matchers, long range, Shift shift, Edges edges)
            implements PromExpr {}

    record Subquery(PromExpr inner, long range, long step, Shift shift) implements PromExpr {}

    record Negation(PromExpr operand) implements PromExpr {}

    record Call(String function, List<PromExpr> arguments, ValueType type) implements PromExpr {}

    /// @param arguments the series come last
    record Aggregation(String operator, Grouping grouping, List<PromExpr> arguments)
            implements PromExpr {}

    record Binary(
            PromOperator operator,
            PromExpr left,
            PromExpr right,
            boolean isBool,
            Matching matching,
            ValueType type)
            implements PromExpr {}

    /// The modifiers `offset` and `@`.
    record Shift(long offset, OptionalLong at) {
        public static final Shift NONE = new Shift(0, OptionalLong.empty());

        Steps apply(Steps steps) {
            return new Steps(
                    at.orElse(steps.start()) - offset,
                    at.isPresent() ? 0 : steps.interval(),
                    steps.count());
        }
    }

    /// How a selector treats the edges of its window.
    enum Edges {
        PLAIN,
        ANCHORED,
        SMOOTHED
    }

    /// `by` and `on`, or `without` and `ignoring`.
    record Grouping(boolean isWithout, List<String> labels) {
        private Stream<String> listed() {
            return isWithout ? Stream.empty() : labels.stream();
        }

        public boolean isKept(String label) {
            return isWithout
                    ? !labels.contains(label) && !label.equals(Labels.NAME)
                    : labels.contains(label);
        }
    }

    enum Cardinality {
        ONE_TO_ONE,
        MANY_TO_ONE,
        ONE_TO_MANY
    }

    /// @param included labels that the result takes from the side with one series
    /// @param fillLeft the value of a series that is missing on the left
    record Matching(
            Grouping grouping,
            Cardinality cardinality,
            List<String> included,
            OptionalDouble fillLeft,
            OptionalDouble fillRight) {}
}
