package terrane.query.sql.system.choice;

import terrane.core.catalog.CatalogObject;
import terrane.core.table.MetricTables;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.query.execute.SelectExecutor;
import terrane.query.plan.SelectPlan;
import terrane.query.plan.TableLookup;
import terrane.query.result.CollectedRows;
import terrane.query.sql.Cluster;
import terrane.query.sql.SelectPlanner;
import terrane.query.sql.SelectTest;
import terrane.query.sql.parse.Statement;
import terrane.query.sql.parse.StatementParser;
import terrane.query.sql.system.DescribedTable;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// Two databases with the same tables, metrics and views, and a DuckDB that answers queries of
/// them.
final class SmallCatalog implements TableLookup, AutoCloseable {
    static final List<String> NAMES =
            List.of(
                    "cpu",
                    "cpu_pkey",
                    "Logs",
                    "phy",
                    "up",
                    "node_load1",
                    "nodexload1",
                    "É\\x",
                    "recent");

    private final Cluster cluster = new Cluster();
    private final List<CatalogObject> objects = new ArrayList<>();
    private final Map<TableName, Table> logical = new HashMap<>();
    private final DuckDatabase database;
    private final SelectPlanner planner;

    SmallCatalog(Path folder) {
        database =
                DuckDatabase.open(
                        new DuckDatabase.Limits(folder, 256L << 20, 1), new SystemClock());
        planner = new SelectPlanner(database);
        List.of("other", "public").forEach(this::fill);
    }

    private void fill(String schema) {
        objects.add(new CatalogObject.Database(schema, new TreeMap<>()));
        String create = "create table " + schema + ".";
        var cpu =
                cluster.create(
                        create
                                + "cpu (host string comment 'machine' primary key, ts timestamp"
                                + " time index, v double default 1) with (comment = 'load')");
        cluster.create(create + "cpu_pkey (ts timestamp time index, v int default 2 comment 'v')");
        cluster.create(create + "\"Logs\" (ts timestamp time index) with (append_mode = 'true')");
        var physical = cluster.create(create + "phy (ts timestamp time index, v double)");
        for (var metric : List.of("node_load1", "nodexload1", "up", "É\\x")) {
            var name = TableName.of(schema, metric);
            var labels = metric.equals("up") ? List.of("job", "zone") : List.of("job");
            objects.add(new CatalogObject.LogicalTable(name, physical.id(), metric, labels));
            logical.put(
                    name, MetricTables.logical(name, labels, new Table.Storage(physical, metric)));
        }
        var query = new CatalogObject.Query("select v from cpu", schema, "select v from cpu");
        objects.add(
                new CatalogObject.View(
                        TableName.of(schema, "recent"), query, cpu.schema().fields()));
    }

    @Override
    public Optional<Table> table(TableName name) {
        return cluster.tables().table(name).or(() -> Optional.ofNullable(logical.get(name)));
    }

    @Override
    public List<Table> all() {
        return cluster.tables().all();
    }

    @Override
    public List<CatalogObject> objects() {
        return objects;
    }

    SelectPlan plan(String sql) throws InterruptedException {
        var select = (Statement.Select) StatementParser.parse(sql).getFirst();
        return planner.plan(select.sql(), TableName.SCHEMA, this);
    }

    /// The tables of which a plan loads anything.
    List<String> chosen(SelectPlan plan) {
        var narrowed =
                Set.of(
                        "tables",
                        "columns",
                        "terrane_relations",
                        "terrane_remarks",
                        "terrane_key_columns");
        var choices =
                plan.virtual().stream()
                        .filter(scan -> narrowed.contains(scan.table().table()))
                        .map(SelectPlan.VirtualScan::choice);
        return DescribedTable.find(this, TableChoice.any(choices))
                .map(each -> each.name().schema() + "." + each.name().table())
                .sorted()
                .toList();
    }

    List<String> rows(SelectPlan plan) throws InterruptedException {
        var rows = new CollectedRows();
        new SelectExecutor(database)
                .execute(plan, this, cluster, new SelectTest.Peers(), SelectExecutor.TIMEOUT, rows);
        return rows.result().rows().stream().map(Object::toString).sorted().toList();
    }

    List<String> rowsOverAllTables(SelectPlan plan) throws InterruptedException {
        var whole =
                plan.virtual().stream()
                        .map(scan -> new SelectPlan.VirtualScan(scan.table(), scan.relation()))
                        .toList();
        return rows(new SelectPlan(plan.sql(), plan.scans(), whole, plan.isReadOnce()));
    }

    @Override
    public void close() {
        database.close();
    }
}
