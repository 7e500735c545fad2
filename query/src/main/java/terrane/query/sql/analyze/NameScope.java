package terrane.query.sql.analyze;

import terrane.query.sql.tree.QueryNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The names that an expression sees, in the order in which DuckDB tries them: the columns of FROM,
/// the aliases of the SELECT list, and then those of the query around it.
///
/// @param hiding aliases that come before the columns, as in HAVING; parameters of a lambda
record NameScope(
        Optional<NameScope> outer,
        List<CommonTable> commonTables,
        Sources sources,
        List<Field> hiding,
        List<Field> aliases) {
    static final NameScope EMPTY =
            new NameScope(Optional.empty(), List.of(), Sources.NONE, List.of(), List.of());

    /// A table, subquery or table function in FROM.
    ///
    /// @param name empty if it has none
    record Relation(String name, Supplier<List<Field>> fields) {
        Optional<Field> field(String wanted) {
            return find(fields.get(), wanted);
        }
    }

    /// A FROM clause.
    ///
    /// @param all what `*` stands for: USING makes one column of two
    record Sources(List<Relation> relations, Supplier<List<Field>> all) {
        static final Sources NONE = new Sources(List.of(), List::of);

        static Sources of(Relation relation) {
            return new Sources(List.of(relation), relation.fields());
        }

        /// For each relation, whether it has a column of some name.
        List<Predicate<String>> columnTests() {
            return relations.stream()
                    .<Predicate<String>>map(each -> name -> each.field(name).isPresent())
                    .toList();
        }

        Optional<Relation> relation(String name) {
            return relations.stream()
                    .filter(each -> each.name().equalsIgnoreCase(name))
                    .findFirst();
        }
    }

    record CommonTable(QueryNode.CommonTable definition, Supplier<List<Field>> fields) {}

    /// @param members the parts of a name behind the column, which name fields of a struct
    record Resolved(Field field, List<String> members) {}

    static Optional<Field> find(List<Field> fields, String name) {
        return fields.stream().filter(field -> field.isCalled(name)).findFirst();
    }

    /// That of a query within this one.
    NameScope inner(Sources innerSources) {
        return new NameScope(Optional.of(this), commonTables, innerSources, List.of(), List.of());
    }

    NameScope with(CommonTable table) {
        var more = new ArrayList<>(commonTables);
        more.addFirst(table);
        return new NameScope(outer, more, sources, hiding, aliases);
    }

    NameScope withAliases(List<Field> others) {
        return new NameScope(outer, commonTables, sources, hiding, others);
    }

    NameScope withHiding(List<Field> others) {
        return new NameScope(outer, commonTables, sources, others, aliases);
    }

    Optional<CommonTable> commonTable(List<String> path) {
        return commonTables.stream()
                .filter(table ->
                        path.size() == 1
                                && table.definition().name().equalsIgnoreCase(path.getFirst()))
                .findFirst();
    }

    /// The relations of this query, and then those of the queries around it.
    Stream<Relation> visibleRelations() {
        return Stream.concat(
                sources.relations().stream(), outer.stream().flatMap(NameScope::visibleRelations));
    }

    Optional<Resolved> resolve(List<String> path) {
        String first = path.getFirst();
        return qualified(path)
                .or(() ->
                        find(hiding, first)
                                .or(() -> find(sources.all().get(), first))
                                .or(() -> find(aliases, first))
                                .map(field -> new Resolved(field, path.subList(1, path.size()))))
                .or(() -> outer.flatMap(scope -> scope.resolve(path)));
    }

    /// `table.column`, perhaps behind a schema and a catalog.
    private Optional<Resolved> qualified(List<String> path) {
        for (int column = 1; column < Math.min(path.size(), 4); column++) {
            String name = path.get(column);
            var field = sources.relation(path.get(column - 1)).flatMap(each -> each.field(name));
            if (field.isPresent()) {
                var members = path.subList(column + 1, path.size());
                return Optional.of(new Resolved(field.get(), members));
            }
        }
        return Optional.empty();
    }
}
