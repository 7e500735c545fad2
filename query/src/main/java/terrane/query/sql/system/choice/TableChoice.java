package terrane.query.sql.system.choice;

import terrane.core.table.TableName;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Some of the tables and views, by their databases, names and OIDs.
public sealed interface TableChoice {
    record InDatabases(Predicate<String> names) implements TableChoice {}

    /// @param prefixes each name that passes begins with one of these
    record WithNames(Predicate<String> names, List<String> prefixes) implements TableChoice {
        public WithNames(Predicate<String> names) {
            this(names, List.of(""));
        }

        public static WithNames of(Collection<String> names) {
            return new WithNames(Set.copyOf(names)::contains, List.copyOf(names));
        }
    }

    record WithOids(Set<Long> oids) implements TableChoice {}

    record EachOf(List<TableChoice> parts) implements TableChoice {}

    record OneOfChoices(List<TableChoice> parts) implements TableChoice {}

    default boolean has(TableName name, long oid) {
        return switch (this) {
            case InDatabases(var names) -> names.test(name.schema());
            case WithNames(var names, _) -> names.test(name.table());
            case WithOids(var oids) -> oids.contains(oid);
            case EachOf(var parts) -> !anyGives(false, parts, name, oid);
            case OneOfChoices(var parts) -> anyGives(true, parts, name, oid);
        };
    }

    private static boolean anyGives(
            boolean answer, List<TableChoice> parts, TableName name, long oid) {
        for (int i = 0; i < parts.size(); i++) {
            if (parts.get(i).has(name, oid) == answer) {
                return true;
            }
        }
        return false;
    }

    /// The name of each of its tables begins with one of these.
    default List<String> prefixes() {
        return switch (this) {
            case InDatabases _, WithOids _ -> List.of("");
            case WithNames names -> names.prefixes();
            case EachOf(var parts) ->
                    parts.stream()
                            .map(TableChoice::prefixes)
                            .filter(each -> !each.contains(""))
                            .findFirst()
                            .orElse(List.of(""));
            case OneOfChoices(var parts) ->
                    parts.stream().flatMap(each -> each.prefixes().stream()).distinct().toList();
        };
    }

    /// Whether it may have a table of a database.
    default boolean reaches(String database) {
        return only(InDatabases.class).has(TableName.of(database, ""), 0);
    }

    /// The wider choice that has only the tests of one kind.
    default TableChoice only(Class<? extends TableChoice> kind) {
        return switch (this) {
            case InDatabases _, WithNames _, WithOids _ -> kind.isInstance(this) ? this : all();
            case EachOf(var parts) -> all(parts.stream().map(each -> each.only(kind)));
            case OneOfChoices(var parts) -> any(parts.stream().map(each -> each.only(kind)));
        };
    }

    default TableChoice and(TableChoice other) {
        return all(Stream.of(this, other));
    }

    default TableChoice or(TableChoice other) {
        return any(Stream.of(this, other));
    }

    static TableChoice none() {
        return new OneOfChoices(List.of());
    }

    static TableChoice all() {
        return new EachOf(List.of());
    }

    static TableChoice all(Stream<TableChoice> choices) {
        var parts =
                choices.flatMap(each ->
                                each instanceof EachOf(var inner)
                                        ? inner.stream()
                                        : Stream.of(each))
                        .distinct()
                        .toList();
        if (parts.contains(none())) {
            return none();
        }
        return parts.size() == 1 ? parts.getFirst() : new EachOf(parts);
    }

    static TableChoice any(Stream<TableChoice> choices) {
        var parts =
                choices.flatMap(each ->
                                each instanceof OneOfChoices(var inner)
                                        ? inner.stream()
                                        : Stream.of(each))
                        .distinct()
                        .toList();
        if (parts.contains(all())) {
            return all();
        }
        return parts.size() == 1 ? parts.getFirst() : new OneOfChoices(parts);
    }
}
