package terrane.query.plan;

import terrane.query.sql.system.InformationSchemaTable;
import terrane.query.sql.system.choice.TableChoice;

import java.util.List;

/// The plan of a SELECT: the scans to run, and the query to run over their rows.
///
/// @param sql the query with every table replaced by the relation of its scan
/// @param scans of tables, each under a relation of its own
/// @param virtual of `information_schema`
/// @param tql the results of PromQL, which only a frontend can compute
/// @param isReadOnce whether the query reads each relation at most once
public record SelectPlan(
        String sql,
        List<TableScan> scans,
        List<VirtualScan> virtual,
        List<TqlScan> tql,
        boolean isReadOnce) {
    public SelectPlan {
        scans = List.copyOf(scans);
        virtual = List.copyOf(virtual);
        tql = List.copyOf(tql);
    }

    /// A plan without TQL.
    public SelectPlan(
            String sql, List<TableScan> scans, List<VirtualScan> virtual, boolean isReadOnce) {
        this(sql, scans, virtual, List.of(), isReadOnce);
    }

    public SelectPlan at(StatementTime time) {
        return new SelectPlan(time.fill(sql), scans, virtual, tql, isReadOnce);
    }

    /// One result of PromQL, all of it.
    public record TqlScan(TqlRelation source, String relation) {}

    /// One table of `information_schema`.
    ///
    /// @param choice the query needs no rows about other tables
    public record VirtualScan(InformationSchemaTable table, String relation, TableChoice choice) {
        public VirtualScan(InformationSchemaTable table, String relation) {
            this(table, relation, TableChoice.all());
        }
    }
}
