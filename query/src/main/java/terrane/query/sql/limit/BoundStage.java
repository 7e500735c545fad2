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

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The bounds of time that have a subquery, as in `ts > (SELECT max(ts) FROM t) - INTERVAL '1h'`.
/// Only as constants do they spare a scan the other times.
public record BoundStage(List<Bound> bounds) implements QueryStage {
    /// Stands for a bound while its value is not known.
    private static final String ANY_TIME = "2000-01-01";

    /// @param place among the statement's operands that have a subquery and no column
    /// @param alone a query of its value
    public record Bound(int place, SqlType type, QueryNode alone) {}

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

    /// Those of a statement, apart from one within another.
    ///
    /// @param columns of a query; none if it cannot stand alone
    public static Optional<BoundStage> find(
            QueryNode statement,
            ScanRanges ranges,
            Function<QueryNode, List<ResultColumn>> columns) {
        var operands = operands(statement);
        var binder = ranges.binder();
        var shared = singleRows(statement, binder.functions());
        var bounds = new ArrayList<Bound>();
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
                bounds.add(new Bound(place, type.get(), alone));
            }
        }
        var inner =
                bounds.stream()
                        .map(bound -> operands.get(bound.place).value().node())
                        .flatMap(value -> QueryNode.within(value).stream())
                        .toList();
        bounds.removeIf(bound -> inner.stream().anyMatch(operands.get(bound.place).select::isAt));
        return Optional.of(new BoundStage(List.copyOf(bounds))).filter(_ -> !bounds.isEmpty());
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

    private List<QueryNode> distinct() {
        return bounds.stream().map(Bound::alone).distinct().toList();
    }

    /// A query of one row, with a text for each of the [#distinct] bounds.
    public QueryNode texts(Binder binder) {
        var values = new ArrayList<Expr>();
        for (var query : distinct()) {
            var value = Trees.copy(binder.parse("(SELECT 1)"));
            value.subquery().become(query.copy());
            values.add(value.cast("VARCHAR"));
        }
        return QueryNode.select(Trees.named(values, "__c").toList(), RelationNode.none());
    }

    @Override
    public QueryNode fill(QueryNode statement, List<List<@Nullable String>> rows, Binder binder) {
        var operands = operands(statement);
        var queries = distinct();
        for (var bound : bounds) {
            String text = rows.getFirst().get(queries.indexOf(bound.alone));
            operands.get(bound.place).value().become(constant(text, bound.type, binder));
        }
        return statement;
    }
}
