package terrane.query.sql.flow;

import terrane.core.catalog.CatalogObject;
import terrane.core.table.Column;
import terrane.core.table.MergeMode;
import terrane.query.plan.OtherQueryException;
import terrane.query.plan.TableLookup;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.flow.FlowRelation.Named;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Finds the columns and keys of the relations in a flow's query: tables, views, common table
/// expressions, joins and unions. [SelectAnalyzer] does the rest of a SELECT.
final class FromAnalyzer {
    /// Common table expressions that each read the last one twice would take for ever.
    private static final int QUERIES_MAX = 500;

    interface Parser {
        ObjectNode parse(String sql) throws InterruptedException;
    }

    /// What the names of tables mean at one place.
    record Names(String schema, Map<String, Common> commons) {}

    /// A common table expression.
    record Common(JsonNode definition, Names names) {}

    private final FlowShape shape;
    private final TermFacts facts;
    private final TableLookup tables;
    private final FunctionKinds functions;
    private final Parser parser;
    private final ZoneId zone;
    private int queries;

    FromAnalyzer(
            FlowShape shape,
            TableLookup tables,
            FunctionKinds functions,
            Parser parser,
            ZoneId zone) {
        this.shape = shape;
        this.facts = shape.facts;
        this.tables = tables;
        this.functions = functions;
        this.parser = parser;
        this.zone = zone;
    }

    /// @throws OtherQueryException if not even the columns of the query can be told
    FlowRelation query(JsonNode node, Names outer) throws InterruptedException {
        OtherQueryException.unless(++queries < QUERIES_MAX, "it has too many subqueries");
        var names = outer;
        for (var common : node.path("cte_map").path("map")) {
            var all = new HashMap<>(names.commons());
            all.put(
                    TableReference.lower(common.path("key").asString("")),
                    new Common(common.path("value"), names));
            names = new Names(names.schema(), all);
        }
        return switch (node.path("type").asString("")) {
            case "SELECT_NODE" -> {
                var from = relation(node.path("from_table"), (ObjectNode) node, names);
                yield new SelectAnalyzer(shape, functions, node, from).analyze();
            }
            case "SET_OPERATION_NODE" -> setOperation(node, names);
            default -> unknown();
        };
    }

    private FlowRelation unknown() {
        shape.isDivisible = false;
        return new FlowRelation(List.of(), true, FlowTerm.unknown(), List.of());
    }

    private FlowRelation relation(JsonNode node, ObjectNode select, Names names)
            throws InterruptedException {
        shape.isDivisible &= !node.has("sample");
        var path = SqlNodes.tablePath(node);
        var alias = node.path("alias").asString(path.isEmpty() ? "" : path.getLast());
        var type = node.path("type").asString("");
        if (type.equals("JOIN")) {
            var left = relation(node.path("left"), select, names);
            var joined = join(node, left, relation(node.path("right"), select, names));
            return alias.isEmpty() ? joined : joined.named(alias, node.path("column_name_alias"));
        }
        var found =
                switch (type) {
                    case "BASE_TABLE" -> named((ObjectNode) node, alias, select, names);
                    case "SUBQUERY" -> query(node.path("subquery").path("node"), names);
                    case "EXPRESSION_LIST" -> values(node);
                    case "EMPTY" -> single();
                    default -> {
                        shape.isSliding |= FlowExpressions.hasClock(node);
                        yield unknown();
                    }
                };
        return found.named(alias, node.path("column_name_alias"));
    }

    private FlowRelation single() {
        var row = FlowTerm.unknown();
        facts.addDependency(List.of(), List.of(row));
        return new FlowRelation(List.of(), false, row, List.of());
    }

    private FlowRelation values(JsonNode node) {
        boolean hasClock = FlowExpressions.hasClock(node);
        var columns =
                IntStream.range(0, node.path("values").path(0).size())
                        .mapToObj(i -> new Named("", "col" + i, FlowTerm.unknown(hasClock), false))
                        .toList();
        return new FlowRelation(columns, false, FlowTerm.unknown(), List.of());
    }

    private FlowRelation named(ObjectNode node, String alias, ObjectNode select, Names names)
            throws InterruptedException {
        var path = SqlNodes.tablePath(node);
        var common = names.commons().get(TableReference.lower(path.getFirst()));
        if (path.size() == 1 && common != null) {
            return query(common.definition().path("query_node"), common.names())
                    .named(alias, common.definition().path("aliases"));
        }
        var name = TableReference.tableName(path, names.schema());
        var view = tables.view(name);
        if (view.isPresent()) {
            return view(node, alias, view.get().query());
        }
        var tql = tables.tql(name);
        if (tql.isPresent()) {
            shape.hasTql = true;
            shape.isSliding = true;
            return rows(tql.get().columns(), true);
        }
        var table = tables.table(name);
        if (table.isEmpty()) {
            return unknown();
        }
        node.putObject("qualified_name").putArray("path").add(name.schema()).add(name.table());
        node.put("alias", alias);
        shape.isDivisible &= !node.has("column_name_alias");
        shape.scans.add(new FlowShape.Scan(table.get(), alias, select));
        var schema = table.get().schema();
        return rows(schema.columns(), schema.mergeMode() != MergeMode.APPEND);
    }

    private FlowRelation view(ObjectNode node, String alias, CatalogObject.Query view)
            throws InterruptedException {
        var query = parser.parse(view.sql());
        // Its text would mean something else as a part of the flow's.
        shape.isDivisible &= view.zone().orElse(zone).equals(zone);
        shape.definitions.add(view.sql() + view.schema() + view.zone());
        shape.views.add(new FlowShape.ViewUse(node, alias, query));
        return query(query, new Names(view.schema(), Map.of()));
    }

    /// @param hasKey whether no two rows have the same tags and time
    private FlowRelation rows(List<Column> all, boolean hasKey) {
        var columns = new ArrayList<Named>();
        var keys = new ArrayList<FlowTerm>();
        for (var column : all) {
            boolean isTime = column.semantic() == Column.Semantic.TIMESTAMP;
            Optional<JsonNode> window =
                    isTime ? Optional.of(SqlNodes.column(FlowWindow.TIME)) : Optional.empty();
            var term = new FlowTerm(Optional.empty(), Optional.of(column), window, false, false);
            columns.add(new Named("", column.name(), term, false));
            if (column.semantic() != Column.Semantic.FIELD) {
                keys.add(term);
            }
            if (isTime || !column.nullable()) {
                facts.addNotNull(term);
            }
        }
        var relation = new FlowRelation(columns, false, FlowTerm.unknown(), keys);
        facts.addDependency(List.of(relation.row()), relation.terms());
        if (hasKey) {
            facts.addDependency(keys, List.of(relation.row()));
        }
        return relation;
    }

    private FlowRelation join(JsonNode node, FlowRelation left, FlowRelation right) {
        shape.isDivisible = false;
        var type = node.path("join_type").asString("");
        var kind = node.path("ref_type").asString("");
        var shared = shared(node, left, right);
        var both = combine(left, right, shared);
        var expressions = new FlowExpressions(shape, functions, both, node.path("none"));
        expressions.select(node.path("condition"));
        var pairs = new ArrayList<>(expressions.equalities(node.path("condition")));
        for (var name : kind.equals("ASOF") ? List.<String>of() : shared) {
            left.find(name)
                    .ifPresent(one ->
                            right.find(name).ifPresent(other -> pairs.add(List.of(one, other))));
        }
        if (type.equals("SEMI") || type.equals("ANTI")) {
            return left;
        }
        FlowRelation joined;
        if (type.equals("INNER") && !kind.equals("POSITIONAL")) {
            expressions.require(node.path("condition"));
            pairs.forEach(pair -> facts.addEquality(pair.getFirst(), pair.getLast()));
            facts.addDependency(List.of(left.row(), right.row()), List.of(both.row()));
            facts.addDependency(List.of(both.row()), List.of(left.row(), right.row()));
            joined = both;
        } else {
            joined = outerJoin(type, left, right, shared, pairs);
        }
        if (kind.equals("ASOF") && (type.equals("INNER") || type.equals("LEFT"))) {
            facts.addDependency(List.of(left.row()), List.of(joined.row()));
        }
        return joined;
    }

    /// The names of USING, or of a natural join.
    private static List<String> shared(JsonNode join, FlowRelation left, FlowRelation right) {
        if (!join.path("ref_type").asString("").equals("NATURAL")) {
            return join.path("using_columns").valueStream().map(name -> name.asString("")).toList();
        }
        return left.columns().stream()
                .map(Named::name)
                .filter(name -> right.find(name).isPresent())
                .toList();
    }

    private static FlowRelation combine(
            FlowRelation left, FlowRelation right, List<String> shared) {
        var columns = new ArrayList<>(left.columns());
        for (var each : right.columns()) {
            boolean isHidden =
                    each.isHidden() || shared.stream().anyMatch(each.name()::equalsIgnoreCase);
            columns.add(new Named(each.table(), each.name(), each.term(), isHidden));
        }
        return new FlowRelation(
                columns,
                left.isOpen() || right.isOpen(),
                FlowTerm.unknown(),
                Stream.concat(left.keys().stream(), right.keys().stream()).toList());
    }

    /// @param pairs that are equal in rows that match
    private FlowRelation outerJoin(
            String type,
            FlowRelation left,
            FlowRelation right,
            List<String> shared,
            List<List<FlowTerm>> pairs) {
        boolean isLeft = type.equals("LEFT");
        // After USING, a name of a right join means another column than the same with its table.
        if (!isLeft && !(type.equals("RIGHT") && shared.isEmpty())) {
            return combine(padded(left), padded(right), shared);
        }
        var kept = isLeft ? left : right;
        var other = isLeft ? right : left;
        var padded = padded(other);
        var joined = isLeft ? combine(kept, padded, shared) : combine(padded, kept, shared);
        facts.addDependency(List.of(joined.row()), List.of(kept.row()));
        facts.addDependency(List.of(kept.row(), padded.row()), List.of(joined.row()));
        var matched = new ArrayList<FlowTerm>();
        for (var pair : pairs) {
            for (var sides : List.of(pair, pair.reversed())) {
                if (facts.determines(kept.terms(), sides.getFirst())) {
                    matched.add(sides.getLast());
                }
            }
        }
        if (facts.determines(matched, other.row())) {
            facts.addDependency(List.of(kept.row()), List.of(joined.row()));
            return new FlowRelation(joined.columns(), joined.isOpen(), joined.row(), kept.keys());
        }
        return joined;
    }

    /// The side of an outer join that may be all NULL. Of what was known, only its key holds.
    private FlowRelation padded(FlowRelation side) {
        var columns =
                side.columns().stream()
                        .map(each -> each.with(FlowTerm.unknown(each.term().hasClock)))
                        .toList();
        side.terms().forEach(shape::use);
        var positions = side.keyPositions(facts);
        var keys = positions.stream().map(i -> columns.get(i).term()).toList();
        var padded = new FlowRelation(columns, side.isOpen(), FlowTerm.unknown(), keys);
        if (side.isKey(positions, facts)) {
            facts.addDependency(keys, List.of(padded.row()));
        }
        return padded;
    }

    private FlowRelation setOperation(JsonNode node, Names names) throws InterruptedException {
        shape.isDivisible = false;
        var branches = new ArrayList<FlowRelation>();
        var type = node.path("setop_type").asString("");
        boolean isAll = node.path("setop_all").asBoolean(true);
        branches(node, names, branches);
        var first = branches.getFirst();
        if (type.equals("UNION_BY_NAME") || branches.stream().anyMatch(FlowRelation::isOpen)) {
            return unknown();
        }
        var united = type.equals("UNION") ? new UnionAnalyzer(facts, branches).analyze() : first;
        if (!isAll) {
            facts.addDependency(united.terms(), List.of(united.row()));
        }
        return united;
    }

    /// Takes `a UNION ALL b UNION ALL c` as one union of three.
    private void branches(JsonNode node, Names names, List<FlowRelation> found)
            throws InterruptedException {
        for (var child : node.path("children")) {
            if (node.path("setop_type").asString("").equals("UNION")
                    && child.path("setop_type").equals(node.path("setop_type"))
                    && child.path("cte_map").isEmpty()) {
                branches(child, names, found);
            } else {
                found.add(query(child, names));
            }
        }
    }
}
