package terrane.query.sql.flow;

import terrane.query.plan.OtherQueryException;
import terrane.query.sql.dialect.QuerySyntax;
import terrane.query.sql.flow.FlowRelation.Named;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.SelectNames;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/// Finds the columns and keys of one SELECT in a flow's query, given those of its FROM.
final class SelectAnalyzer {
    /// The fields of a `*` whose columns can be told.
    private static final Set<String> STAR_FIELDS =
            Set.of("class", "type", "relation_name", "exclude_list", "replace_list");

    private final FlowShape shape;
    private final TermFacts facts;
    private final JsonNode select;
    private final FlowRelation from;
    private final FlowExpressions expressions;
    private final List<Named> items = new ArrayList<>();

    /// The terms of the items that have no aggregate.
    private final List<FlowTerm> plain = new ArrayList<>();

    private boolean isOpen;

    SelectAnalyzer(FlowShape shape, FunctionKinds functions, JsonNode select, FlowRelation from) {
        this.shape = shape;
        this.facts = shape.facts;
        this.select = select;
        this.from = from;
        this.expressions = new FlowExpressions(shape, functions, from, select.path("select_list"));
    }

    FlowRelation analyze() {
        expressions.require(select.path("where_clause"));
        select.path("select_list").forEach(this::addItem);
        expressions.select(select.path("having"));
        expressions.select(select.path("qualify"));
        shape.isDivisible &= !select.has("sample");
        var first = select.path("group_expressions").path(0);
        var result =
                SelectNames.function(first).equals(QuerySyntax.ALIGN) ? aligned(first) : grouped();
        if (isOpen || FlowExpressions.hasUnnest(select.path("select_list"))) {
            result = new FlowRelation(result.columns(), isOpen, FlowTerm.unknown(), result.keys());
        }
        if (isOpen) { // the positions of the columns are not known
            shape.isDivisible = false;
            return new FlowRelation(List.of(), true, result.row(), List.of());
        }
        for (var modifier : select.path("modifiers")) {
            if (modifier.path("type").asString("").equals("DISTINCT_MODIFIER")) {
                result = distinct(result, modifier.path("distinct_on_targets"));
            } else {
                shape.isDivisible &= modifier.has("orders");
            }
        }
        return result;
    }

    private void addItem(JsonNode item) {
        if (item.findValues("class").stream().noneMatch(kind -> kind.asString("").equals("STAR"))
                || (!item.findValues("subquery").isEmpty()
                        && item.findValues("columns").isEmpty())) {
            var names = item.path("column_names");
            add(item.path("alias").asString(names.path(names.size() - 1).asString("")), item);
            return;
        }
        shape.hasStar = true;
        var table = item.path("relation_name").asString("");
        var columns =
                from.columns().stream()
                        .filter(each ->
                                table.isEmpty()
                                        ? !each.isHidden()
                                        : each.table().equalsIgnoreCase(table))
                        .toList();
        isOpen |=
                !STAR_FIELDS.containsAll(item.propertyNames())
                        || columns.isEmpty()
                        || (from.isOpen() && table.isEmpty());
        columns.forEach(column -> addOfStar(item, column));
    }

    private void addOfStar(JsonNode star, Named column) {
        var name = column.name();
        if (star.path("exclude_list")
                .valueStream()
                .anyMatch(each -> each.asString("").equalsIgnoreCase(name))) {
            return;
        }
        for (var replaced : star.path("replace_list")) {
            if (replaced.path("key").asString("").equalsIgnoreCase(name)) {
                add(name, replaced.path("value"));
                return;
            }
        }
        shape.use(column.term());
        items.add(new Named("", name, column.term(), false));
        plain.add(column.term());
    }

    private void add(String name, JsonNode item) {
        var term = expressions.term(item);
        items.add(new Named("", name, term, false));
        if (!expressions.hasAggregate(item) && !readsAggregate(item)) {
            plain.add(term);
        }
    }

    /// Whether an item uses the alias of one with an aggregate.
    private boolean readsAggregate(JsonNode item) {
        return item.findValues("column_names").stream()
                .map(names -> names.path(0).asString(""))
                .filter(name -> from.find(name).isEmpty())
                .flatMap(name -> expressions.alias(name).stream())
                .anyMatch(term -> !plain.contains(term));
    }

    private FlowRelation grouped() {
        boolean isAll = select.path("aggregate_handling").asString("").equals("FORCE_AGGREGATES");
        var written = select.path("group_expressions");
        boolean hasAggregate =
                select.has("having") || expressions.hasAggregate(select.path("select_list"));
        if (!isAll && written.isEmpty() && !hasAggregate) {
            return new FlowRelation(items, false, from.row(), from.keys());
        }
        shape.hasGroups = true;
        var groups = isAll ? withoutClocks(plain) : written.valueStream().map(this::group).toList();
        shape.isSliding |= groups.stream().anyMatch(term -> term.hasClock);
        var row = FlowTerm.unknown();
        if (select.path("group_sets").size() > 1) {
            return withTotals(groups, row);
        }
        facts.addDependency(groups, List.of(row));
        facts.addDependency(List.of(row), groups);
        // The greatest time of a group lies in the group's window, and so tells which one that is.
        expressions
                .chosen()
                .forEach((aggregate, value) -> {
                    var told =
                            groups.stream().filter(each -> facts.determines(List.of(value), each));
                    facts.addDependency(List.of(aggregate), told.toList());
                    if (!groups.isEmpty() && facts.isNotNull(value)) {
                        facts.addNotNull(aggregate);
                    }
                });
        return new FlowRelation(items, false, row, groups);
    }

    /// Beside a window, `now()` says when a row was computed, and is no part of its key.
    private List<FlowTerm> withoutClocks(List<FlowTerm> terms) {
        boolean hasWindow = terms.stream().anyMatch(term -> term.window.isPresent());
        return terms.stream()
                .filter(term -> !(hasWindow && term.hasClock && facts.determines(List.of(), term)))
                .toList();
    }

    private FlowTerm group(JsonNode node) {
        return position(node).orElseGet(() -> expressions.term(node));
    }

    private Optional<FlowTerm> position(JsonNode node) {
        if (!node.path("literal").path("kind").asString("").equals("INTEGER") || isOpen) {
            return Optional.empty();
        }
        int position = Integer.parseInt(node.path("literal").path("text").asString(""));
        OtherQueryException.unless(
                position >= 1 && position <= items.size(), "it names a position that is not there");
        return Optional.of(items.get(position - 1).term());
    }

    /// In ROLLUP and CUBE, the NULL of a total looks like that of a row.
    private FlowRelation withTotals(List<FlowTerm> groups, FlowTerm row) {
        shape.isDivisible = false;
        var nullable = new HashMap<FlowTerm, FlowTerm>();
        var columns = new ArrayList<Named>();
        for (var item : items) {
            columns.add(
                    item.with(
                            nullable.computeIfAbsent(
                                    item.term(), term -> FlowTerm.unknown(term.hasClock))));
        }
        var keys = groups.stream().filter(nullable::containsKey).map(nullable::get).toList();
        return new FlowRelation(columns, false, row, keys);
    }

    /// A query with RANGE has one row for each slot and each value of BY.
    private FlowRelation aligned(JsonNode align) {
        shape.isDivisible = false;
        shape.hasGroups = true;
        var arguments = align.path("arguments");
        shape.isSliding |=
                FlowExpressions.hasClock(align) || arguments.path(1).toString().contains("\"NOW\"");
        boolean hasBy = arguments.size() > 3;
        var by =
                hasBy
                        ? arguments
                                .path(3)
                                .path("expression")
                                .path("arguments")
                                .valueStream()
                                .map(each -> expressions.term(each.path("expression")))
                                .toList()
                        : from.keys().stream().filter(term -> term.window.isEmpty()).toList();
        var slot = FlowTerm.unknown();
        facts.addNotNull(slot);
        var times = from.terms().stream().filter(term -> term.window.isPresent()).toList();
        var columns = new ArrayList<Named>();
        for (var item : items) {
            var term = item.term();
            if (times.equals(List.of(term))) {
                columns.add(item.with(slot));
            } else {
                boolean isKept = by.contains(term) || term.isConstant();
                columns.add(isKept ? item : item.with(FlowTerm.unknown(term.hasClock)));
            }
        }
        var keys = new ArrayList<>(by);
        keys.add(slot);
        var row = FlowTerm.unknown();
        if (hasBy || (by.stream().allMatch(FlowTerm::isTag) && !from.isOpen())) {
            facts.addDependency(keys, List.of(row));
        }
        return new FlowRelation(columns, false, row, keys);
    }

    private FlowRelation distinct(FlowRelation rows, JsonNode targets) {
        var row = FlowTerm.unknown();
        var keys =
                targets.isEmpty() ? rows.terms() : targets.valueStream().map(this::target).toList();
        shape.isDivisible &= targets.isEmpty();
        facts.addDependency(keys, List.of(row));
        facts.addDependency(List.of(rows.row()), List.of(row));
        var named =
                targets.isEmpty()
                        ? IntStream.range(0, items.size())
                                .filter(i -> plain.contains(items.get(i).term()))
                                .mapToObj(keys::get)
                                .toList()
                        : keys;
        return new FlowRelation(rows.columns(), false, row, withoutClocks(named));
    }

    /// In DISTINCT ON, an alias comes before a column of FROM.
    private FlowTerm target(JsonNode node) {
        var names = node.path("column_names");
        return names.size() == 1
                ? expressions.alias(names.path(0).asString("")).orElseGet(() -> group(node))
                : group(node);
    }
}
