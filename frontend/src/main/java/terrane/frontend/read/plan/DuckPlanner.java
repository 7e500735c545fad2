package terrane.frontend.read.plan;

import terrane.core.LeaderHint;
import terrane.frontend.read.plan.QueryPlan.Method;
import terrane.query.plan.PieceRefusal;
import terrane.query.plan.SelectPlan;
import terrane.query.sql.AnalyzedSelect;
import terrane.query.sql.SelectPlanner;
import terrane.query.sql.cut.relation.ScanAbility;
import terrane.wire.message.RegionRequest.LedRegion;
import terrane.wire.message.RegionRequest.Relation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Plans `DATANODE`, `DISTRIBUTED` and `FRONTEND`, in which DuckDB reads the rows of the tables.
public final class DuckPlanner {
    private final SelectPlanner planner;
    private final PushdownPlanner pushdowns;
    private final RegionReaders readers;

    public DuckPlanner(SelectPlanner planner, PushdownPlanner pushdowns, RegionReaders readers) {
        this.planner = planner;
        this.pushdowns = pushdowns;
        this.readers = readers;
    }

    public QueryPlan plan(AnalyzedSelect written, Map<Method, String> excluded, ScanAbility ability)
            throws InterruptedException {
        if (!written.readsOnlyTables()) {
            var _ = Exclusions.notOnDatanodes(Exclusions.NOT_ONLY_TABLES, excluded);
        }
        planner.check(written);
        boolean mayRewrite = Exclusions.mayRewrite(excluded);
        var analyzed =
                mayRewrite
                        ? planner.limits().withExtremes(planner.ranges().narrowed(written))
                        : written;
        var plan = mayRewrite ? tuned(analyzed) : planner.plan(analyzed);
        var remote = onDatanodes(plan, excluded);
        // Several datanodes can share the work of DISTINCT ON, but not that of every window.
        var numbered =
                mayRewrite && remote.filter(QueryPlan.Distributed.class::isInstance).isEmpty()
                        ? planner.limits().withoutDistinctOn(analyzed)
                        : analyzed;
        if (!numbered.equals(analyzed)) {
            plan = tuned(numbered);
            remote = remote.isPresent() ? onDatanodes(plan, excluded) : remote;
        }
        if (remote.isPresent()) {
            return remote.get();
        }
        // The datanodes cannot run it after all, so the pieces now have no limit.
        if (excluded.remove(Method.PUSHDOWN, PieceRefusal.MANY_ROWS.text())) {
            var unlimited = pushdowns.plan(written, excluded, ability);
            return unlimited.isPresent() ? unlimited.get() : new QueryPlan.OnFrontend(plan);
        }
        return new QueryPlan.OnFrontend(plan);
    }

    /// The joins of one table stay as they are, so that several datanodes can still share them.
    private SelectPlan tuned(AnalyzedSelect select) throws InterruptedException {
        var limits = planner.limits();
        var narrow = planner.withoutUnusedColumns(select);
        return planner.plan(
                narrow.hasOneMention()
                        ? narrow
                        : limits.withBands(limits.withNearestJoins(narrow)));
    }

    private Optional<QueryPlan> onDatanodes(SelectPlan select, Map<Method, String> excluded)
            throws InterruptedException {
        if (excluded.containsKey(Method.DATANODE) && excluded.containsKey(Method.DISTRIBUTED)) {
            return Optional.empty();
        }

        var leaders = new ArrayList<List<LeaderHint>>();
        for (var scan : select.scans()) {
            var known = readers.leaders(scan.table(), scan.spec().predicates());
            if (known.isEmpty()) {
                return Exclusions.notOnDatanodes(Exclusions.NO_LEADER, excluded);
            }
            leaders.add(known.get());
        }
        var all = leaders.stream().flatMap(List::stream).toList();
        if (readers.byReaders(all).size() > 1) {
            boolean hasOneLeader = all.stream().map(LeaderHint::leader).distinct().count() == 1;
            excluded.putIfAbsent(
                    Method.DATANODE,
                    "several datanodes %s the regions that it reads"
                            .formatted(hasOneLeader ? "follow" : "lead"));
            return distributed(select, leaders, excluded);
        }
        return excluded.containsKey(Method.DATANODE)
                ? Optional.empty()
                : Optional.of(onDatanode(select, leaders));
    }

    /// @param leaders of the regions that each scan reads, all on one datanode
    private static QueryPlan.OnDatanode onDatanode(
            SelectPlan select, List<List<LeaderHint>> leaders) {
        var relations = new ArrayList<Relation>();
        for (int i = 0; i < leaders.size(); i++) {
            var scan = select.scans().get(i);
            var regions =
                    leaders.get(i).stream()
                            .map(leader -> new LedRegion(leader.region(), leader.epoch()))
                            .toList();
            relations.add(new Relation(scan.relation(), regions, scan.spec()));
        }
        return new QueryPlan.OnDatanode(select, leaders.getFirst().getFirst(), relations);
    }

    private Optional<QueryPlan> distributed(
            SelectPlan select, List<List<LeaderHint>> leaders, Map<Method, String> excluded)
            throws InterruptedException {
        if (excluded.containsKey(Method.DISTRIBUTED)) {
            return Optional.empty();
        }
        if (leaders.size() > 1) {
            excluded.put(Method.DISTRIBUTED, "it reads several tables, or one several times");
            return Optional.empty();
        }
        var parsed = planner.distribute(select);
        var groups = readers.byReaders(leaders.getFirst());
        return Exclusions.found(parsed, Method.DISTRIBUTED, excluded)
                .map(query -> {
                    var part = new SelectPlan(query.datanodeSql(), select.scans(), List.of(), true);
                    var parts =
                            groups.stream()
                                    .map(regions -> onDatanode(part, List.of(regions)))
                                    .toList();
                    return new QueryPlan.Distributed(select, query, parts);
                });
    }
}
