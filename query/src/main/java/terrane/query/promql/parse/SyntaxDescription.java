package terrane.query.promql.parse;

import org.jspecify.annotations.Nullable;

import terrane.core.TerraneException;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.Labels;
import terrane.query.promql.PromExpr;
import terrane.query.promql.PromExpr.Edges;
import terrane.query.promql.PromExpr.Shift;
import terrane.query.promql.PromValues;
import terrane.query.promql.parse.PromSyntax.Aggregate;
import terrane.query.promql.parse.PromSyntax.Bracketed;
import terrane.query.promql.parse.PromSyntax.Invocation;
import terrane.query.promql.parse.PromSyntax.Modifiers;
import terrane.query.promql.parse.PromSyntax.Numeral;
import terrane.query.promql.parse.PromSyntax.Operation;
import terrane.query.promql.parse.PromSyntax.Quoted;
import terrane.query.promql.parse.PromSyntax.Resampled;
import terrane.query.promql.parse.PromSyntax.Selector;
import terrane.query.promql.parse.PromSyntax.Signed;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeMap;

/// The syntax tree of a query as Prometheus' `/parse_query` has it: maps, lists, texts, numbers,
/// booleans and nulls.
public final class SyntaxDescription {
    private final Map<String, @Nullable Object> fields = new TreeMap<>();

    private SyntaxDescription() {}

    /// @throws TerraneException.Rejected with the position of the mistake
    public static Map<String, @Nullable Object> of(String query) {
        return describe(SyntaxParser.parse(query)).fields;
    }

    private static SyntaxDescription node(String type) {
        return new SyntaxDescription().with("type", type);
    }

    private SyntaxDescription with(String name, @Nullable Object value) {
        fields.put(name, value instanceof SyntaxDescription inner ? inner.fields : value);
        return this;
    }

    private static SyntaxDescription describe(PromSyntax syntax) {
        return switch (syntax) {
            case Numeral(double value, _) ->
                    node("numberLiteral").with("val", PromValues.plain(value));
            case Quoted(var value) -> node("stringLiteral").with("val", value);
            case Bracketed(var inner) -> node("parenExpr").with("expr", describe(inner));
            case Signed(var sign, var operand) ->
                    node("unaryExpr").with("op", sign).with("expr", describe(operand));
            case Operation operation ->
                    node("binaryExpr")
                            .with("op", operation.operator().symbol)
                            .with("lhs", describe(operation.left()))
                            .with("rhs", describe(operation.right()))
                            .with("bool", operation.isBool())
                            .with("matching", matching(operation));
            case Invocation(var function, var arguments) ->
                    node("call")
                            .with("func", function(function))
                            .with(
                                    "args",
                                    arguments.stream().map(each -> describe(each).fields).toList());
            case Aggregate(var operator, var grouping, var arguments) ->
                    node("aggregation")
                            .with("op", operator)
                            .with("expr", describe(arguments.getLast()))
                            .with(
                                    "param",
                                    arguments.size() > 1 ? describe(arguments.getFirst()) : null)
                            .with("grouping", grouping.labels())
                            .with("without", grouping.isWithout());
            case Selector selector -> selector(selector);
            case Resampled(var inner, var range, var step, var modifiers) ->
                    node("subquery")
                            .with("expr", describe(inner))
                            .with("range", millis(Optional.of(range)))
                            .with("step", millis(step))
                            .with(modifiers);
        };
    }

    private static @Nullable SyntaxDescription matching(Operation operation) {
        if (operation.left().isScalar() || operation.right().isScalar()) {
            return null;
        }
        var matching = operation.matching();
        var cardinality = matching.cardinality().name().toLowerCase(Locale.ROOT).replace('_', '-');
        return new SyntaxDescription()
                .with("card", operation.operator().isSet() ? "many-to-many" : cardinality)
                .with("labels", matching.grouping().labels())
                .with("on", !matching.grouping().isWithout())
                .with("include", matching.included())
                .with(
                        "fillValues",
                        new SyntaxDescription()
                                .with("lhs", boxed(matching.fillLeft()))
                                .with("rhs", boxed(matching.fillRight())));
    }

    private static @Nullable Double boxed(OptionalDouble value) {
        return value.isPresent() ? value.getAsDouble() : null;
    }

    /// `variadic` is 1 if the last argument is optional, and -1 if it may be repeated.
    private static SyntaxDescription function(String name) {
        var signature = Signatures.function(name).orElseThrow();
        var letters = signature.arguments();
        var types =
                letters.chars()
                        .filter(Character::isLetter)
                        .mapToObj(letter ->
                                switch (letter) {
                                    case 's' -> "scalar";
                                    case 't' -> "string";
                                    case 'v' -> "vector";
                                    default -> "matrix";
                                })
                        .toList();
        return new SyntaxDescription()
                .with("name", name)
                .with("argTypes", types)
                .with("variadic", letters.endsWith("?") ? 1 : letters.matches(".*[*+]") ? -1 : 0)
                .with(
                        "returnType",
                        signature.result() == PromExpr.ValueType.SCALAR ? "scalar" : "vector");
    }

    private static SyntaxDescription selector(Selector selector) {
        var matchers = new ArrayList<>(selector.matchers());
        if (!selector.name().isEmpty()) {
            matchers.add(LabelMatcher.equal(Labels.NAME, selector.name()));
        }
        var node =
                selector.range().isEmpty()
                        ? node("vectorSelector")
                        : node("matrixSelector").with("range", millis(selector.range()));
        return node.with("name", selector.name())
                .with("matchers", matchers.stream().map(SyntaxDescription::matcher).toList())
                .with("anchored", selector.modifiers().edges() == Edges.ANCHORED)
                .with("smoothed", selector.modifiers().edges() == Edges.SMOOTHED)
                .with(selector.modifiers());
    }

    private static Map<String, @Nullable Object> matcher(LabelMatcher matcher) {
        return node(PromFormatter.operator(matcher))
                .with("name", matcher.name())
                .with("value", matcher.value())
                .fields;
    }

    private SyntaxDescription with(Modifiers modifiers) {
        var at = modifiers.at().map(PromFormatter::line).orElse("");
        boolean isEdge = List.of("start()", "end()").contains(at);
        return with("offset", millis(modifiers.offset()))
                .with("startOrEnd", isEdge ? at.replace("()", "") : null)
                .with(
                        "timestamp",
                        isEdge || at.isEmpty() ? null : shift("@ (" + at + ")").at().orElseThrow());
    }

    /// @return 0 if there is none, or if it depends on the times of the query
    private static long millis(Optional<PromSyntax> duration) {
        return duration.map(PromFormatter::line)
                .filter(text -> !text.matches(".*(start|end|step|range)\\(\\).*"))
                .map(text -> shift("offset (" + text + ")").offset())
                .orElse(0L);
    }

    private static Shift shift(String modifier) {
        return ((PromExpr.Selection) PromParser.parse("x " + modifier, 0)).shift();
    }
}
