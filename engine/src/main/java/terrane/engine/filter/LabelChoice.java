package terrane.engine.filter;

import terrane.core.scan.PieceRequest;
import terrane.core.scan.RowExpr;
import terrane.core.scan.SeriesChoice;
import terrane.engine.text.TextMatcher;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Gives the index of labels those filters of a piece that test one label, or else the [TagRanges]
/// of a label, so that it tests each of its values, and not each series. The filters stay.
public final class LabelChoice {
    private LabelChoice() {}

    public static SeriesChoice of(PieceRequest request) {
        var ofPartitions =
                request.windows().stream()
                        .flatMap(windows ->
                                request.filters().stream().filter(windows::keepsPartitions));
        var filters = Stream.concat(request.firstFilters().stream(), ofPartitions).toList();
        var conditions = new ArrayList<SeriesChoice.Condition>();
        filters.forEach(filter -> condition(filter, filters).ifPresent(conditions::add));
        var labels =
                filters.stream()
                        .flatMap(RowExpr::parts)
                        .filter(RowExpr.LabelTest.class::isInstance)
                        .map(test -> ((RowExpr.LabelTest) test).label())
                        .distinct()
                        .toList();
        for (var label : labels) {
            if (conditions.stream().noneMatch(each -> each.label().equals(label.name()))) {
                ofRanges(label, filters).ifPresent(conditions::add);
            }
        }
        return new SeriesChoice(conditions, Optional.empty());
    }

    private static Optional<SeriesChoice.Condition> ofRanges(
            RowExpr.Label label, List<RowExpr> filters) {
        return Optional.of(TagRanges.of(filters, label))
                .filter(ranges -> !ranges.isAll())
                .map(ranges -> new SeriesChoice.Tested(ranges, _ -> true))
                .map(values -> new SeriesChoice.Condition(label.name(), values, false));
    }

    /// Of tests that only OR joins. None of them holds for a series without the label.
    private static Optional<SeriesChoice.Condition> condition(RowExpr filter, List<RowExpr> all) {
        var tests = new ArrayList<RowExpr.LabelTest>();
        if (!addTests(filter, tests)
                || tests.stream().map(RowExpr.LabelTest::label).distinct().count() > 1) {
            return Optional.empty();
        }
        String label = tests.getFirst().label().name();
        return Optional.of(new SeriesChoice.Condition(label, values(tests, all), false));
    }

    /// @return false if the filter has anything else
    private static boolean addTests(RowExpr filter, List<RowExpr.LabelTest> tests) {
        if (filter instanceof RowExpr.LabelTest test) {
            tests.add(test);
            return true;
        }
        return filter instanceof RowExpr.Call(var operation, var operands)
                && operation == RowExpr.Operation.OR
                && operands.size() == 2
                && addTests(operands.getFirst(), tests)
                && addTests(operands.getLast(), tests);
    }

    private static SeriesChoice.Values values(
            List<RowExpr.LabelTest> tests, List<RowExpr> filters) {
        if (tests.stream().allMatch(test -> test.relation() == RowExpr.TextRelation.EQUAL)) {
            return new SeriesChoice.Listed(
                    tests.stream()
                            .flatMap(test -> test.texts().stream())
                            .filter(text -> !text.isEmpty())
                            .toList());
        }
        var matchers = tests.stream().map(TextMatcher::of).toList();
        return new SeriesChoice.Tested(
                TagRanges.of(filters, tests.getFirst().label()),
                value -> {
                    byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
                    return matchers.stream().anyMatch(each -> each.applyAsLong(bytes) != 0);
                });
    }
}
