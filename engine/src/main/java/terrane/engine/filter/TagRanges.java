package terrane.engine.filter;

import terrane.core.scan.Predicate;
import terrane.core.scan.RowExpr;
import terrane.core.scan.SeriesChoice;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.TableSchema;
import terrane.core.tags.TestedTexts;
import terrane.core.tags.TextRanges;

import java.util.ArrayList;
import java.util.List;

/// Finds the ranges in which a tag or a label lies in all rows that pass some filters, so that an
/// index can look them up. The filters stay. Unless the ranges have all texts, no null passes.
public final class TagRanges {
    /// A [RowExpr.Stored] or a [RowExpr.Label].
    private final RowExpr subject;

    private TagRanges(RowExpr subject) {
        this.subject = subject;
    }

    /// One condition for each tag of an ordinary table that may have only some texts.
    public static List<SeriesChoice.Condition> of(
            List<RowExpr> filters, List<Predicate> onTags, TableSchema schema) {
        // The request has a list of values as a predicate too, which the index looks up anyway.
        var unlisted = filters.stream().filter(each -> !isList(each)).toList();
        var conditions = new ArrayList<SeriesChoice.Condition>();
        for (var tag : schema.tags()) {
            var ranges =
                    onTags.stream()
                            .filter(each -> each.columnId() == tag.id())
                            .map(TagRanges::of)
                            .reduce(of(unlisted, new RowExpr.Stored(tag.id())), TextRanges::and);
            if (tag.type() == ColumnType.STRING && !ranges.isAll()) {
                var values = new SeriesChoice.Tested(ranges, _ -> true);
                conditions.add(new SeriesChoice.Condition(tag.name(), values, false));
            }
        }
        return conditions;
    }

    private static boolean isList(RowExpr filter) {
        return filter instanceof RowExpr.TextTest test
                && test.relation() == RowExpr.TextRelation.EQUAL;
    }

    private static TextRanges of(Predicate condition) {
        if (!(condition instanceof Predicate.Compare(int _, var operator, Literal.Text value))) {
            return TextRanges.ALL;
        }
        return switch (operator) {
            case LT -> TextRanges.lessThan(value.value());
            case GT -> TextRanges.greaterThan(value.value());
            case LT_EQ -> TextRanges.greaterThan(value.value()).complement();
            case GT_EQ -> TextRanges.lessThan(value.value()).complement();
            case EQ, NOT_EQ -> TextRanges.ALL;
        };
    }

    /// @param subject a [RowExpr.Stored] or a [RowExpr.Label]
    static TextRanges of(List<RowExpr> filters, RowExpr subject) {
        var search = new TagRanges(subject);
        return filters.stream()
                .map(filter -> search.when(filter, true))
                .reduce(TextRanges.ALL, TextRanges::and);
    }

    /// The texts of the rows for which a condition has a result, and so is not null.
    private TextRanges when(RowExpr condition, boolean result) {
        if (condition instanceof RowExpr.TextTest(int id, var relation, var texts)
                && subject.equals(new RowExpr.Stored(id))) {
            return TestedTexts.of(relation, texts, result);
        }
        if (condition instanceof RowExpr.LabelTest(var label, var relation, var texts)
                && subject.equals(label)) {
            return TestedTexts.of(relation, texts, result);
        }
        if (condition instanceof RowExpr.WholeValue(long value) && (value != 0) != result) {
            return TextRanges.NONE;
        }
        return condition instanceof RowExpr.Call call ? when(call, result) : TextRanges.ALL;
    }

    private TextRanges when(RowExpr.Call call, boolean result) {
        var first = call.operands().getFirst();
        var last = call.operands().getLast();
        return switch (call.operation()) {
            case NOT -> when(first, !result);
            case AND, OR ->
                    (call.operation() == RowExpr.Operation.AND) == result
                            ? when(first, result).and(when(last, result))
                            : when(first, result).or(when(last, result));
            case IF ->
                    when(first, true)
                            .and(when(call.operands().get(1), result))
                            .or(when(last, result));
            default -> TextRanges.ALL;
        };
    }
}
