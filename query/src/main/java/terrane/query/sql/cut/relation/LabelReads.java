package terrane.query.sql.cut.relation;

import terrane.core.scan.LabelTerms;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowExpr;
import terrane.core.table.MetricTables;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;

import java.util.List;
import java.util.Optional;

/// Finds the labels of a logical table in resolved expressions, where each is a field of one tag's
/// JSON. The index of series knows them as it knows tags.
public final class LabelReads {
    private LabelReads() {}

    /// The label that an expression is.
    public static Optional<String> name(Expr resolved, FlatRelation relation) {
        boolean isOfLabels =
                relation.scan().table().isPhysical()
                        && key(resolved).isPresent()
                        && relation.stored(resolved.argument(0))
                                .filter(tag -> tag.id() == MetricTables.LABELS_COLUMN)
                                .isPresent();
        return isOfLabels ? key(resolved) : Optional.empty();
    }

    /// The name of the field that an expression takes from some JSON.
    static Optional<String> key(Expr expression) {
        return Optional.of(expression)
                .filter(call ->
                        call.function().equals("json_extract_string")
                                && call.arguments().size() == 2)
                .flatMap(call -> call.argument(1).text())
                .filter(pointer -> pointer.matches("/[^/~]+"))
                .map(pointer -> pointer.substring(1));
    }

    /// The same for the scan, if it may compute labels.
    public static Optional<RowExpr.Label> label(
            Expr resolved, FlatRelation relation, CutScope scope) {
        return name(resolved, relation).filter(_ -> scope.mayHaveWindows()).map(RowExpr.Label::new);
    }

    /// The labels in an expression, each once.
    public static List<Expr> within(Expr resolved, FlatRelation relation) {
        return Trees.parts(resolved)
                .filter(part -> name(part, relation).isPresent())
                .map(Trees::copy)
                .distinct()
                .toList();
    }

    /// What the index can do for `label = 'text'` and `label IN ('text', …)`.
    public static Optional<Predicate> listed(Expr resolved, FlatRelation relation) {
        boolean isEquality = resolved.is(Kind.COMPARISON) && resolved.isForm("COMPARE_EQUAL");
        if (!isEquality && !resolved.isForm("COMPARE_IN")) {
            return Optional.empty();
        }
        var written = resolved.operands();
        var operands =
                isEquality && written.getFirst().text().isPresent() ? written.reversed() : written;
        var texts = operands.stream().skip(1).flatMap(each -> each.text().stream()).toList();
        return name(operands.getFirst(), relation)
                .filter(_ -> texts.size() == operands.size() - 1)
                .flatMap(label -> LabelTerms.predicate(label, texts));
    }
}
