package terrane.query.sql.cut.text;

import terrane.core.Quoting;
import terrane.core.scan.RowExpr;
import terrane.query.sql.tree.Expr;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// A `CASE` that chooses among literal texts, such as the names of states. A scan computes a number
/// in the place of each.
public final class TextChoice {
    /// As DuckDB compares texts.
    private static final Comparator<String> BY_CODE_POINTS =
            Comparator.comparing(text -> text.codePoints().toArray(), Arrays::compare);

    private final Expr expression;
    private final Function<Expr, RowExpr> conditions;

    private TextChoice(Expr expression, Function<Expr, RowExpr> conditions) {
        this.expression = expression;
        this.conditions = conditions;
    }

    /// @param conditions builds one of `WHEN`
    public static Optional<TextChoice> of(Expr expression, Function<Expr, RowExpr> conditions) {
        var results = results(expression).toList();
        boolean fits =
                expression.is(Expr.Kind.CASE)
                        && results.stream().anyMatch(each -> each.text().isPresent())
                        && results.stream()
                                .allMatch(each -> each.text().isPresent() || each.isNull());
        return fits ? Optional.of(new TextChoice(expression, conditions)) : Optional.empty();
    }

    private static Stream<Expr> results(Expr part) {
        if (!part.is(Expr.Kind.CASE)) {
            return Stream.of(part);
        }
        var chosen = part.node().path("case_checks").valueStream().map(c -> c.path("then_expr"));
        return Stream.concat(chosen, Stream.of(part.node().path("else_expr")))
                .flatMap(each -> results(Expr.of(each)));
    }

    /// All that some choices can give, ascending.
    public static List<String> texts(TextChoice... choices) {
        return Stream.of(choices)
                .flatMap(choice -> results(choice.expression))
                .flatMap(each -> each.text().stream())
                .distinct()
                .sorted(BY_CODE_POINTS)
                .toList();
    }

    /// The place of its text among its [#texts].
    public RowExpr rank() {
        return number(texts(this)::indexOf);
    }

    /// It is null where the text is.
    public RowExpr number(ToLongFunction<String> ofText) {
        return number(expression, ofText);
    }

    private RowExpr number(Expr part, ToLongFunction<String> ofText) {
        if (!part.is(Expr.Kind.CASE)) {
            return part.text()
                    .<RowExpr>map(text -> new RowExpr.WholeValue(ofText.applyAsLong(text)))
                    .orElse(new RowExpr.NullValue(false));
        }
        var result = number(Expr.of(part.node().path("else_expr")), ofText);
        for (var check : part.node().path("case_checks").valueStream().toList().reversed()) {
            result =
                    RowExpr.Operation.IF.of(
                            conditions.apply(Expr.of(check.path("when_expr"))),
                            number(Expr.of(check.path("then_expr")), ofText),
                            result);
        }
        return result;
    }

    /// SQL for the text, from SQL for its [#rank]. That is a choice again.
    public String restored(String rank) {
        var sql = new StringBuilder("CASE");
        var texts = texts(this);
        for (int i = 0; i < texts.size(); i++) {
            sql.append(" WHEN %s = %d THEN %s".formatted(rank, i, Quoting.text(texts.get(i))));
        }
        return sql + " END";
    }
}
