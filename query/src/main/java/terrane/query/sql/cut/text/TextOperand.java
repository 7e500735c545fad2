package terrane.query.sql.cut.text;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.RowExpr;
import terrane.core.scan.RowExpr.Operation;
import terrane.core.scan.RowExpr.TextRelation;
import terrane.query.sql.tree.Expr;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// A text that the scan can test: a column or a label, the name of a day or month, a [TextChoice],
/// or one of a few functions of these.
public interface TextOperand {
    /// The scan tries one pattern after the other.
    int PATTERNS_MAX = 64;

    /// @return null where the text is null
    /// @throws terrane.query.plan.OtherQueryException if it cannot be tested so
    RowExpr test(TextRelation relation, List<String> others);

    /// For the first characters of a text, or a text with a literal in place of null. Their tests
    /// become tests of the text itself, which an index can look up.
    ///
    /// @param inner finds what an argument is
    static Optional<TextOperand> ofCall(Expr call, Function<Expr, Optional<TextOperand>> inner) {
        if (call.isForm("OPERATOR_COALESCE") && call.operands().size() == 2) {
            return call.operands()
                    .getLast()
                    .text()
                    .flatMap(other ->
                            inner.apply(call.operands().getFirst())
                                    .map(text -> text.orElse(other)));
        }
        return beginningLength(call)
                .flatMap(length ->
                        inner.apply(call.argument(0)).map(text -> text.beginning(length)));
    }

    private static Optional<Integer> beginningLength(Expr call) {
        if (!call.is(Expr.Kind.FUNCTION) || call.hasNamedArgument()) {
            return Optional.empty();
        }
        var arguments = call.arguments();
        boolean isBeginning =
                switch (call.function()) {
                    case "left" -> arguments.size() == 2;
                    case "substr", "substring" ->
                            arguments.size() == 3
                                    && arguments.get(1).digits().equals(Optional.of("1"));
                    default -> false;
                };
        return isBeginning
                ? arguments
                        .getLast()
                        .digits()
                        .filter(digits -> digits.matches("\\d{1,6}"))
                        .map(Integer::valueOf)
                : Optional.empty();
    }

    private TextOperand beginning(int length) {
        return (relation, others) -> {
            unless(
                    relation == TextRelation.EQUAL && others.size() <= PATTERNS_MAX,
                    "the scan only compares the beginning of a text, with a few others");
            var patterns =
                    others.stream()
                            .filter(each -> characters(each) <= length)
                            .map(each ->
                                    TextSearch.escape(each)
                                            + (characters(each) == length ? "%" : ""))
                            .toList();
            return test(patterns.isEmpty() ? TextRelation.EQUAL : TextRelation.LIKE, patterns);
        };
    }

    private static int characters(String text) {
        return text.codePointCount(0, text.length());
    }

    private TextOperand orElse(String literal) {
        return (relation, others) -> {
            boolean isEqual = relation == TextRelation.EQUAL;
            unless(
                    isEqual || (relation == TextRelation.LIKE && literal.isEmpty()),
                    "the scan does not test a text in place of null so");
            boolean passes =
                    isEqual
                            ? others.contains(literal)
                            : others.stream().anyMatch(pattern -> pattern.matches("%*"));
            return Operation.IF.of(
                    Operation.IS_NULL.of(test(TextRelation.EQUAL, List.of())),
                    new RowExpr.WholeValue(passes ? 1 : 0),
                    test(relation, others));
        };
    }
}
