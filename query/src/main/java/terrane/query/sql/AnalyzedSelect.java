package terrane.query.sql;

import org.jspecify.annotations.Nullable;

import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Table;
import terrane.query.plan.CutSelect;
import terrane.query.plan.ParsedQuery;
import terrane.query.plan.SelectPlan;
import terrane.query.plan.TableScan;
import terrane.query.sql.cut.relation.ScanAbility;
import terrane.query.sql.limit.Keyset;
import terrane.query.sql.limit.TimeLimit;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// A SELECT whose tree is ready for DuckDB, with what [SelectPlanner] has made of it since. Many
/// threads may share it, so nobody changes the tree.
public final class AnalyzedSelect {
    /// Of a node of the tree with its name, and its part of the texts and pieces.
    private static final int NODE_BYTES = 160;

    /// Has the text as it was written.
    final SelectPlan unprinted;

    /// Empty if that text is ready too.
    final Optional<JsonNode> tree;

    /// Not later than the `now()` of any statement that it answers, so that bounds derived from it
    /// also hold for a part that is planned minutes after its statement began.
    final Instant analyzedAt;

    private final boolean readsSession;

    volatile boolean isChecked;
    volatile @Nullable SelectPlan printed;
    final Map<ScanAbility, ParsedQuery<CutSelect>> cuts = new ConcurrentHashMap<>();
    volatile @Nullable ParsedQuery<TimeLimit> timeLimit;
    volatile @Nullable ParsedQuery<Keyset> keyset;
    volatile @Nullable ParsedQuery<LimitPlanner.Staged> staged;
    volatile @Nullable ParsedQuery<StagedSelect> percentiles;
    volatile @Nullable ParsedQuery<StagedSelect> bounded;
    volatile @Nullable AnalyzedSelect ranged;
    volatile @Nullable AnalyzedSelect normalized;

    /// @param readsSession whether the tree has the value of a variable, or the time of planning
    AnalyzedSelect(
            SelectPlan unprinted,
            Optional<JsonNode> tree,
            Instant analyzedAt,
            boolean readsSession) {
        this.analyzedAt = analyzedAt;
        this.unprinted = unprinted;
        this.tree = tree;
        this.readsSession = readsSession;
    }

    /// A SELECT like this one, which reads only some times of its one table.
    ///
    /// @param change gets a copy of the tree's root, and returns the times
    public AnalyzedSelect narrowed(Function<QueryNode, TimeRange> change) {
        JsonNode copy = tree.orElseThrow().deepCopy();
        var times = change.apply(QueryNode.root(copy));
        var scan = unprinted.scans().getFirst();
        var spec = scan.spec();
        var rows =
                new ScanRequest(spec.columnIds(), times, spec.predicates(), ScanRequest.NO_LIMIT);
        return with(List.of(new TableScan(scan.table(), rows, scan.relation())), copy);
    }

    /// The same SELECT, with later states of its tables and the same columns.
    public AnalyzedSelect withTables(UnaryOperator<Table> change) {
        var scans =
                unprinted.scans().stream()
                        .map(scan ->
                                new TableScan(
                                        change.apply(scan.table()), scan.spec(), scan.relation()))
                        .toList();
        return scans.equals(unprinted.scans()) ? this : with(scans, tree.orElseThrow());
    }

    /// Another query, which mentions no relation more often than this one.
    ///
    /// @param scans at least those that it reads
    AnalyzedSelect with(QueryNode query, Collection<TableScan> scans) {
        var read =
                RelationNode.tablesWithin(query.node()).stream()
                        .map(table -> table.path().getLast())
                        .toList();
        return with(
                scans.stream().filter(scan -> read.contains(scan.relation())).toList(),
                SqlNodes.statement(query.node()));
    }

    private AnalyzedSelect with(List<TableScan> scans, JsonNode other) {
        var plan = new SelectPlan(unprinted.sql(), scans, List.of(), unprinted.isReadOnce());
        return new AnalyzedSelect(plan, Optional.of(other), analyzedAt, readsSession);
    }

    public List<TableScan> scans() {
        return unprinted.scans();
    }

    QueryNode root() {
        return QueryNode.root(tree.orElseThrow());
    }

    /// Whether it reads stored tables, and nothing else.
    public boolean readsOnlyTables() {
        return !unprinted.scans().isEmpty()
                && unprinted.virtual().isEmpty()
                && unprinted.tql().isEmpty();
    }

    /// Whether it also answers the same statement later, and that of another client.
    boolean isRepeatable() {
        return readsOnlyTables() && !readsSession;
    }

    /// Roughly, without the tables.
    long sizeBytes() {
        return tree.map(AnalyzedSelect::sizeBytes).orElse(0L);
    }

    private static long sizeBytes(JsonNode node) {
        long bytes = NODE_BYTES + (node.isString() ? 4L * node.stringValue().length() : 0);
        for (var child : node) {
            bytes += sizeBytes(child);
        }
        return bytes;
    }

    /// Whether it names one table, and that once.
    public boolean hasOneMention() {
        return unprinted.scans().size() == 1 && unprinted.isReadOnce();
    }
}
