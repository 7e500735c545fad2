package terrane.query.promql.parse;

import terrane.core.TerraneException;
import terrane.core.scan.TimeRange;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.PromExpr.Edges;
import terrane.query.promql.PromExpr.Grouping;
import terrane.query.promql.PromOperator;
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

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// Reads a query as it is written. It checks nothing, because [PromParser] has accepted the query.
final class SyntaxParser {
    /// What `start()`, `end()` and `step()` stand for while a query is checked.
    private static final TimeRange TIMES = new TimeRange(0, 86_400_000);

    private static final long STEP_MILLIS = 60_000;

    /// A level may take two in JSON, of which a generator writes 500.
    private static final int DEPTH_MAX = 240;

    private final PromParser parts;
    private final PromLexer lexer;

    private SyntaxParser(String query) {
        this.parts = new PromParser(query, TIMES, STEP_MILLIS);
        this.lexer = parts.lexer();
    }

    /// @throws TerraneException.Rejected with the position of the mistake
    static PromSyntax parse(String query) {
        var _ = PromParser.parse(query, TIMES, STEP_MILLIS);
        var syntax = new SyntaxParser(query).expression(0);
        checkDepth(syntax, 0);
        return syntax;
    }

    private static void checkDepth(PromSyntax syntax, int level) {
        if (level > DEPTH_MAX) {
            throw PromValues.invalid(
                    "the query has too many operators in a row; group them with parentheses");
        }
        syntax.children().forEach(child -> checkDepth(child, level + 1));
    }

    private PromSyntax expression(int precedence) {
        var left =
                lexer.isAt("-") || lexer.isAt("+")
                        ? signed(lexer.advance(), expression(PromOperator.POWER.precedence))
                        : modified(primary());
        for (var next = parts.operator(precedence);
                next.isPresent();
                next = parts.operator(precedence)) {
            var operator = next.get();
            lexer.advance();
            boolean isBool = lexer.accept("bool");
            var matching = parts.matching();
            var right = expression(operator.precedence + (operator == PromOperator.POWER ? 0 : 1));
            left = new Operation(operator, left, right, isBool, matching);
        }
        return left;
    }

    private static PromSyntax signed(String sign, PromSyntax operand) {
        if (sign.equals("+")
                && operand instanceof Operation power
                && power.left().equals(new Numeral(Double.POSITIVE_INFINITY, false))) {
            return operand; // infinity is written with this sign
        }
        return operand instanceof Numeral(double value, boolean isDuration)
                ? new Numeral(sign.equals("-") ? -value : value, isDuration)
                : new Signed(sign, operand);
    }

    private PromSyntax primary() {
        if (lexer.accept("(")) {
            var inner = new Bracketed(expression(0));
            lexer.expect(")");
            return inner;
        }
        if (lexer.kind() == PromLexer.Kind.NUMBER || lexer.isAt("inf") || lexer.isAt("nan")) {
            var text = lexer.advance();
            return new Numeral(parts.number(text), text.matches("(?!0[xX]).*[ywdhms]_*"));
        }
        if (lexer.kind() == PromLexer.Kind.STRING) {
            return new Quoted(lexer.advance());
        }
        return named(lexer.isAt("{") ? "" : lexer.advance());
    }

    private PromSyntax named(String name) {
        var lower = name.toLowerCase(Locale.ROOT);
        if (Stream.of("(", "by", "without").noneMatch(lexer::isAt)) {
            List<LabelMatcher> matchers =
                    lexer.isAt("{") ? parts.list("{", "}", parts::matcher) : List.of();
            return new Selector(name, matchers, Optional.empty(), Modifiers.NONE);
        }
        var before = parts.grouping("by", "without");
        var arguments = parts.list("(", ")", () -> expression(0));
        // In a duration, min and max are functions of two numbers.
        if (Signatures.aggregation(lower).isEmpty()
                || (lower.matches("min|max") && arguments.size() == 2)) {
            return new Invocation(lower, arguments);
        }
        var grouping = before.or(() -> parts.grouping("by", "without"));
        return new Aggregate(lower, grouping.orElse(new Grouping(false, List.of())), arguments);
    }

    private PromSyntax modified(PromSyntax operand) {
        var result = operand;
        while (Stream.of("[", "offset", "@", "anchored", "smoothed").anyMatch(lexer::isAt)) {
            if (lexer.accept("[")) {
                result = ranged(result);
                lexer.expect("]");
            } else if (result instanceof Selector(var name, var matchers, var range, var known)) {
                result = new Selector(name, matchers, range, modifier(known));
            } else {
                var of = (Resampled) result;
                result = new Resampled(of.inner(), of.range(), of.step(), modifier(of.modifiers()));
            }
        }
        return result;
    }

    private PromSyntax ranged(PromSyntax operand) {
        var range = expression(0);
        if (lexer.accept(":")) {
            var step = lexer.isAt("]") ? Optional.<PromSyntax>empty() : Optional.of(expression(0));
            return new Resampled(operand, range, step, Modifiers.NONE);
        }
        var selector = (Selector) operand;
        var edges = new Modifiers(Optional.empty(), Optional.empty(), selector.modifiers().edges());
        return new Selector(selector.name(), selector.matchers(), Optional.of(range), edges);
    }

    private Modifiers modifier(Modifiers known) {
        var word = lexer.advance().toUpperCase(Locale.ROOT);
        return switch (word) {
            case "OFFSET" -> new Modifiers(Optional.of(constant()), known.at(), known.edges());
            case "@" -> new Modifiers(known.offset(), Optional.of(constant()), known.edges());
            default -> new Modifiers(known.offset(), known.at(), Edges.valueOf(word));
        };
    }

    private PromSyntax constant() {
        boolean isNegative = false;
        while (lexer.isAt("-") || lexer.isAt("+")) {
            isNegative ^= lexer.advance().equals("-");
        }
        return isNegative ? signed("-", primary()) : primary();
    }
}
