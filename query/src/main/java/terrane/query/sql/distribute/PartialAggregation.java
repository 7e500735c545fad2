package terrane.query.sql.distribute;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.SelectNames;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// Divides a SELECT whose groups have rows on several datanodes: the datanodes compute a part of
/// each aggregate, and the frontend combines the parts.
///
/// Some aggregates of parts are aggregates again, such as the maximum of maxima. Of others DuckDB
/// exports its state, such as the sum and the count of an average, and combines the states exactly
/// as its own threads do.
final class PartialAggregation {
    private static final Set<String> REPEATED =
            Set.of("sum", "min", "max", "bool_and", "bool_or", "bit_and", "bit_or", "bit_xor");

    private static final Set<String> COUNTED = Set.of("count", "count_star");

    /// Their states are small. DuckDB exports no usable state of `count(DISTINCT x)`, and that of
    /// `median` holds every value.
    private static final Set<String> STATES =
            Set.of(
                    "avg",
                    "mean",
                    "stddev",
                    "stddev_samp",
                    "stddev_pop",
                    "variance",
                    "var_samp",
                    "var_pop",
                    "count_if",
                    "countif",
                    "arg_max",
                    "arg_min",
                    "argmax",
                    "argmin",
                    "max_by",
                    "min_by",
                    "arg_max_null",
                    "arg_min_null",
                    "approx_count_distinct",
                    "any_value",
                    "first",
                    "last",
                    "arbitrary",
                    "product",
                    "skewness",
                    "kurtosis",
                    "kurtosis_pop",
                    "sem",
                    "fsum",
                    "kahan_sum",
                    "sumkahan",
                    "favg",
                    "corr",
                    "covar_pop",
                    "covar_samp",
                    "regr_avgx",
                    "regr_avgy",
                    "regr_count",
                    "regr_intercept",
                    "regr_r2",
                    "regr_slope",
                    "regr_sxx",
                    "regr_sxy",
                    "regr_syy");

    private final ObjectNode select;
    private final List<JsonNode> groups;
    private final List<JsonNode> parts = new ArrayList<>();
    private final Predicate<JsonNode> liesApart;
    private final QueryNode combined;

    /// @param groups the expressions by which the SELECT groups its rows
    /// @param resultColumns the names of the columns of its result
    /// @param liesApart whether no two regions have the same value of an expression in one group
    PartialAggregation(
            ObjectNode select,
            SelectNames names,
            FunctionKinds functions,
            List<JsonNode> groups,
            List<String> resultColumns,
            Predicate<JsonNode> liesApart) {
        this.liesApart = liesApart;
        this.select = select;
        this.groups = groups;
        this.combined =
                new GroupResults(select, names, functions, groups, this::combine)
                        .over(DistributedSelect.RESULTS, resultColumns);
    }

    /// Selects the groups and the parts of the aggregates.
    ObjectNode onDatanodes() {
        var query = QueryNode.of(select.deepCopy());
        query.node().remove(List.of("modifiers", "having", "qualify"));
        query.replaceItems(GroupResults.named(groups, GroupResults::keyName));
        GroupResults.named(parts, GroupResults::partName).forEach(query::addItem);
        GroupResults.group(
                query.node(),
                IntStream.rangeClosed(1, groups.size())
                        .<JsonNode>mapToObj(SqlNodes::integer)
                        .toList());
        return query.node();
    }

    ObjectNode onFrontend() {
        return combined.node();
    }

    private JsonNode combine(JsonNode node) {
        String name = SelectNames.function(node);
        int arguments = node.path("arguments").size();
        boolean isRepeated = REPEATED.contains(name) && arguments == 1;
        boolean isCounted = COUNTED.contains(name);
        boolean isState = STATES.contains(name);
        boolean isSimple =
                !node.path("order_bys").has("orders")
                        && (!node.has("distinct")
                                || (isCounted
                                        && arguments == 1
                                        && liesApart.test(
                                                Expr.of(node).arguments().getFirst().node())));
        unless(
                isSimple && (isRepeated || isCounted || isState),
                name + " needs the rows of all datanodes");
        if (isState) {
            ((ObjectNode) node).put("export_state", true);
        }
        var column = SqlNodes.column(GroupResults.partName(GroupResults.place(node, parts)));
        if (isState) {
            return SqlNodes.call("finalize", SqlNodes.call("combine_aggr", column));
        }
        return isCounted
                ? SqlNodes.cast(SqlNodes.call("sum", column), "BIGINT")
                : SqlNodes.call(name, column);
    }
}
