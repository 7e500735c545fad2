package terrane.query.sql.cut.relation;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.table.Column;
import terrane.query.plan.OtherQueryException;
import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.narrow.TimeBounds;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.stream.Stream;

/// A stored table, or a subquery or view that only filters and projects one. It has one row for
/// some rows of the table, so each of its columns is an expression over the table's. Such an
/// expression is *resolved*: it names the table's columns behind [#TABLE], and any other name in it
/// belongs to another relation.
///
/// @param mention of the table in the tree
/// @param name by which a query speaks of this relation
/// @param columns resolved, by their names in lower case
/// @param layers the SELECTs between the table and this relation, the innermost first
public record FlatRelation(
        TableScan scan,
        RelationNode mention,
        String name,
        SequencedMap<String, Expr> columns,
        List<Condition> conditions,
        List<QueryNode> layers) {
    /// The name of the table in [#written].
    public static final String OWN = "__own";

    private static final String TABLE = "__table";

    /// Aliases that use others twice would otherwise grow without bounds.
    private static final int PARTS_MAX = 50_000;

    /// One that every row must meet.
    ///
    /// @param written in the tree
    public record Condition(Expr written, Expr resolved) {}

    /// @param scans by their relations
    /// @return empty if the relation does more than that
    public static Optional<FlatRelation> of(
            RelationNode relation, Map<String, TableScan> scans, Binder binder) {
        if (relation.node().has("sample") || !relation.columnNames().isEmpty()) {
            return Optional.empty();
        }
        try {
            return switch (relation.kind()) {
                case BASE_TABLE -> scanOf(relation, scans).map(scan -> table(relation, scan));
                case SUBQUERY ->
                        Optional.of(relation.query())
                                .filter(query -> isPlain(query, binder.functions()))
                                .flatMap(query -> of(query.from(), scans, binder))
                                .map(inner -> inner.projected(relation, binder));
                case EMPTY, EXPRESSION_LIST, JOIN, PIVOT, TABLE_FUNCTION -> Optional.empty();
            };
        } catch (OtherQueryException e) {
            return Optional.empty(); // its own SELECT is cut instead
        }
    }

    /// One in the FROM clause of a SELECT.
    ///
    /// @return empty also if a name in the SELECT only seems to mean one of its columns
    public static Optional<FlatRelation> within(
            QueryNode select, RelationNode leaf, Map<String, TableScan> scans, Binder binder) {
        return of(leaf, scans, binder)
                .filter(flat ->
                        select.from().withParts().noneMatch(RelationNode::hasKeys)
                                || select.node().findParents("column_names").stream()
                                        .map(name -> Expr.of(name).path())
                                        .filter(name ->
                                                JoinTree.mayBeKeyOfOthers(
                                                        name, leaf, select.from()))
                                        .noneMatch(name ->
                                                flat.columns.containsKey(
                                                        TableReference.lower(name.getFirst()))));
    }

    public static Optional<TableScan> scanOf(RelationNode table, Map<String, TableScan> scans) {
        return Optional.ofNullable(
                table.path().size() == 3 ? scans.get(table.path().getLast()) : null);
    }

    public static FlatRelation table(RelationNode mention, TableScan scan) {
        var columns = new LinkedHashMap<String, Expr>();
        for (var column : scan.table().schema().columns()) {
            put(columns, column.name(), Expr.column(List.of(TABLE, Integer.toString(column.id()))));
        }
        return new FlatRelation(scan, mention, mention.name(), columns, List.of(), List.of());
    }

    private static void put(Map<String, Expr> columns, String name, Expr value) {
        unless(columns.put(TableReference.lower(name), value) == null, "two columns have one name");
    }

    /// Whether a relation has the same rows whenever it is read from the same pieces.
    public static boolean isRepeatable(RelationNode relation, FunctionKinds functions) {
        if (relation.node().has("sample")) {
            return false;
        }
        return switch (relation.kind()) {
            case BASE_TABLE -> relation.path().size() == 3;
            case EMPTY -> true;
            case EXPRESSION_LIST ->
                    relation.rows().stream()
                            .flatMap(List::stream)
                            .allMatch(each -> Trees.isStable(each, functions));
            case SUBQUERY -> {
                var query = relation.query();
                yield isPlain(query, functions) && isRepeatable(query.from(), functions);
            }
            case JOIN, PIVOT, TABLE_FUNCTION -> false;
        };
    }

    /// Whether a query only filters and projects.
    public static boolean isPlain(QueryNode query, FunctionKinds functions) {
        return query.kind() == QueryNode.Kind.SELECT_NODE
                && query.commonTables().isEmpty()
                && !query.hasGroups()
                && Stream.of("modifiers", "qualify", "sample").noneMatch(query.node()::has)
                && Stream.concat(
                                query.items().stream().filter(item -> !item.isPlainStar()),
                                query.conditions().stream())
                        .flatMap(Trees::parts)
                        .allMatch(part -> Trees.isPure(part, functions));
    }

    private FlatRelation projected(RelationNode subquery, Binder binder) {
        var select = subquery.query();
        var own = new LinkedHashMap<String, Expr>();
        for (var item : select.items()) {
            if (item.isPlainStar()) {
                unless(
                        item.starRelation().isEmpty() || item.starRelation().equalsIgnoreCase(name),
                        "a star is of another relation");
                var excluded = item.starExclusions().stream().map(TableReference::lower).toList();
                columns.keySet().stream()
                        .filter(column -> !excluded.contains(column))
                        .forEach(column ->
                                put(own, column, Objects.requireNonNull(columns.get(column))));
            } else {
                put(own, Trees.heading(item, binder), resolve(item, select));
            }
        }
        var all = new ArrayList<>(conditions);
        Trees.conjuncts(select)
                .forEach(each -> all.add(new Condition(each, resolve(each, select))));
        var more = Stream.concat(layers.stream(), Stream.of(select)).toList();
        return new FlatRelation(scan, mention, subquery.name(), own, all, more);
    }

    /// @param select reads this relation; a name that is no column may be the alias of an item
    /// @return a copy
    public Expr resolve(Expr expression, QueryNode select) {
        return resolve(expression, select, new int[] {PARTS_MAX}, 0);
    }

    /// As [#resolve], but aliases stay foreign names.
    ///
    /// @return empty if that would fail
    public Optional<Expr> resolveColumns(Expr expression) {
        try {
            return Optional.of(
                    resolve(expression, QueryNode.select(List.of(), RelationNode.none())));
        } catch (OtherQueryException e) {
            return Optional.empty();
        }
    }

    /// The column of the table that an expression over this relation is.
    public Optional<Column> storedAt(Expr written) {
        return resolveColumns(written).flatMap(this::stored);
    }

    /// @param room how many more parts there may be
    private Expr resolve(Expr expression, QueryNode select, int[] room, int depth) {
        unless(depth == 0 || depth <= select.items().size(), "an alias stands for itself");
        var copy = Trees.copy(expression);
        for (var part : Trees.parts(copy).filter(each -> each.is(Kind.COLUMN_REF)).toList()) {
            var value =
                    column(part)
                            .map(Trees::copy)
                            .or(() ->
                                    Trees.itemCalled(select, part)
                                            .filter(item ->
                                                    !item.is(Kind.COLUMN_REF)
                                                            || !item.path()
                                                                    .getLast()
                                                                    .equalsIgnoreCase(
                                                                            part.path().getLast()))
                                            .map(item -> resolve(item, select, room, depth + 1)));
            if (value.isPresent()) {
                room[0] -= (int) Trees.parts(value.get()).count();
                unless(room[0] > 0, "an expression is too large");
                part.become(value.get());
            }
        }
        return copy;
    }

    /// The resolved column of this relation that a name means.
    public Optional<Expr> column(Expr reference) {
        var path = reference.path().stream().map(TableReference::lower).toList();
        String own = TableReference.lower(name);
        if (path.size() == 2
                && path.getFirst().equals(own)
                && columns.containsKey(path.getLast())) {
            return Optional.ofNullable(columns.get(path.getLast()));
        }
        if (path.size() == 1 && columns.containsKey(path.getFirst())) {
            return Optional.ofNullable(columns.get(path.getFirst()));
        }
        unless(
                !path.contains(own)
                        && !path.contains(TABLE)
                        && !path.getLast().equals("rowid")
                        && (path.size() == 1 || !columns.containsKey(path.getFirst())),
                "it uses a whole row, or a part of a column");
        return Optional.empty();
    }

    /// The column of the table that a part of a resolved expression is.
    public Optional<Column> stored(Expr part) {
        return part.is(Kind.COLUMN_REF)
                        && part.path().size() == 2
                        && part.path().getFirst().equals(TABLE)
                ? scan.table().schema().column(Integer.parseInt(part.path().getLast()))
                : Optional.empty();
    }

    /// For resolved conditions.
    ///
    /// @param now not later than the query will run
    public TimeBounds timeBounds(Instant now) {
        var time = scan.table().schema().timeIndex();
        return new TimeBounds(
                time,
                node -> node.isObject() && stored(Expr.of(node)).equals(Optional.of(time)),
                now);
    }

    /// A resolved expression as SQL over the table itself, under the name [#OWN].
    public Expr written(Expr resolved) {
        var copy = Trees.copy(resolved);
        for (var part : Trees.parts(copy).toList()) {
            stored(part).ifPresent(column -> part.become(Expr.column(List.of(OWN, column.name()))));
        }
        return copy;
    }

    /// The columns of the table that a resolved expression reads.
    public List<Column> storedIn(Expr expression) {
        return Trees.parts(expression).flatMap(part -> stored(part).stream()).distinct().toList();
    }

    /// Whether a resolved expression names something of another relation.
    public boolean hasForeignName(Expr expression) {
        return Trees.parts(expression)
                .anyMatch(part -> part.is(Kind.COLUMN_REF) && stored(part).isEmpty());
    }

    /// Whether it means the same wherever it stands.
    public boolean isClosed() {
        return Stream.concat(
                        columns.values().stream(), conditions.stream().map(Condition::resolved))
                .noneMatch(this::hasForeignName);
    }

    /// Makes a column that the table's relation gets a column of this one too.
    public void passOn(String column) {
        for (var layer : layers) {
            if (layer.items().stream().noneMatch(Expr::isPlainStar)) {
                layer.addItem(Expr.column(List.of(column)));
            }
        }
    }
}
