package terrane.query.plan;

import terrane.core.Quoting;
import terrane.core.scan.MathFunction;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.PieceRequest.Shape;
import terrane.core.scan.RowExpr;
import terrane.core.scan.WindowBuckets;
import terrane.core.scan.Windows;
import terrane.core.time.CalendarSpans;
import terrane.core.time.Spans;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Describes a piece for EXPLAIN. Times and decimals appear as the integers that the scan compares.
public record PieceText(CutSelect.Piece piece) {
    @Override
    public String toString() {
        var request = piece.request();
        String shape =
                switch (request.shape()) {
                    case Shape.Grouped grouped -> groups(grouped);
                    case Shape.Top top -> top(top);
                    case Shape.TopOfGroups groups ->
                            top(groups.top())
                                    + list(
                                            " for each ",
                                            Stream.concat(
                                                    groups.keys().map(this::text),
                                                    groups.spans().stream()
                                                            .map(each ->
                                                                    "span of " + length(each))));
                    case Shape.Filtered _ -> "rows";
                };
        var filters =
                request.filters().stream()
                        .filter(each -> !each.equals(new RowExpr.WholeValue(1)))
                        .map(this::text)
                        .collect(Collectors.joining(" AND "));
        return "%s: %s of %s%s%s%s"
                .formatted(
                        piece.relation(),
                        shape,
                        piece.table().name().table(),
                        filters.isEmpty() ? "" : " where " + filters,
                        request.windows().map(this::windows).orElse(""),
                        list("; with the labels ", request.labels().stream()));
    }

    private String windows(Windows windows) {
        var functions = new ArrayList<String>();
        for (var each : windows.functions()) {
            functions.add(
                    "%s = %s over %s %s to %s%s"
                            .formatted(
                                    Windows.columnName(functions.size()),
                                    call(each.kind().name(), each.operands().toList()),
                                    !each.frame().isByTime()
                                            ? "rows"
                                            : each.sorting().order().isEmpty() ? "times" : "groups",
                                    bound(each.frame().first()),
                                    bound(each.frame().last()),
                                    sorting(each.sorting())));
        }
        windows.buckets()
                .filter(WindowBuckets::keepsOneRow)
                .ifPresent(each ->
                        functions.addFirst(
                                "the %s row"
                                        .formatted(each.kept().name().toLowerCase(Locale.ROOT))));
        return list("; before that ", functions.stream())
                + list(
                        " for each ",
                        windows.labels().isEmpty()
                                ? windows.tagIds().stream().map(this::name)
                                : windows.labels().stream())
                + list(
                        " and span of ",
                        windows.buckets().stream()
                                .map(WindowBuckets::spans)
                                .filter(each -> !each.equals(WindowBuckets.allTimes(timeUnits())))
                                .map(this::length))
                + list(" of the rows with ", windows.filters().stream().map(this::text));
    }

    private String sorting(Windows.Sorting sorting) {
        return list(" with the same ", sorting.keys().stream().map(this::text))
                + list(" by ", sorting.order().stream().map(this::sortKey));
    }

    private String sortKey(PieceRequest.SortKey key) {
        return text(key.value()) + (key.isDescending() ? " DESC" : "");
    }

    private static String bound(long offset) {
        if (offset == Long.MIN_VALUE || offset == Long.MAX_VALUE) {
            return offset < 0 ? "first" : "last";
        }
        return Long.toString(offset);
    }

    private String top(Shape.Top top) {
        var keys = top.keys().stream().map(this::sortKey);
        return "the first %d rows%s%s"
                .formatted(
                        top.count(),
                        top.ties() == PieceRequest.Ties.ANY ? "" : " and their ties",
                        list(" by ", keys));
    }

    private String length(Spans spans) {
        return spans instanceof CalendarSpans(var start, _, var zone)
                ? "a %s in %s"
                        .formatted(
                                start.name().toLowerCase(Locale.ROOT).replace("_start", ""),
                                zone.id())
                : evenLength((PieceRequest.TimeSpans) spans);
    }

    private long timeUnits() {
        return piece.table().schema().timeIndex().type().unitsPerSecond();
    }

    private String evenLength(PieceRequest.TimeSpans spans) {
        var length = Duration.ofSeconds(spans.length()).dividedBy(timeUnits());
        return length.toString().substring(2).toLowerCase(Locale.ROOT);
    }

    private String groups(Shape.Grouped shape) {
        var spans = shape.spans().stream().map(each -> "spans of " + length(each));
        var partials =
                shape.partials().stream()
                        .map(each ->
                                call(
                                        each.reduction().name(),
                                        each.operands().stream().distinct().toList()));
        return "groups"
                + list(" by ", Stream.concat(shape.keys().stream().map(this::text), spans))
                + list(" with ", partials);
    }

    private static String list(String before, Stream<String> items) {
        String text = items.collect(Collectors.joining(", "));
        return text.isEmpty() ? "" : before + text;
    }

    private String call(String name, List<RowExpr> operands) {
        return name.toLowerCase(Locale.ROOT) + list("(", operands.stream().map(this::text)) + ")";
    }

    private String text(RowExpr expression) {
        return switch (expression) {
            case RowExpr.Call(var operation, var operands) ->
                    symbol(operation)
                            .map(symbol ->
                                    "(%s %s %s)"
                                            .formatted(
                                                    text(operands.getFirst()),
                                                    symbol,
                                                    text(operands.getLast())))
                            .orElseGet(() -> call(operation.name(), operands));
            case RowExpr.MathCall(var function, var operands) ->
                    call(function == MathFunction.LOG ? "ln" : function.symbol(), operands);
            case RowExpr.Lookup lookup -> call("lookup", lookup.keys());
            case RowExpr.Period period -> call("period", period.keys());
            case RowExpr.Calendar(var field, var time, _, var zone) ->
                    "%s(%s, %s)"
                            .formatted(
                                    field.name().toLowerCase(Locale.ROOT),
                                    text(time),
                                    Quoting.text(zone.id()));
            case RowExpr.Draw _ -> "random()";
            case RowExpr.Narrowed narrowed -> text(narrowed.value());
            case RowExpr.TextTest(int id, var relation, var texts) ->
                    test(name(id), relation, texts);
            case RowExpr.LabelTest(var label, var relation, var texts) ->
                    test(label.name(), relation, texts);
            case RowExpr.TextLength(int id) -> "length(%s)".formatted(name(id));
            case RowExpr.Label(var name) -> name;
            case RowExpr.Stored(int id) -> name(id);
            case RowExpr.Given(int index) -> given(index);
            case RowExpr.NullValue _ -> "NULL";
            case RowExpr.RealValue(double value) -> Double.toString(value);
            case RowExpr.WholeValue(long value) -> Long.toString(value);
        };
    }

    private String given(int index) {
        String name = "$" + (index + 1);
        var meaning = piece.givens().get(index).meaning();
        if (meaning instanceof CutSelect.Meaning.Nearest nearest && nearest.groups().isPresent()) {
            return "nearest(%s)".formatted(name);
        }
        return meaning instanceof CutSelect.Meaning.Period ? "period(%s)".formatted(name) : name;
    }

    private static Optional<String> symbol(RowExpr.Operation operation) {
        return switch (operation) {
            case ADD -> Optional.of("+");
            case SUBTRACT -> Optional.of("-");
            case MULTIPLY -> Optional.of("*");
            case DIVIDE -> Optional.of("/");
            case REMAINDER -> Optional.of("%");
            case LESS -> Optional.of("<");
            case EQUAL -> Optional.of("=");
            case AND, OR -> Optional.of(operation.name());
            case ABS, FLOOR, CEIL, ROUND, SQRT, TO_REAL, TO_WHOLE, NOT, IS_NULL, IF ->
                    Optional.empty();
        };
    }

    private String name(int columnId) {
        return piece.table().schema().column(columnId).orElseThrow().name();
    }

    private static String test(String name, RowExpr.TextRelation relation, List<String> texts) {
        return "(%s %s%s)".formatted(name, relation, list(" ", texts.stream().map(Quoting::text)));
    }
}
