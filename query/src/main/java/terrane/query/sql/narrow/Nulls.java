package terrane.query.sql.narrow;

import terrane.query.sql.tree.Expr;

import java.util.Set;
import java.util.function.Predicate;

/// Tells what an expression gives if some of its names are null, as behind an outer join. In doubt,
/// the answer is no.
///
/// @param isNullName is asked only for references to columns
public record Nulls(Predicate<Expr> isNullName) {
    /// Each is null if one of its arguments is.
    private static final Set<String> STRICT =
            Set.of(
                    """
                    + - * / // % ^ ** abs sign round floor ceil ceiling trunc mod pow power sqrt \
                    exp ln log log2 log10 lower upper length starts_with ends_with contains \
                    ~~ ~~* !~~ !~~* regexp_matches regexp_full_match date_trunc date_part \
                    date_diff date_bin time_bucket timezone epoch epoch_ms epoch_us epoch_ns \
                    year month day hour minute\
                    """
                            .split(" "));

    public boolean isNull(Expr value) {
        var operands = value.operands();
        return switch (value.kind()) {
            case COLUMN_REF -> isNullName.test(value);
            case CONSTANT -> value.isNull();
            case FUNCTION ->
                    STRICT.contains(value.function())
                            && value.arguments().stream().anyMatch(this::isNull);
            // A union holds a null as one of its members.
            case CAST -> !value.typeName().equalsIgnoreCase("UNION") && isNull(value.child());
            case COMPARISON ->
                    !value.isForm("COMPARE_DISTINCT_FROM")
                            && !value.isForm("COMPARE_NOT_DISTINCT_FROM")
                            && operands.stream().anyMatch(this::isNull);
            case BETWEEN -> isNull(Expr.of(value.node().path("input")));
            case CONJUNCTION -> operands.stream().allMatch(this::isNull);
            case OPERATOR -> isNullOperator(value);
            case CASE -> isNullCase(value);
            case COLLATE,
                    DEFAULT,
                    LAMBDA,
                    PARAMETER,
                    POSITIONAL_REFERENCE,
                    STAR,
                    SUBQUERY,
                    WINDOW ->
                    false;
        };
    }

    private boolean isNullOperator(Expr value) {
        if (value.isForm("OPERATOR_COALESCE")) {
            return value.operands().stream().allMatch(this::isNull);
        }
        return (value.isForm("OPERATOR_NOT")
                        || value.isForm("COMPARE_IN")
                        || value.isForm("COMPARE_NOT_IN"))
                && isNull(value.operands().getFirst());
    }

    private boolean isNullCase(Expr value) {
        return isNull(value.branches().getLast())
                && value.node()
                        .path("case_checks")
                        .valueStream()
                        .allMatch(check ->
                                fails(Expr.of(check.path("when_expr")))
                                        || isNull(Expr.of(check.path("then_expr"))));
    }

    /// Whether a condition is false or null.
    public boolean fails(Expr condition) {
        var operands = condition.operands();
        if (condition.isForm("CONJUNCTION_OR")) {
            return operands.stream().allMatch(this::fails);
        }
        if (condition.isForm("CONJUNCTION_AND")) {
            return operands.stream().anyMatch(this::fails);
        }
        if (condition.isForm("OPERATOR_IS_NOT_NULL") || condition.isForm("COMPARE_BETWEEN")) {
            return operands.stream().anyMatch(this::isNull);
        }
        return isNull(condition.isQuantified() ? condition.child() : condition);
    }
}
