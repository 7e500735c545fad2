package terrane.query.sql.flow;

import terrane.query.plan.OtherQueryException;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/// A table, join or query within a flow's query.
///
/// @param isOpen whether it has further columns, whose names only DuckDB knows
/// @param row the identity of its rows
/// @param keys the terms that a reader would call its key: tags and times, or those of GROUP BY.
///   Only [TermFacts] knows whether they are one
record FlowRelation(List<Named> columns, boolean isOpen, FlowTerm row, List<FlowTerm> keys) {
    /// @param table the alias of its relation; may be empty
    /// @param isHidden whether only a qualified name reaches it, as after USING
    record Named(String table, String name, FlowTerm term, boolean isHidden) {
        Named with(FlowTerm other) {
            return new Named(table, name, other, isHidden);
        }
    }

    List<FlowTerm> terms() {
        return columns.stream().map(Named::term).toList();
    }

    Optional<FlowTerm> find(String name) {
        return find("", name);
    }

    /// @param table empty for any
    Optional<FlowTerm> find(String table, String name) {
        return columns.stream()
                .filter(each ->
                        table.isEmpty() ? !each.isHidden() : each.table().equalsIgnoreCase(table))
                .filter(each -> each.name().equalsIgnoreCase(name))
                .map(Named::term)
                .findFirst();
    }

    /// The relation under an alias.
    ///
    /// @param names of its first columns
    FlowRelation named(String alias, JsonNode names) {
        var renamed = new ArrayList<Named>();
        for (int i = 0; i < columns.size(); i++) {
            var column = columns.get(i);
            renamed.add(
                    new Named(alias, names.path(i).asString(column.name()), column.term(), false));
        }
        for (int i = columns.size(); i < names.size(); i++) {
            OtherQueryException.unless(isOpen, "it names more columns than there are");
            renamed.add(new Named(alias, names.path(i).asString(""), FlowTerm.unknown(), false));
        }
        return new FlowRelation(renamed, isOpen, row, keys);
    }

    /// The positions of the columns that are among the keys, or equal to one.
    List<Integer> keyPositions(TermFacts facts) {
        Set<FlowTerm> all = facts.withEquals(keys);
        return IntStream.range(0, columns.size())
                .filter(i -> all.contains(columns.get(i).term()))
                .boxed()
                .toList();
    }

    /// Whether no two rows agree in the columns at these positions.
    boolean isKey(List<Integer> positions, TermFacts facts) {
        return facts.determines(positions.stream().map(i -> columns.get(i).term()).toList(), row);
    }
}
