package terrane.query.sql.cut.relation;

import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.RelationNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// The columns of a FROM clause, in their order.
public record FromColumns(List<Entry> entries) {
    /// @param relation empty for the key of USING, and in a subquery without a name
    /// @param isHidden whether only its relation's name reaches it, as behind such a key
    public record Entry(String relation, String name, boolean isHidden) {
        public Expr reference() {
            return Expr.column(relation.isEmpty() ? List.of(name) : List.of(relation, name));
        }
    }

    /// @param names gives those of the columns of a relation that is no join
    /// @return empty if some are not known
    public static Optional<FromColumns> of(
            RelationNode from, Function<RelationNode, Optional<List<String>>> names) {
        if (from.kind() != RelationNode.Kind.JOIN) {
            return names.apply(from)
                    .map(all -> all.stream().map(name -> new Entry(from.name(), name, false)))
                    .map(all -> new FromColumns(all.toList()));
        }
        if (JoinTree.plainType(from).isEmpty()) {
            return Optional.empty();
        }
        var left = of(from.left(), names);
        return from.isFilteringJoin()
                ? left
                : left.flatMap(own -> of(from.right(), names).map(right -> own.join(from, right)));
    }

    private FromColumns join(RelationNode join, FromColumns right) {
        var all = new ArrayList<Entry>();
        for (var entry : entries) {
            boolean isKey = !entry.isHidden() && JoinTree.hasKey(join, entry.name());
            if (isKey) {
                all.add(new Entry("", entry.name(), false));
            }
            all.add(new Entry(entry.relation(), entry.name(), isKey || entry.isHidden()));
        }
        for (var entry : right.entries) {
            boolean isHidden = entry.isHidden() || JoinTree.hasKey(join, entry.name());
            all.add(new Entry(entry.relation(), entry.name(), isHidden));
        }
        return new FromColumns(all);
    }

    /// The one column that a name means.
    public Optional<Entry> find(List<String> path) {
        var found =
                entries.stream()
                        .filter(entry -> entry.name().equalsIgnoreCase(path.getLast()))
                        .filter(entry ->
                                path.size() == 1
                                        ? !entry.isHidden()
                                        : path.size() == 2
                                                && entry.relation()
                                                        .equalsIgnoreCase(path.getFirst()))
                        .toList();
        return found.stream().findFirst().filter(_ -> found.size() == 1);
    }

    /// For the key of USING the column of the left side, and otherwise itself. All relations must
    /// have names.
    public Entry source(Entry entry) {
        return entries.stream()
                .dropWhile(each -> !each.equals(entry))
                .filter(each -> !each.relation().isEmpty())
                .findFirst()
                .orElseThrow();
    }

    public boolean has(String name) {
        return entries.stream().anyMatch(entry -> entry.name().equalsIgnoreCase(name));
    }

    /// @param star a plain one
    public List<Entry> of(Expr star) {
        String relation = star.starRelation();
        return entries.stream()
                .filter(entry ->
                        relation.isEmpty()
                                ? !entry.isHidden()
                                : entry.relation().equalsIgnoreCase(relation))
                .filter(entry ->
                        star.starExclusions().stream().noneMatch(entry.name()::equalsIgnoreCase))
                .toList();
    }

    /// A copy in which each column has its fullest name, so that equal expressions look equal.
    ///
    /// @return empty if it has another name, such as an alias
    public Optional<Expr> qualify(Expr expression) {
        return Trees.replaceNames(expression, name -> find(name.path()).map(Entry::reference))
                .filter(_ -> !expression.has(Kind.SUBQUERY));
    }
}
