package terrane.frontend.read.plan;

import terrane.core.LeaderHint;
import terrane.core.scan.RowRequest.Selection;
import terrane.frontend.read.fanout.FirstRows;
import terrane.frontend.read.pushdown.PieceLimits;
import terrane.query.plan.AggregateQuery;
import terrane.query.plan.CutSelect;
import terrane.query.plan.RowQuery;
import terrane.query.plan.SelectPlan;
import terrane.query.plan.StatementTime;
import terrane.query.sql.AnalyzedSelect;
import terrane.query.sql.LimitPlanner;
import terrane.query.sql.distribute.DistributedSelect;
import terrane.query.sql.limit.Keyset;
import terrane.query.sql.limit.TimeLimit;
import terrane.wire.message.RegionRequest.Relation;

import java.util.List;
import java.util.Map;

/// Says which part of a SELECT runs where. `QueryPlanner` makes it, and `SelectRunner` carries it
/// out.
public sealed interface QueryPlan {
    /// The ways to run a SELECT, the fastest first.
    enum Method {
        AGGREGATES,
        ROWS,
        PUSHDOWN,
        INTERVALS,
        KEYSET,
        STAGES,
        DATANODE,
        DISTRIBUTED,
        FRONTEND
    }

    Method method();

    /// The plan with a constant for `now()`. One of several statements has it in their plans.
    default QueryPlan at(StatementTime time) {
        return switch (this) {
            case Pushdown plan -> plan.with(plan.select().at(time));
            case OnDatanode plan -> plan.partAt(time);
            case Distributed(var select, var query, var parts) ->
                    new Distributed(
                            select.at(time),
                            new DistributedSelect(
                                    time.fill(query.datanodeSql()),
                                    query.frontendSql().map(time::fill)),
                            parts.stream().map(part -> part.partAt(time)).toList());
            case OnFrontend(var select) -> new OnFrontend(select.at(time));
            case Aggregates _, Rows _, Intervals _, ByKeyset _, Stages _ -> this;
        };
    }

    /// Each leader computes the groups of its region without DuckDB, and the frontend adds them up.
    record Aggregates(AggregateQuery query, List<LeaderHint> leaders) implements QueryPlan {
        @Override
        public Method method() {
            return Method.AGGREGATES;
        }
    }

    /// Each leader finds the rows of its region without DuckDB, and the frontend passes them on.
    ///
    /// @param isMerged whether the rows of several regions must be brought into one order
    /// @param mayAskLate whether a region may be asked after rows of others have been passed on
    record Rows(RowQuery query, boolean isMerged, boolean mayAskLate, List<LeaderHint> leaders)
            implements QueryPlan {
        /// So many regions send rows at the same time, and each may send some megabytes ahead.
        public static final int OPEN_MAX = 16;

        /// With fewer, a second round of requests takes longer than the rows that it saves.
        public static final int TWO_ROUNDS_REGIONS_MIN = 5;

        /// Whether all rows of the query are fetched before the first is passed on.
        public static boolean fetchesFirstRows(RowQuery query, int regionCount) {
            return query.request().rows().limit() <= FirstRows.LIMIT_MAX
                    && switch (query.request().selection()) {
                        case Selection.All _ -> regionCount > 1;
                        case Selection.ByTime _ -> regionCount >= TWO_ROUNDS_REGIONS_MIN;
                        case Selection.Last _ -> false;
                    };
        }

        @Override
        public Method method() {
            return Method.ROWS;
        }
    }

    /// Each leader computes a piece for each mention of a table without DuckDB, and the frontend
    /// runs the rest of the statement.
    ///
    /// @param leaders by the relations of the pieces
    record Pushdown(CutSelect select, Map<String, List<LeaderHint>> leaders, PieceLimits limits)
            implements QueryPlan {
        @Override
        public Method method() {
            return Method.PUSHDOWN;
        }

        public Pushdown with(CutSelect other) {
            return new Pushdown(other, leaders, limits);
        }
    }

    /// The statement runs for one interval of time after the other, each by another method, until
    /// its LIMIT has all rows.
    record Intervals(AnalyzedSelect select, TimeLimit limit) implements QueryPlan {
        @Override
        public Method method() {
            return Method.INTERVALS;
        }
    }

    /// Counts find the sort keys at which the result begins and ends, and another method sorts only
    /// the rows between them.
    record ByKeyset(AnalyzedSelect select, Keyset keyset) implements QueryPlan {
        @Override
        public Method method() {
            return Method.KEYSET;
        }
    }

    /// A subquery runs first, and then the statement with its rows, each by another method.
    ///
    /// @param isOfPercentiles whether the subquery has the percentiles of the written statement
    record Stages(AnalyzedSelect select, LimitPlanner.Staged first, boolean isOfPercentiles)
            implements QueryPlan {
        @Override
        public Method method() {
            return Method.STAGES;
        }
    }

    /// One datanode leads all regions. It runs the statement in DuckDB, so that only the result
    /// goes over the network.
    ///
    /// @param leader of one of the regions
    record OnDatanode(SelectPlan select, LeaderHint leader, List<Relation> relations)
            implements QueryPlan {
        @Override
        public Method method() {
            return Method.DATANODE;
        }

        private OnDatanode partAt(StatementTime time) {
            return new OnDatanode(select.at(time), leader, relations);
        }
    }

    /// Each datanode runs a statement over the rows of its regions in DuckDB, and the frontend
    /// combines the results.
    ///
    /// @param select the whole statement
    /// @param parts what each datanode does
    record Distributed(SelectPlan select, DistributedSelect query, List<OnDatanode> parts)
            implements QueryPlan {
        @Override
        public Method method() {
            return Method.DISTRIBUTED;
        }
    }

    /// The frontend fetches the rows of all regions, and runs the statement in DuckDB.
    record OnFrontend(SelectPlan select) implements QueryPlan {
        @Override
        public Method method() {
            return Method.FRONTEND;
        }
    }
}
