package terrane.query.sql.rest;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.table.ColumnType;
import terrane.query.execute.rest.Term;
import terrane.query.execute.rest.Term.Operation;
import terrane.query.plan.OtherQueryException;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;

import tools.jackson.databind.JsonNode;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// Translates expressions of one clause into terms.
final class TermReader {
    /// More would not fit into 64 bits.
    private static final int DIGITS_MAX = 18;

    private final Binder binder;
    private final Function<Expr, Term> names;
    private final Function<Expr, Optional<Term>> aggregates;
    private final IdentityHashMap<JsonNode, Term> known = new IdentityHashMap<>();

    /// @param names gives the term of a name
    /// @param aggregates gives that of a call; empty if it is no aggregate
    TermReader(
            Binder binder, Function<Expr, Term> names, Function<Expr, Optional<Term>> aggregates) {
        this.binder = binder;
        this.names = names;
        this.aggregates = aggregates;
    }

    Binder binder() {
        return binder;
    }

    Term read(Expr expression) {
        var term = known.get(expression.node());
        if (term == null) {
            term = translate(expression);
            known.put(expression.node(), term);
        }
        return term;
    }

    private Term translate(Expr expression) {
        return switch (expression.kind()) {
            case COLUMN_REF -> names.apply(expression);
            case CONSTANT -> constant(expression);
            case CAST -> cast(expression);
            case CASE -> choice(expression);
            case COMPARISON -> comparison(expression);
            case BETWEEN -> between(expression);
            case CONJUNCTION -> conjunction(expression);
            case OPERATOR -> operator(expression);
            case FUNCTION ->
                    aggregates
                            .apply(expression)
                            .orElseGet(() -> FunctionTerms.of(expression, this));
            default -> throw unknown(expression);
        };
    }

    private static OtherQueryException unknown(Expr expression) {
        return new OtherQueryException("it has " + expression.node().path("type").asString(""));
    }

    /// Asks DuckDB's binder, which thereby also checks the types of the operands.
    ColumnType type(Expr expression) {
        var types = new ArrayList<SqlType>();
        var shape =
                expression.shape(operand -> {
                    if (operand.is(Expr.Kind.CONSTANT)) {
                        return Trees.copy(operand);
                    }
                    types.add(RestTerms.sqlType(read(operand).type()));
                    return Expr.column(List.of("a" + (types.size() - 1)));
                });
        return RestTerms.type(binder.type(shape, types));
    }

    private Term constant(Expr constant) {
        var literal = constant.node().path("literal");
        String text = literal.path("text").asString("");
        return switch (literal.path("kind").asString("")) {
            case "NULL_LITERAL" -> RestTerms.nullOf(ColumnType.INT32);
            case "BOOLEAN" -> Term.Constant.of(text.equals("true") ? 1L : 0L, ColumnType.BOOLEAN);
            case "STRING" -> Term.Constant.of(text, ColumnType.STRING);
            case "INTEGER", "NUMERIC" -> number(text, constant);
            default -> throw unknown(constant);
        };
    }

    private Term number(String text, Expr constant) {
        if (text.matches("-?\\d{1,9}")) {
            return Term.Constant.of(Long.parseLong(text), ColumnType.INT32);
        }
        unless(text.matches("-?\\d*\\.?\\d+([eE][-+]?\\d{1,2})?"), "it has the number " + text);
        var type = type(constant);
        if (type.equals(ColumnType.FLOAT64)) {
            return Term.Constant.of(Double.parseDouble(text), type);
        }
        var digits = new BigDecimal(text).movePointRight(type.scale());
        unless(digits.precision() <= DIGITS_MAX, "it has the number " + text);
        return Term.Constant.of(digits.longValueExact(), type);
    }

    private Term cast(Expr cast) {
        var type = type(cast);
        return RestTerms.call(Operation.CAST, type, RestTerms.convert(read(cast.child()), type));
    }

    private Term choice(Expr choice) {
        var type = type(choice);
        var result = RestTerms.convert(part(choice.node(), "else_expr"), type);
        for (var check : choice.node().path("case_checks").valueStream().toList().reversed()) {
            var condition = RestTerms.condition(part(check, "when_expr"));
            var value = RestTerms.convert(part(check, "then_expr"), type);
            result = RestTerms.call(Operation.IF, type, condition, value, result);
        }
        return result;
    }

    private Term part(JsonNode node, String field) {
        return read(Expr.of(node.path(field)));
    }

    private Term comparison(Expr comparison) {
        var left = part(comparison.node(), "left");
        var right = part(comparison.node(), "right");
        return switch (comparison.node().path("type").asString("")) {
            case "COMPARE_EQUAL" -> RestTerms.compare(Operation.EQUAL, left, right);
            case "COMPARE_NOTEQUAL" -> not(RestTerms.compare(Operation.EQUAL, left, right));
            case "COMPARE_LESSTHAN" -> RestTerms.compare(Operation.LESS, left, right);
            case "COMPARE_GREATERTHAN" -> RestTerms.compare(Operation.LESS, right, left);
            case "COMPARE_LESSTHANOREQUALTO" -> atMost(left, right);
            case "COMPARE_GREATERTHANOREQUALTO" -> atMost(right, left);
            case "COMPARE_NOT_DISTINCT_FROM" -> RestTerms.compare(Operation.SAME, left, right);
            case "COMPARE_DISTINCT_FROM" -> not(RestTerms.compare(Operation.SAME, left, right));
            default -> throw unknown(comparison);
        };
    }

    private static Term atMost(Term value, Term bound) {
        return not(RestTerms.compare(Operation.LESS, bound, value));
    }

    private static Term not(Term condition) {
        return RestTerms.test(Operation.NOT, RestTerms.condition(condition));
    }

    private Term between(Expr between) {
        unless(between.isForm("COMPARE_BETWEEN"), "it has another BETWEEN");
        var value = part(between.node(), "input");
        var lower = part(between.node(), "lower");
        var upper = part(between.node(), "upper");
        checkComparable(List.of(value, lower, upper));
        return RestTerms.test(Operation.AND, atMost(lower, value), atMost(value, upper));
    }

    /// DuckDB compares all in one type, which could make two exact numbers equal.
    private static void checkComparable(List<Term> terms) {
        unless(
                terms.getFirst().type().equals(ColumnType.FLOAT64)
                        || terms.stream().noneMatch(each -> each.type().equals(ColumnType.FLOAT64)),
                "it compares exact numbers as doubles");
    }

    private Term conjunction(Expr conjunction) {
        var operation = conjunction.isForm("CONJUNCTION_AND") ? Operation.AND : Operation.OR;
        var conditions = operands(conjunction).stream().map(RestTerms::condition);
        // The cut leaves `true` in the place of each condition that the scan computes.
        return operation == Operation.AND
                ? connect(operation, conditions.filter(each -> !each.equals(RestTerms.TRUE)))
                : connect(operation, conditions);
    }

    private static Term connect(Operation operation, Stream<Term> conditions) {
        return conditions.reduce((a, b) -> RestTerms.test(operation, a, b)).orElse(RestTerms.TRUE);
    }

    private List<Term> operands(Expr expression) {
        return expression.operands().stream().map(this::read).toList();
    }

    private Term operator(Expr operator) {
        var operands = operands(operator);
        unless(!operands.isEmpty(), "an operator has no operand");
        var first = operands.getFirst();
        return switch (operator.node().path("type").asString("")) {
            case "OPERATOR_NOT" -> not(first);
            case "OPERATOR_IS_NULL" -> RestTerms.test(Operation.IS_NULL, first);
            case "OPERATOR_IS_NOT_NULL" -> not(RestTerms.test(Operation.IS_NULL, first));
            case "COMPARE_IN" -> isAmong(operands);
            case "COMPARE_NOT_IN" -> not(isAmong(operands));
            case "OPERATOR_COALESCE" -> coalesce(operands, type(operator));
            default -> throw unknown(operator);
        };
    }

    private static Term isAmong(List<Term> operands) {
        checkComparable(operands);
        return connect(
                Operation.OR,
                operands.stream()
                        .skip(1)
                        .map(each ->
                                RestTerms.compare(Operation.EQUAL, operands.getFirst(), each)));
    }

    private static Term coalesce(List<Term> operands, ColumnType type) {
        return operands.stream()
                .map(each -> RestTerms.convert(each, type))
                .reduce((a, b) -> RestTerms.call(Operation.COALESCE, type, a, b))
                .orElseThrow();
    }
}
