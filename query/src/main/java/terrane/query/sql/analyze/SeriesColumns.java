package terrane.query.sql.analyze;

import terrane.query.sql.analyze.Typed.Role;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SelectNames;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds the time index and the tags among the columns that a SELECT reads, through views, common
/// table expressions, subqueries, unions and joins.
public final class SeriesColumns {
    /// Under which a subquery returns a time index that it does not select.
    private static final String HIDDEN_TIME = "__time_index";

    private final Analysis analysis;
    private final NameScope scope;
    private final Optional<QueryNode> select;

    /// @param time names the column as the SELECT sees it, as each of the tags does
    public record Series(List<String> time, SqlType timeType, List<List<String>> tags) {}

    SeriesColumns(Analysis analysis, NameScope scope, Optional<QueryNode> select) {
        this.analysis = analysis;
        this.scope = scope;
        this.select = select;
    }

    /// Of the first relation that has a time.
    public Optional<Series> first() {
        return scope.sources().relations().stream().flatMap(this::series).findFirst();
    }

    /// The time of the relation that a value comes from, or else of the first one. A subquery that
    /// does not select its time index gets it as one more column.
    public Optional<List<String>> timeOf(Expr value) {
        return references(value)
                .flatMap(path ->
                        scope.sources().relations().stream().filter(each -> has(each, path)))
                .flatMap(this::series)
                .findFirst()
                .or(this::first)
                .map(Series::time)
                .or(() -> select.flatMap(this::exposed));
    }

    /// Whether the SELECT reads one subquery that has an ORDER BY.
    public boolean isOrdered() {
        return select.flatMap(each -> source(each.from())).filter(QueryNode::isOrdered).isPresent();
    }

    private static Stream<List<String>> references(Expr value) {
        return value.is(Kind.COLUMN_REF)
                ? Stream.of(value.path())
                : value.operands().stream().flatMap(SeriesColumns::references);
    }

    private static boolean has(NameScope.Relation relation, List<String> path) {
        boolean isMeant =
                path.size() == 1 || relation.name().equalsIgnoreCase(path.get(path.size() - 2));
        return isMeant && relation.field(path.getLast()).isPresent();
    }

    private Stream<Series> series(NameScope.Relation relation) {
        var tags = withRole(relation, Role.TAG).map(tag -> path(relation, tag)).toList();
        return Stream.of(Role.TIME_INDEX, Role.DERIVED_TIME)
                .flatMap(role -> withRole(relation, role))
                .limit(1)
                .map(time -> new Series(path(relation, time), time.type(), tags));
    }

    private static Stream<Field> withRole(NameScope.Relation relation, Role role) {
        return relation.fields().get().stream().filter(field -> field.typed().role() == role);
    }

    private List<String> path(NameScope.Relation relation, Field field) {
        boolean isAlone = scope.sources().relations().size() == 1 || relation.name().isEmpty();
        return isAlone ? List.of(field.name()) : List.of(relation.name(), field.name());
    }

    private Optional<QueryNode> source(RelationNode from) {
        return switch (from.kind()) {
            case SUBQUERY -> Optional.of(from.query());
            case BASE_TABLE ->
                    scope.commonTable(from.path()).map(each -> each.definition().query());
            case EMPTY, EXPRESSION_LIST, JOIN, PIVOT, TABLE_FUNCTION -> Optional.empty();
        };
    }

    /// Adds the time index to the subquery of a SELECT, if that has one row for each that it reads.
    private Optional<List<String>> exposed(QueryNode reader) {
        var from = reader.from();
        var source = source(from).filter(this::keepsRows).orElse(null);
        if (source == null) {
            return Optional.empty();
        }
        var hidden = Optional.of(List.of(HIDDEN_TIME));
        if (source.items().stream().anyMatch(item -> item.alias().orElse("").equals(HIDDEN_TIME))) {
            return hidden;
        }
        boolean isShared = from.kind() == RelationNode.Kind.BASE_TABLE;
        var inner = analysis.siteOf(source).map(Site::series);
        var found =
                inner.flatMap(SeriesColumns::first)
                        .map(Series::time)
                        .or(() ->
                                inner.filter(_ -> !isShared).flatMap(each -> each.exposed(source)));
        if (found.isEmpty()) {
            return Optional.empty();
        }
        if (isShared) { // others may read all columns of a common table expression
            var names = scope.commonTable(from.path()).orElseThrow().definition().columnNames();
            if (from.columnNames().isEmpty() && !names.isEmpty()) {
                from.nameColumns(names);
            }
            from.become(source.copy());
        }
        var time = Expr.column(found.get());
        time.nameAs(HIDDEN_TIME);
        from.query().addItem(time);
        analysis.noteChange();
        return hidden;
    }

    private boolean keepsRows(QueryNode query) {
        var functions = analysis.binder().functions();
        return query.kind() == QueryNode.Kind.SELECT_NODE
                && !query.hasGroups()
                && query.items().stream()
                        .noneMatch(item -> SelectNames.hasAggregate(item.node(), functions));
    }
}
