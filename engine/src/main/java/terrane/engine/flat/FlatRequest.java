package terrane.engine.flat;

import terrane.core.scan.Predicate;
import terrane.core.table.Column;
import terrane.core.table.TableSchema;
import terrane.engine.series.SeriesRequest;

import java.util.HashSet;
import java.util.List;
import java.util.stream.Stream;

/// What a scan wants of flat sources. In its schema the tags and the time index are fields.
public final class FlatRequest {
    /// The place of the time among the columns, as a field.
    public static final int TIME = 1;

    /// Of a column that stands where runs have their time index. No expression names it, so nothing
    /// takes the times for ascending.
    private static final int NO_INDEX = -1;

    private final SeriesRequest stored;
    private final SeriesRequest series;

    /// @param columnIds has the tags that are read besides those of the conditions
    public FlatRequest(SeriesRequest stored, List<Integer> columnIds) {
        this.stored = stored;
        var schema = stored.schema();
        var index =
                new Column(
                        NO_INDEX, "", schema.timeIndex().type(), Column.Semantic.TIMESTAMP, false);
        var read = new HashSet<>(columnIds);
        stored.tagConditions().stream()
                .filter(condition -> !(condition instanceof Predicate.InShare))
                .forEach(condition -> read.add(condition.columnId()));
        var tags = schema.tags().stream().filter(tag -> read.contains(tag.id()));
        this.series =
                new SeriesRequest(
                        new TableSchema(
                                schema.version(),
                                behind(index, schema.columns().stream()),
                                schema.mergeMode()),
                        behind(index, Stream.concat(stored.columns().stream(), tags)),
                        List.of(),
                        stored.rowConditions());
    }

    /// For the tags and the time.
    public static FlatRequest ofKeys(TableSchema schema) {
        return ofTags(schema, schema.tags().stream().map(Column::id).toList());
    }

    static FlatRequest ofTags(TableSchema schema, List<Integer> ids) {
        return new FlatRequest(
                new SeriesRequest(schema, List.of(schema.timeIndex()), List.of(), List.of()), ids);
    }

    private static List<Column> behind(Column index, Stream<Column> columns) {
        return Stream.concat(Stream.of(index), columns.map(FlatRequest::asField)).toList();
    }

    public static Column asField(Column column) {
        return column.semantic() == Column.Semantic.FIELD
                ? column
                : new Column(
                        column.id(), column.name(), column.type(), Column.Semantic.FIELD, true);
    }

    /// Whether a request is the [#series] of one of these.
    public static boolean isFlat(SeriesRequest request) {
        return request.columns().getFirst().id() == NO_INDEX;
    }

    /// The same for sources that are read series by series.
    public SeriesRequest stored() {
        return stored;
    }

    /// Without the conditions on tags, which a [FlatFilter] tests.
    public SeriesRequest series() {
        return series;
    }
}
