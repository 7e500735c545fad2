package terrane.query.sql.tree;

import terrane.query.plan.OtherQueryException;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.narrow.ConstantEvaluator;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Says what the names in a SELECT mean, and which of its expressions are equal.
public final class SelectNames {
    private final String table;
    private final Set<String> columns;
    private final List<JsonNode> items;

    /// @param select a SELECT_NODE without positions in the text
    /// @param columns the names of those of its FROM clause
    public SelectNames(ObjectNode select, Collection<String> columns) {
        this.table = TableReference.lower(select.path("from_table").path("alias").asString(""));
        this.columns =
                columns.stream().map(TableReference::lower).collect(Collectors.toUnmodifiableSet());
        this.items = select.path("select_list").valueStream().toList();
    }

    public static boolean isA(JsonNode node, String kind) {
        return node.path("class").asString("").equals(kind);
    }

    /// Whether it is the `ALL` of `ORDER BY ALL`.
    public static boolean isAll(JsonNode node) {
        return isA(node, "STAR")
                && node.propertyNames().stream()
                        .noneMatch(name -> name.equals("expr") || name.endsWith("_list"));
    }

    /// The column of the table that a reference means, in lower case, unless an alias hides it.
    public Optional<String> column(JsonNode node) {
        var parts = node.path("column_names");
        if (!isA(node, "COLUMN_REF") || parts.isEmpty() || parts.size() > 2) {
            return Optional.empty();
        }
        boolean isOfTable =
                parts.size() == 1 || TableReference.lower(parts.path(0).asString("")).equals(table);
        return Optional.of(TableReference.lower(parts.path(parts.size() - 1).asString("")))
                .filter(name -> isOfTable && columns.contains(name));
    }

    /// The item of the SELECT list whose alias a reference may mean.
    public Optional<JsonNode> aliased(JsonNode node) {
        if (!isA(node, "COLUMN_REF") || node.path("column_names").size() != 1) {
            return Optional.empty();
        }
        String name = node.path("column_names").path(0).asString("");
        var found =
                items.stream()
                        .filter(item -> item.path("alias").asString("").equalsIgnoreCase(name))
                        .toList();
        OtherQueryException.unless(found.size() < 2, "two of its columns are called " + name);
        return found.stream().findFirst();
    }

    /// Whether every reference in an expression can only mean one thing.
    public boolean isCertain(JsonNode node) {
        if (isA(node, "COLUMN_REF")) {
            var item = aliased(node);
            return item.isEmpty()
                    || column(node).isEmpty()
                    || canonical(item.get()).equals(canonical(node));
        }
        return node.valueStream().allMatch(this::isCertain);
    }

    /// Equal for equal expressions, however they name the columns.
    public JsonNode canonical(JsonNode node) {
        var copy = node.deepCopy();
        if (copy instanceof ObjectNode object) {
            object.remove("alias");
        }
        shorten(copy);
        return copy;
    }

    private void shorten(JsonNode node) {
        column(node)
                .ifPresent(name -> {
                    var parts = (ArrayNode) node.path("column_names");
                    parts.removeAll();
                    parts.add(name);
                });
        node.valueStream().forEach(this::shorten);
    }

    /// The expressions by which the SELECT groups its rows.
    public List<JsonNode> groups(ObjectNode select, FunctionKinds functions) {
        if (select.path("aggregate_handling").asString("").equals("FORCE_AGGREGATES")) {
            // A constant is no key: beside it, aggregates of no rows still give one row.
            return items.stream()
                    .filter(item ->
                            !hasAggregate(item, functions)
                                    && item.findValue("column_names") != null)
                    .toList();
        }
        var groups = new ArrayList<JsonNode>();
        for (var expression : select.path("group_expressions")) {
            var position = ConstantEvaluator.count(expression);
            if (position.isPresent()) {
                OtherQueryException.unless(
                        position.get() >= 1 && position.get() <= items.size(),
                        "it groups by a position that is not there");
                groups.add(items.get(Math.toIntExact(position.get() - 1)));
            } else if (column(expression).isEmpty()) {
                groups.add(aliased(expression).orElse(expression));
            } else {
                groups.add(expression);
            }
        }
        return Collections.unmodifiableList(groups);
    }

    public static boolean hasAggregate(JsonNode node, FunctionKinds functions) {
        return isAggregate(node, functions)
                || node.valueStream().anyMatch(child -> hasAggregate(child, functions));
    }

    public static boolean isAggregate(JsonNode node, FunctionKinds functions) {
        return isA(node, "FUNCTION") && functions.aggregates().contains(function(node));
    }

    public static String function(JsonNode node) {
        return TableReference.lower(node.path("function_name").asString(""));
    }
}
