package terrane.query.sql.distribute;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.duckdb.DuckSession;
import terrane.query.execute.QueryDescriber;
import terrane.query.execute.SelectExecutor;
import terrane.query.plan.OtherQueryException;
import terrane.query.plan.TableScan;
import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SqlAst;
import terrane.query.sql.tree.SqlNodes;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Finds the SELECT of a statement that datanodes can share: the innermost that does more with the
/// table than filter and project it. The frontend runs those around it.
///
/// @param scan the only one of the statement
public record StatementDistributor(
        TableScan scan, DuckSession session, Binder binder, QueryDescriber describer) {
    /// Arrow loses a part of their values; of intervals, what is beyond 292 years of hours.
    private static final Pattern LOSSY =
            Pattern.compile("\\b(UHUGEINT|BIT|UNION|INTERVAL|TIME WITH TIME ZONE)\\b");

    /// Also makes the relation of the scan, empty.
    ///
    /// @throws terrane.query.plan.OtherQueryException if the frontend must see all rows
    /// @throws Binder.Interrupted if this thread is interrupted
    public DistributedSelect distribute(String sql) throws InterruptedException {
        var root = QueryNode.of(SqlAst.query(session, sql));
        SqlNodes.removePositions(root.node());
        var expected = columns(root);
        unless(!expected.isEmpty(), "DuckDB refuses it");
        CommonTableInlining.apply(root, binder.functions(), this::columns);
        var select = sharedSelect(root);
        boolean isAll = select.isAt(root);
        unless(isAll || isWorthwhile(select), "its subquery passes all rows on");
        var names = columns(select).stream().map(ResultColumn::name).toList();
        unless(!names.isEmpty(), "a subquery uses a column of the query around it");
        var distributor =
                new SelectDistributor(
                        select, relation(select).orElseThrow(), names, binder.functions());
        // Few ask for millions of groups, but subqueries often have them. To group those twice
        // takes more than twice as long.
        unless(
                isAll || !distributor.mayKeepMostRows(),
                "its subquery may have nearly as many groups as rows");
        var parts = distributor.distribute(describer::print);
        checkTypes(parts, isAll);
        if (!isAll) {
            select.become(
                    parts.frontendSql().isPresent()
                            ? QueryNode.of(SqlAst.query(session, parts.frontendSql().get()))
                            : QueryNode.allOf(RelationNode.temporary(DistributedSelect.RESULTS)));
        }
        var whole =
                isAll
                        ? parts
                        : new DistributedSelect(
                                parts.datanodeSql(), Optional.of(describer.print(root)));
        var _ = session.run(() -> SelectExecutor.bind(session, whole));
        unless(isAll || columns(root).equals(expected), "its columns would change");
        return whole;
    }

    /// The frontend must compute with the same values. What it only passes on goes through Arrow
    /// anyway.
    private void checkTypes(DistributedSelect parts, boolean isAll) throws InterruptedException {
        var sent = QueryNode.of(SqlAst.query(session, parts.datanodeSql()));
        sent.items().forEach(item -> item.node().remove("export_state"));
        for (var column : columns(sent)) {
            unless(
                    (isAll && !GroupResults.isOwn(column.name()))
                            || !LOSSY.matcher(column.type()).find(),
                    "datanodes cannot send every value of the type " + column.type());
        }
    }

    private List<ResultColumn> columns(QueryNode query) {
        return describer.columns(query.copy());
    }

    private QueryNode sharedSelect(QueryNode root) {
        unless(
                RelationNode.tablesWithin(root.node()).stream().filter(this::isScan).count() == 1,
                "it reads a table several times");
        return QueryNode.within(root.node()).stream()
                .filter(each ->
                        each.kind() == QueryNode.Kind.SELECT_NODE && each.commonTables().isEmpty())
                .filter(each -> relation(each).isPresent())
                .findFirst()
                .orElseThrow(() ->
                        new OtherQueryException("it joins the table, or renames its columns"));
    }

    private boolean isScan(RelationNode table) {
        return FlatRelation.scanOf(table, Map.of(scan.relation(), scan)).isPresent();
    }

    /// What a SELECT reads, if each datanode makes the same of a row.
    private Optional<FlatRelation> relation(QueryNode select) {
        var from = select.from();
        if (from.kind() == RelationNode.Kind.BASE_TABLE
                && from.columnNames().isEmpty()
                && isScan(from)) {
            return Optional.of(FlatRelation.table(from, scan)); // it may have a sample
        }
        return FlatRelation.of(from, Map.of(scan.relation(), scan), binder)
                .filter(_ -> from.node().findValue("collation") == null)
                .filter(flat ->
                        flat.columns().values().stream()
                                .allMatch(each -> Trees.isStable(each, binder.functions())));
    }

    /// Whether a subquery has fewer rows than it reads. A collation would not reach the frontend.
    private boolean isWorthwhile(QueryNode select) {
        return (Trees.isGrouping(select, binder.functions())
                        || select.node().has("qualify")
                        || Trees.rowLimit(select).isPresent())
                && select.node().findValue("collation") == null;
    }
}
