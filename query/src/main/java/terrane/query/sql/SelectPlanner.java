package terrane.query.sql;

import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.TerraneException;
import terrane.core.scan.ScanRequest;
import terrane.core.table.Column;
import terrane.core.table.Table;
import terrane.duckdb.DuckDatabase;
import terrane.duckdb.DuckSession;
import terrane.query.execute.QueryDescriber;
import terrane.query.execute.SelectDescription;
import terrane.query.execute.SelectExecutor;
import terrane.query.plan.CutSelect;
import terrane.query.plan.OtherQueryException;
import terrane.query.plan.ParsedQuery;
import terrane.query.plan.SelectPlan;
import terrane.query.plan.TableLookup;
import terrane.query.plan.TableScan;
import terrane.query.plan.TqlRelation;
import terrane.query.sql.analyze.Analyzer;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.QueryAnalyzer;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.cut.SelectCutter;
import terrane.query.sql.cut.lookup.WindowTotals;
import terrane.query.sql.cut.relation.BranchRanks;
import terrane.query.sql.cut.relation.ScanAbility;
import terrane.query.sql.cut.subquery.NarrowScans;
import terrane.query.sql.cut.time.BucketFinder;
import terrane.query.sql.dialect.QuerySyntax;
import terrane.query.sql.dialect.SessionVariables;
import terrane.query.sql.distribute.CommonTableInlining;
import terrane.query.sql.distribute.DistributedSelect;
import terrane.query.sql.distribute.StatementDistributor;
import terrane.query.sql.expand.LogicalScan;
import terrane.query.sql.expand.NumbersTable;
import terrane.query.sql.expand.ViewExpansion;
import terrane.query.sql.flow.FlowPlanner;
import terrane.query.sql.flow.FlowQuery;
import terrane.query.sql.json.JsonFields;
import terrane.query.sql.limit.DistinctOn;
import terrane.query.sql.parse.TqlQuery;
import terrane.query.sql.rewrite.Rules;
import terrane.query.sql.system.CatalogExpansion;
import terrane.query.sql.system.InformationSchemaTable;
import terrane.query.sql.system.SystemCatalog;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.KnownTrees;
import terrane.query.sql.tree.QueryNode;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.sql.SQLException;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;

/// Plans a SELECT: finds out which columns and rows of which tables it needs.
public final class SelectPlanner {
    /// Planning takes about a millisecond, but seconds for a megabyte of text; under load it waits
    /// for a thread. A client's shorter timeout interrupts it.
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final DuckDatabase database;
    private final Predicate<FormatLevel> levels;
    private final SystemCatalog catalog = new SystemCatalog();
    private final Binder.Answers answers = new Binder.Answers();
    private final KnownTrees trees = new KnownTrees();

    /// For a cluster of the current format level.
    public SelectPlanner(DuckDatabase database) {
        this(database, _ -> true);
    }

    /// @param levels says at once whether the cluster is known to have a level
    public SelectPlanner(DuckDatabase database, Predicate<FormatLevel> levels) {
        this.levels = levels;
        this.database = database;
    }

    /// As [#plan(String, String, ZoneId, TableLookup)] in UTC.
    public SelectPlan plan(String sql, String schema, TableLookup tables)
            throws InterruptedException {
        return plan(sql, schema, ZoneOffset.UTC, tables);
    }

    /// As the method below, with the variables' defaults.
    public SelectPlan plan(String sql, String schema, ZoneId zone, TableLookup tables)
            throws InterruptedException {
        return plan(sql, schema, zone, tables, new SessionVariables());
    }

    /// @param sql one SELECT
    /// @param schema where unqualified table names are looked up
    /// @param zone of times without an offset
    /// @param variables what the query may read of the client's session
    /// @throws terrane.core.TerraneException.Rejected if the query cannot be read, names a table
    ///   that does not exist, or does something that queries may not
    public SelectPlan plan(
            String sql, String schema, ZoneId zone, TableLookup tables, SessionVariables variables)
            throws InterruptedException {
        return plan(analyze(sql, schema, zone, tables, variables));
    }

    /// The second half of planning, for a DuckDB that gets the rows of the tables.
    public SelectPlan plan(AnalyzedSelect select) throws InterruptedException {
        var plan = select.printed;
        if (plan == null) {
            plan = inSession(session -> print(session, select));
            select.printed = plan;
        }
        return plan;
    }

    private SelectPlan print(DuckSession session, AnalyzedSelect select)
            throws InterruptedException {
        var plan = select.unprinted;
        String sql = select.tree.isEmpty() ? plan.sql() : trees.print(session, select.tree.get());
        return new SelectPlan(sql, plan.scans(), plan.virtual(), plan.tql(), plan.isReadOnce());
    }

    /// Finds the mistakes that need no rows, before a datanode fetches files for the statement.
    ///
    /// @throws TerraneException.Rejected as DuckDB words it
    public void check(AnalyzedSelect select) throws InterruptedException {
        if (!select.isChecked
                && select.readsOnlyTables()
                && bind(select.scans(), (_, describer) -> describer.columns(select.root().copy()))
                        .isEmpty()) {
            var plan = plan(select);
            try (var session = database.session(database.clock().nanosAfter(TIMEOUT))) {
                var _ = session.run(() -> check(session, plan));
            }
        }
        select.isChecked = true;
    }

    /// The first half of planning. It takes and throws what the whole does.
    public AnalyzedSelect analyze(
            String sql, String schema, ZoneId zone, TableLookup tables, SessionVariables variables)
            throws InterruptedException {
        return analyze(
                sql, new CatalogExpansion.Scope(schema, tables, variables), zone, (_, _) -> {});
    }

    /// @param change gets the tree before it is analyzed, with its views expanded, and its tables
    AnalyzedSelect analyze(
            String sql,
            CatalogExpansion.Scope scope,
            ZoneId zone,
            BiConsumer<JsonNode, List<TableReference>> change)
            throws InterruptedException {
        String schema = scope.schema();
        var tables = scope.tables();
        return inSession(session -> {
            String text = QuerySyntax.toDuck(TqlQuery.replaceAll(sql, SelectPlanner::refuse));
            var tree = trees.parse(session, text);
            boolean isExpanded = expand(session, tree, schema, tables);
            var system = CatalogExpansion.expand(catalog, session, tree, scope);
            // The walk also refuses what may not even be bound.
            change.accept(tree, walk(tree, schema, tables).mentions());
            var binder = new Binder(session, FunctionKinds.of(session), answers);
            var now = database.clock().now();
            var rules = new Rules(session, tables.dialect(), now);
            var analysis =
                    new Analyzer(binder, tables, schema, rules).analyze(QueryNode.root(tree), zone);
            var walk = walk(tree, schema, tables);
            boolean isUnchanged =
                    !isExpanded
                            && !system.isChanged()
                            && !analysis.isChanged()
                            && walk.mentions().isEmpty();
            var select =
                    new AnalyzedSelect(
                            replace(walk, system)
                                    .plan(text, isUnchanged || !walk.hasCommonTables()),
                            isUnchanged ? Optional.empty() : Optional.of(tree),
                            now,
                            system.isChanged() || rules.hasReadClock());
            // A query with parameters is only described, and planned again with their values.
            if (analysis.untyped().isPresent() && !QueryNode.hasParameters(tree)) {
                var plan = print(session, select);
                session.run(() -> check(session, plan)); // DuckDB says what is wrong
                throw untyped(binder.heading(analysis.untyped().get()));
            }
            return select;
        });
    }

    /// Only very long statements need more memory than a serial session has.
    private <T> T inSession(DuckSession.Work<T> work) throws InterruptedException {
        try (var session = database.serialSession(database.clock().nanosAfter(TIMEOUT))) {
            return session.withEnoughMemory(work);
        } catch (Binder.Interrupted e) {
            throw e.original();
        }
    }

    /// Puts queries in the places of views and of the tables that Terrane makes up.
    ///
    /// @return whether the tree has changed
    private static boolean expand(
            DuckSession session, JsonNode tree, String schema, TableLookup tables)
            throws InterruptedException {
        boolean hasViews = ViewExpansion.expand(session, tree, schema, tables);
        boolean hasFields = JsonFields.rewrite(tree, tables, schema);
        boolean hasNumbers = NumbersTable.expand(tree, schema, tables);
        return hasViews || hasFields || hasNumbers;
    }

    private static TerraneException untyped(String expression) {
        return TerraneException.rejected(
                ErrorCode.UNSUPPORTED,
                "the result depends on the type of %s, which has no single one here; name its"
                        + " columns one by one, or select it in a subquery",
                TerraneException.quoted(expression));
    }

    private static String refuse(TqlQuery query) {
        throw TerraneException.rejected(
                ErrorCode.UNSUPPORTED,
                "views cannot have TQL; write a SELECT in place of %s",
                TerraneException.quoted(query.promql()));
    }

    /// Divides a SELECT between the datanodes that have its rows and the frontend.
    ///
    /// @param plan has one scan
    public ParsedQuery<DistributedSelect> distribute(SelectPlan plan) throws InterruptedException {
        try (var session = database.session(database.clock().nanosAfter(TIMEOUT))) {
            var distributor =
                    new StatementDistributor(
                            plan.scans().getFirst(),
                            session,
                            new Binder(session, FunctionKinds.of(session), answers),
                            new QueryDescriber(session, trees, plan.scans()));
            return new ParsedQuery<>(Optional.of(distributor.distribute(plan.sql())), "");
        } catch (Binder.Interrupted e) {
            throw e.original();
        } catch (OtherQueryException e) {
            return new ParsedQuery<>(Optional.empty(), e.reason());
        } catch (TerraneException.Rejected e) {
            return new ParsedQuery<>(Optional.empty(), e.text());
        }
    }

    /// Cuts a SELECT into pieces that the scans of regions compute, and the rest.
    ///
    /// @param select reads only stored tables
    /// @param mayHaveWindows whether the scans may compute window functions
    public ParsedQuery<CutSelect> cut(AnalyzedSelect select, boolean mayHaveWindows)
            throws InterruptedException {
        return cut(select, mayHaveWindows ? ScanAbility.LOOKUPS : ScanAbility.BASIC);
    }

    public ParsedQuery<CutSelect> cut(AnalyzedSelect select, ScanAbility ability)
            throws InterruptedException {
        var cut = select.cuts.get(ability);
        if (cut == null) {
            try {
                cut = ability.isFirstCut() ? firstCut(select, ability) : cutAnew(select, ability);
            } catch (TerraneException.Rejected e) {
                return new ParsedQuery<>(
                        Optional.empty(), e.text()); // the next attempt may succeed
            }
            select.cuts.put(ability, cut);
        }
        return cut;
    }

    /// First rows have no partitions by Grafana's buckets, so no piece would ask for a second cut.
    /// Totals come first where windows would fail late, or are not possible.
    private ParsedQuery<CutSelect> firstCut(AnalyzedSelect select, ScanAbility ability)
            throws InterruptedException {
        if (BucketFinder.mayPartitionByEpoch(select.root())) {
            var buckets = cutAnew(select, ScanAbility.BUCKETS);
            if (buckets.query().filter(CutSelect::hasBuckets).isPresent()) {
                return buckets;
            }
        }
        var first = cutAnew(select, ability);
        if (first.reason().equals(BranchRanks.UNCOUNTED)) {
            first = cutAnew(select, ScanAbility.UNDIVIDED);
        }
        boolean isGood =
                first.query()
                        .filter(cut ->
                                cut.hasWindows()
                                        ? !cut.maySplitLargePartitions()
                                        : !cut.hasUnfilteredRows())
                        .isPresent();
        if (!isGood && ability.hasLookups() && WindowTotals.mayRewrite(select.root())) {
            var totals = cutAnew(select, ScanAbility.TOTALS);
            if (totals.query().filter(CutSelect::sparesWindows).isPresent()) {
                return totals;
            }
        }
        return first;
    }

    private ParsedQuery<CutSelect> cutAnew(AnalyzedSelect select, ScanAbility ability)
            throws InterruptedException {
        try {
            return inSession(session -> {
                var binder = new Binder(session, FunctionKinds.of(session), answers);
                var cutter =
                        new SelectCutter(
                                session,
                                binder,
                                trees,
                                select.unprinted.scans(),
                                select.analyzedAt,
                                ability);
                var tree = select.tree.orElseThrow().deepCopy();
                if (ability.hasBucketGroups() || ability == ScanAbility.SORTED_GROUPS) {
                    var _ = DistinctOn.apply(QueryNode.root(tree), cutter.scans(), binder);
                }
                return new ParsedQuery<>(
                        Optional.of(cutter.cut(tree, levels.test(FormatLevel.LABEL_COLUMNS))), "");
            });
        } catch (OtherQueryException e) {
            return new ParsedQuery<>(Optional.empty(), e.reason());
        }
    }

    /// The SELECT after [NarrowScans]. One with a mistake stays, so that the error speaks of what
    /// was written.
    public AnalyzedSelect withoutUnusedColumns(AnalyzedSelect select) throws InterruptedException {
        if (!select.readsOnlyTables() || !NarrowScans.isPossible(select.root())) {
            return select;
        }
        var scans = new LinkedHashMap<String, TableScan>();
        select.scans().forEach(scan -> scans.put(scan.relation(), scan));
        return bind(
                select.scans(),
                (binder, describer) -> {
                    var root = select.root().copy();
                    CommonTableInlining.apply(
                            root, binder.functions(), query -> describer.columns(query.copy()));
                    var narrow = NarrowScans.of(root, scans, binder);
                    return !narrow.equals(select.scans())
                                    && LimitPlanner.haveSameColumns(select.root(), root, describer)
                            ? select.with(root, narrow)
                            : select;
                });
    }

    public LimitPlanner limits() {
        return new LimitPlanner(this);
    }

    public RangePlanner ranges() {
        return new RangePlanner(this);
    }

    public PercentilePlanner percentiles() {
        return new PercentilePlanner(this);
    }

    /// Lets a step of planning ask DuckDB's binder.
    <T> T bind(Function<Binder, T> step) throws InterruptedException {
        return inSession(
                session -> step.apply(new Binder(session, FunctionKinds.of(session), answers)));
    }

    /// The same for a step that describes queries over some scans.
    <T> T bind(Collection<TableScan> scans, BiFunction<Binder, QueryDescriber, T> step)
            throws InterruptedException {
        return inSession(session ->
                step.apply(
                        new Binder(session, FunctionKinds.of(session), answers),
                        new QueryDescriber(session, trees, scans)));
    }

    /// The columns that a table needs for the result of a query, as fields.
    public List<Column> columns(SelectPlan plan) throws InterruptedException {
        var found = SelectDescription.of(database, plan, TIMEOUT);
        if (!found.parameters().isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_QUERY,
                    "a stored query has no parameters; write their values");
        }
        var columns = new ArrayList<Column>();
        for (var column : found.columns().orElse(List.of())) {
            columns.add(
                    new Column(
                            columns.size() + 1,
                            column.name(),
                            SelectDescription.columnType(column.type()),
                            Column.Semantic.FIELD,
                            true));
        }
        return columns;
    }

    /// Finds the keys and the time window of a flow's query.
    public FlowQuery flow(FlowPlanner.Input query) throws InterruptedException {
        var plan = plan(query.sql(), query.schema(), query.zone(), query.tables());
        var columns = columns(plan);
        try (var session = database.session(database.clock().nanosAfter(TIMEOUT))) {
            return new FlowPlanner(session, FunctionKinds.of(session), query).plan(plan, columns);
        }
    }

    /// Within a step: also makes the relations, empty.
    private static boolean check(DuckSession session, SelectPlan plan) throws SQLException {
        SelectExecutor.makeEmpty(session, plan);
        session.connection().prepareStatement(plan.sql()).close();
        return true;
    }

    private QueryAnalyzer walk(JsonNode tree, String schema, TableLookup tables) {
        var walk = new QueryAnalyzer(tables, schema, database.clock().now());
        walk.walk(tree.path("statements"), Set.of());
        return walk;
    }

    /// Puts relations in the places of the tables.
    private static Relations replace(QueryAnalyzer walk, CatalogExpansion.Expanded system) {
        var relations = new Relations(system);
        for (var mention : walk.mentions()) {
            mention.allColumns |= walk.everyColumn() || walk.wholeRow(mention.alias);
            relations.replace(mention, walk);
        }
        shorten(walk);
        return relations;
    }

    /// `schema.table.column` no longer resolves once the table is another relation.
    private static void shorten(QueryAnalyzer walk) {
        for (var reference : walk.columnReferences()) {
            var parts = new ArrayList<String>();
            reference.path("column_names").forEach(part -> parts.add(part.asString("")));
            walk.mentions().stream()
                    .filter(mention -> mention.isQualifiedBy(parts.subList(0, parts.size() - 1)))
                    .findFirst()
                    .ifPresent(mention -> rename(reference, mention.alias, parts.getLast()));
        }
    }

    private static void rename(ObjectNode reference, String alias, String column) {
        var names = (ArrayNode) reference.path("column_names");
        names.removeAll();
        names.add(alias);
        names.add(column);
    }

    /// The relations that take the tables' places.
    private static final class Relations {
        private final Map<Object, String> names = new LinkedHashMap<>();
        private final List<TableScan> scans = new ArrayList<>();
        private final List<SelectPlan.VirtualScan> virtual = new ArrayList<>();
        private final List<SelectPlan.TqlScan> tql = new ArrayList<>();

        private final CatalogExpansion.Expanded system;
        private int mentionCount;

        private record Scanned(Table table, ScanRequest spec) {}

        Relations(CatalogExpansion.Expanded system) {
            this.system = system;
        }

        void replace(TableReference mention, QueryAnalyzer walk) {
            mentionCount++;
            if (mention.source instanceof TableReference.Source.Stored(var table)
                    && table.isLogical()) {
                var scan = new LogicalScan(table, mention.spec(table, walk.names()));
                refer(mention, stored(scan.physical(), scan.spec()));
                scan.wrap(mention.node, mention.alias);
                return;
            }
            String relation =
                    switch (mention.source) {
                        case TableReference.Source.Stored(var table) ->
                                stored(table, mention.spec(table, walk.names()));
                        case TableReference.Source.Virtual(var table) ->
                                names.computeIfAbsent(table, _ -> virtual(table));
                        case TableReference.Source.Tql(var source) ->
                                names.computeIfAbsent(source, _ -> tql(source));
                    };
            refer(mention, relation);
        }

        private static void refer(TableReference mention, String relation) {
            if (!mention.node.has("alias")) {
                mention.node.put("alias", mention.alias);
            }
            // The two parts before the name keep it apart from any common table expression.
            var path = mention.node.putObject("qualified_name").putArray("path");
            path.add("temp").add("main").add(relation);
        }

        private String stored(Table table, ScanRequest spec) {
            return names.computeIfAbsent(
                    new Scanned(table, spec),
                    _ -> {
                        var scan = new TableScan(table, spec, next());
                        scans.add(scan);
                        return scan.relation();
                    });
        }

        private String virtual(InformationSchemaTable table) {
            var scan = new SelectPlan.VirtualScan(table, next(), system.choice(table));
            virtual.add(scan);
            return scan.relation();
        }

        private String tql(TqlRelation source) {
            var scan = new SelectPlan.TqlScan(source, next());
            tql.add(scan);
            return scan.relation();
        }

        private int count() {
            return scans.size() + virtual.size() + tql.size();
        }

        private String next() {
            return TableScan.relationName(count());
        }

        /// @param isPlain whether the query has no common table expression, which it could read
        ///   twice
        SelectPlan plan(String sql, boolean isPlain) {
            boolean isReadOnce = isPlain && mentionCount == count();
            return new SelectPlan(sql, scans, virtual, tql, isReadOnce);
        }
    }
}
