package terrane.engine.filter;

import terrane.core.scan.RowExpr;
import terrane.core.scan.SeriesChoice;
import terrane.core.table.ColumnType;
import terrane.core.table.TableSchema;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Finds the texts with which the tags of a piece's rows must begin, so that an index can look them
/// up. The filters stay.
public final class TagPrefixes {
    private static final List<String> ANY = List.of("");

    private TagPrefixes() {}

    /// One condition for each filter that allows only some prefixes of a tag of an ordinary table.
    public static List<SeriesChoice.Condition> of(List<RowExpr> filters, TableSchema schema) {
        var conditions = new ArrayList<SeriesChoice.Condition>();
        for (var filter : filters) {
            if (filter instanceof RowExpr.TextTest test
                    && test.relation() == RowExpr.TextRelation.EQUAL) {
                continue; // the request has it as a predicate too
            }
            for (var tag : schema.tags()) {
                var prefixes =
                        tag.type() == ColumnType.STRING ? shortest(of(filter, tag.id())) : ANY;
                if (!prefixes.equals(ANY)) {
                    conditions.add(
                            new SeriesChoice.Condition(
                                    tag.name(),
                                    new SeriesChoice.Tested(prefixes, _ -> true),
                                    false));
                }
            }
        }
        return conditions;
    }

    private static Stream<String> of(RowExpr filter, int tagId) {
        if (filter instanceof RowExpr.TextTest(int id, var relation, var texts) && id == tagId) {
            return of(relation, texts);
        }
        if (filter instanceof RowExpr.Call(var operation, var operands)) {
            if (operation == RowExpr.Operation.OR) {
                return operands.stream().flatMap(each -> of(each, tagId));
            }
            if (operation == RowExpr.Operation.AND) {
                return operands.stream()
                        .map(each -> shortest(of(each, tagId)))
                        .filter(each -> !each.equals(ANY))
                        .findFirst()
                        .orElse(ANY)
                        .stream();
            }
        }
        return ANY.stream();
    }

    static Stream<String> of(RowExpr.TextRelation relation, List<String> texts) {
        return switch (relation) {
            case EQUAL -> texts.stream();
            case LIKE -> texts.stream().map(TagPrefixes::beforeWildcard);
            case LESS, GREATER, HAS_TERM, LOWER_LIKE -> ANY.stream();
        };
    }

    private static String beforeWildcard(String pattern) {
        var prefix = new StringBuilder();
        for (int i = 0; i < pattern.length() && "%_".indexOf(pattern.charAt(i)) < 0; i++) {
            i += pattern.charAt(i) == '\\' && i + 1 < pattern.length() ? 1 : 0;
            prefix.append(pattern.charAt(i));
        }
        return prefix.toString();
    }

    static List<String> shortest(Stream<String> prefixes) {
        var kept = SeriesChoice.Tested.shortest(prefixes);
        return kept.isEmpty() ? ANY : kept;
    }
}
