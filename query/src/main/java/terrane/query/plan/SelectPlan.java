package terrane.query.plan;

import terrane.query.sql.system.InformationSchemaTable;

import java.util.List;

/// The plan of a SELECT: the scans to run, and the query to run over their rows.
///
/// @param sql the query with every table replaced by the relation of its scan
/// @param scans of tables, each under a relation of its own
/// @param virtual of `information_schema`
/// @param isReadOnce whether the query reads each relation at most once
public record SelectPlan(
        String sql, List<TableScan> scans, List<VirtualScan> virtual, boolean isReadOnce) {
    public SelectPlan {
        scans = List.copyOf(scans);
        virtual = List.copyOf(virtual);
    }

    /// One table of `information_schema`, all of it.
    public record VirtualScan(InformationSchemaTable table, String relation) {}
}
