package terrane.query.sql.analyze;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.sql.analyze.NameScope.Relation;
import terrane.query.sql.analyze.NameScope.Sources;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds the columns of joins with `USING` or `NATURAL`, which make one column of two. If a rule
/// changes the comparison of two keys, the join gets that comparison as its `ON`. DuckDB then sees
/// both columns, so names and stars are told which one they mean.
final class UsingJoins {
    private final Analysis analysis;
    private final BiConsumer<Expr, Site> rules;

    /// How each column that was made of two is written.
    private final IdentityHashMap<Field, Merged> merged = new IdentityHashMap<>();

    private boolean hasOn;

    /// @param hasOn whether DuckDB does not know that they are one
    private record Merged(String sql, boolean hasOn) {}

    private record Key(Field left, Field right) {}

    /// @param rules applies them to an expression and its operands
    UsingJoins(Analysis analysis, BiConsumer<Expr, Site> rules) {
        this.analysis = analysis;
        this.rules = rules;
    }

    /// Gives subqueries without a name the one that DuckDB would, if an `ON` may need it.
    static void nameSubqueries(RelationNode from) {
        if (from.withParts().noneMatch(RelationNode::hasKeys)) {
            return;
        }
        var unnamed =
                from.withParts()
                        .filter(each -> each.kind() != RelationNode.Kind.JOIN)
                        .filter(each -> each.name().isEmpty())
                        .toList();
        for (int i = 0; i < unnamed.size(); i++) {
            unnamed.get(i).nameAs("unnamed_subquery" + (i == 0 ? "" : i + 1));
        }
    }

    /// @param both has the columns of both sides as they are
    /// @return each key is in the place of its left column
    List<Field> join(RelationNode join, Sources left, Sources right, Site both) {
        var keys = keys(join, left.all().get(), right.all().get());
        // DuckDB tells the user which key is missing or ambiguous.
        boolean areKnown =
                keys.size() >= join.usingColumns().size()
                        && keys.stream()
                                .allMatch(key ->
                                        isOnly(key.left(), left) && isOnly(key.right(), right));
        boolean needsOn = areKnown && keys.stream().anyMatch(key -> needsOn(key, both));
        var sources = both.scope().sources();
        if (needsOn) {
            var condition = condition(join, keys, sources);
            join.joinOn(condition);
            rules.accept(condition, both);
            analysis.noteChange();
            hasOn = true;
        } else if (areKnown && join.isNatural() && !keys.isEmpty()) {
            // Then it needs only the columns that the statement names.
            join.joinUsing(keys.stream().map(key -> key.left().name()).toList());
            analysis.noteChange();
        }
        var fields = new ArrayList<>(left.all().get());
        var rest = new ArrayList<>(right.all().get());
        for (var key : keys) {
            fields.set(fields.indexOf(key.left()), merge(key, join.joinType(), needsOn, both));
            rest.remove(key.right());
        }
        fields.addAll(rest);
        return fields;
    }

    private static List<Key> keys(RelationNode join, List<Field> left, List<Field> right) {
        var names =
                join.isNatural() ? left.stream().map(Field::name) : join.usingColumns().stream();
        return names.flatMap(name ->
                        NameScope.find(left, name)
                                .flatMap(own ->
                                        NameScope.find(right, name)
                                                .map(other -> new Key(own, other)))
                                .stream())
                .distinct()
                .toList();
    }

    private static boolean isOnly(Field key, Sources side) {
        return side.all().get().stream().filter(each -> each.isCalled(key.name())).count() == 1;
    }

    private boolean needsOn(Key key, Site site) {
        if (withOn(key.left()).isPresent() || withOn(key.right()).isPresent()) {
            return true;
        }
        if (key.left().type().equals(key.right().type())) {
            return false;
        }
        var sides =
                List.of(Field.named("a", key.left()::typed), Field.named("b", key.right()::typed));
        int changeCount = analysis.changeCount();
        rules.accept(analysis.binder().parse("a = b"), site.over(sides));
        return analysis.changeCount() > changeCount;
    }

    /// An ASOF join finds the latest row by its last key.
    private Expr condition(RelationNode join, List<Key> keys, Sources sources) {
        String sql =
                keys.stream()
                        .map(key ->
                                written(key.left(), sources)
                                        + (join.isAsOf() && key.equals(keys.getLast())
                                                ? " >= "
                                                : " = ")
                                        + written(key.right(), sources))
                        .collect(Collectors.joining(" AND "));
        return analysis.binder().parse(sql);
    }

    private Field merge(Key key, String joinType, boolean isOn, Site both) {
        String left = written(key.left(), both.scope().sources());
        String right = written(key.right(), both.scope().sources());
        String sql =
                switch (joinType) {
                    case "RIGHT" -> right;
                    case "FULL" -> "coalesce(%s, %s)".formatted(left, right);
                    default -> left;
                };
        var field = key.left().withTyped(() -> typed(key, joinType, isOn ? sql : "", both));
        merged.put(field, new Merged(sql, isOn));
        return field;
    }

    /// @param sql empty if DuckDB merges the two
    private Typed typed(Key key, String joinType, String sql, Site both) {
        if (!joinType.equals("FULL")) {
            return (joinType.equals("RIGHT") ? key.right() : key.left()).typed();
        }
        if (sql.isEmpty()) {
            return analysis.types().common(List.of(key.left().typed(), key.right().typed()));
        }
        var value = analysis.binder().parse(sql);
        rules.accept(value, both);
        return analysis.types().typed(value, both.scope());
    }

    private String written(Field field, Sources sources) {
        var known = merged.get(field);
        if (known != null) {
            return known.sql();
        }
        var relation =
                sources.relations().stream()
                        .filter(each -> each.fields().get().contains(field))
                        .limit(1)
                        .map(Relation::name);
        return Stream.concat(relation, Stream.of(field.name()))
                .map(name -> '"' + name.replace("\"", "\"\"") + '"')
                .collect(Collectors.joining("."));
    }

    private Optional<Merged> withOn(Field field) {
        return Optional.ofNullable(merged.get(field)).filter(Merged::hasOn);
    }

    /// What must stand for a name that means a key of a join which has got an `ON`.
    Optional<Expr> replacement(Expr name, NameScope scope) {
        if (!hasOn || !name.is(Expr.Kind.COLUMN_REF) || name.path().size() > 1) {
            return Optional.empty();
        }
        return scope.resolve(name.path())
                .flatMap(resolved -> withOn(resolved.field()))
                .map(key -> analysis.binder().parse(key.sql()));
    }

    /// Whether a join has got an `ON`, so that DuckDB's `*` would have a key twice.
    boolean hasSplitKeys(Sources sources) {
        return hasOn && sources.all().get().stream().anyMatch(each -> withOn(each).isPresent());
    }

    /// Writes out the columns of each `*` of the SELECT list.
    void expandStars(QueryNode select, Sources sources) {
        select.replaceItems(
                select.items().stream()
                        .flatMap(item ->
                                item.isStarOfAll() ? columns(item, sources) : Stream.of(item))
                        .toList());
    }

    private Stream<Expr> columns(Expr star, Sources sources) {
        return sources.all().get().stream()
                .filter(field -> star.starExclusions().stream().noneMatch(field::isCalled))
                .map(field -> column(field, star, sources));
    }

    private Expr column(Field field, Expr star, Sources sources) {
        var replacement = star.starReplacement(field.name());
        if (replacement.isPresent()) {
            var copy = Expr.of(replacement.get().node().deepCopy());
            copy.nameAs(field.name());
            return copy;
        }
        var column = analysis.binder().parse(written(field, sources));
        if (!column.is(Expr.Kind.COLUMN_REF)) {
            column.nameAs(field.name());
        }
        return column;
    }

    /// @param star that was not written out
    void checkStar(Expr star, Sources sources) {
        if (star.starRelation().isEmpty() && hasSplitKeys(sources)) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "this form of * or COLUMNS cannot be used where USING or NATURAL joins keys of"
                            + " different types; name the columns, or join with ON");
        }
    }
}
