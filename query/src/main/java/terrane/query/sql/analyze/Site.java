package terrane.query.sql.analyze;

import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;

import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The place in a query at which a rule is applied: what the rule may ask, and how it changes the
/// tree.
public final class Site {
    private final Analysis analysis;
    private final NameScope scope;
    private final ZoneId zone;
    private final Optional<QueryNode> select;
    private final boolean isInPivot;

    /// @param select to which an aggregate here would belong
    Site(Analysis analysis, NameScope scope, ZoneId zone, Optional<QueryNode> select) {
        this(analysis, scope, zone, select, false);
    }

    private Site(
            Analysis analysis,
            NameScope scope,
            ZoneId zone,
            Optional<QueryNode> select,
            boolean isInPivot) {
        this.isInPivot = isInPivot;
        this.analysis = analysis;
        this.scope = scope;
        this.zone = zone;
        this.select = select;
    }

    NameScope scope() {
        return scope;
    }

    Site in(NameScope other) {
        return new Site(analysis, other, zone, select, isInPivot);
    }

    Site inPivot() {
        return new Site(analysis, scope, zone, select, true);
    }

    /// There, an expression must have exactly one aggregate, and no lambda outside of it.
    public boolean isInPivot() {
        return isInPivot;
    }

    /// That of the session, or of the view in which this is.
    public ZoneId zone() {
        return zone;
    }

    public Binder binder() {
        return analysis.binder();
    }

    /// If the type is not known, the rule must change nothing. The query is then refused.
    public SqlType type(Expr expression) {
        return typed(expression).type();
    }

    public SqlType type(Field column) {
        if (column.type().equals(SqlType.UNKNOWN)) {
            analysis.lacksType(Expr.column(List.of(column.name())));
        }
        return column.type();
    }

    public Typed typed(Expr expression) {
        var typed = analysis.types().typed(expression, scope);
        if (typed.type().equals(SqlType.UNKNOWN)) {
            analysis.lacksType(expression);
        }
        return typed;
    }

    /// Refuses the query if `COLUMNS(…)` in an expression stands for integers and other numbers.
    public void refuseMixedNumbers(Expr expression) {
        if (expression.is(Expr.Kind.STAR) && type(expression).equals(SqlType.MIXED_NUMBERS)) {
            analysis.lacksType(expression);
        }
        expression.operands().forEach(this::refuseMixedNumbers);
    }

    /// Whether DuckDB accepts an expression that a rule has made.
    public boolean binds(Expr expression) {
        return analysis.types().typed(expression, scope).type().isKnown();
    }

    /// The type that a cast names; not known if DuckDB has none of that name.
    public SqlType target(Expr cast) {
        return analysis.types().target(cast);
    }

    /// The columns of a subquery or of a branch of a set operation.
    public List<Field> fields(QueryNode query) {
        return analysis.types().fields(query);
    }

    /// The place of the SELECT list of such a query, if it has one item for each column.
    public Optional<Site> itemsOf(QueryNode query) {
        return analysis.itemsOf(query);
    }

    /// The place of a SELECT list that reads only these columns.
    public Site over(List<Field> fields) {
        return in(scope.inner(NameScope.Sources.of(new NameScope.Relation("", () -> fields))));
    }

    /// The place of an expression that reads one value, by this name.
    public Site over(String name, SqlType type) {
        return over(List.of(Field.named(name, () -> Typed.plain(type))));
    }

    /// Whether a name is that of a column, and not a keyword such as `current_date`.
    public boolean isColumn(Expr reference) {
        return scope.resolve(reference.path()).isPresent();
    }

    /// The time index and the tags of the rows that the SELECT reads.
    public SeriesColumns series() {
        return new SeriesColumns(analysis, scope, select);
    }

    public void replace(Expr expression, Expr replacement) {
        if (!expression.isAt(replacement)) {
            expression.become(replacement);
            noteChange();
        }
    }

    /// Replaces an item of the SELECT list that is at this place.
    public void replaceItem(QueryNode select, int index, Expr replacement) {
        var fields = new ArrayList<>(fields(select));
        var item = select.items().get(index);
        item.nameAs(fields.get(index).name());
        replace(item, replacement);
        fields.set(index, fields.get(index).withTyped(() -> analysis.types().typed(item, scope)));
        analysis.types().noteColumns(select, () -> fields);
    }

    /// @param replacement has columns of the same names
    public void replace(QueryNode query, QueryNode replacement) {
        var fields = analysis.types().described(replacement, scope);
        query.become(replacement);
        analysis.types().noteColumns(query, () -> fields);
        noteChange();
    }

    /// For a change that a rule has made to a query or relation.
    public void noteChange() {
        analysis.noteChange();
    }
}
