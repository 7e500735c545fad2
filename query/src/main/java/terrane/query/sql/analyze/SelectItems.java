package terrane.query.sql.analyze;

import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Finds the columns of the result of a query.
final class SelectItems {
    private final Analysis analysis;
    private final TypeResolver types;

    SelectItems(Analysis analysis) {
        this.analysis = analysis;
        this.types = analysis.types();
    }

    /// Whether an item may stand for several columns. `unnest` of a struct does.
    static boolean isSeveral(Expr item) {
        return item.has(Kind.STAR) || item.function().equals("unnest");
    }

    /// The column of an item that is one.
    Field field(Expr item, NameScope scope) {
        Supplier<Typed> typed = () -> types.typed(item, scope);
        return item.alias()
                .or(() -> item.path().reversed().stream().findFirst())
                .map(name -> Field.named(name, typed))
                .orElseGet(() -> Field.unnamed(() -> analysis.binder().heading(item), typed));
    }

    /// @param fields one for each item
    List<Field> ofSelect(QueryNode select, List<Field> fields, NameScope scope) {
        var all = new ArrayList<Field>();
        var items = select.items();
        for (int i = 0; i < items.size(); i++) {
            var item = items.get(i);
            if (item.isPlainStar() && !isOfStructure(item, scope.sources())) {
                all.addAll(star(item, scope.sources()));
            } else if (isSeveral(item)) {
                var described = described(select, scope);
                // `x = ANY(list(y))` unnests an aggregate that only the outer query can bind.
                boolean isOne = described.isEmpty() && items.size() == 1 && !item.has(Kind.STAR);
                if (isOne) {
                    return fields;
                }
                boolean hasStar = items.stream().anyMatch(each -> each.is(Kind.STAR));
                return hasStar ? withRoles(described, scope) : described;
            } else {
                all.add(fields.get(i));
            }
        }
        return all;
    }

    /// For a SELECT with a star that chooses, replaces or renames columns, also if that is written
    /// out.
    List<Field> ofAlteredStar(QueryNode select, NameScope scope) {
        return withRoles(described(select, scope), scope);
    }

    private List<Field> described(QueryNode select, NameScope scope) {
        return types.described(select, scope.outer().orElse(NameScope.EMPTY));
    }

    /// A column that a star passes on under its name stays a time index or a tag.
    private static List<Field> withRoles(List<Field> fields, NameScope scope) {
        return fields.stream()
                .map(field ->
                        NameScope.find(scope.sources().all().get(), field.name())
                                .filter(source -> source.type().equals(field.type()))
                                .orElse(field))
                .toList();
    }

    private static boolean isOfStructure(Expr star, NameScope.Sources sources) {
        return !star.starRelation().isEmpty() && sources.relation(star.starRelation()).isEmpty();
    }

    private static List<Field> star(Expr star, NameScope.Sources sources) {
        var fields =
                star.starRelation().isEmpty()
                        ? sources.all().get()
                        : sources.relation(star.starRelation())
                                .map(relation -> relation.fields().get())
                                .orElse(List.of());
        return fields.stream()
                .filter(field -> star.starExclusions().stream().noneMatch(field::isCalled))
                .toList();
    }

    /// @param before its columns before RANGE was written as ordinary SQL, which keep their roles
    List<Field> ofRange(QueryNode select, List<Typed> before, NameScope scope) {
        var fields = new ArrayList<>(described(select, scope));
        for (int i = 0; i < Math.min(fields.size(), before.size()); i++) {
            var typed = before.get(i).withType(fields.get(i).type());
            fields.set(i, fields.get(i).withTyped(() -> typed));
        }
        return fields;
    }

    List<Field> ofSetOperation(QueryNode query) {
        var branches = query.branches().stream().map(types::fields).toList();
        var fields = new ArrayList<>(branches.getFirst());
        if (query.isUnionByName()) {
            branches.stream()
                    .flatMap(List::stream)
                    .filter(field -> NameScope.find(fields, field.name()).isEmpty())
                    .forEachOrdered(fields::add);
        }
        var common = new ArrayList<Field>();
        for (var field : fields) {
            int index = common.size();
            var same =
                    branches.stream()
                            .flatMap(branch ->
                                    query.isUnionByName()
                                            ? NameScope.find(branch, field.name()).stream()
                                            : branch.stream().skip(index).limit(1))
                            .toList();
            common.add(
                    field.withTyped(() -> types.common(same.stream().map(Field::typed).toList())));
        }
        return common;
    }
}
