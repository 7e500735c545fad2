package terrane.query.sql.rest;

import static terrane.duckdb.function.PartialFunctions.COVARIANCE_PARTS;
import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.table.ColumnType;
import terrane.query.execute.rest.Step.Aggregate;
import terrane.query.execute.rest.Step.Reduction;
import terrane.query.execute.rest.Term;
import terrane.query.sql.tree.Expr;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Collects the aggregates of a SELECT. Until [#overGroups], each counts as a further column behind
/// those of the rows.
final class AggregateTerms {
    private final TermReader rows;
    private final int columnCount;
    private final List<Aggregate> found = new ArrayList<>();

    /// @param rows reads expressions without aggregates
    AggregateTerms(TermReader rows, int columnCount) {
        this.rows = rows;
        this.columnCount = columnCount;
    }

    List<Aggregate> all() {
        return List.copyOf(found);
    }

    /// @return empty for other functions
    Optional<Term> of(Expr call) {
        String form = call.function() + " " + call.arguments().size();
        return Optional.ofNullable(
                switch (call.isDistinct() ? "distinct " + form : form) {
                    case "count_star 0" -> count(call, Reduction.COUNT, RestTerms.TRUE);
                    case "count 1" -> count(call, Reduction.COUNT, first(call));
                    case "distinct count 1" -> count(call, Reduction.COUNT_DISTINCT, first(call));
                    case "sum 1" -> sum(call);
                    case "avg 1" -> average(call);
                    case "min 1", "arg_min 2", "arg_min_null 2" -> best(call, Reduction.AT_MIN);
                    case "max 1", "arg_max 2", "arg_max_null 2" -> best(call, Reduction.AT_MAX);
                    case "__covariance 2" -> covariance(call);
                    default -> null;
                });
    }

    private Term first(Expr call) {
        return rows.read(call.argument(0));
    }

    private Term add(Expr call, Reduction reduction, List<Term> operands, ColumnType type) {
        FunctionTerms.checkPlain(call);
        var filter =
                call.node().has("filter")
                        ? RestTerms.condition(rows.read(Expr.of(call.node().path("filter"))))
                        : RestTerms.TRUE;
        var aggregate = new Aggregate(reduction, operands, filter, type);
        if (!found.contains(aggregate)) {
            found.add(aggregate);
        }
        return new Term.Column(columnCount + found.indexOf(aggregate), type);
    }

    private Term count(Expr call, Reduction reduction, Term operand) {
        return add(call, reduction, List.of(operand), ColumnType.INT64);
    }

    private Term sum(Expr call) {
        var value = first(call);
        boolean isReal = value.type().physical() == ColumnType.Physical.DOUBLE;
        var type =
                isReal
                        ? ColumnType.FLOAT64
                        : ColumnType.decimal(ColumnType.PRECISION_MAX, value.type().scale());
        // DuckDB multiplies a constant, which rounds otherwise.
        unless(
                isReal ? value.readsColumn() : RestTerms.isExact(value.type()),
                "it has a special sum");
        unless(
                !call.function().equals("sum") || rows.type(call).equals(type),
                "a sum has another type");
        return add(call, Reduction.SUM, List.of(value), type);
    }

    private Term average(Expr call) {
        var type = ColumnType.FLOAT64;
        var sum = sum(call);
        unless(sum.type().scale() == 0 && rows.type(call).equals(type), "it averages decimals");
        var count = count(call, Reduction.COUNT, first(call));
        return RestTerms.call(
                Term.Operation.DIVIDE,
                type,
                RestTerms.convert(sum, type),
                RestTerms.convert(count, type));
    }

    private Term best(Expr call, Reduction reduction) {
        var operands = call.arguments().stream().map(rows::read).toList();
        var type = rows.type(call);
        unless(type.equals(operands.getFirst().type()), "an extreme has another type");
        var value = operands.getFirst();
        var key = operands.getLast();
        if (call.function().matches("arg_m..")) { // these skip the rows without a value
            var isNull = RestTerms.test(Term.Operation.IS_NULL, value);
            key =
                    RestTerms.call(
                            Term.Operation.IF,
                            key.type(),
                            isNull,
                            RestTerms.nullOf(key.type()),
                            key);
        }
        return add(call, reduction, List.of(value, key), type);
    }

    /// `__covariance(list(list_value(…)), less)`.
    private Term covariance(Expr call) {
        var list = call.argument(0);
        unless(
                list.function().equals("list")
                        && !list.isDistinct()
                        && list.arguments().size() == 1
                        && list.argument(0).function().equals("list_value")
                        && list.argument(0).arguments().size() == COVARIANCE_PARTS
                        && call.argument(1).digits().isPresent(),
                "a variance has other parts");
        var operands = new ArrayList<>(list.argument(0).arguments());
        operands.add(call.argument(1));
        var reals =
                operands.stream()
                        .map(each -> RestTerms.convert(rows.read(each), ColumnType.FLOAT64));
        return add(list, Reduction.COVARIANCE, reals.toList(), ColumnType.FLOAT64);
    }

    boolean hasAggregate(Term term) {
        return switch (term) {
            case Term.Column column -> column.place() >= columnCount;
            case Term.Constant _ -> false;
            case Term.Call call -> call.operands().stream().anyMatch(this::hasAggregate);
        };
    }

    /// The same term over the keys and the aggregates of groups.
    Term overGroups(Term term, List<Term> keys) {
        if (keys.contains(term)) {
            return new Term.Column(keys.indexOf(term), term.type());
        }
        return switch (term) {
            case Term.Column(int place, var type) -> {
                unless(place >= columnCount, "a column is no key");
                yield new Term.Column(keys.size() + place - columnCount, type);
            }
            case Term.Constant _ -> term;
            case Term.Call(var operation, var operands, var type) ->
                    new Term.Call(
                            operation,
                            operands.stream().map(each -> overGroups(each, keys)).toList(),
                            type);
        };
    }
}
