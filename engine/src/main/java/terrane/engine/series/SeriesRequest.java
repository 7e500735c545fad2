package terrane.engine.series;

import terrane.core.partition.PartitionExpr;
import terrane.core.scan.Predicate;
import terrane.core.scan.ScanRequest;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.TableSchema;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/// What a scan wants of each series.
///
/// @param schema the region's, now
/// @param columns those that runs can decode: the time index first, then fields
/// @param tagConditions all must hold for a series
/// @param rowConditions on `columns`; the scan leaves them to its caller
public record SeriesRequest(
        TableSchema schema,
        List<Column> columns,
        List<Predicate> tagConditions,
        List<Predicate> rowConditions) {
    /// The place of the time index among the columns.
    public static final int TIME = 0;

    /// The ids of those columns whose pages may be divided further.
    public static int[] textIds(List<Column> columns) {
        int[] ids = new int[columns.size()];
        int count = 0;
        for (var column : columns) {
            if (column.type().physical() == ColumnType.Physical.BYTES) {
                ids[count++] = column.id();
            }
        }
        return Arrays.copyOf(ids, count);
    }

    public static SeriesRequest of(ScanRequest rows, TableSchema schema) {
        var columns = new ArrayList<Column>();
        columns.add(schema.timeIndex());
        var ofTags = new ArrayList<Predicate>();
        var ofRows = new ArrayList<Predicate>();
        for (var predicate : rows.predicates()) {
            (isTag(schema, predicate.columnId()) ? ofTags : ofRows).add(predicate);
        }
        Stream.concat(
                        rows.columnIds().stream(),
                        ofRows.stream().map(predicate -> predicate.columnId()))
                .distinct()
                .filter(id -> id != columns.getFirst().id() && !isTag(schema, id))
                .map(id -> schema.column(id).orElseThrow())
                .forEach(columns::add);
        return new SeriesRequest(schema, List.copyOf(columns), ofTags, ofRows);
    }

    /// Those among the conditions on tags.
    public List<PartitionExpr> shares() {
        var shares = new ArrayList<PartitionExpr>();
        for (var condition : tagConditions) {
            if (condition instanceof Predicate.InShare(int _, var share)) {
                shares.add(share);
            }
        }
        return shares;
    }

    /// Whether it has no conditions on tags but [#shares], which leave a large part of a source and
    /// are the same in each query.
    public boolean wantsAllSeries() {
        return shares().size() == tagConditions.size();
    }

    private static boolean isTag(TableSchema schema, int id) {
        return schema.column(id).orElseThrow().semantic() == Column.Semantic.TAG;
    }

    /// As [#place] for each of some columns, which mostly are in the same order.
    public int[] places(List<Column> wanted) {
        int[] places = new int[wanted.size()];
        int next = TIME + 1;
        for (int i = 0; i < places.length; i++) {
            int id = wanted.get(i).id();
            places[i] = next < columns.size() && columns.get(next).id() == id ? next++ : place(id);
        }
        return places;
    }

    /// The place of a column among [#columns], or -1 for a tag.
    public int place(int columnId) {
        for (int i = 0; i < columns.size(); i++) {
            if (columns.get(i).id() == columnId) {
                return i;
            }
        }
        return -1;
    }
}
