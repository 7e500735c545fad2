package terrane.query.promql.parse;

import terrane.query.promql.LabelMatcher;
import terrane.query.promql.PromExpr.Edges;
import terrane.query.promql.PromExpr.Grouping;
import terrane.query.promql.PromExpr.Matching;
import terrane.query.promql.PromExpr.ValueType;
import terrane.query.promql.PromOperator;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A query as it is written. Unlike a [terrane.query.promql.PromExpr], it has its parentheses, and
/// nothing is computed.
sealed interface PromSyntax {
    /// @param isDuration whether it is written with a unit, as `5m`
    record Numeral(double value, boolean isDuration) implements PromSyntax {}

    record Quoted(String value) implements PromSyntax {}

    record Bracketed(PromSyntax inner) implements PromSyntax {}

    record Signed(String sign, PromSyntax operand) implements PromSyntax {}

    record Operation(
            PromOperator operator,
            PromSyntax left,
            PromSyntax right,
            boolean isBool,
            Matching matching)
            implements PromSyntax {}

    record Invocation(String function, List<PromSyntax> arguments) implements PromSyntax {}

    record Aggregate(String operator, Grouping grouping, List<PromSyntax> arguments)
            implements PromSyntax {}

    /// @param name what stands before the braces; may be empty
    /// @param matchers those within the braces
    record Selector(
            String name,
            List<LabelMatcher> matchers,
            Optional<PromSyntax> range,
            Modifiers modifiers)
            implements PromSyntax {}

    record Resampled(
            PromSyntax inner, PromSyntax range, Optional<PromSyntax> step, Modifiers modifiers)
            implements PromSyntax {}

    record Modifiers(Optional<PromSyntax> offset, Optional<PromSyntax> at, Edges edges) {
        static final Modifiers NONE =
                new Modifiers(Optional.empty(), Optional.empty(), Edges.PLAIN);

        private Stream<PromSyntax> parts() {
            return Stream.concat(offset.stream(), at.stream());
        }
    }

    /// With the expressions in durations.
    default List<PromSyntax> children() {
        return switch (this) {
            case Numeral _, Quoted _ -> List.of();
            case Bracketed(var inner) -> List.of(inner);
            case Signed(_, var operand) -> List.of(operand);
            case Operation operation -> List.of(operation.left(), operation.right());
            case Invocation(_, var arguments) -> arguments;
            case Aggregate(_, _, var arguments) -> arguments;
            case Selector(_, _, var range, var modifiers) ->
                    Stream.concat(range.stream(), modifiers.parts()).toList();
            case Resampled(var inner, var range, var step, var modifiers) ->
                    Stream.of(Stream.of(inner, range), step.stream(), modifiers.parts())
                            .flatMap(parts -> parts)
                            .toList();
        };
    }

    default boolean isScalar() {
        return switch (this) {
            case Numeral _ -> true;
            case Quoted _, Aggregate _, Selector _, Resampled _ -> false;
            case Bracketed _, Signed _, Operation _ ->
                    children().stream().allMatch(PromSyntax::isScalar);
            case Invocation(var function, _) ->
                    Signatures.function(function)
                            .filter(signature -> signature.result() == ValueType.SCALAR)
                            .isPresent();
        };
    }
}
