package terrane.query.sql;

import terrane.query.execute.QueryDescriber;
import terrane.query.plan.ParsedQuery;
import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.cut.aggregate.AggregateBranches;
import terrane.query.sql.cut.relation.CommonTables;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.ScanAbility;
import terrane.query.sql.limit.SubqueryStage;
import terrane.query.sql.tree.QueryNode;

import java.util.HashMap;
import java.util.Optional;
import java.util.stream.IntStream;

/// Lets the scans compute the percentiles of a SELECT as a stage, if another of its aggregates
/// needs DuckDB. That would hold all their values, and take ten times as long as for the others.
public final class PercentilePlanner {
    private final SelectPlanner planner;

    PercentilePlanner(SelectPlanner planner) {
        this.planner = planner;
    }

    /// That of the first SELECT in a statement whose percentiles the scans can compute alone.
    public Optional<StagedSelect> stage(AnalyzedSelect select) throws InterruptedException {
        var known = select.percentiles;
        if (known == null) {
            boolean isPossible =
                    select.readsOnlyTables() && AggregateBranches.hasPercentile(select.root());
            known = new ParsedQuery<>(isPossible ? find(select) : Optional.empty(), "");
            select.percentiles = known;
        }
        return known.query();
    }

    private Optional<StagedSelect> find(AnalyzedSelect select) throws InterruptedException {
        int count = QueryNode.within(select.root().node()).size();
        for (int i = 0; i < count; i++) {
            int place = i;
            var staged =
                    planner.bind(
                            select.scans(),
                            (binder, describer) -> separate(select, place, binder, describer));
            if (staged.isPresent() && hasOnlyGroups(staged.get().first().texts())) {
                return staged;
            }
        }
        return Optional.empty();
    }

    private boolean hasOnlyGroups(AnalyzedSelect stage) throws InterruptedException {
        return planner.cut(stage, ScanAbility.LOOKUPS)
                .query()
                .filter(cut -> cut.hasRanks() && cut.groupedPieceCount() == cut.pieces().size())
                .isPresent();
    }

    /// @param place among [QueryNode#within] the statement
    private static Optional<StagedSelect> separate(
            AnalyzedSelect select, int place, Binder binder, QueryDescriber describer) {
        var scans = new HashMap<String, TableScan>();
        select.scans().forEach(scan -> scans.put(scan.relation(), scan));
        var scope =
                new CutScope(
                        binder,
                        CommonTables.NONE,
                        describer::columns,
                        select.analyzedAt,
                        ScanAbility.LOOKUPS,
                        new HashMap<>());
        var root = select.root().copy();
        return Optional.of(QueryNode.within(root.node()).get(place))
                .filter(query -> query.kind() == QueryNode.Kind.SELECT_NODE)
                .flatMap(query -> AggregateBranches.separatePercentiles(query, scans, scope))
                .filter(_ -> LimitPlanner.haveSameColumns(select.root(), root, describer))
                .flatMap(branch -> SubqueryStage.of(place(branch, root), describer.columns(branch)))
                .map(stage -> {
                    var texts = select.with(stage.texts(root), select.scans());
                    return new StagedSelect(
                            select.with(root, select.scans()),
                            new LimitPlanner.Staged(stage, texts));
                });
    }

    private static int place(QueryNode query, QueryNode statement) {
        var all = QueryNode.within(statement.node());
        return IntStream.range(0, all.size())
                .filter(i -> all.get(i).isAt(query))
                .findFirst()
                .orElseThrow();
    }
}
