package terrane.query.sql.cut.subquery;

import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.cut.relation.CommonTables;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.JoinTree;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.narrow.TimeBounds;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Spares the scans of a statement the times that its conditions exclude, also through views,
/// subqueries and logical tables. The statement itself still tests these conditions.
///
/// @param scans by their relations
/// @param now not later than the statement will run
public record ScanRanges(Map<String, TableScan> scans, Binder binder, Instant now) {
    /// For the tables of a common table expression that nothing reads.
    private static final TimeRange NO_TIMES = new TimeRange(Long.MAX_VALUE, Long.MIN_VALUE);

    private record Needed(RelationNode mention, TimeRange times) {}

    /// A scan that several mentions share keeps the times of each.
    public List<TableScan> narrow(QueryNode statement) {
        var needed = new ArrayList<Needed>();
        for (var select : QueryNode.within(statement.node())) {
            for (var relation : filtered(select)) {
                var ranges = Trees.conjuncts(select).stream().map(each -> times(each, relation));
                needed.add(new Needed(relation.mention(), TimeBounds.common(ranges)));
            }
        }
        CommonTables.within(statement).stream()
                .filter(entry -> !CommonTables.isRead(entry, statement.node()))
                .flatMap(entry -> RelationNode.tablesWithin(entry).stream())
                .forEach(mention -> needed.add(new Needed(mention, NO_TIMES)));
        var mentions = RelationNode.tablesWithin(statement.node());
        return scans.values().stream().map(scan -> narrow(scan, mentions, needed)).toList();
    }

    private TableScan narrow(TableScan scan, List<RelationNode> mentions, List<Needed> needed) {
        var used =
                mentions.stream()
                        .filter(each -> FlatRelation.scanOf(each, scans).equals(Optional.of(scan)))
                        .map(each -> times(each, needed));
        var spec = scan.spec();
        var times = TimeBounds.common(Stream.of(spec.times(), TimeBounds.hull(used)));
        var rows = new ScanRequest(spec.columnIds(), times, spec.predicates(), spec.limit());
        return new TableScan(scan.table(), rows, scan.relation());
    }

    private static TimeRange times(RelationNode mention, List<Needed> needed) {
        return TimeBounds.common(
                needed.stream().filter(each -> each.mention.isAt(mention)).map(Needed::times));
    }

    /// The relations of a query whose rows have no effect unless they meet its WHERE.
    public List<FlatRelation> filtered(QueryNode query) {
        if (query.kind() != QueryNode.Kind.SELECT_NODE
                || query.node().has("sample")
                || Trees.conjuncts(query).isEmpty()) {
            return List.of();
        }
        return JoinTree.kept(query.from()).stream()
                .flatMap(leaf -> FlatRelation.within(query, leaf, scans, binder).stream())
                .toList();
    }

    /// The times of a relation's table at which a condition may hold.
    public TimeRange times(Expr condition, FlatRelation relation) {
        return relation.resolveColumns(condition)
                .map(resolved -> relation.timeBounds(now).of(resolved.node()))
                .orElse(TimeRange.ALL);
    }
}
