package terrane.engine.text;

import terrane.core.rows.Dictionary;
import terrane.core.scan.RowExpr;
import terrane.core.scan.Words;
import terrane.core.table.MetricTables;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Tests texts in UTF-8 as a [RowExpr.TextTest] says.
public final class TextMatcher {
    private TextMatcher() {}

    /// @return gives 1 for a text that passes, and else 0
    public static TextFunction of(RowExpr.TextTest test) {
        var texts =
                test.texts().stream().map(text -> text.getBytes(StandardCharsets.UTF_8)).toList();
        if (texts.size() == 1) {
            return of(test.relation(), texts.getFirst());
        }
        if (test.relation() == RowExpr.TextRelation.EQUAL) {
            var all = new Dictionary();
            texts.forEach(text -> all.code(text, 0, text.length));
            return (bytes, from, to) -> all.find(bytes, from, to - from) >= 0 ? 1 : 0;
        }
        var tests =
                texts.stream().map(text -> of(test.relation(), text)).toArray(TextFunction[]::new);
        return (bytes, from, to) -> {
            for (var each : tests) {
                if (each.apply(bytes, from, to) == 1) {
                    return 1;
                }
            }
            return 0;
        };
    }

    /// The same for the value of a label.
    public static TextFunction of(RowExpr.LabelTest test) {
        return of(new RowExpr.TextTest(MetricTables.LABELS_COLUMN, test.relation(), test.texts()));
    }

    private static TextFunction of(RowExpr.TextRelation relation, byte[] text) {
        int length = text.length;
        return switch (relation) {
            case EQUAL ->
                    (bytes, from, to) -> Arrays.equals(bytes, from, to, text, 0, length) ? 1 : 0;
            case LESS ->
                    (bytes, from, to) ->
                            Arrays.compareUnsigned(bytes, from, to, text, 0, length) < 0 ? 1 : 0;
            case GREATER ->
                    (bytes, from, to) ->
                            Arrays.compareUnsigned(bytes, from, to, text, 0, length) > 0 ? 1 : 0;
            case HAS_TERM -> hasTerm(text);
            case LIKE -> new LikePattern(text, false);
        };
    }

    private static TextFunction hasTerm(byte[] term) {
        var exact = TextFunction.of(text -> Words.hasTerm(text, term) ? 1 : 0);
        if (term.length == 0) {
            return exact;
        }
        var search = new ByteSearch(term, false);
        return (bytes, from, to) ->
                search.behindMatch(bytes, from, to) < 0 ? 0 : exact.apply(bytes, from, to);
    }
}
