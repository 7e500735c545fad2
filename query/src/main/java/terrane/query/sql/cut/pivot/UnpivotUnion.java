package terrane.query.sql.cut.pivot;

import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SqlNodes;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Writes an UNPIVOT of columns as a UNION ALL, with a branch for each of them.
record UnpivotUnion(RelationNode unpivot, CutScope scope) {
    /// A column that becomes rows.
    ///
    /// @param name what these have for it
    private record Entry(String column, String name, String type) {}

    /// @param columns those of the UNPIVOT: the ones that it passes on, the name and the value
    Optional<QueryNode> union(List<ResultColumn> columns, int branchesMax) {
        var entries = entries();
        if (entries.isEmpty()
                || entries.size() > branchesMax
                || unpivot.node().path("unpivot_names").size() != 1
                || !CutScope.isPlain(columns.getLast().type())) {
            return Optional.empty();
        }
        return Optional.of(
                scope.unionOfAll(entries.stream().map(each -> branch(each, columns)).toList()));
    }

    /// @return none unless all are plain columns
    private List<Entry> entries() {
        var entries = new ArrayList<Entry>();
        for (var written : unpivot.unpivoted()) {
            var found =
                    scope.columnsAlone(
                            QueryNode.select(List.of(Trees.copy(written)), unpivot.pivotSource()));
            if (found.isEmpty()
                    || !(Trees.isName(written)
                            ? written.path().size() == 1
                            : choosesColumns(written))) {
                return List.of();
            }
            found.forEach(each ->
                    entries.add(
                            new Entry(
                                    each.name(),
                                    written.alias().orElse(each.name()),
                                    each.type())));
        }
        return List.copyOf(entries);
    }

    private static boolean choosesColumns(Expr entry) {
        return entry.is(Expr.Kind.STAR)
                && entry.alias().isEmpty()
                && entry.node().findValue("replace_list") == null
                && entry.node().findValue("rename_list") == null;
    }

    private QueryNode branch(Entry entry, List<ResultColumn> columns) {
        var items = new ArrayList<Expr>();
        columns.stream()
                .limit(columns.size() - 2L)
                .forEach(each -> items.add(Expr.column(List.of(each.name()))));
        var column = Expr.column(List.of(entry.column()));
        String type = columns.getLast().type();
        items.add(Expr.ofText(entry.name()));
        items.add(entry.type().equals(type) ? Trees.copy(column) : scope.cast(column, type));
        for (int i = columns.size() - 2; i < columns.size(); i++) {
            items.get(i).nameAs(columns.get(i).name());
        }
        List<Expr> conditions =
                unpivot.node().path("include_nulls").asBoolean(false)
                        ? List.of()
                        : List.of(Expr.of(SqlNodes.isNotNull(column.node())));
        return Trees.select(items, unpivot.pivotSource(), conditions);
    }
}
