package terrane.query.sql.cut.tag;

import terrane.core.table.Column;
import terrane.core.table.MetricTables;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.LabelReads;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Collects how the rest of a statement reads the tags and labels of a group's row: as they are, or
/// only through *terms* such as `left(host, 3)`. All expressions are resolved.
public final class TagUses {
    private final FlatRelation relation;
    private final CutScope scope;
    private final Set<Expr> plain = new HashSet<>();
    private final Map<Expr, List<Expr>> terms = new LinkedHashMap<>();

    public TagUses(FlatRelation relation, CutScope scope) {
        this.relation = relation;
        this.scope = scope;
    }

    public void add(Expr expression) {
        var tags = tagsIn(expression);
        if (isTag(expression) || expression.is(Kind.LAMBDA)) {
            plain.addAll(tags);
        } else if (tags.size() == 1 && isTerm(expression)) {
            terms.computeIfAbsent(tags.getFirst(), _ -> new ArrayList<>())
                    .add(Trees.copy(expression));
        } else if (!tags.isEmpty()) {
            expression.operands().forEach(this::add);
        }
    }

    private boolean isTerm(Expr expression) {
        return relation.storedIn(expression).stream().allMatch(TagUses::isTag)
                && !relation.hasForeignName(expression)
                && !expression.has(Kind.LAMBDA) // its parameters may look like columns
                && Trees.isStable(expression, scope.functions());
    }

    /// The tags and labels that an expression reads, each once.
    public List<Expr> tagsIn(Expr expression) {
        return isTag(expression)
                ? List.of(Trees.copy(expression))
                : expression.operands().stream()
                        .flatMap(operand -> tagsIn(operand).stream())
                        .distinct()
                        .toList();
    }

    private boolean isTag(Expr part) {
        return LabelReads.name(part, relation).isPresent()
                || relation.stored(part).filter(TagUses::isTag).isPresent();
    }

    private static boolean isTag(Column column) {
        return column.semantic() == Column.Semantic.TAG;
    }

    /// Whether groups must keep all values of a tag or label apart.
    public boolean isPlain(Expr tag) {
        return plain.contains(tag)
                || relation.stored(tag)
                        .filter(column -> column.id() == MetricTables.LABELS_COLUMN)
                        .filter(_ -> relation.scan().table().isPhysical())
                        .isPresent();
    }

    /// The tags and labels that are read only through terms.
    public Stream<Expr> withTerms() {
        return terms.keySet().stream().filter(tag -> !isPlain(tag));
    }

    public List<Expr> terms(Expr tag) {
        return terms.getOrDefault(tag, List.of()).stream().distinct().toList();
    }
}
