package terrane.frontend.read;

import terrane.core.scan.TimeRange;
import terrane.core.table.Table;
import terrane.query.plan.TableLookup;
import terrane.query.promql.PromExpr;
import terrane.query.promql.parse.PromParser;
import terrane.query.sql.parse.TqlQuery;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The query of a flow as plain SQL, in which a relation stands for each `TQL EVAL`.
///
/// @param tables has these relations too
/// @param metrics the stored tables that the PromQL names
public record StoredSelect(String sql, TableLookup tables, List<Table> metrics) {
    public static StoredSelect of(String sql, String schema, TableLookup stored) {
        var tables = new TqlTables(stored, schema);
        var plain = tables.rewrite(sql);
        var catalog = new MetricCatalog(stored, schema);
        var metrics = new ArrayList<Table>();
        var _ =
                TqlQuery.replaceAll(
                        sql,
                        query -> {
                            // Any times will do for the names.
                            var times = new TimeRange(0, 86_400_000);
                            named(PromParser.parse(query.promql(), times, 60_000), catalog)
                                    .forEach(metrics::add);
                            return "";
                        });
        return new StoredSelect(plain, tables, metrics);
    }

    private static Stream<Table> named(PromExpr expression, MetricCatalog catalog) {
        return expression instanceof PromExpr.Selection selection
                ? catalog.named(selection.matchers()).stream()
                : expression.children().stream().flatMap(child -> named(child, catalog));
    }
}
