package terrane.query.sql.cut.relation;

import terrane.core.table.Column;
import terrane.query.sql.cut.text.TextSearch;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Guesses which of the tables of a join has fewer rows that count. Only speed depends on it.
public final class SizeGuess {
    private static final List<String> EXCLUSIONS =
            List.of(
                    "OPERATOR_NOT",
                    "OPERATOR_IS_NOT_NULL",
                    "COMPARE_NOTEQUAL",
                    "COMPARE_NOT_IN",
                    "COMPARE_DISTINCT_FROM");

    private SizeGuess() {}

    /// A table of measurements has more tags than one that describes its series.
    public static Comparator<FlatRelation> smallFirst(QueryNode select) {
        return Comparator.<FlatRelation, Boolean>comparing(flat -> !choosesSeries(flat))
                .thenComparingLong(SizeGuess::tagCount)
                .thenComparing(flat -> !hasCondition(flat, select));
    }

    /// Whether it has a condition on tags, beside the one that names a logical table.
    public static boolean choosesSeries(FlatRelation flat) {
        var table = flat.scan().table();
        long count =
                flat.scan().spec().predicates().stream()
                        .map(each -> table.schema().column(each.columnId()).orElseThrow())
                        .filter(SizeGuess::isTag)
                        .count();
        return count > (table.isPhysical() ? 1 : 0);
    }

    /// The columns and labels whose values a SELECT lists, also through a view or as keys of USING.
    /// They are resolved.
    public static List<Expr> listed(FlatRelation flat, QueryNode select) {
        return compared(ownConditions(flat, select), flat);
    }

    /// Whether a SELECT has a condition on its tags alone that does more than leave some out, such
    /// as a pattern. [#choosesSeries] knows only comparisons, and none behind a view.
    public static boolean searchesTags(FlatRelation flat, QueryNode select) {
        return ownConditions(flat, select)
                .filter(each -> EXCLUSIONS.stream().noneMatch(each::isForm))
                .filter(each -> !TextSearch.isNegation(each.function()))
                .map(flat::storedIn)
                .anyMatch(read -> !read.isEmpty() && read.stream().allMatch(SizeGuess::isTag));
    }

    private static Stream<Expr> ownConditions(FlatRelation flat, QueryNode select) {
        return Stream.concat(
                        flat.conditions().stream().map(FlatRelation.Condition::resolved),
                        resolve(Trees.conjuncts(select).stream(), flat))
                .filter(each -> !flat.hasForeignName(each));
    }

    /// The same for those by which it is joined.
    public static List<Expr> keys(FlatRelation flat, QueryNode select) {
        var joins =
                select.from()
                        .withParts()
                        .filter(each -> each.kind() == RelationNode.Kind.JOIN)
                        .toList();
        var conditions =
                Stream.concat(
                        Trees.conjuncts(select).stream(),
                        joins.stream()
                                .flatMap(join -> join.conditions().stream())
                                .flatMap(Trees::conjuncts));
        var using =
                joins.stream()
                        .flatMap(join -> join.usingColumns().stream())
                        .map(name -> Expr.column(List.of(name)));
        return Stream.concat(
                        compared(resolve(conditions, flat).filter(flat::hasForeignName), flat)
                                .stream(),
                        resolve(using, flat).map(SizeGuess::bare))
                .toList();
    }

    private static Stream<Expr> resolve(Stream<Expr> written, FlatRelation flat) {
        return written.flatMap(each -> flat.resolveColumns(each).stream());
    }

    private static List<Expr> compared(Stream<Expr> conditions, FlatRelation flat) {
        return conditions
                .flatMap(Trees::parts)
                .filter(part -> part.isForm("COMPARE_EQUAL") || part.isForm("COMPARE_IN"))
                .flatMap(part -> part.operands().stream())
                .filter(each ->
                        flat.stored(each).isPresent() || LabelReads.name(each, flat).isPresent())
                .map(SizeGuess::bare)
                .toList();
    }

    private static Expr bare(Expr value) {
        return Expr.of(value.unnamed());
    }

    /// One tag of a physical table holds all labels.
    public static long tagCount(FlatRelation flat) {
        var table = flat.scan().table();
        return table.isPhysical()
                ? Long.MAX_VALUE
                : table.schema().columns().stream().filter(SizeGuess::isTag).count();
    }

    private static boolean isTag(Column column) {
        return column.semantic() == Column.Semantic.TAG;
    }

    private static boolean hasCondition(FlatRelation flat, QueryNode select) {
        return !flat.conditions().isEmpty()
                || Trees.conjuncts(select).stream()
                        .flatMap(each -> flat.resolveColumns(each).stream())
                        .anyMatch(each -> !flat.hasForeignName(each));
    }
}
