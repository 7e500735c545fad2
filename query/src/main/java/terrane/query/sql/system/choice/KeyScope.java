package terrane.query.sql.system.choice;

import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.system.choice.ViewMention.KeyColumn;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The key columns that names mean in one place of a query. All names are in lower case.
///
/// @param relations by their aliases, also those of the queries around it
/// @param unqualified of its own FROM clause; empty for a name that may mean something else
record KeyScope(
        Map<String, Map<String, KeyColumn>> relations,
        Map<String, Optional<KeyColumn>> unqualified) {
    static final KeyScope EMPTY = new KeyScope(Map.of(), Map.of());

    static KeyScope of(String alias, Map<String, KeyColumn> columns) {
        var unqualified = new HashMap<String, Optional<KeyColumn>>();
        columns.forEach((name, column) -> unqualified.put(name, Optional.of(column)));
        return new KeyScope(Map.of(TableReference.lower(alias), columns), unqualified);
    }

    Optional<KeyColumn> find(List<String> path) {
        String name = TableReference.lower(path.getLast());
        return path.size() == 1
                ? unqualified.getOrDefault(name, Optional.empty())
                : Optional.ofNullable(relation(path.get(path.size() - 2)).get(name));
    }

    Map<String, KeyColumn> relation(String alias) {
        return relations.getOrDefault(TableReference.lower(alias), Map.of());
    }

    /// Those that a condition over these relations can narrow.
    Set<ViewMention> mentions() {
        return relations.values().stream()
                .flatMap(columns -> columns.values().stream())
                .filter(KeyColumn::canNarrow)
                .map(KeyColumn::mention)
                .collect(Collectors.toSet());
    }

    KeyScope joinedWith(KeyScope right) {
        var all = new HashMap<>(relations);
        right.relations.forEach((alias, columns) -> all.merge(alias, columns, (_, _) -> Map.of()));
        var names = new HashMap<>(unqualified);
        right.unqualified.forEach(
                (name, column) -> names.merge(name, column, (_, _) -> Optional.empty()));
        return new KeyScope(all, names);
    }

    /// With another meaning of a name.
    KeyScope with(String name, Optional<KeyColumn> column) {
        var names = new HashMap<>(unqualified);
        names.put(TableReference.lower(name), column);
        return new KeyScope(relations, names);
    }

    KeyScope within(KeyScope outer) {
        var all = new HashMap<>(outer.relations);
        all.putAll(relations);
        return new KeyScope(all, unqualified);
    }
}
