package terrane.query.sql;

import terrane.core.TerraneException;
import terrane.query.execute.QueryDescriber;
import terrane.query.plan.ParsedQuery;
import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.cut.subquery.ScanRanges;
import terrane.query.sql.distribute.CommonTableInlining;
import terrane.query.sql.limit.BoundStage;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;

import java.util.LinkedHashMap;
import java.util.Optional;

/// Finds the times that a SELECT needs where DuckDB gets its rows. The analysis knows only the
/// constants that stand beside a table itself, and pieces find their times by other means.
public final class RangePlanner {
    private final SelectPlanner planner;

    RangePlanner(SelectPlanner planner) {
        this.planner = planner;
    }

    /// The SELECT with the scans of [ScanRanges].
    public AnalyzedSelect narrowed(AnalyzedSelect select) throws InterruptedException {
        var known = select.ranged;
        if (known == null) {
            known = select.readsOnlyTables() && hasConditions(select) ? narrow(select) : select;
            select.ranged = known;
        }
        return known;
    }

    private static boolean hasConditions(AnalyzedSelect select) {
        return select.root().node().findValue("where_clause") != null;
    }

    private AnalyzedSelect narrow(AnalyzedSelect select) throws InterruptedException {
        try {
            var scans =
                    planner.bind(
                            select.scans(),
                            (binder, describer) ->
                                    ranges(select, binder)
                                            .narrow(inlined(select, binder, describer)));
            return scans.equals(select.scans()) ? select : select.with(select.root(), scans);
        } catch (TerraneException.Rejected e) {
            return select; // DuckDB runs it as it is, or says what is wrong
        }
    }

    /// The [BoundStage] of a SELECT.
    public Optional<StagedSelect> stage(AnalyzedSelect select) throws InterruptedException {
        var known = select.bounded;
        if (known == null) {
            boolean isPossible = select.readsOnlyTables() && BoundStage.isPossible(select.root());
            known = new ParsedQuery<>(isPossible ? findStage(select) : Optional.empty(), "");
            select.bounded = known;
        }
        return known.query();
    }

    private Optional<StagedSelect> findStage(AnalyzedSelect select) throws InterruptedException {
        try {
            return planner.bind(
                    select.scans(), (binder, describer) -> findStage(select, binder, describer));
        } catch (TerraneException.Rejected e) {
            return Optional.empty(); // as above
        }
    }

    private static Optional<StagedSelect> findStage(
            AnalyzedSelect select, Binder binder, QueryDescriber describer) {
        var root = inlined(select, binder, describer);
        return BoundStage.find(root, ranges(select, binder), describer::columns)
                .filter(_ -> LimitPlanner.haveSameColumns(select.root(), root, describer))
                .map(stage ->
                        new StagedSelect(
                                select.with(root, select.scans()),
                                new LimitPlanner.Staged(
                                        stage, select.with(stage.texts(binder), select.scans()))));
    }

    /// A copy whose subqueries may change without changing its headings.
    private static QueryNode inlined(
            AnalyzedSelect select, Binder binder, QueryDescriber describer) {
        var root = select.root().copy();
        QueryNode.within(root.node())
                .forEach(each -> Trees.keepHeadings(each, Expr.Kind.SUBQUERY, binder));
        CommonTableInlining.apply(
                root, binder.functions(), query -> describer.columns(query.copy()));
        return root;
    }

    private static ScanRanges ranges(AnalyzedSelect select, Binder binder) {
        var scans = new LinkedHashMap<String, TableScan>();
        select.scans().forEach(scan -> scans.put(scan.relation(), scan));
        return new ScanRanges(scans, binder, select.analyzedAt);
    }
}
