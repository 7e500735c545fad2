package terrane.query.sql.cut.tag;

import terrane.core.scan.LabelTerms;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowExpr;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.TableSchema;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The values that tags and labels have in all rows that pass a filter, such as `a` and `b` for
/// `(host = 'a' AND v > 1) OR host = 'b'`. They choose regions, and series by the index.
///
/// It never concludes anything from two values being different: one may be a marker of a template.
///
/// @param isPossible false if no row passes
/// @param lists by a [RowExpr.Stored] or a [RowExpr.Label]
public record ImpliedValues(boolean isPossible, Map<RowExpr, List<Literal>> lists) {
    private static final ImpliedValues ANY = new ImpliedValues(true, Map.of());
    private static final ImpliedValues NONE = new ImpliedValues(false, Map.of());

    /// The conditions for the index that a filter implies.
    public static List<Predicate> of(RowExpr filter, TableSchema schema) {
        return when(filter, true).lists.entrySet().stream()
                .flatMap(each -> predicate(each.getKey(), each.getValue(), schema).stream())
                .toList();
    }

    private static Optional<Predicate> predicate(
            RowExpr subject, List<Literal> values, TableSchema schema) {
        if (subject instanceof RowExpr.Label(String name)) {
            return LabelTerms.predicate(
                    name, values.stream().map(each -> ((Literal.Text) each).value()).toList());
        }
        boolean areTexts = values.getFirst() instanceof Literal.Text;
        return schema.column(((RowExpr.Stored) subject).columnId())
                .filter(column -> column.semantic() == Column.Semantic.TAG)
                .filter(column ->
                        areTexts ? column.type() == ColumnType.STRING : isPlain(column.type()))
                .map(column -> new Predicate.In(column.id(), values));
    }

    /// Whether the scan's integers of a type are its values.
    private static boolean isPlain(ColumnType type) {
        return type.isInteger() && type != ColumnType.UINT64;
    }

    /// What holds in the rows for which a condition has a result, and so is not null.
    private static ImpliedValues when(RowExpr condition, boolean result) {
        return switch (condition) {
            case RowExpr.WholeValue(long value) -> (value != 0) == result ? ANY : NONE;
            case RowExpr.NullValue _ -> NONE;
            case RowExpr.TextTest(int id, var relation, var texts) ->
                    texts(new RowExpr.Stored(id), relation, texts, result);
            case RowExpr.LabelTest(var label, var relation, var texts) ->
                    texts(label, relation, texts, result);
            case RowExpr.Call call -> when(call, result);
            case RowExpr.MathCall _,
                    RowExpr.Draw _,
                    RowExpr.Lookup _,
                    RowExpr.Period _,
                    RowExpr.Calendar _,
                    RowExpr.Narrowed _,
                    RowExpr.TextLength _,
                    RowExpr.Stored _,
                    RowExpr.Label _,
                    RowExpr.Given _,
                    RowExpr.RealValue _ ->
                    ANY;
        };
    }

    private static ImpliedValues texts(
            RowExpr subject, RowExpr.TextRelation relation, List<String> texts, boolean result) {
        return result && relation == RowExpr.TextRelation.EQUAL && !texts.isEmpty()
                ? listing(subject, texts.stream().<Literal>map(Literal.Text::new).toList())
                : ANY;
    }

    private static ImpliedValues listing(RowExpr subject, List<Literal> values) {
        return new ImpliedValues(true, Map.of(subject, values));
    }

    private static ImpliedValues when(RowExpr.Call call, boolean result) {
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
                            .or(isTrue(first) ? NONE : when(last, result));
            case EQUAL ->
                    result
                                    && first instanceof RowExpr.Stored
                                    && last instanceof RowExpr.WholeValue(long value)
                            ? listing(first, List.of(new Literal.Whole(value)))
                            : ANY;
            default -> ANY;
        };
    }

    private static boolean isTrue(RowExpr condition) {
        return condition instanceof RowExpr.WholeValue(long value) && value != 0;
    }

    private ImpliedValues and(ImpliedValues other) {
        if (!isPossible || !other.isPossible) {
            return NONE;
        }
        var both = new LinkedHashMap<>(lists);
        other.lists.forEach((subject, values) ->
                both.merge(subject, values, (a, b) -> a.size() <= b.size() ? a : b));
        return new ImpliedValues(true, both);
    }

    private ImpliedValues or(ImpliedValues other) {
        if (!isPossible || !other.isPossible) {
            return isPossible ? this : other;
        }
        var either = new LinkedHashMap<RowExpr, List<Literal>>();
        for (var own : lists.entrySet()) {
            var others = other.lists.get(own.getKey());
            if (others != null) {
                var all = Stream.concat(own.getValue().stream(), others.stream());
                either.put(own.getKey(), all.distinct().toList());
            }
        }
        return new ImpliedValues(true, either);
    }
}
