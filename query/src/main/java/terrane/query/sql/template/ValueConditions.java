package terrane.query.sql.template;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.cut.math.NumberLists;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.JsonNode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds the markers of a [ValueTemplate] from which planning derives nothing: those that WHERE and
/// ON only compare for equality with stored columns of their own kind.
public final class ValueConditions {
    private static final Set<String> LOGIC =
            Set.of("CONJUNCTION_AND", "CONJUNCTION_OR", "OPERATOR_NOT");
    private static final Set<String> EQUALITIES =
            Set.of("COMPARE_EQUAL", "COMPARE_IN", "COMPARE_NOT_IN");

    private final List<TableReference> mentions;

    /// How often each marker is compared so.
    private final Map<String, Integer> compared = new HashMap<>();

    /// What a name is in a relation. Of several, the last in this order counts.
    private enum Origin {
        ABSENT,
        STORED,
        OTHER;

        static Origin of(Stream<Origin> all) {
            return all.max(Enum::compareTo).orElse(ABSENT);
        }
    }

    private ValueConditions(List<TableReference> mentions) {
        this.mentions = mentions;
    }

    /// @param tree of the template, with its views expanded, and not analyzed yet
    /// @param mentions all in the tree
    public static Set<String> markers(
            ValueTemplate template, JsonNode tree, List<TableReference> mentions) {
        if (template.values().isEmpty()) {
            return Set.of();
        }
        var conditions = new ValueConditions(mentions);
        var inHeadings = new HashMap<String, Integer>();
        for (var select : QueryNode.within(tree)) {
            count(select.node().path("select_list"), inHeadings);
            conditions.visit(select);
        }
        var all = new HashMap<String, Integer>();
        count(tree, all);
        return template.values().entrySet().stream()
                .filter(each ->
                        Stream.of(all, conditions.compared)
                                .map(counts -> counts.getOrDefault(each.getKey(), 0))
                                .allMatch(count -> count == each.getValue().count()))
                .map(Map.Entry::getKey)
                .filter(marker -> !inHeadings.containsKey(marker))
                .collect(Collectors.toUnmodifiableSet());
    }

    private static void count(JsonNode node, Map<String, Integer> counts) {
        if (node.isString()) {
            ValueTemplate.MARKER
                    .matcher(node.stringValue())
                    .results()
                    .map(MatchResult::group)
                    .forEach(marker -> counts.merge(marker, 1, Integer::sum));
        } else {
            node.forEach(child -> count(child, counts));
        }
    }

    private void visit(QueryNode query) {
        if (query.kind() != QueryNode.Kind.SELECT_NODE) {
            return;
        }
        query.node()
                .optional("where_clause")
                .ifPresent(where -> visit(Expr.of(where), query.from()));
        query.from()
                .withParts()
                .filter(part -> part.kind() == RelationNode.Kind.JOIN)
                .forEach(join -> join.conditions().forEach(each -> visit(each, join)));
    }

    private void visit(Expr condition, RelationNode from) {
        var operands = condition.operands();
        if (LOGIC.stream().anyMatch(condition::isForm)) {
            operands.forEach(each -> visit(each, from));
        } else if (EQUALITIES.stream().anyMatch(condition::isForm)
                && operands.getFirst().is(Expr.Kind.COLUMN_REF)) {
            var path = operands.getFirst().path();
            var choices = operands.subList(1, operands.size());
            note(
                    choices,
                    each -> each.withoutCastToText().text(),
                    origin(from, path, column -> column.type().equals(ColumnType.STRING)));
            note(
                    choices,
                    Expr::digits,
                    origin(
                            from,
                            path,
                            column ->
                                    column.type().isInteger()
                                            && !NumberLists.areHashed(column, choices.size())));
        }
    }

    /// One choice of another type would make DuckDB cast them all.
    private void note(List<Expr> choices, Function<Expr, Optional<String>> value, Origin column) {
        var values = choices.stream().flatMap(each -> value.apply(each).stream()).toList();
        if (column == Origin.STORED && values.size() == choices.size()) {
            values.forEach(each -> compared.merge(each, 1, Integer::sum));
        }
    }

    private Origin origin(RelationNode from, List<String> path, Predicate<Column> isOfKind) {
        if (path.size() > 2) {
            return Origin.OTHER;
        }
        return Origin.of(
                from.withParts()
                        .filter(each -> each.kind() != RelationNode.Kind.JOIN)
                        .filter(each ->
                                path.size() == 1 || each.name().equalsIgnoreCase(path.getFirst()))
                        .map(each -> origin(each, path.getLast(), isOfKind)));
    }

    private Origin origin(RelationNode leaf, String name, Predicate<Column> isOfKind) {
        if (!leaf.columnNames().isEmpty()) {
            return Origin.OTHER;
        }
        if (leaf.kind() == RelationNode.Kind.SUBQUERY) {
            var query = leaf.query();
            return query.kind() == QueryNode.Kind.SELECT_NODE
                    ? Origin.of(
                            query.items().stream().map(item -> origin(item, query, name, isOfKind)))
                    : Origin.OTHER;
        }
        var source = mentions.stream().filter(each -> each.standsAt(leaf.node())).findFirst();
        if (!(source.map(each -> each.source).orElse(null)
                instanceof TableReference.Source.Stored(var table))) {
            return Origin.OTHER;
        }
        return Origin.of(
                table.schema().columns().stream()
                        .filter(column -> column.name().equalsIgnoreCase(name))
                        .map(column -> isOfKind.test(column) ? Origin.STORED : Origin.OTHER));
    }

    private Origin origin(Expr item, QueryNode query, String name, Predicate<Column> isOfKind) {
        if (item.isPlainStar() && item.starExclusions().isEmpty()) {
            var path =
                    item.starRelation().isEmpty()
                            ? List.of(name)
                            : List.of(item.starRelation(), name);
            return origin(query.from(), path, isOfKind);
        }
        if (item.has(Expr.Kind.STAR)) {
            return Origin.OTHER;
        }
        if (!TimeConditions.hasName(item, name)) {
            return Origin.ABSENT;
        }
        return item.is(Expr.Kind.COLUMN_REF)
                        && origin(query.from(), item.path(), isOfKind) == Origin.STORED
                ? Origin.STORED
                : Origin.OTHER;
    }
}
