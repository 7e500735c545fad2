package terrane.query.sql.flow;

import terrane.core.Quoting;
import terrane.core.table.Column;
import terrane.core.table.Table;
import terrane.duckdb.DuckSession;
import terrane.query.plan.OtherQueryException;
import terrane.query.plan.SelectPlan;
import terrane.query.plan.TableLookup;
import terrane.query.plan.TableScan;
import terrane.query.sql.dialect.QuerySyntax;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.SqlAst;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.time.ZoneId;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Finds the key and the time windows of one flow's query. What it cannot prove, it does not claim:
/// then the sink numbers its rows, and each run computes the whole query.
public final class FlowPlanner {
    /// @param schema of tables without a schema in their name
    /// @param zone in which the query runs
    public record Input(String sql, String schema, ZoneId zone, TableLookup tables) {}

    private final DuckSession session;
    private final FunctionKinds functions;
    private final Input input;
    private final FlowShape shape = new FlowShape();

    public FlowPlanner(DuckSession session, FunctionKinds functions, Input input) {
        this.session = session;
        this.functions = functions;
        this.input = input;
    }

    /// @param plan of the query as a SELECT
    /// @param found its columns
    public FlowQuery plan(SelectPlan plan, List<Column> found) throws InterruptedException {
        var select = parse(input.sql());
        var result = analyze(select, found);
        var sources = sources(plan);
        shape.hasTql |= !plan.tql().isEmpty();
        sources.forEach(table ->
                shape.definitions.add(
                        table.id() + table.storage().map(Table.Storage::dataId).orElse("")));
        return new FlowQuery(
                new SinkColumns(shape, result, found).choose(select),
                sources,
                positions -> result.isKey(positions, shape.facts),
                windows(select, result),
                IntStream.range(0, found.size())
                        .filter(i -> result.terms().get(i).hasClock)
                        .boxed()
                        .collect(Collectors.toSet()),
                traits(),
                String.join("\n", shape.definitions));
    }

    private Set<FlowQuery.Trait> traits() {
        var traits = EnumSet.allOf(FlowQuery.Trait.class);
        traits.removeIf(trait ->
                !switch (trait) {
                    case SLIDING -> shape.isSliding;
                    case TQL -> shape.hasTql;
                    case GROUPED -> shape.hasGroups;
                    case STAR -> shape.hasStar;
                });
        return traits;
    }

    private ObjectNode parse(String sql) throws InterruptedException {
        var query = SqlAst.query(session, QuerySyntax.toDuck(sql));
        SqlNodes.removePositions(query);
        return query;
    }

    private FlowRelation analyze(ObjectNode select, List<Column> found)
            throws InterruptedException {
        try {
            var result =
                    new FromAnalyzer(shape, input.tables(), functions, this::parse, input.zone())
                            .query(select, new FromAnalyzer.Names(input.schema(), Map.of()));
            OtherQueryException.unless(
                    !result.isOpen() && result.columns().size() == found.size(),
                    "only DuckDB knows its columns");
            return result;
        } catch (OtherQueryException e) {
            shape.isDivisible = false;
            shape.isSliding |= FlowExpressions.hasClock(select);
            var columns =
                    found.stream()
                            .map(each ->
                                    new FlowRelation.Named(
                                            "", each.name(), FlowTerm.unknown(), false))
                            .toList();
            return new FlowRelation(columns, false, FlowTerm.unknown(), List.of());
        }
    }

    /// The plan reads physical tables in the place of logical ones.
    private List<Table> sources(SelectPlan plan) {
        var named = shape.scans.stream().map(FlowShape.Scan::table).toList();
        var others =
                plan.scans().stream()
                        .map(TableScan::table)
                        .filter(table ->
                                named.stream().noneMatch(each -> each.id().equals(table.id())));
        return Stream.concat(named.stream(), others).distinct().toList();
    }

    private Map<Integer, FlowWindow> windows(ObjectNode select, FlowRelation result)
            throws InterruptedException {
        var windows = new HashMap<Integer, FlowWindow>();
        if (!shape.isDivisible || shape.isSliding || shape.scans.size() != 1) {
            return windows;
        }
        var source = shape.scans.getFirst().table();
        var part = part(select);
        for (int i = 0; i < result.columns().size(); i++) {
            var window = result.terms().get(i).window;
            if (window.isPresent()) {
                var sql = print(SqlNodes.select(List.of(window.get()), SqlNodes.noRelation()));
                var expression = sql.substring("SELECT ".length());
                windows.put(i, new FlowWindow(source, expression, zones(window.get()), part));
            }
        }
        return windows;
    }

    /// Changes the tree so that it reads a range of times.
    private String part(ObjectNode select) throws InterruptedException {
        var scan = shape.scans.getFirst();
        // With the table's name, because a window may be named like the time index.
        var time =
                Quoting.name(scan.alias())
                        + "."
                        + Quoting.name(scan.table().schema().timeIndex().name());
        var range = parse("SELECT 1 WHERE %s >= $1 AND %s <= $2".formatted(time, time));
        var conditions =
                Stream.of(range, scan.select())
                        .map(each -> each.path("where_clause"))
                        .filter(JsonNode::isObject)
                        .toList();
        scan.select().set("where_clause", SqlNodes.and(conditions));
        for (var view : shape.views) {
            view.reference()
                    .retain("column_name_alias")
                    .setAll(SqlNodes.subquery(view.query(), view.alias()));
        }
        // `schema.view.column` no longer resolves once the view is a subquery.
        for (var names : select.findValues("column_names")) {
            if (names.size() > 2 && isAlias(names.path(names.size() - 2).asString(""))) {
                IntStream.range(2, names.size()).forEach(_ -> ((ArrayNode) names).remove(0));
            }
        }
        return print(select);
    }

    private boolean isAlias(String name) {
        return shape.scans.getFirst().alias().equalsIgnoreCase(name)
                || shape.views.stream().anyMatch(view -> view.alias().equalsIgnoreCase(name));
    }

    private String print(JsonNode select) throws InterruptedException {
        return SqlAst.print(session, SqlNodes.statement(select));
    }

    private Set<ZoneId> zones(JsonNode expression) {
        var zones = new HashSet<>(Set.of(input.zone()));
        for (var constant : expression.findValues("literal")) {
            var text = constant.path("text").asString("");
            ZoneId.getAvailableZoneIds().stream()
                    .filter(text::equalsIgnoreCase)
                    .forEach(name -> zones.add(ZoneId.of(name)));
        }
        return zones;
    }
}
