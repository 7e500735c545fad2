package terrane.query.sql.merge;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.execute.QueryDescriber;
import terrane.query.plan.MergeJoin.Output;
import terrane.query.sql.cut.relation.FromColumns;
import terrane.query.sql.cut.relation.FromColumns.Entry;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.stream.Stream;

/// Makes a SELECT name the columns of one relation in the place of those of a join. A column that
/// its name alone has reached keeps it, so only names with a relation change.
final class JoinNames {
    private final QueryNode select;
    private final FromColumns columns;
    private final String relation;
    private final QueryDescriber describer;
    private final Function<Entry, Output> outputs;
    private final SequencedMap<Output, String> used = new LinkedHashMap<>();

    /// @param columns of the join
    /// @param relation takes its place
    /// @param outputs has the merge give a column
    JoinNames(
            QueryNode select,
            FromColumns columns,
            String relation,
            QueryDescriber describer,
            Function<Entry, Output> outputs) {
        this.outputs = outputs;
        this.select = select;
        this.columns = columns;
        this.relation = relation;
        this.describer = describer;
    }

    /// Call this while the SELECT still has the join.
    void expandStars() {
        if (select.items().stream().anyMatch(Expr::isPlainStar)) {
            var all = JoinSide.columnsOf(select.from(), describer);
            select.replaceItems(
                    select.items().stream()
                            .flatMap(item ->
                                    item.isPlainStar()
                                            ? all.of(item).stream().map(Entry::reference)
                                            : Stream.of(item))
                            .toList());
        }
        var expressions =
                Stream.of(
                                select.items().stream(),
                                select.conditions().stream(),
                                select.groups().stream(),
                                select.having().stream(),
                                select.from()
                                        .withParts()
                                        .flatMap(each -> each.conditions().stream()),
                                select.modifiers().stream().filter(each -> !isOrderByAll(each)))
                        .flatMap(each -> each);
        unless(
                expressions.noneMatch(
                        each -> each.has(Kind.STAR) || each.has(Kind.POSITIONAL_REFERENCE)),
                "it reads columns without their names");
    }

    private boolean isOrderByAll(Expr key) {
        return key.isPlainStar()
                && key.starRelation().isEmpty()
                && key.starExclusions().isEmpty()
                && Trees.modifier(select, "ORDER_MODIFIER")
                        .map(order -> order.path("orders"))
                        .filter(orders -> orders.size() == 1)
                        .filter(orders -> key.isAt(Expr.of(orders.path(0).path("expression"))))
                        .isPresent();
    }

    /// Call this once the join has left the SELECT.
    ///
    /// @return the columns that it may read, with their names in the new relation
    SequencedMap<Output, String> rename() {
        for (var item : select.items()) {
            if (item.alias().isEmpty()
                    && item.node().findParents("column_names").stream()
                            .anyMatch(name -> qualified(Expr.of(name)).isPresent())) {
                item.nameAs(heading(item));
            }
        }
        select.from()
                .withParts()
                .flatMap(join -> join.usingColumns().stream())
                .forEach(this::useUnqualified);
        select.node()
                .propertyStream()
                .filter(field -> !field.getKey().equals("cte_map"))
                .forEach(field -> rename(field.getValue(), List.of()));
        return used;
    }

    private String heading(Expr item) {
        if (Trees.isName(item)) {
            return columns.find(item.path()).map(Entry::name).orElse(item.path().getLast());
        }
        var alone = QueryNode.select(List.of(item), RelationNode.none());
        return describer.print(alone).substring("SELECT ".length());
    }

    /// @param hiding the relations of the subqueries around the part
    private void rename(JsonNode part, List<String> hiding) {
        if (part.has("column_names")) {
            rename(Expr.of(part), hiding);
        } else if (part.has("from_table")) {
            var inner = QueryNode.of(part).from().withParts().map(RelationNode::name);
            var more = Stream.concat(hiding.stream(), inner).toList();
            part.forEach(child -> rename(child, more));
        } else {
            part.forEach(child -> rename(child, hiding));
        }
    }

    private void rename(Expr name, List<String> hiding) {
        var path = name.path();
        var entry =
                qualified(name)
                        .filter(_ -> hiding.stream().noneMatch(path.getFirst()::equalsIgnoreCase));
        if (entry.isEmpty()) {
            useUnqualified(path.getFirst());
            return;
        }
        var renamed = new ArrayList<>(List.of(relation, use(entry.get())));
        renamed.addAll(path.subList(2, path.size()));
        name.become(Expr.column(renamed));
    }

    private Optional<Entry> qualified(Expr name) {
        var path = name.path();
        return path.size() < 2 ? Optional.empty() : columns.find(path.subList(0, 2));
    }

    private void useUnqualified(String name) {
        columns.find(List.of(name)).ifPresent(this::use);
    }

    /// The key of USING and its column in the left side are one column.
    private String use(Entry entry) {
        var output = outputs.apply(entry);
        String name =
                columns.find(List.of(entry.name()))
                        .filter(visible -> outputs.apply(visible).equals(output))
                        .map(Entry::name)
                        .orElse(relation + "_column_" + used.size());
        return used.computeIfAbsent(output, _ -> name);
    }
}
