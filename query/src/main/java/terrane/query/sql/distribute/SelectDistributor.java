package terrane.query.sql.distribute;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.Quoting;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.sql.analyze.PredicatePushdown;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.narrow.ConstantEvaluator;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.SelectNames;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Divides a SELECT over one table between the datanodes that lead its regions and the frontend.
///
/// If each group of rows lies in one region, each datanode runs the whole SELECT, and the frontend
/// only sorts, limits and removes duplicates again. Otherwise [PartialAggregation] divides the
/// aggregates.
final class SelectDistributor {
    /// Expressions that read more than the row, or cannot be moved to another statement.
    private static final Set<String> REFUSED =
            Set.of("SUBQUERY", "PARAMETER", "POSITIONAL_REFERENCE");

    private final ObjectNode select;
    private final FlatRelation relation;
    private final List<String> resultColumns;
    private final FunctionKinds functions;
    private final SelectNames names;

    /// @param select without positions in the text; is changed
    /// @param relation all that it reads
    /// @param resultColumns the names of the columns of its result
    SelectDistributor(
            QueryNode select,
            FlatRelation relation,
            List<String> resultColumns,
            FunctionKinds functions) {
        this.select = select.node();
        this.relation = relation;
        this.resultColumns = resultColumns;
        this.functions = functions;
        this.names = new SelectNames(select.node(), relation.columns().keySet());
    }

    /// @throws terrane.query.plan.OtherQueryException if the frontend must see all rows
    DistributedSelect distribute(Function<QueryNode, String> printer) {
        boolean isAggregated =
                select.has("having")
                        || select.has("group_expressions")
                        || select.has("group_sets")
                        || select.path("aggregate_handling").asString("").equals("FORCE_AGGREGATES")
                        || select.properties().stream()
                                .filter(field -> !field.getKey().equals("where_clause"))
                                .anyMatch(field ->
                                        SelectNames.hasAggregate(field.getValue(), functions));
        boolean keepsRows = !isAggregated && !hasWindow(select);
        checkForm(keepsRows);
        Samples.distribute(select, keepsRows);
        var groups = isAggregated ? names.groups(select, functions) : List.<JsonNode>of();
        if ((!isAggregated || isWithinRegion(groups)) && hasOnlyLocalWindows(select)) {
            return whole(printer);
        }
        unless(isAggregated, "a window or DISTINCT ON needs rows of several datanodes");
        var aggregation =
                new PartialAggregation(
                        select,
                        names,
                        functions,
                        groups,
                        resultColumns,
                        value ->
                                isWithinRegion(
                                        Stream.concat(groups.stream(), Stream.of(value)).toList()));
        var onDatanodes = aggregation.onDatanodes();
        var onFrontend = aggregation.onFrontend();
        return new DistributedSelect(
                printer.apply(QueryNode.of(onDatanodes)),
                Optional.of(printer.apply(QueryNode.of(onFrontend))));
    }

    /// Whether the frontend would group by a field or the exact time again, and so perhaps get
    /// nearly all rows.
    boolean mayKeepMostRows() {
        var query = QueryNode.of(select);
        var keys = new ArrayList<>(names.groups(select, functions));
        if (!Trees.isAggregating(query, functions)
                && Trees.modifier(query, "DISTINCT_MODIFIER")
                        .filter(each -> !each.has("distinct_on_targets"))
                        .isPresent()) {
            select.path("select_list").forEach(keys::add);
        }
        return !isWithinRegion(keys)
                && keys.stream()
                        .map(key -> relation.resolve(Expr.of(key), query))
                        .anyMatch(this::mayBeUnique);
    }

    private boolean mayBeUnique(Expr key) {
        return key.has(Expr.Kind.STAR)
                || relation.stored(key)
                        .filter(column -> column.semantic() == Column.Semantic.TIMESTAMP)
                        .isPresent()
                || relation.storedIn(key).stream()
                        .anyMatch(column -> column.semantic() == Column.Semantic.FIELD);
    }

    private static boolean hasWindow(JsonNode node) {
        return SelectNames.isA(node, "WINDOW")
                || node.valueStream().anyMatch(SelectDistributor::hasWindow);
    }

    /// @param keepsRows whether it has neither groups nor windows
    private void checkForm(boolean keepsRows) {
        int groups = select.path("group_expressions").size();
        var sets = select.path("group_sets");
        unless(sets.size() <= 1 && sets.path(0).size() == groups, "it groups rows in several ways");
        unless(
                groups == 0
                        || !isStar(select.path("select_list"))
                        || select.path("group_expressions")
                                .valueStream()
                                .noneMatch(each -> SelectNames.isA(each, "CONSTANT")),
                "it groups by a position beside a star");
        for (var field : select.deepCopy().without("from_table").properties()) {
            check(
                    field.getValue(),
                    field.getKey().equals("where_clause"),
                    keepsRows && field.getKey().equals("modifiers"));
        }
    }

    /// @param isCondition in which random numbers may differ between datanodes
    /// @param mayBeRandom whether it only sorts rows, so that nothing else needs the same number
    private void check(JsonNode node, boolean isCondition, boolean mayBeRandom) {
        String kind = node.path("class").asString("");
        unless(!REFUSED.contains(kind), "it has a subquery or a parameter");
        if (kind.equals("FUNCTION") && !isCondition) {
            String name = SelectNames.function(node);
            unless(
                    Trees.isClock(Expr.of(node))
                            || functions.pure().contains(name)
                            || functions.aggregates().contains(name)
                            || (mayBeRandom && name.equals("random")),
                    name + " may have another result on each datanode");
        } else if (kind.equals("COLUMN_REF") && !isCondition) {
            unless(
                    names.column(node).isPresent() || names.aliased(node).isPresent(),
                    node.path("column_names").path(0).asString("") + " is not one of its columns");
        }
        node.valueStream().forEach(child -> check(child, isCondition, mayBeRandom));
    }

    /// Whether rows that are equal in these expressions always lie in one region.
    private boolean isWithinRegion(List<JsonNode> expressions) {
        var found =
                expressions.stream()
                        .flatMap(expression ->
                                names
                                        .column(expression)
                                        .map(relation.columns()::get)
                                        .flatMap(relation::stored)
                                        .stream())
                        .collect(Collectors.toSet());
        return relation.scan()
                .table()
                .keepsTogether(column ->
                        found.contains(column)
                                // 0.0 and -0.0 are one group, but may lie in two regions
                                && column.type().physical() != ColumnType.Physical.DOUBLE);
    }

    private boolean hasOnlyLocalWindows(JsonNode node) {
        if (SelectNames.isA(node, "WINDOW")
                && !isWithinRegion(node.path("partitions").valueStream().toList())) {
            return false;
        }
        var targets = node.path("distinct_on_targets").valueStream().toList();
        // There an alias hides a column.
        var columns =
                targets.stream().filter(each -> names.isCertain(each) && !hasNamingStar()).toList();
        return (targets.isEmpty() || isWithinRegion(columns))
                && node.valueStream().allMatch(this::hasOnlyLocalWindows);
    }

    /// The clauses that the frontend applies to the results of all datanodes once more.
    private static final class LastClauses {
        private boolean isDistinct;
        private boolean hasTargets;
        private final List<String> order = new ArrayList<>();
        private final List<JsonNode> added = new ArrayList<>();
        private Optional<Long> limit = Optional.empty();
        private long offset;

        String orderBy() {
            return order.isEmpty() ? "" : " ORDER BY " + String.join(", ", order);
        }
    }

    private DistributedSelect whole(Function<QueryNode, String> printer) {
        if (select.path("modifiers").isEmpty()) {
            return new DistributedSelect(printer.apply(QueryNode.of(select)), Optional.empty());
        }
        var last = new LastClauses();
        for (var modifier : select.path("modifiers")) {
            add(modifier, last);
        }
        unless(
                last.added.isEmpty() || !last.isDistinct || last.hasTargets,
                "it sorts distinct rows by something that it does not select");
        var inner = select.deepCopy();
        if (last.hasTargets) {
            // DISTINCT ON takes the first row in this order.
            var kept = (ArrayNode) inner.path("modifiers");
            for (int i = kept.size() - 1; i >= 0; i--) {
                if (kept.path(i).path("type").asString("").equals("LIMIT_MODIFIER")) {
                    kept.remove(i);
                }
            }
        } else if (last.isDistinct) {
            inner.putArray("modifiers").addObject().put("type", "DISTINCT_MODIFIER");
        } else {
            inner.remove("modifiers");
        }
        last.added.forEach(((ArrayNode) inner.path("select_list"))::add);
        int count = resultColumns.size() + last.added.size();
        String columns =
                IntStream.range(0, count).mapToObj(i -> "c" + i).collect(Collectors.joining(", "));
        String first =
                last.limit
                        .map(limit ->
                                last.orderBy() + " LIMIT " + Math.addExact(limit, last.offset))
                        .orElse("");
        return new DistributedSelect(
                "SELECT * FROM (%s) AS r(%s)%s"
                        .formatted(printer.apply(QueryNode.of(inner)), columns, first),
                Optional.of(onFrontend(last)));
    }

    private String onFrontend(LastClauses last) {
        String items =
                IntStream.range(0, resultColumns.size())
                        .mapToObj(i -> column(i) + " AS " + Quoting.name(resultColumns.get(i)))
                        .collect(Collectors.joining(", "));
        boolean isDistinct = last.isDistinct && !last.hasTargets;
        return "SELECT %s FROM (%s temp.main.%s) AS r%s%s"
                .formatted(
                        items,
                        isDistinct ? "SELECT DISTINCT * FROM" : "FROM",
                        DistributedSelect.RESULTS,
                        last.orderBy(),
                        last.limit
                                .map(limit -> " LIMIT %d OFFSET %d".formatted(limit, last.offset))
                                .orElse(""));
    }

    /// With its relation, because an alias of the result may have the same name.
    private static String column(int index) {
        return "r.c" + index;
    }

    private void add(JsonNode modifier, LastClauses last) {
        switch (modifier.path("type").asString("")) {
            case "DISTINCT_MODIFIER" -> {
                last.isDistinct = true;
                last.hasTargets = modifier.has("distinct_on_targets");
            }
            case "ORDER_MODIFIER" -> modifier.path("orders").forEach(order -> sort(order, last));
            case "LIMIT_MODIFIER" -> {
                unless(PredicatePushdown.isLimit(modifier), "its LIMIT is not a number");
                if (modifier.has("limit")) {
                    last.limit = ConstantEvaluator.count(modifier.path("limit"));
                    unless(last.limit.isPresent(), "its LIMIT is not a number");
                }
                if (modifier.has("offset")) {
                    var offset = ConstantEvaluator.count(modifier.path("offset"));
                    unless(offset.isPresent() && last.limit.isPresent(), "it skips rows");
                    last.offset = offset.orElseThrow();
                }
            }
            default -> unless(false, "its LIMIT is not a number");
        }
    }

    private void sort(JsonNode order, LastClauses last) {
        String direction =
                switch (order.path("type").asString("")) {
                    case "ASCENDING" -> " ASC";
                    case "DESCENDING" -> " DESC";
                    default -> "";
                };
        String nulls = order.path("null_order").asString("");
        String suffix = direction + (nulls.startsWith("NULLS") ? " " + nulls : "");
        var expression = order.path("expression");
        if (SelectNames.isAll(expression)) {
            IntStream.range(0, resultColumns.size())
                    .forEach(i -> last.order.add(column(i) + suffix));
        } else {
            last.order.add(column(sorted(expression, last)) + suffix);
        }
    }

    /// @return the number of the column that holds the expression; adds one if need be
    private int sorted(JsonNode expression, LastClauses last) {
        if (SelectNames.isA(expression, "CONSTANT")) {
            long position = ConstantEvaluator.count(expression).orElse(0L);
            unless(
                    position >= 1 && position <= resultColumns.size(),
                    "it sorts by a position that is not there");
            return (int) position - 1;
        }
        unless(!isStar(expression), "it sorts by several columns at once");
        if (hasNamingStar()) {
            var path = Expr.of(expression).path();
            int[] called =
                    IntStream.range(0, resultColumns.size())
                            .filter(i ->
                                    path.size() == 1
                                            && path.getFirst()
                                                    .equalsIgnoreCase(resultColumns.get(i)))
                            .toArray();
            unless(
                    called.length < 2 && !SelectNames.isA(expression, "COLLATE"),
                    "it sorts by a name that means two things");
            if (called.length == 1) {
                return called[0];
            }
        }
        var aliased = names.aliased(expression);
        unless(
                aliased.isPresent() || names.isCertain(expression),
                "it sorts by a name that means two things");
        var wanted = names.canonical(aliased.orElse(expression));
        var items = select.path("select_list").valueStream().map(names::canonical).toList();
        boolean isEachOneColumn =
                items.size() == resultColumns.size() && items.stream().noneMatch(this::isStar);
        if (isEachOneColumn && items.contains(wanted)) {
            return items.indexOf(wanted);
        }
        last.added.add(wanted);
        return resultColumns.size() + last.added.size() - 1;
    }

    /// Whether a column's name may stand for something else, as with `* REPLACE`.
    private boolean hasNamingStar() {
        return select.path("select_list")
                .valueStream()
                .anyMatch(item ->
                        isStar(item) && (item.has("alias") || !Expr.of(item).isPlainStar()));
    }

    private boolean isStar(JsonNode node) {
        return SelectNames.isA(node, "STAR") || node.valueStream().anyMatch(this::isStar);
    }
}
