package terrane.query.sql.cut.lookup;

import terrane.core.table.Column;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.Comparison;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.JoinTree;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Finds the columns of other relations that the scan of one table can look up, as `m` in `t JOIN
/// means USING (host) WHERE abs(v - m) > 3`.
public final class JoinLookups {
    /// Marks a name with the place of its relation.
    private static final String PARTNER = "terrane_partner";

    private final QueryNode select;
    private final QueryNode uncut;
    private final RelationNode leaf;
    private final FlatRelation table;
    private final List<Other> others;
    private final CutScope scope;

    /// By the places of the others. Finding one asks DuckDB, so that waits for its first name.
    private final Map<Integer, Optional<LookupPartner>> partners = new HashMap<>();

    private final Map<Asked, Optional<SqlType>> types = new HashMap<>();

    /// A relation that is joined with the table.
    ///
    /// @param uncut a copy from before any cut
    /// @param isEarlier whether it does not wait for the table
    /// @param isStored whether it has the rows of a stored table, and so may be large
    public record Other(
            RelationNode node, RelationNode uncut, boolean isEarlier, boolean isStored) {}

    /// @param name of a column of the partner
    public record Found(LookupPartner partner, Expr name, SqlType type) {}

    private record Asked(int place, Expr value) {}

    /// @param uncut a copy of the SELECT from before any cut
    /// @param leaf the table's place in the FROM clause
    /// @param others all other relations of the clause; none if nothing may be looked up
    public JoinLookups(
            QueryNode select,
            QueryNode uncut,
            RelationNode leaf,
            FlatRelation table,
            List<Other> others,
            CutScope scope) {
        this.select = select;
        this.uncut = uncut;
        this.leaf = leaf;
        this.table = table;
        this.others = JoinTree.isKept(leaf, select.from()) && table.isClosed() ? others : List.of();
        this.scope = scope;
    }

    /// Marks the names that the scan may look up. DuckDB computes what reads no field once for each
    /// group, and keeps the equalities by which the relations are joined.
    ///
    /// @param resolved is changed
    public Expr mark(Expr resolved) {
        Trees.conjuncts(resolved)
                .filter(part -> !others.isEmpty() && reads(part, Column.Semantic.FIELD))
                .filter(part -> table.hasForeignName(part) && !isKey(part))
                .flatMap(this::foreignNames)
                .toList()
                .forEach(name ->
                        place(name)
                                .filter(place -> partner(place).isPresent())
                                .ifPresent(place -> name.node().put(PARTNER, place)));
        return resolved;
    }

    /// Whether each name in a resolved expression is of the table, or is marked.
    public boolean hasAllNames(Expr resolved) {
        return foreignNames(resolved).allMatch(name -> name.node().has(PARTNER));
    }

    /// @return empty unless it is a marked name
    public Optional<Found> find(Expr part) {
        if (!part.node().has(PARTNER)) {
            return Optional.empty();
        }
        int place = part.node().path(PARTNER).asInt();
        var name = Expr.column(part.path());
        return Optional.of(
                new Found(partner(place).orElseThrow(), name, type(place, name).orElseThrow()));
    }

    /// @return empty unless a resolved part is a column of a relation that is joined by tags alone.
    ///   With other keys, groups for its aggregates would be about as many as the rows
    public Optional<SqlType> typeOfName(Expr part) {
        return Optional.of(part)
                .filter(name -> Trees.isName(name) && table.stored(name).isEmpty())
                .flatMap(this::place)
                .filter(place -> partner(place).filter(this::hasKeysOfTags).isPresent())
                .flatMap(place -> type(place, part));
    }

    private Stream<Expr> foreignNames(Expr resolved) {
        return Trees.parts(resolved)
                .filter(part -> Trees.isName(part) && table.stored(part).isEmpty());
    }

    private boolean reads(Expr resolved, Column.Semantic semantic) {
        return table.storedIn(resolved).stream().anyMatch(column -> column.semantic() == semantic);
    }

    private boolean isKey(Expr resolved) {
        return IntStream.range(0, others.size())
                .anyMatch(place -> key(resolved, place).isPresent());
    }

    /// Of the one relation that a name can mean. The condition of a join sees only some of them, so
    /// DuckDB may have accepted a name that two have.
    private Optional<Integer> place(Expr name) {
        var path = name.path();
        var places =
                IntStream.range(0, others.size())
                        .filter(place ->
                                path.size() == 1
                                        ? type(place, name).isPresent()
                                                || type(place, Expr.ofInteger(1)).isEmpty()
                                        : path.getFirst()
                                                .equalsIgnoreCase(others.get(place).uncut().name()))
                        .boxed()
                        .toList();
        return places.stream()
                .findFirst()
                .filter(place -> places.size() == 1 && type(place, name).isPresent());
    }

    /// @return empty unless an expression depends on nothing but a row of one relation
    Optional<SqlType> type(int place, Expr value) {
        return types.computeIfAbsent(
                new Asked(place, Trees.copy(value)),
                asked -> {
                    var query = QueryNode.select(List.of(asked.value()), others.get(place).uncut());
                    return scope.canShare(query) ? scope.typeAlone(query) : Optional.empty();
                });
    }

    private Optional<LookupPartner> partner(int place) {
        return partners.computeIfAbsent(
                place, _ -> others.get(place).isEarlier() ? findPartner(place) : Optional.empty());
    }

    /// Of the one relation on which some resolved expressions depend.
    Optional<Integer> placeOf(List<Expr> values) {
        return IntStream.range(0, others.size())
                .filter(place -> values.stream().allMatch(value -> isOf(place, value)))
                .boxed()
                .findFirst();
    }

    boolean isKept(int place) {
        return JoinTree.isKept(others.get(place).node(), select.from());
    }

    /// A relation that may have any number of rows for its keys, and any join with the table.
    Optional<LookupPartner> withAnyRows(int place) {
        var other = others.get(place).node();
        var joins =
                JoinTree.above(leaf, select.from()).stream()
                        .filter(join -> pairs(join, other) || other.isAt(join.right()))
                        .toList();
        var keys = keys(place, joins).stream().flatMap(Optional::stream).toList();
        return scope.typeAlone(uncut)
                .filter(_ -> joins.stream().noneMatch(JoinLookups::mayAskForLastRows))
                .map(_ -> new LookupPartner(other, keys));
    }

    /// As `NOT EXISTS` of a later row does. A scan that waits for the latest times would find the
    /// rows that were written meanwhile, and so have several last ones.
    private static boolean mayAskForLastRows(RelationNode join) {
        return join.joinType().equals("ANTI")
                && join.right().kind() == RelationNode.Kind.SUBQUERY
                && join.right().query().isGroupedByAll();
    }

    /// Those of some joins, and of WHERE if each row has one of the relation. Resolved.
    private List<Optional<Expr>> conditions(int place, List<RelationNode> joins) {
        return Stream.concat(
                        joins.stream()
                                .flatMap(join -> join.conditions().stream())
                                .flatMap(Trees::conjuncts),
                        Trees.conjuncts(select).stream().filter(_ -> isKept(place)))
                .map(table::resolveColumns)
                .toList();
    }

    /// One for each condition and each equal column of USING; empty if that is no key.
    private List<Optional<LookupPartner.Key>> keys(int place, List<RelationNode> joins) {
        return Stream.concat(
                        conditions(place, joins).stream()
                                .map(each -> each.flatMap(resolved -> key(resolved, place))),
                        joins.stream()
                                .flatMap(join -> JoinTree.equalColumns(join).stream())
                                .map(name -> keyOfUsing(name, place)))
                .toList();
    }

    private Optional<LookupPartner> findPartner(int place) {
        var other = others.get(place);
        var joins = pairingJoins(place);
        var found = keys(place, joins);
        var keys = found.stream().flatMap(Optional::stream).toList();
        // Behind an outer join, any other condition decides whether the values are null.
        boolean isExact =
                !joins.isEmpty()
                        && (keys.size() == found.size()
                                || joins.stream()
                                        .allMatch(join -> join.joinType().matches("INNER|SEMI")));
        boolean hasRangesOfTime =
                conditions(place, joins).stream()
                        .flatMap(Optional::stream)
                        .anyMatch(each -> comparesTimes(each, place));
        return Optional.of(new LookupPartner(other.node(), keys))
                .filter(_ -> isExact && !hasRangesOfTime && isLikelyUnique(other, keys))
                // Otherwise a name may mean a column of the query around it.
                .filter(_ -> scope.typeAlone(uncut).isPresent());
    }

    /// The relations that are joined by tags alone.
    public List<TagPartner> tagPartners() {
        return IntStream.range(0, others.size())
                .mapToObj(place ->
                        partner(place)
                                .or(() -> antiPartner(place))
                                .filter(this::hasKeysOfTags)
                                .flatMap(partner -> TagPartner.of(select, this, place, partner)))
                .flatMap(Optional::stream)
                .toList();
    }

    /// Its rows with equal keys decide which rows of the table are left.
    private Optional<LookupPartner> antiPartner(int place) {
        var joins = antiJoins(place);
        var keys = keys(place, joins).stream().flatMap(Optional::stream).toList();
        return Optional.of(new LookupPartner(others.get(place).node(), keys))
                .filter(_ -> !joins.isEmpty() && others.get(place).isEarlier())
                .filter(_ -> scope.typeAlone(uncut).isPresent());
    }

    private List<RelationNode> antiJoins(int place) {
        return JoinTree.above(leaf, select.from()).stream()
                .filter(join -> JoinTree.plainType(join).equals("ANTI"))
                .filter(join -> others.get(place).node().isAt(join.right()))
                .toList();
    }

    /// Those whose equalities may be keys of a relation.
    List<RelationNode> joinsWith(int place) {
        return Stream.concat(pairingJoins(place).stream(), antiJoins(place).stream()).toList();
    }

    private boolean hasKeysOfTags(LookupPartner partner) {
        return !partner.keys().isEmpty()
                && partner.keys().stream()
                        .flatMap(key -> table.storedIn(key.own()).stream())
                        .allMatch(column -> column.semantic() == Column.Semantic.TAG);
    }

    boolean isKey(int place, Expr written) {
        return table.resolveColumns(written).flatMap(each -> key(each, place)).isPresent();
    }

    boolean isKeyOfUsing(int place, String name) {
        return keyOfUsing(name, place).isPresent();
    }

    private List<RelationNode> pairingJoins(int place) {
        return JoinTree.above(leaf, select.from()).stream()
                .filter(join -> pairs(join, others.get(place).node()))
                .toList();
    }

    /// Whether the condition of a join above the table holds for each row of the other relation
    /// that a row of the table meets.
    private boolean pairs(RelationNode join, RelationNode other) {
        if (JoinTree.isKept(other, select.from())) {
            return join.joinType().equals("INNER") && JoinTree.isKept(other, join);
        }
        return !join.isAsOf()
                && switch (JoinTree.plainType(join)) {
                    case "LEFT", "SEMI" -> other.isAt(join.right());
                    case "RIGHT" -> other.isAt(join.left());
                    default -> false;
                };
    }

    /// The one other relation, if names of it are marked, and the join's condition is nothing but
    /// its keys, which are not all tags.
    public Optional<LookupPartner> partnerOfRows() {
        var join = select.from();
        var written = join.conditions().stream().flatMap(Trees::conjuncts).toList();
        return partners.getOrDefault(0, Optional.empty())
                .filter(_ -> others.size() == 1 && !join.isFilteringJoin())
                .filter(_ ->
                        written.stream()
                                .allMatch(each ->
                                        table.resolveColumns(each).filter(this::isKey).isPresent()))
                .filter(partner ->
                        partner.keys().size() == written.size() + join.usingColumns().size())
                .filter(partner ->
                        partner.keys().stream()
                                .anyMatch(key ->
                                        reads(key.own(), Column.Semantic.TIMESTAMP)
                                                || reads(key.own(), Column.Semantic.FIELD)));
    }

    private Optional<LookupPartner.Key> key(Expr resolved, int place) {
        boolean matchesNull = resolved.isForm("COMPARE_NOT_DISTINCT_FROM");
        if (!resolved.is(Kind.COMPARISON) || !(matchesNull || resolved.isForm("COMPARE_EQUAL"))) {
            return Optional.empty();
        }
        var operands = resolved.operands();
        return Stream.of(operands, operands.reversed())
                .filter(sides -> isOwn(sides.getFirst()) && isOf(place, sides.getLast()))
                .filter(sides -> !isLookedUp(sides.getFirst(), sides.getLast(), place))
                .findFirst()
                .flatMap(sides -> key(sides.getFirst(), sides.getLast(), place, matchesNull));
    }

    /// Whether an equality compares a field with an aggregate, as `v = max_v` does. The other keys
    /// find that, and as one more key it would make a group of each value.
    private boolean isLookedUp(Expr own, Expr value, int place) {
        var other = others.get(place).uncut();
        return reads(own, Column.Semantic.FIELD)
                && other.kind() == RelationNode.Kind.SUBQUERY
                && other.query().kind() == QueryNode.Kind.SELECT_NODE
                && JoinTree.above(leaf, select.from()).stream()
                        .allMatch(join -> join.joinType().matches("INNER|SEMI"))
                && foreignNames(value).anyMatch(name -> isAggregate(name, other.query()));
    }

    private boolean isAggregate(Expr name, QueryNode query) {
        return query.items().stream()
                .filter(item ->
                        item.alias().filter(name.path().getLast()::equalsIgnoreCase).isPresent())
                .anyMatch(item -> Trees.hasAggregate(item, scope.functions()));
    }

    private Optional<LookupPartner.Key> key(Expr own, Expr other, int place, boolean matchesNull) {
        return type(place, other)
                .map(type ->
                        new LookupPartner.Key(
                                Trees.copy(own), Trees.copy(other), type, matchesNull));
    }

    private Optional<LookupPartner.Key> keyOfUsing(String name, int place) {
        var column = Expr.column(List.of(name));
        return table.resolveColumns(column)
                .filter(this::isOwn)
                .filter(_ ->
                        Stream.of(leaf, others.get(place).node())
                                .noneMatch(each ->
                                        JoinTree.mayBeKeyOfOthers(
                                                column.path(), each, select.from())))
                .flatMap(own -> key(own, column, place, false));
    }

    private boolean isOwn(Expr resolved) {
        return !table.hasForeignName(resolved)
                && !table.storedIn(resolved).isEmpty()
                && Trees.isFixed(resolved, scope.functions());
    }

    private boolean isOf(int place, Expr resolved) {
        return table.hasForeignName(resolved)
                && table.storedIn(resolved).isEmpty()
                && Trees.isFixed(resolved, scope.functions())
                && foreignNames(resolved).allMatch(name -> place(name).equals(Optional.of(place)));
    }

    /// As in `ts BETWEEN since AND until`; the partner then has several rows for its keys.
    private boolean comparesTimes(Expr resolved, int place) {
        return Comparison.within(resolved).stream()
                .anyMatch(each ->
                        !each.isEquality()
                                && reads(each.subject(), Column.Semantic.TIMESTAMP)
                                && isOf(place, each.value()));
    }

    /// Only speed depends on it. A table with a row for each time is as large as the other one.
    private boolean isLikelyUnique(Other other, List<LookupPartner.Key> keys) {
        if (keys.isEmpty()) {
            var uncut = other.uncut();
            return uncut.kind() == RelationNode.Kind.SUBQUERY
                    && !uncut.query().hasGroups()
                    && Trees.isAggregating(uncut.query(), scope.functions());
        }
        return !other.isStored()
                || keys.stream()
                        .map(LookupPartner.Key::own)
                        .allMatch(own ->
                                !reads(own, Column.Semantic.TIMESTAMP)
                                        || isBucket(own)
                                        || isPartOfTime(own));
    }

    private static boolean isPartOfTime(Expr resolved) {
        return resolved.is(Kind.CAST)
                ? resolved.typeName().equalsIgnoreCase("DATE")
                : resolved.function()
                        .matches("date_?part|hour|day(of.*)?|isodow|week.*|month|quarter|year");
    }

    /// Whether a resolved expression may be the beginning of a time's bucket.
    public static boolean isBucket(Expr resolved) {
        return resolved.is(Kind.FUNCTION)
                && resolved.function().matches("date_?trunc|date_bin|time_bucket")
                && resolved.arguments().size() == 2;
    }
}
