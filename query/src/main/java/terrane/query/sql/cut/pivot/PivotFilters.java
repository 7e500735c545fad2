package terrane.query.sql.cut.pivot;

import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Writes a PIVOT as groups, with a FILTER for each of its columns.
///
/// @param keys the columns by which its rows are grouped
record PivotFilters(RelationNode pivot, List<Expr> keys, CutScope scope) {
    /// @param columns those of the PIVOT
    Optional<QueryNode> select(List<ResultColumn> columns) {
        var filters = filters();
        var aggregates = pivot.pivotAggregates();
        if (filters.isEmpty() || !aggregates.stream().allMatch(this::showsItsAggregates)) {
            return Optional.empty();
        }
        var items = new ArrayList<>(keys.stream().map(Trees::copy).toList());
        for (var filter : filters) {
            for (var aggregate : aggregates) {
                var item = filtered(aggregate, filter);
                item.nameAs(columns.get(items.size()).name());
                items.add(item);
            }
        }
        var select = QueryNode.select(items, pivot.pivotSource());
        if (!keys.isEmpty()) {
            Trees.groupBy(select, keys);
        }
        return Optional.of(select);
    }

    /// A macro could hide one, which would get no filter.
    private boolean showsItsAggregates(Expr item) {
        return Trees.hasAggregate(item, scope.functions())
                && Trees.parts(item)
                        .allMatch(part ->
                                Trees.isAggregate(part, scope.functions())
                                        || Trees.isPure(part, scope.functions()));
    }

    /// One for each combination of values, in the order of the columns.
    ///
    /// @return none unless all values are known to compare as they do in DuckDB's PIVOT
    private List<JsonNode> filters() {
        List<List<JsonNode>> combinations = List.of(List.of());
        for (var clause : pivot.node().path("pivots")) {
            var tests = tests(clause);
            combinations =
                    combinations.stream()
                            .flatMap(some ->
                                    tests.stream()
                                            .map(test ->
                                                    Stream.concat(some.stream(), Stream.of(test))
                                                            .toList()))
                            .toList();
        }
        return combinations.stream().map(SqlNodes::and).toList();
    }

    /// Of one `key IN (values)`.
    private List<JsonNode> tests(JsonNode clause) {
        var compared = clause.path("pivot_expressions").valueStream().map(Expr::of).toList();
        var types = scope.columnsAlone(QueryNode.select(compared, pivot.pivotSource()));
        if (types.isEmpty()) {
            return List.of();
        }
        var tests = new ArrayList<JsonNode>();
        for (var entry : clause.path("entries")) {
            var values = values(entry, compared.size());
            var equalities = new ArrayList<JsonNode>();
            for (int i = 0; i < compared.size() && i < values.size(); i++) {
                equality(compared.get(i), types.get(i).type(), values.get(i))
                        .ifPresent(equalities::add);
            }
            if (equalities.size() != compared.size()) {
                return List.of();
            }
            tests.add(SqlNodes.and(equalities));
        }
        return List.copyOf(tests);
    }

    /// The parser has turned names into their texts.
    private static List<Expr> values(JsonNode entry, int count) {
        if (!entry.has("star_expr")) {
            return entry.path("values")
                    .valueStream()
                    .map(value -> value.path("value"))
                    .filter(JsonNode::isString)
                    .map(text -> Expr.ofText(text.stringValue()))
                    .toList();
        }
        var written = Expr.of(entry.path("star_expr"));
        if (count == 1) {
            return List.of(written);
        }
        return written.function().equals("row") ? written.arguments() : List.of();
    }

    /// PIVOT compares the texts of both.
    private static Optional<JsonNode> equality(Expr key, String type, Expr value) {
        return value.text()
                .or(() -> value.digits().filter(PivotFilters::isPlainInteger))
                .flatMap(each -> constant(each, type))
                .map(constant ->
                        SqlNodes.expression("COMPARISON", "COMPARE_EQUAL")
                                .set("left", Trees.copy(key).node())
                                .set("right", constant.node()));
    }

    private static Optional<Expr> constant(String text, String type) {
        if (type.equals("VARCHAR")) {
            return Optional.of(Expr.ofText(text));
        }
        return type.matches("U?(TINYINT|SMALLINT|INTEGER|BIGINT)") && isPlainInteger(text)
                ? Optional.of(Expr.ofInteger(Long.parseLong(text)))
                : Optional.empty();
    }

    private static boolean isPlainInteger(String text) {
        return text.matches("0|[1-9][0-9]{0,17}");
    }

    private Expr filtered(Expr aggregate, JsonNode filter) {
        var item = Trees.copy(aggregate);
        for (var call :
                Trees.parts(item)
                        .filter(part -> Trees.isAggregate(part, scope.functions()))
                        .toList()) {
            var conditions =
                    Stream.of(call.node().path("filter"), filter.deepCopy())
                            .filter(JsonNode::isObject);
            call.node().set("filter", SqlNodes.and(conditions.toList()));
        }
        return item;
    }
}
