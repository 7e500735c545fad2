package terrane.query.sql.flow;

import terrane.core.table.Table;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// What the analysis has found out about a flow's query as a whole.
final class FlowShape {
    /// One mention of a table.
    ///
    /// @param select the query that has it in its FROM
    record Scan(Table table, String alias, ObjectNode select) {}

    /// @param reference its place in a FROM
    /// @param query its tree, with whole names of tables
    record ViewUse(ObjectNode reference, String alias, JsonNode query) {}

    final TermFacts facts = new TermFacts();
    final List<Scan> scans = new ArrayList<>();
    final List<ViewUse> views = new ArrayList<>();

    /// The tables, columns and views on which the result depends.
    final SortedSet<String> definitions = new TreeSet<>();

    /// Whether each row of the result is made of one row of the source, or of one group.
    boolean isDivisible = true;

    /// Whether the clock decides which rows there are.
    boolean isSliding;

    boolean hasTql;
    boolean hasGroups;
    boolean hasStar;

    void use(FlowTerm term) {
        term.column.ifPresent(column ->
                definitions.add("%s %d %s".formatted(column.name(), column.id(), column.type())));
    }
}
