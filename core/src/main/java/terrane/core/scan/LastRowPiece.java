package terrane.core.scan;

import terrane.core.scan.PieceRequest.Shape;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MetricTables;
import terrane.core.table.TableSchema;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// A piece whose result depends only on the last row of each *partition*: the rows with the same
/// values of some tags.
///
/// @param conditions choose the rows of which the last counts, beside those of the request's rows
/// @param presentIds fields whose last value that is not null counts. It may lie in an earlier row
/// @param filters are tested in the last rows
/// @param shape is made of the rows that pass them
public record LastRowPiece(
        List<Column> tags,
        List<RowExpr> conditions,
        List<Integer> presentIds,
        List<RowExpr> filters,
        Shape shape) {
    /// Numbers the rows of a partition from the last one.
    public static final Windows.Function NUMBER =
            new Windows.Function(
                    Windows.Kind.COUNT,
                    new RowExpr.WholeValue(1),
                    new Windows.Frame(false, 0, Long.MAX_VALUE),
                    ColumnType.INT64);

    /// As the limit of a piece that returns a row of each partition, this asks a region with more
    /// partitions to refuse. The sender then cuts the statement above the last rows.
    public static final long FEW = 1 << 12;

    /// The text of that refusal.
    public static final String MANY =
            "a region has so many last rows that its scan should compute what stands above them";

    private static final RowExpr IS_LAST =
            RowExpr.Operation.EQUAL.of(
                    new RowExpr.Stored(Windows.columnId(0)), new RowExpr.WholeValue(1));

    public static Optional<LastRowPiece> of(PieceRequest request, TableSchema schema) {
        // A last row that fails a filter is tested again, and a draw would give it a second chance.
        if (schema.options().containsKey(MetricTables.PHYSICAL)
                || request.hasDraws()
                || !request.rows().predicates().stream()
                        .allMatch(each ->
                                schema.tags().stream()
                                        .anyMatch(tag -> tag.id() == each.columnId()))) {
            return Optional.empty();
        }
        if (request.windows().isPresent()) {
            var windows = request.windows().get();
            var others = request.filters().stream().filter(each -> !each.equals(IS_LAST)).toList();
            return tags(windows.tagIds().stream().map(RowExpr.Stored::new), schema)
                    .filter(_ -> hasWindow(request))
                    .map(tags ->
                            new LastRowPiece(
                                    tags,
                                    windows.filters(),
                                    windows.functions().stream()
                                            .flatMap(each -> each.operand().columnIds())
                                            .toList(),
                                    others,
                                    request.shape()));
        }
        var time = new RowExpr.Stored(schema.timeIndex().id());
        return switch (request.shape()) {
            case Shape.TopOfGroups each when each.spans().isEmpty() && isLast(each.top(), time) ->
                    tags(each.keys(), schema)
                            .map(tags ->
                                    new LastRowPiece(
                                            tags,
                                            request.filters(),
                                            List.of(),
                                            List.of(),
                                            new Shape.Filtered()));
            case Shape.Grouped each
                    when each.spans().isEmpty()
                            && !(each.partials().isEmpty() && testsFields(request, schema))
                            && each.partials().stream()
                                    .allMatch(partial -> isLast(partial, time)) ->
                    tags(each.keys().stream(), schema)
                            .map(tags ->
                                    new LastRowPiece(
                                            tags,
                                            request.filters(),
                                            each.partials().stream()
                                                    .flatMap(partial ->
                                                            present(
                                                                    partial.operands().getFirst(),
                                                                    time))
                                                    .distinct()
                                                    .toList(),
                                            List.of(),
                                            each));
            case Shape.TopOfGroups _, Shape.Grouped _, Shape.Top _, Shape.Filtered _ ->
                    Optional.empty();
        };
    }

    /// DISTINCT then asks for rare rows, which seldom are the last.
    private static boolean testsFields(PieceRequest request, TableSchema schema) {
        return request.filters().stream()
                .flatMap(RowExpr::columnIds)
                .flatMap(id -> schema.column(id).stream())
                .anyMatch(column -> column.semantic() == Column.Semantic.FIELD);
    }

    /// Whether a request names the last rows by [#NUMBER].
    public static boolean hasWindow(PieceRequest request) {
        return request.filters().contains(IS_LAST)
                && request.windows()
                        .filter(each ->
                                each.buckets().isEmpty()
                                        && each.functions().indexOf(NUMBER) == 0
                                        && each.functions().stream()
                                                .skip(1)
                                                .allMatch(LastRowPiece::isLastPresent))
                        .isPresent();
    }

    /// The other function that such a request may have.
    public static Windows.Function lastPresent(int fieldId, ColumnType type) {
        return new Windows.Function(
                Windows.Kind.LAST_PRESENT,
                new RowExpr.Stored(fieldId),
                new Windows.Frame(false, Long.MIN_VALUE, 0),
                type);
    }

    private static boolean isLastPresent(Windows.Function function) {
        return function.operand() instanceof RowExpr.Stored(int id)
                && !Windows.isFunction(id)
                && function.equals(lastPresent(id, function.type()));
    }

    private static boolean isLast(Shape.Top top, RowExpr time) {
        return top.count() == 1
                && top.ties() == PieceRequest.Ties.ANY
                && top.keys().size() == 1
                && top.keys().getFirst().value().equals(time)
                && top.keys().getFirst().isDescending();
    }

    private static boolean isLast(PieceRequest.Partial partial, RowExpr time) {
        return (partial.reduction() == PieceRequest.Reduction.MAX
                        || partial.reduction() == PieceRequest.Reduction.AT_MAX)
                && partial.operands().stream()
                        .limit(1)
                        .anyMatch(key ->
                                key.equals(time) || present(key, time).findAny().isPresent());
    }

    /// The column, if a key is the time wherever that has a value.
    private static Stream<Integer> present(RowExpr key, RowExpr time) {
        return key.columnIds()
                .filter(id ->
                        key.equals(
                                RowExpr.Operation.IF.of(
                                        RowExpr.Operation.IS_NULL.of(new RowExpr.Stored(id)),
                                        new RowExpr.NullValue(false),
                                        time)));
    }

    /// @return by their ids; empty unless there are keys, and each is a tag
    private static Optional<List<Column>> tags(Stream<RowExpr> keys, TableSchema schema) {
        var all = keys.distinct().toList();
        var tags =
                schema.tags().stream()
                        .filter(tag -> all.contains(new RowExpr.Stored(tag.id())))
                        .sorted(Comparator.comparingInt(Column::id))
                        .toList();
        return Optional.of(tags).filter(_ -> !all.isEmpty() && tags.size() == all.size());
    }
}
