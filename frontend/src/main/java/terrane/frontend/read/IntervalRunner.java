package terrane.frontend.read;

import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.scan.TimeRange;
import terrane.frontend.read.plan.QueryPlan;
import terrane.frontend.read.pushdown.IntervalQueries;
import terrane.frontend.session.Session;
import terrane.query.plan.RowQuery;
import terrane.query.plan.TableScan;
import terrane.query.result.RowSink;
import terrane.query.sql.AnalyzedSelect;
import terrane.wire.message.RegionRequest;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Sends the requests of one statement's intervals, which share its time.
record IntervalRunner(
        SelectRunner selects,
        QueryPlanner planner,
        RowExecutor rows,
        SelectRunner.Sources sources,
        Session session,
        long deadlineNanos)
        implements IntervalQueries.Runner {
    /// Followers may answer a query while a leader is silent, and only speed depends on the reply.
    private static final Duration TIMES_TIMEOUT = Duration.ofMillis(200);

    @Override
    public void select(AnalyzedSelect select, RowSink sink) throws InterruptedException {
        selects.runPart(planner::planInterval, select, session, deadlineNanos, sink);
    }

    /// The changes since the log began are the times of all files and memtables.
    @Override
    public List<TimeRange> storedTimes(TableScan scan) throws InterruptedException {
        var leaders = planner.readers().someLeaders(scan.table(), scan.spec().predicates());
        var times = new ArrayList<TimeRange>();
        try {
            for (var leader : leaders.orElse(List.of())) {
                var request =
                        new RegionRequest.ListChanges(
                                leader.region(), leader.epoch(), WalOffset.ZERO);
                times.addAll(
                        sources.rpcClient().call(leader.address(), request, TIMES_TIMEOUT).times());
            }
        } catch (TerraneException e) {
            return List.of(TimeRange.ALL);
        }
        return leaders.isPresent() ? times : List.of(TimeRange.ALL);
    }

    @Override
    public void sample(RowQuery query, RowSink sink) throws InterruptedException {
        try {
            var _ =
                    selects.repeat(
                            deadlineNanos, atMost -> sample(query, atMost, sink), () -> false);
        } catch (TerraneException e) {
            // All other times become one interval, whose query reports what is wrong.
        }
    }

    private boolean sample(RowQuery query, Duration atMost, RowSink sink)
            throws InterruptedException {
        var leaders = planner.readers().someLeaders(query.table(), query.predicates());
        try {
            if (leaders.isEmpty()) {
                var scan = new TableScan(query.table(), query.request().rows(), "");
                selects.regions(atMost).awaitLeaders(List.of(scan));
                throw SelectRunner.hadNoLeader();
            }
            var some = leaders.get();
            if (!some.isEmpty()) {
                rows.run(
                        new QueryPlan.Rows(query, some.size() > 1, /* mayAskLate= */ false, some),
                        atMost,
                        sink);
            }
            return true;
        } catch (TerraneException.NotLeader e) {
            e.hint().ifPresent(sources.cache()::learn);
            throw e;
        } catch (TerraneException.Rejected e) {
            throw SelectRunner.repeatable(e);
        }
    }
}
