package terrane.query.sql;

import terrane.query.execute.QueryDescriber;
import terrane.query.plan.KeysetSearch;
import terrane.query.plan.ParsedQuery;
import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.band.BandJoins;
import terrane.query.sql.band.NearestJoins;
import terrane.query.sql.cut.subquery.SemiJoins;
import terrane.query.sql.limit.DistinctOn;
import terrane.query.sql.limit.Keyset;
import terrane.query.sql.limit.NamedColumns;
import terrane.query.sql.limit.Normalization;
import terrane.query.sql.limit.QueryStage;
import terrane.query.sql.limit.SubqueryStage;
import terrane.query.sql.limit.TimeLimit;
import terrane.query.sql.tree.QueryNode;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/// Finds the ways in which a LIMIT can spare a SELECT most of its table, and makes their
/// statements. What it finds stays with the [AnalyzedSelect], for a repetition.
public final class LimitPlanner {
    private final SelectPlanner planner;

    /// @param texts a statement of the stage's result, as texts
    public record Staged(QueryStage stage, AnalyzedSelect texts) {}

    LimitPlanner(SelectPlanner planner) {
        this.planner = planner;
    }

    /// The SELECT after [Normalization].
    public AnalyzedSelect normalized(AnalyzedSelect select) throws InterruptedException {
        var known = select.normalized;
        if (known == null) {
            known =
                    select.readsOnlyTables() && Normalization.isPossible(select.root().node())
                            ? rewrite(select, Normalization::rewrite)
                            : select;
            select.normalized = known;
        }
        return known;
    }

    /// The SELECT after [DistinctOn], for DuckDB on one node.
    public AnalyzedSelect withoutDistinctOn(AnalyzedSelect select) throws InterruptedException {
        return select.readsOnlyTables() && DistinctOn.isIn(select.root())
                ? rewrite(select, DistinctOn::rewrite)
                : select;
    }

    /// The SELECT after [SemiJoins#withExtremes].
    public AnalyzedSelect withExtremes(AnalyzedSelect select) throws InterruptedException {
        return select.readsOnlyTables() && SemiJoins.hasExists(select.root())
                ? rewrite(select, SemiJoins::withExtremes)
                : select;
    }

    /// The SELECT after [NearestJoins], for DuckDB.
    public AnalyzedSelect withNearestJoins(AnalyzedSelect select) throws InterruptedException {
        if (!select.readsOnlyTables() || !NearestJoins.isPossible(select.root())) {
            return select;
        }
        return planner.bind(
                        select.scans(),
                        (binder, describer) ->
                                new NearestJoins(binder, describer::columns).rewrite(select.root()))
                .map(root -> select.with(root, select.scans()))
                .orElse(select);
    }

    /// The SELECT after [BandJoins], for DuckDB.
    public AnalyzedSelect withBands(AnalyzedSelect select) throws InterruptedException {
        if (!select.readsOnlyTables() || !BandJoins.isPossible(select.root())) {
            return select;
        }
        return planner.bind(
                        select.scans(),
                        (binder, describer) ->
                                new BandJoins(binder, describer::columns, _ -> 0)
                                        .rewrite(select.root()))
                .map(root -> select.with(root, select.scans()))
                .orElse(select);
    }

    private interface Rewrite {
        Optional<QueryNode> apply(QueryNode statement, Map<String, TableScan> scans, Binder binder);
    }

    /// Keeps a statement with a mistake, so that the error speaks of what was written.
    private AnalyzedSelect rewrite(AnalyzedSelect select, Rewrite rewrite)
            throws InterruptedException {
        var scans = new LinkedHashMap<String, TableScan>();
        select.scans().forEach(scan -> scans.put(scan.relation(), scan));
        return planner.bind(
                        scans.values(),
                        (binder, describer) ->
                                rewrite.apply(select.root(), scans, binder)
                                        .filter(root ->
                                                haveSameColumns(select.root(), root, describer)))
                .map(root -> select.with(root, scans.values()))
                .orElse(select);
    }

    static boolean haveSameColumns(QueryNode written, QueryNode other, QueryDescriber describer) {
        var columns = describer.columns(written);
        return !columns.isEmpty() && columns.equals(describer.columns(other));
    }

    private static boolean hasOneScan(AnalyzedSelect select) {
        return select.readsOnlyTables() && select.scans().size() == 1;
    }

    /// @return empty unless the SELECT can run for one interval of time after the other
    public Optional<TimeLimit> timeLimit(AnalyzedSelect select) throws InterruptedException {
        var known = select.timeLimit;
        if (known == null) {
            known = new ParsedQuery<>(findTimeLimit(select), "");
            select.timeLimit = known;
        }
        return known.query();
    }

    private Optional<TimeLimit> findTimeLimit(AnalyzedSelect select) throws InterruptedException {
        if (!hasOneScan(select) || !TimeLimit.isPossible(select.root())) {
            return Optional.empty();
        }
        var scan = select.scans().getFirst();
        return planner.bind(binder -> TimeLimit.of(select.root(), scan, binder, select.analyzedAt));
    }

    /// @return empty unless the SELECT should search for the keys of its rows. Intervals are faster
    public Optional<Keyset> keyset(AnalyzedSelect select) throws InterruptedException {
        if (!hasOneScan(select)
                || !Keyset.isPossible(select.root())
                || timeLimit(select).isPresent()) {
            return Optional.empty();
        }
        var known = select.keyset;
        if (known == null) {
            var scan = select.scans().getFirst();
            var found =
                    planner.bind(
                            select.scans(),
                            (binder, describer) ->
                                    Keyset.of(select.root(), scan, binder, describer::columns));
            known = new ParsedQuery<>(found, "");
            select.keyset = known;
        }
        return known.query();
    }

    /// The first subquery that would read less as a statement of its own.
    public Optional<Staged> stage(AnalyzedSelect select) throws InterruptedException {
        var known = select.staged;
        if (known == null) {
            known =
                    new ParsedQuery<>(
                            select.readsOnlyTables() ? findStage(select) : Optional.empty(), "");
            select.staged = known;
        }
        return known.query();
    }

    private Optional<Staged> findStage(AnalyzedSelect select) throws InterruptedException {
        var queries = QueryNode.within(select.root().node());
        for (int place = 1; place < queries.size(); place++) {
            var query = queries.get(place);
            if (SubqueryStage.isPossible(query) && gainsAlone(select.with(query, select.scans()))) {
                var columns =
                        planner.bind(select.scans(), (_, describer) -> describer.columns(query));
                var stage = SubqueryStage.of(place, columns);
                if (stage.isPresent()) {
                    var texts = select.with(stage.get().texts(select.root()), select.scans());
                    texts.staged = new ParsedQuery<>(Optional.empty(), "it is a stage itself");
                    return Optional.of(new Staged(stage.get(), texts));
                }
            }
        }
        return Optional.empty();
    }

    private boolean gainsAlone(AnalyzedSelect subquery) throws InterruptedException {
        return keyset(subquery).isPresent()
                || (timeLimit(subquery).isPresent()
                        && planner.cut(subquery, /* mayHaveWindows= */ true)
                                .query()
                                .filter(cut -> cut.hasOnlyFirstRows(KeysetSearch.SORTED_ROWS_MAX))
                                .isEmpty());
    }

    /// Another statement over the same tables.
    ///
    /// @param change gets a copy of the SELECT
    public AnalyzedSelect changed(
            AnalyzedSelect select, BiFunction<QueryNode, Binder, QueryNode> change)
            throws InterruptedException {
        return select.with(
                planner.bind(binder -> change.apply(select.root().copy(), binder)), select.scans());
    }

    /// A statement that counts the rows of a SELECT with a [Keyset].
    public AnalyzedSelect counting(AnalyzedSelect select, Function<Binder, QueryNode> query)
            throws InterruptedException {
        var root = planner.bind(query);
        return select.with(root, List.of(NamedColumns.narrow(select.scans().getFirst(), root)));
    }
}
