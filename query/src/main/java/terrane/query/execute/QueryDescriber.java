package terrane.query.execute;

import terrane.core.TerraneException;
import terrane.duckdb.DuckSession;
import terrane.query.plan.SelectPlan;
import terrane.query.plan.TableScan;
import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.tree.KnownTrees;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Asks DuckDB about the parts of one statement. Its methods throw [Binder.Interrupted] if their
/// thread is interrupted.
public final class QueryDescriber {
    private final DuckSession session;
    private final KnownTrees trees;
    private final Collection<TableScan> scans;
    private final Map<JsonNode, List<ResultColumn>> known = new HashMap<>();

    /// The relations of the scans that DuckDB has as empty tables.
    private final Set<String> described = new HashSet<>();

    /// @param scans may become more
    public QueryDescriber(DuckSession session, KnownTrees trees, Collection<TableScan> scans) {
        this.session = session;
        this.trees = trees;
        this.scans = scans;
    }

    public String print(QueryNode query) {
        try {
            return trees.print(session, SqlNodes.statement(query.node()));
        } catch (InterruptedException e) {
            throw new Binder.Interrupted(e);
        }
    }

    /// @return with DuckDB's names of their types; none if the query is wrong or cannot stand alone
    public List<ResultColumn> columns(QueryNode query) {
        return known.computeIfAbsent(query.node(), _ -> describe(print(query)));
    }

    private List<ResultColumn> describe(String sql) {
        var lacking = scans.stream().filter(scan -> described.add(scan.relation())).toList();
        try {
            return session.run(() -> {
                var _ =
                        SelectExecutor.makeEmpty(
                                session, new SelectPlan(sql, lacking, List.of(), false));
                var columns = new ArrayList<ResultColumn>();
                try (var statement = session.statement();
                        var rows = statement.executeQuery("DESCRIBE " + sql)) {
                    while (rows.next()) {
                        columns.add(new ResultColumn(rows.getString(1), rows.getString(2)));
                    }
                }
                return Collections.unmodifiableList(columns);
            });
        } catch (TerraneException.Rejected | TerraneException.Corrupt e) {
            return List.of(); // as a frontend and a datanode report a mistake
        } catch (InterruptedException e) {
            throw new Binder.Interrupted(e);
        }
    }
}
