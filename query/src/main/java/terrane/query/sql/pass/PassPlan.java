package terrane.query.sql.pass;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.plan.OtherQueryException;
import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.distribute.CommonTableInlining;
import terrane.query.sql.distribute.GroupResults;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SelectNames;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A SELECT with [HeldValues] as three queries, between which tables stand.
///
/// @param rows gives the keys and operands of each row
/// @param keys the names of its first columns; none if all rows are one group
/// @param groups reads [#PASS], and gives the keys and aggregates
/// @param rest reads all these groups, and takes the place of the SELECT
public record PassPlan(
        QueryNode rows, List<String> keys, QueryNode groups, QueryNode rest, HeldValues held) {
    /// The relation with all rows of some groups.
    public static final String PASS = "__terrane_pass";

    /// The functions that make a short value of a list.
    private static final String FINISHING =
            "__(hll|uddsketch)_(state|merged)|__vec_(sum|avg|product)|" + PercentileCall.WEIGHTED;

    /// @param select without positions in the text; is not changed
    /// @param table that will have the groups
    /// @param columns of a query; none if it cannot stand alone
    /// @return empty if it holds no values, or cannot be divided
    public static Optional<PassPlan> of(
            QueryNode select,
            String table,
            FunctionKinds functions,
            Function<QueryNode, List<ResultColumn>> columns) {
        if (!isPossible(select, functions)) {
            return Optional.empty();
        }
        Function<QueryNode, List<String>> headings =
                query -> columns.apply(query).stream().map(ResultColumn::name).toList();
        try {
            var results = headings.apply(select);
            var read = headings.apply(QueryNode.allOf(select.from()));
            unless(!results.isEmpty() && !read.isEmpty(), "it cannot stand alone");
            var names = new SelectNames(select.node(), read);
            return Optional.of(divide(select, table, functions, names, results))
                    .filter(plan -> !plan.keys().isEmpty() || plan.hasPercentiles());
        } catch (OtherQueryException e) {
            return Optional.empty();
        }
    }

    /// Texts that a collation makes equal have different hashes.
    private static boolean isPossible(QueryNode select, FunctionKinds functions) {
        return select.kind() == QueryNode.Kind.SELECT_NODE
                && Trees.hasPlainGroups(select)
                && !select.node().has("sample")
                && select.node().findValue("collation") == null
                && CommonTableInlining.readsNone(select)
                && Trees.results(select).stream()
                        .flatMap(Trees::parts)
                        .anyMatch(part ->
                                Trees.isAggregate(part, functions)
                                        && !HeldValues.of(part).equals(HeldValues.NONE));
    }

    private static PassPlan divide(
            QueryNode select,
            String table,
            FunctionKinds functions,
            SelectNames names,
            List<String> headings) {
        var keys = names.groups(select.node(), functions);
        unless(
                keys.isEmpty()
                        || keys.stream()
                                .anyMatch(key -> Trees.parts(Expr.of(key)).anyMatch(Trees::isName)),
                "its keys are constant");
        unless(
                keys.stream().noneMatch(key -> changesRows(Expr.of(key))),
                "a key is not a value of its row");
        var calls = new ArrayList<JsonNode>();
        var results =
                new GroupResults(
                        select.node(),
                        names,
                        functions,
                        keys,
                        call ->
                                SqlNodes.column(
                                        GroupResults.partName(GroupResults.place(call, calls))));
        var rest = results.over(table, headings);
        var held =
                calls.stream()
                        .map(Expr::of)
                        .map(HeldValues::of)
                        .reduce(HeldValues.NONE, HeldValues::plus);

        var rows =
                Trees.select(
                        GroupResults.named(keys, GroupResults::keyName),
                        select.copy().from(),
                        Trees.conjuncts(select));
        GroupResults.named(takeOperands(calls), PassPlan::operandName).forEach(rows::addItem);

        var groups =
                QueryNode.select(
                        GroupResults.named(results.keyColumns(), GroupResults::keyName),
                        RelationNode.temporary(PASS));
        var parts = GroupResults.named(calls, GroupResults::partName);
        finishSketches(rest, parts).forEach(groups::addItem);
        Trees.removeGroups(rest);
        GroupResults.group(groups.node(), results.keyColumns());
        return new PassPlan(
                rows,
                IntStream.range(0, keys.size()).mapToObj(GroupResults::keyName).toList(),
                groups,
                rest,
                held);
    }

    /// Puts columns in the places of what some calls read of a row.
    ///
    /// @return the values of these columns
    private static List<JsonNode> takeOperands(List<JsonNode> calls) {
        var operands = new ArrayList<JsonNode>();
        for (var call : calls) {
            for (var each : Expr.of(call).operands().stream().filter(PassPlan::readsRow).toList()) {
                int place = GroupResults.place(Trees.copy(each).node(), operands);
                each.become(Expr.column(List.of(operandName(place))));
            }
        }
        return operands;
    }

    /// Moves the functions that turn lists into sketches and the like out of the rest, which would
    /// compute them for thousands of long lists at a time.
    ///
    /// @return the columns that the rest then needs
    private static List<Expr> finishSketches(QueryNode rest, List<Expr> parts) {
        var byName = new HashMap<List<String>, Expr>();
        parts.forEach(part -> byName.put(List.of(part.alias().orElseThrow()), part));
        var needed = new ArrayList<JsonNode>();
        Trees.results(rest).forEach(result -> take(result, byName, needed));
        return GroupResults.named(needed, GroupResults::partName);
    }

    private static void take(Expr part, Map<List<String>, Expr> calls, List<JsonNode> needed) {
        var value =
                part.is(Expr.Kind.COLUMN_REF) || part.function().matches(FINISHING)
                        ? Trees.replaceNames(
                                        part, name -> Optional.ofNullable(calls.get(name.path())))
                                .filter(_ -> !part.has(Expr.Kind.WINDOW))
                        : Optional.<Expr>empty();
        if (value.isPresent()) {
            int place = GroupResults.place(value.get().node(), needed);
            part.become(Expr.column(List.of(GroupResults.partName(place))));
        } else {
            part.operands().forEach(operand -> take(operand, calls, needed));
        }
    }

    private static boolean changesRows(Expr key) {
        return Trees.parts(key)
                .anyMatch(part ->
                        part.is(Expr.Kind.WINDOW)
                                || part.is(Expr.Kind.STAR)
                                || part.function().matches("unnest|unlist"));
    }

    /// A fraction or a separator must stay a constant.
    private static boolean readsRow(Expr operand) {
        unless(!operand.has(Expr.Kind.STAR), "it aggregates a star");
        return Stream.of(Expr.Kind.COLUMN_REF, Expr.Kind.SUBQUERY, Expr.Kind.POSITIONAL_REFERENCE)
                .anyMatch(operand::has);
    }

    private static String operandName(int index) {
        return "__operand_" + index;
    }

    private boolean hasPercentiles() {
        return groups.items().stream().anyMatch(call -> PercentileCall.of(call).isPresent());
    }

    /// Whether an aggregate shows the order of its rows.
    public boolean needsOrder() {
        return groups.items().stream()
                .anyMatch(call ->
                        !call.isOrdered()
                                && call.function()
                                        .matches(
                                                HeldValues.LISTS
                                                        + "|first|last|arbitrary|any_value"));
    }

    /// A query that DuckDB refuses if a macro in [#rest] hides an aggregate.
    public QueryNode check() {
        var query = rest.copy();
        query.addItem(Expr.column(List.of(groups.items().getFirst().alias().orElseThrow())));
        return query;
    }
}
