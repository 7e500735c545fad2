package terrane.query.sql.limit;

import terrane.core.scan.ScanRequest;
import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.tree.QueryNode;

import java.util.HashSet;

/// Spares a query that only counts the columns of the SELECT that it was made from.
public final class NamedColumns {
    private NamedColumns() {}

    /// @param query returns no star. Each part of it only filters and projects, or is Terrane's own
    public static TableScan narrow(TableScan scan, QueryNode query) {
        var names = new HashSet<String>();
        query.node()
                .findValues("column_names")
                .forEach(path ->
                        path.forEach(part -> names.add(TableReference.lower(part.asString("")))));
        QueryNode.within(query.node()).stream()
                .flatMap(each -> each.items().stream())
                .flatMap(item -> item.starExclusions().stream())
                .forEach(name -> names.add(TableReference.lower(name)));
        var schema = scan.table().schema();
        var spec = scan.spec();
        var ids =
                spec.columnIds().stream()
                        .filter(id ->
                                id == schema.timeIndex().id()
                                        || names.contains(
                                                TableReference.lower(
                                                        schema.column(id).orElseThrow().name())))
                        .toList();
        return new TableScan(
                scan.table(),
                new ScanRequest(ids, spec.times(), spec.predicates(), ScanRequest.NO_LIMIT),
                scan.relation());
    }
}
