package terrane.query.sql.limit;

import terrane.core.table.Column;
import terrane.query.plan.KeysetSearch;
import terrane.query.plan.KeysetSearch.KeyRange;
import terrane.query.plan.OtherQueryException;
import terrane.query.plan.TableScan;
import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// The sort keys of a SELECT over one table whose LIMIT and OFFSET need many rows. It makes the
/// statements of a [KeysetSearch]. Nothing in it changes, so many threads may share it.
public final class Keyset {
    /// From here on it is faster to count the rows that an OFFSET skips than to sort them.
    public static final int OFFSET_MIN = 1 << 14;

    /// Without common table expressions and wrappers.
    private final QueryNode select;

    /// Those of the SELECT, and then [#tieBreakers].
    private final List<KeysetKey> keys;

    private final KeysetSearch.Goal goal;

    private Keyset(QueryNode select, List<KeysetKey> keys, long limitMax) {

        this.select = select;
        this.keys = keys;
        this.goal =
                new KeysetSearch.Goal(
                        keys.size(),
                        Math.min(limitMax, LimitedSelects.limit(select)),
                        offset(select));
    }

    private static long offset(QueryNode select) {
        return Trees.rowLimit(select).orElseThrow() - LimitedSelects.limit(select);
    }

    /// Says quickly of most other SELECTs that they have none.
    public static boolean isPossible(QueryNode statement) {
        var select = Wrapping.of(statement).inner();
        return select.kind() == QueryNode.Kind.SELECT_NODE
                && select.isOrdered()
                && !select.hasGroups()
                && Trees.rowLimit(select)
                        .filter(rows ->
                                rows > KeysetSearch.SORTED_ROWS_MAX || offset(select) >= OFFSET_MIN)
                        .isPresent();
    }

    /// @param statement for which [#isPossible] holds; is not changed
    /// @param scan the only one of the statement
    /// @param columns describes a query; gives none if DuckDB refuses it
    public static Optional<Keyset> of(
            QueryNode statement,
            TableScan scan,
            Binder binder,
            Function<QueryNode, List<ResultColumn>> columns) {
        var wrapping = Wrapping.of(statement);
        var select = LimitedSelects.withoutCommonTables(wrapping.inner());
        var functions = binder.functions();
        if (!wrapping.keepsRows(functions)
                || Trees.isGrouping(select, functions)
                || TextValues.hasCollation(select)) {
            return Optional.empty();
        }
        try {
            return LimitedSelects.relation(select, scan, binder)
                    .filter(relation ->
                            select.conditions().stream()
                                    .allMatch(each ->
                                            LimitedSelects.isOfRow(each, relation, functions)))
                    // A large LIMIT alone is mostly a guard, for which no field should be read
                    // twice.
                    .filter(relation ->
                            offset(select) >= OFFSET_MIN
                                    || !LimitedSelects.testsField(select, relation))
                    .map(relation -> keys(select, relation, functions, columns))
                    .map(keys -> new Keyset(select, keys, wrapping.limit()));
        } catch (OtherQueryException e) {
            return Optional.empty();
        }
    }

    private static List<KeysetKey> keys(
            QueryNode select,
            FlatRelation relation,
            FunctionKinds functions,
            Function<QueryNode, List<ResultColumn>> columns) {
        var orders = LimitedSelects.orders(select);
        var values = LimitedSelects.sortKeys(select, relation, functions);
        OtherQueryException.unless(!values.isEmpty(), "a key needs more than its row");
        var types =
                columns.apply(QueryNode.select(values, select.from())).stream()
                        .map(column -> new SqlType(column.type()))
                        .toList();
        OtherQueryException.unless(
                !types.isEmpty() && types.stream().allMatch(TextValues::isExact),
                "a key has no constants");
        var keys = new ArrayList<KeysetKey>();
        for (int i = 0; i < orders.size(); i++) {
            boolean isOfTags =
                    relation.storedIn(relation.resolve(values.get(i), select)).stream()
                            .allMatch(column -> column.semantic() == Column.Semantic.TAG);
            keys.add(
                    new KeysetKey(
                            values.get(i),
                            types.get(i),
                            isOfTags,
                            Trees.isDescending(orders.get(i)),
                            Trees.hasNullsFirst(orders.get(i))));
        }
        keys.addAll(tieBreakers(select, relation, values));
        return keys;
    }

    /// The time and the tags, as far as the statement reads them. Millions of rows may have equal
    /// keys, and any order of these is right.
    static List<KeysetKey> tieBreakers(QueryNode select, FlatRelation relation, List<Expr> keys) {
        var unsorted = new HashSet<>(relation.scan().spec().columnIds());
        keys.forEach(
                key -> relation.storedAt(key).ifPresent(column -> unsorted.remove(column.id())));
        var more = new ArrayList<KeysetKey>();
        for (String name : relation.columns().keySet()) {
            var key = Expr.column(List.of(name));
            var column = relation.storedAt(key).orElse(null);
            boolean isTag =
                    column != null
                            && column.semantic() == Column.Semantic.TAG
                            && column.type().isText();
            if (column != null
                    && (isTag || column.semantic() == Column.Semantic.TIMESTAMP)
                    && !Trees.hasAlias(key, select)
                    && unsorted.remove(column.id())) {
                more.add(
                        isTag ? more.size() : 0,
                        new KeysetKey(key, SqlType.of(column.type()), isTag, false, false));
            }
        }
        return more;
    }

    public KeysetSearch.Goal goal() {
        return goal;
    }

    /// A query of the number of all rows, as a text.
    public QueryNode count() {
        return rows(Expr.call("count_star").cast("VARCHAR"));
    }

    private QueryNode rows(Expr item) {
        return Trees.select(List.of(item), select.from(), select.conditions()).copy();
    }

    /// The query of [KeysetSearch.Source#divide]. Its row has the parts of the bucket, as texts.
    public QueryNode divide(List<KeyRange> run, int place, int round, long row, Binder binder) {
        var key = keys.get(place);
        var item = Trees.copy(key.written());
        item.nameAs(KeysetKey.NAME);
        var rows = rows(item);
        for (int i = 0; i < run.size(); i++) {
            Trees.addCondition(rows, keys.get(i).isIn(run.get(i), binder));
        }
        String buckets = key.buckets(round, round == 0 ? null : run.getLast());
        // The two zeros are one value, but have two texts.
        String sql =
                """
                (SELECT low::VARCHAR, (CASE WHEN low = high THEN low ELSE high END)::VARCHAR,
                        (reached - n)::VARCHAR, n::VARCHAR
                 FROM (SELECT *, sum(n) OVER (ORDER BY low %s ROWS UNBOUNDED PRECEDING) AS reached
                       FROM (%s) WHERE n > 0)
                 WHERE reached > %s ORDER BY reached LIMIT 1)
                """
                        .formatted(key.direction(), buckets, row);
        var query = binder.parse(sql).subquery();
        RelationNode.tablesWithin(query.node()).getFirst().become(rows);
        return query;
    }

    /// Makes a copy of the statement the query of [KeysetSearch.Source#read].
    public QueryNode read(
            QueryNode statement, KeysetSearch.Span span, long limit, long offset, Binder binder) {
        var own = Wrapping.of(statement).inner();
        LimitedSelects.setLimit(own, limit, offset);
        var orders = (ArrayNode) Trees.modifier(own, "ORDER_MODIFIER").orElseThrow().path("orders");
        keys.subList(orders.size(), keys.size()).forEach(key -> orders.add(key.order(binder)));
        if (!span.from().isEmpty()) {
            Trees.addCondition(own, from(keys, span.from(), span.isBehind(), binder));
        }
        if (!span.through().isEmpty()) {
            var reversed = keys.stream().map(KeysetKey::reversed).toList();
            Trees.addCondition(own, from(reversed, span.through(), false, binder));
        }
        return statement;
    }

    /// The condition that a row does not come before a run, or that it comes behind it.
    private static Expr from(
            List<KeysetKey> keys, List<KeyRange> run, boolean isBehind, Binder binder) {
        var last = keys.get(run.size() - 1);
        String edge = (isBehind ? last.reversed() : last).first(run.getLast());
        JsonNode condition = last.isBehind(edge, !isBehind, binder).node();
        for (int i = run.size() - 2; i >= 0; i--) {
            var key = keys.get(i);
            String value = run.get(i).least();
            // The first half alone lets a scan skip series and pages.
            condition =
                    SqlNodes.and(
                            List.of(
                                    key.isBehind(value, true, binder).node(),
                                    SqlNodes.or(
                                            List.of(
                                                    key.isBehind(value, false, binder).node(),
                                                    condition))));
        }
        return Expr.of(condition);
    }
}
