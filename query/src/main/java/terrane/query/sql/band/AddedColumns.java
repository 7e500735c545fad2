package terrane.query.sql.band;

import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SelectNames;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Keeps the columns that a rewrite adds to a relation out of the result of its SELECT.
///
/// @param relation its name in the FROM clause
record AddedColumns(QueryNode select, String relation) {
    /// Whether nothing but the stars among the items reads all its columns.
    boolean canHide() {
        var name = List.of(relation.toLowerCase(Locale.ROOT));
        var own =
                Stream.of(
                                select.items().stream()
                                        .filter(item ->
                                                !item.isPlainStar() || item.isColumnsStar()),
                                select.conditions().stream(),
                                select.groups().stream(),
                                select.having().stream(),
                                select.modifiers().stream()
                                        .filter(key -> !SelectNames.isAll(key.node())),
                                select.from()
                                        .withParts()
                                        .flatMap(join -> join.conditions().stream()))
                        .flatMap(each -> each);
        return own.noneMatch(each -> each.has(Kind.STAR) || each.has(Kind.POSITIONAL_REFERENCE))
                && select.node().findParents("column_names").stream()
                        .noneMatch(column -> LinearReader.name(Expr.of(column)).equals(name))
                && select.node().findParents("relation_name").stream()
                        .map(Expr::of)
                        .filter(star -> star.starRelation().equalsIgnoreCase(relation))
                        .allMatch(star -> select.items().stream().anyMatch(star::isAt));
    }

    /// @param leaf has the column
    void hide(String column, RelationNode leaf) {
        boolean isSeen =
                select.from()
                        .withParts()
                        .noneMatch(join ->
                                join.kind() == RelationNode.Kind.JOIN
                                        && join.isFilteringJoin()
                                        && join.right().withParts().anyMatch(leaf::isAt));
        for (var item : select.items()) {
            if (isSeen
                    && item.is(Kind.STAR)
                    && (item.starRelation().isEmpty()
                            || item.starRelation().equalsIgnoreCase(relation))) {
                item.node().withArray("exclude_list").add(column);
            }
        }
    }
}
