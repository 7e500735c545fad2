package terrane.query.sql.cut;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.RowExpr;
import terrane.query.plan.CutSelect;
import terrane.query.plan.CutSelect.Meaning;
import terrane.query.plan.OtherQueryException;
import terrane.query.plan.TimeValue;
import terrane.query.sql.cut.lookup.JoinPeriods;
import terrane.query.sql.cut.lookup.LookupPartner;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.TimeNumbers;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.narrow.ConstantEvaluator;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.value.TypeCoercion;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;

/// Turns the constants of one piece into values. Those of the clock or of a subquery become
/// [RowExpr.Given], and are computed when the statement runs.
final class ScanConstants {
    private static final String VALUE = "__value";

    private final CutScope scope;
    private final List<Late> late = new ArrayList<>();

    /// @param query stands alone but for common table expressions, and is not cut yet. That of a
    ///   lookup or a period reads a relation of the tree, and follows its cuts
    record Late(QueryNode query, Meaning meaning) {
        boolean readsPartner() {
            return isLookup() || meaning instanceof Meaning.Period;
        }

        boolean isLookup() {
            return meaning instanceof Meaning.Lookup
                    || (meaning instanceof Meaning.Classes classes && !classes.isListed());
        }
    }

    /// Of a lookup.
    ///
    /// @param other what the partner has
    /// @param type in which both are compared; empty for texts
    record Key(RowExpr own, Expr other, Optional<ScanType> type) {}

    ScanConstants(CutScope scope) {
        this.scope = scope;
    }

    /// By [RowExpr.Given#index]. The caller may remove the last ones.
    List<Late> late() {
        return late;
    }

    /// Whether a resolved expression has one value for all rows of the statement.
    boolean isConstant(Expr expression) {
        return Trees.parts(expression).noneMatch(Trees::isName)
                && Trees.parts(expression).allMatch(scope::isPure);
    }

    /// The value of a constant after a cast.
    RowExpr value(Expr constant, ScanType type) {
        if (constant.isNull()) {
            return new RowExpr.NullValue(type.isReal());
        }
        try {
            return literal(constant, type).orElseGet(() -> computed(constant, type));
        } catch (ArithmeticException e) {
            throw new OtherQueryException("a constant has more than 64 bits");
        }
    }

    /// Saves a call of DuckDB for each new number and time.
    private static Optional<RowExpr> literal(Expr constant, ScanType type) {
        if (type.family() == ScanType.Family.EXACT) {
            return constant.digits()
                    .map(digits -> CutSelect.constant(digits, type.countedScale()))
                    .filter(value ->
                            value instanceof RowExpr.WholeValue(long whole)
                                    && type.range().contains(whole));
        }
        return type.sql()
                .timestamp()
                .flatMap(unit ->
                        ConstantEvaluator.exactTime(constant.node())
                                .flatMap(time ->
                                        TypeCoercion.inUnit(time, unit)
                                                .filter(count -> unit.instant(count).equals(time))))
                .map(RowExpr.WholeValue::new);
    }

    private RowExpr computed(Expr constant, ScanType type) {
        var number = inTemplate(type.counted(VALUE), constant);
        if (Trees.parts(constant)
                .noneMatch(part -> part.is(Kind.SUBQUERY) || Trees.isClock(part))) {
            var text = scope.binder().value(number);
            unless(text.isPresent(), "a constant is null or fails");
            return CutSelect.constant(text.orElseThrow(), type.countedScale());
        }
        var select = QueryNode.select(List.of(number.cast("VARCHAR")), RelationNode.none());
        unless(
                scope.commonTables().readBy(select.node()).isEmpty() || scope.canShare(select),
                "a subquery reads a common table expression with a collation or a bare null");
        return given(new Late(select, new Meaning.Scalar(type.countedScale())));
    }

    /// A value of a partner for the keys of each row.
    RowExpr lookup(LookupPartner partner, List<Key> keys, Expr value, ScanType type) {
        var items = items(keys);
        items.add(asText(value, type));
        return given(
                new Late(partner.query(items), new Meaning.Lookup(own(keys), type.countedScale())));
    }

    /// Keys with one value are of one class; see [Meaning.Classes].
    ///
    /// @param rows selects some items from the rows with the keys
    /// @param value of the group of rows with one key
    void classes(
            List<Key> keys,
            Function<List<Expr>, QueryNode> rows,
            Expr value,
            List<RowExpr> tags,
            boolean isListed) {
        var items = items(keys);
        items.add(inTemplate("sha256(CAST(__value AS VARCHAR))", value));
        var query = rows.apply(items);
        Trees.groupBy(query, keys.stream().map(Key::other).toList());
        late.add(new Late(query, new Meaning.Classes(own(keys), tags, isListed)));
    }

    /// The period of each row among the times that a partner has for its keys.
    RowExpr period(JoinPeriods periods, List<Key> keys) {
        var items = items(keys);
        var values = new ArrayList<TimeValue>();
        for (int i = 0; i < periods.values().size(); i++) {
            items.add(TimeNumbers.of(periods.values().get(i), periods.types().get(i)));
            values.add(TimeNumbers.value(periods.types().get(i), 0));
        }
        var meaning = new Meaning.Period(own(keys), values);
        return given(new Late(periods.partner().rows(items), meaning));
    }

    private List<Expr> items(List<Key> keys) {
        var items = new ArrayList<Expr>();
        for (var key : keys) {
            items.add(
                    key.type()
                            .map(each -> asText(key.other(), each))
                            .orElseGet(() -> Trees.copy(key.other())));
        }
        return items;
    }

    private static List<Meaning.Lookup.Key> own(List<Key> keys) {
        return keys.stream()
                .map(key ->
                        new Meaning.Lookup.Key(
                                key.own(),
                                key.type().map(ScanType::countedScale).orElse(OptionalInt.empty())))
                .toList();
    }

    private Expr asText(Expr value, ScanType type) {
        return inTemplate(type.counted(VALUE), value).cast("VARCHAR");
    }

    /// Stands for what a query says when the statement runs.
    RowExpr given(Late query) {
        if (!late.contains(query)) {
            late.add(query);
        }
        return new RowExpr.Given(late.indexOf(query));
    }

    private Expr inTemplate(String sql, Expr value) {
        return inTemplate(sql, value, scope);
    }

    /// @param sql has [#VALUE] in the place of the value
    static Expr inTemplate(String sql, Expr value, CutScope scope) {
        var template = scope.binder().parse(sql);
        Trees.parts(template)
                .filter(part -> part.is(Kind.COLUMN_REF))
                .toList()
                .forEach(part -> part.become(Trees.copy(value)));
        return template;
    }

    /// The value of a text that is known now.
    String text(Expr constant) {
        return scope.binder()
                .value(constant)
                .orElseThrow(() -> new OtherQueryException("a text is compared with no constant"));
    }
}
