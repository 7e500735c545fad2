package terrane.query.sql.cut.text;

import terrane.core.scan.RowExpr;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Joins those operands of an OR that test one text in the same way. The scan then needs one search
/// for all, and takes any number of them.
public final class TextAlternatives {
    private TextAlternatives() {}

    /// Each joined test stands where its first part did.
    public static Stream<RowExpr> merged(List<RowExpr> operands) {
        var texts = new HashMap<RowExpr, List<String>>();
        var kept = new ArrayList<RowExpr>();
        for (var operand : operands) {
            var kind = withTexts(operand, List.of());
            if (kind.isEmpty() || !texts.containsKey(kind.get())) {
                kept.add(kind.orElse(operand));
            }
            kind.ifPresent(key ->
                    texts.computeIfAbsent(key, _ -> new ArrayList<>()).addAll(texts(operand)));
        }
        return kept.stream()
                .map(each -> withTexts(each, texts.getOrDefault(each, List.of())).orElse(each));
    }

    private static List<String> texts(RowExpr test) {
        return test instanceof RowExpr.TextTest ofColumn
                ? ofColumn.texts()
                : ((RowExpr.LabelTest) test).texts();
    }

    /// @return empty if it is no test of a text
    private static Optional<RowExpr> withTexts(RowExpr operand, List<String> texts) {
        if (operand instanceof RowExpr.TextTest(int id, var relation, _)) {
            return Optional.of(new RowExpr.TextTest(id, relation, texts));
        }
        return operand instanceof RowExpr.LabelTest(var label, var relation, _)
                ? Optional.of(new RowExpr.LabelTest(label, relation, texts))
                : Optional.empty();
    }
}
