package terrane.query.sql.cut;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A condition on tags that the scan does not compute, such as `lower(host) = 'a'`. DuckDB tests it
/// once for each value that these tags have, and the scan gets the values that pass.
///
/// @param resolved reads the tags, and nothing else
record TagCondition(List<Column> tags, Expr resolved, FlatRelation relation) {
    /// @return empty if it has another form
    static Optional<TagCondition> of(Expr resolved, FlatRelation relation, CutScope scope) {
        var tags = relation.storedIn(resolved);
        boolean isOfTags =
                !tags.isEmpty()
                        && tags.stream().allMatch(tag -> tag.semantic() == Column.Semantic.TAG)
                        && !relation.hasForeignName(resolved)
                        && !resolved.has(Kind.LAMBDA) // its parameters may look like columns
                        && Trees.isFixed(resolved, scope.functions());
        return Optional.of(new TagCondition(tags, resolved, relation)).filter(_ -> isOfTags);
    }

    /// Whether the values of one tag decide it.
    boolean isExact() {
        return tags.size() == 1 && tags.getFirst().type() == ColumnType.STRING;
    }

    /// The values that one of the tags has where the condition holds.
    ///
    /// @param others resolved conditions of the same rows, which spare the scan some series
    QueryNode passing(Column tag, List<Expr> others) {
        var conditions =
                Stream.concat(Stream.of(resolved), others.stream()).map(Trees::copy).toList();
        for (var part : conditions.stream().flatMap(Trees::parts).toList()) {
            relation.stored(part).ifPresent(column -> part.become(named(column)));
        }
        var table = RelationNode.of(relation.mention().node().deepCopy());
        table.nameAs("__tags");
        return Trees.distinct(Trees.select(List.of(named(tag)), table, conditions));
    }

    private static Expr named(Column column) {
        return Expr.column(List.of("__tags", column.name()));
    }
}
