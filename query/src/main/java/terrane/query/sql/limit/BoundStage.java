package terrane.query.sql.limit;

import org.jspecify.annotations.Nullable;

import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.CommonTables;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.cut.subquery.ScanRanges;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A bound of time that has a subquery, as in `ts > (SELECT max(ts) FROM t) - INTERVAL '1 hour'`.
/// Only as a constant does it spare a scan the other times.
///
/// @param place among the statement's operands that have a subquery and no column
/// @param alone a query of its value
public record BoundStage(int place, SqlType type, QueryNode alone) implements QueryStage {
    /// Stands for a bound while its value is not known.
    private static final String ANY_TIME = "2000-01-01";

    /// Of a comparison that WHERE asks for.
    private record Operand(QueryNode select, Expr comparison, int number) {
        Expr value() {
            return comparison.operands().get(number);
        }

        boolean narrowsAs(Expr constant, ScanRanges ranges) {
            var tried = Trees.copy(comparison);
            tried.operands().get(number).become(constant);
            return ranges.filtered(select).stream()
                    .anyMatch(each ->
                            !ranges.times(tried, each).equals(ranges.times(comparison, each)));
        }
    }

    /// Says quickly of most other statements that they have none.
    public static boolean isPossible(QueryNode statement) {
        return !operands(statement).isEmpty();
    }

    /// The first one of a statement.
    ///
    /// @param columns of a query; none if it cannot stand alone
    public static Optional<BoundStage> find(
            QueryNode statement,
            ScanRanges ranges,
            Function<QueryNode, List<ResultColumn>> columns) {
        var operands = operands(statement);
        var binder = ranges.binder();
        var shared = singleRows(statement, binder.functions());
        for (int place = 0; place < operands.size(); place++) {
            var operand = operands.get(place);
            var value = List.of(Trees.copy(operand.value()));
            var alone = shared.around(QueryNode.select(value, RelationNode.none()));
            var type =
                    columns.apply(alone).stream()
                            .map(column -> new SqlType(column.type()))
                            .filter(each -> each.isTimestamp() || each.name().equals("DATE"))
                            .findFirst();
            if (type.isPresent()
                    && !Trees.isVolatile(alone.node(), binder.functions())
                    && operand.narrowsAs(constant(ANY_TIME, type.get(), binder), ranges)) {
                return Optional.of(new BoundStage(place, type.get(), alone));
            }
        }
        return Optional.empty();
    }

    /// The common table expressions that a bound may compute once more: those with one row.
    private static CommonTables singleRows(QueryNode statement, FunctionKinds functions) {
        var tables = CommonTables.NONE;
        if (CommonTables.haveOwnNames(CommonTables.within(statement))) {
            for (var entry : CommonTables.of(statement)) {
                var query = CommonTables.query(entry);
                if (query.kind() == QueryNode.Kind.SELECT_NODE
                        && query.groups().isEmpty()
                        && !query.isGroupedByAll()
                        && Trees.isAggregating(query, functions)) {
                    tables = tables.with(entry);
                }
            }
        }
        return tables;
    }

    private static List<Operand> operands(QueryNode statement) {
        return QueryNode.within(statement.node()).stream()
                .flatMap(select ->
                        Trees.conjuncts(select).stream().flatMap(each -> operands(select, each)))
                .filter(each -> each.value().has(Expr.Kind.SUBQUERY))
                .filter(each -> Trees.parts(each.value()).noneMatch(Trees::isName))
                .toList();
    }

    private static Stream<Operand> operands(QueryNode select, Expr condition) {
        boolean compares = condition.is(Expr.Kind.COMPARISON) || condition.is(Expr.Kind.BETWEEN);
        return IntStream.range(0, compares ? condition.operands().size() : 0)
                .mapToObj(number -> new Operand(select, condition, number));
    }

    private static Expr constant(@Nullable String text, SqlType type, Binder binder) {
        return TextValues.read(
                text == null ? binder.parse("NULL") : Expr.ofText(text), type, binder);
    }

    /// A query of the bound as a text.
    public QueryNode texts() {
        var rows = RelationNode.subquery(alone.copy(), "__stage");
        rows.nameColumns(List.of("__bound"));
        return QueryNode.select(List.of(Expr.column(List.of("__bound")).cast("VARCHAR")), rows);
    }

    @Override
    public QueryNode fill(QueryNode statement, List<List<@Nullable String>> rows, Binder binder) {
        var bound = constant(rows.getFirst().getFirst(), type, binder);
        operands(statement).get(place).value().become(bound);
        return statement;
    }
}
