package terrane.query.sql.rest;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.table.ColumnType;
import terrane.query.execute.rest.Term;
import terrane.query.execute.rest.Term.Operation;
import terrane.query.plan.OtherQueryException;
import terrane.query.sql.tree.Expr;

import java.util.List;
import java.util.Set;

/// Translates calls of scalar functions and of arithmetic operators.
final class FunctionTerms {
    private static final Set<String> FIELDS =
            Set.of(
                    "class",
                    "type",
                    "alias",
                    "function_name",
                    "qualified_name",
                    "is_operator",
                    "order_bys",
                    "arguments",
                    "filter",
                    "distinct");

    /// Up to here a power of ten is exact.
    private static final int ROUNDED_DIGITS_MAX = 15;

    private final Expr call;
    private final TermReader reader;

    private FunctionTerms(Expr call, TermReader reader) {
        this.call = call;
        this.reader = reader;
    }

    /// Lets pass a call with nothing but arguments, and perhaps DISTINCT and FILTER.
    static void checkPlain(Expr call) {
        unless(
                FIELDS.containsAll(call.node().propertyNames())
                        && call.receiver().isEmpty()
                        && !call.hasNamedArgument()
                        && !call.isOrdered(),
                "it has a special call of " + call.function());
    }

    static Term of(Expr call, TermReader reader) {
        checkPlain(call);
        unless(!call.isDistinct() && !call.node().has("filter"), "it has another aggregate");
        return new FunctionTerms(call, reader).translate();
    }

    private Term translate() {
        return switch (call.function() + " " + call.arguments().size()) {
            case "+ 2" -> ofNumbers(Operation.ADD);
            case "- 2" -> ofNumbers(Operation.SUBTRACT);
            case "- 1" -> ofNumbers(Operation.NEGATE);
            case "abs 1" -> ofNumbers(Operation.ABS);
            case "* 2" -> product();
            case "/ 2" -> ofReals(Operation.DIVIDE);
            case "// 2" -> ofIntegers(Operation.DIVIDE);
            case "% 2" -> ofIntegers(Operation.REMAINDER);
            case "floor 1" -> ofReals(Operation.FLOOR);
            case "ceil 1", "ceiling 1" -> ofReals(Operation.CEIL);
            case "sqrt 1" -> ofReals(Operation.SQRT);
            case "round 1" -> rounded("0");
            case "round 2" -> rounded(call.argument(1).digits().orElse(""));
            case "nullif 2" -> nullIf();
            case "greatest 2" -> extreme(argument(0), argument(1), true);
            case "least 2" -> extreme(argument(0), argument(1), false);
            case "json_extract_string 2" -> label();
            default ->
                    TimeTerms.of(call, reader)
                            .orElseThrow(
                                    () -> new OtherQueryException("it calls " + call.function()));
        };
    }

    private Term argument(int index) {
        return reader.read(call.argument(index));
    }

    private List<Term> arguments() {
        return call.arguments().stream().map(reader::read).toList();
    }

    private Term ofNumbers(Operation operation) {
        var operands = arguments();
        var type = reader.type(call);
        unless(
                operands.stream().allMatch(each -> isNumber(each.type())) && isNumber(type),
                "it computes with other values than numbers");
        unless(!type.equals(ColumnType.FLOAT32), "it computes with floats");
        return RestTerms.call(
                operation,
                type,
                operands.stream().map(each -> RestTerms.convert(each, type)).toArray(Term[]::new));
    }

    private static boolean isNumber(ColumnType type) {
        return RestTerms.isExact(type) || type.physical() == ColumnType.Physical.DOUBLE;
    }

    private Term ofReals(Operation operation) {
        var term = ofNumbers(operation);
        unless(term.type().equals(ColumnType.FLOAT64), call.function() + " gives no double");
        return term;
    }

    private Term ofIntegers(Operation operation) {
        var term = ofNumbers(operation);
        unless(
                term.type().isInteger() || term.type().equals(RestTerms.HUGE),
                call.function() + " gives no integer");
        return term;
    }

    private Term product() {
        var left = argument(0);
        var right = argument(1);
        var type = reader.type(call);
        if (type.scale() == 0) {
            return ofNumbers(Operation.MULTIPLY);
        }
        unless(
                RestTerms.isExact(left.type())
                        && RestTerms.isExact(right.type())
                        && type.scale() == left.type().scale() + right.type().scale(),
                "a product of decimals is rounded");
        return RestTerms.call(Operation.MULTIPLY, type, left, right);
    }

    private Term rounded(String digits) {
        var value = argument(0);
        unless(
                value.type().equals(ColumnType.FLOAT64)
                        && digits.matches("\\d{1,2}")
                        && Integer.parseInt(digits) <= ROUNDED_DIGITS_MAX,
                "it rounds in another way");
        var factor = Term.Constant.of(Double.parseDouble("1e" + digits), ColumnType.FLOAT64);
        return RestTerms.call(Operation.ROUND, ColumnType.FLOAT64, value, factor);
    }

    private Term label() {
        var object = argument(0);
        String pointer = call.argument(1).text().orElse("");
        unless(
                object.type().equals(ColumnType.STRING) && pointer.matches("/[\\w.]+"),
                "it reads other JSON than labels");
        var name = Term.Constant.of(pointer.substring(1), ColumnType.STRING);
        return RestTerms.call(Operation.LABEL, ColumnType.STRING, object, name);
    }

    private Term nullIf() {
        var type = reader.type(call);
        var value = argument(0);
        return RestTerms.call(
                Operation.IF,
                type,
                RestTerms.compare(Operation.EQUAL, value, argument(1)),
                RestTerms.nullOf(type),
                RestTerms.convert(value, type));
    }

    /// A null counts only if both are.
    private Term extreme(Term first, Term second, boolean isGreatest) {
        var type = reader.type(call);
        var a = RestTerms.convert(first, type);
        var b = RestTerms.convert(second, type);
        var isSecond = RestTerms.compare(Operation.LESS, isGreatest ? a : b, isGreatest ? b : a);
        return RestTerms.call(
                Operation.COALESCE, type, RestTerms.call(Operation.IF, type, isSecond, b, a), b);
    }
}
