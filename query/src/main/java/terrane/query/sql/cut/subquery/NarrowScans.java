package terrane.query.sql.cut.subquery;

import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.cut.relation.RemainingNames;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;

import java.util.List;
import java.util.Map;

/// Spares the scans of a statement the columns that only stars in its subqueries and views select.
public final class NarrowScans {
    private NarrowScans() {}

    /// Whether a subquery has a star.
    public static boolean isPossible(QueryNode statement) {
        return QueryNode.within(statement.node()).stream()
                .skip(1)
                .flatMap(query -> query.items().stream())
                .anyMatch(Expr::isPlainStar);
    }

    /// @param statement gets these stars written out
    /// @param scans by their relations
    public static List<TableScan> of(
            QueryNode statement, Map<String, TableScan> scans, Binder binder) {
        QueryNode.within(statement.node()).stream()
                .filter(query -> query.kind() == QueryNode.Kind.SELECT_NODE)
                .forEach(select -> UnusedColumns.remove(select, scans, binder));
        var names = new RemainingNames();
        names.add(statement.node());
        return scans.values().stream().map(names::narrow).toList();
    }
}
