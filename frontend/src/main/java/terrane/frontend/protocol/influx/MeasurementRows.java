package terrane.frontend.protocol.influx;

import terrane.core.partition.PartitionRule;
import terrane.core.rows.RowBatch;
import terrane.core.table.Column;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.frontend.write.SchemalessRows;
import terrane.wire.message.FrontendRequest;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The points of one measurement, as rows for the table of its name.
public record MeasurementRows(TableName table, Points points) implements SchemalessRows {
    public static List<SchemalessRows> of(String schema, List<Points> all) {
        return all.stream()
                .<SchemalessRows>map(points ->
                        new MeasurementRows(TableName.of(schema, points.measurement()), points))
                .toList();
    }

    @Override
    public FrontendRequest.CreateTable creation() {
        return new FrontendRequest.CreateTable(
                table,
                PointsBinder.newSchema(points),
                PartitionRule.SINGLE,
                new TreeMap<>(Map.of("merge_mode", "last_non_null")),
                true);
    }

    @Override
    public List<Column> missing(TableSchema schema) {
        return PointsBinder.missing(points, schema).stream().map(MeasurementRows::column).toList();
    }

    private static Column column(Points.PointColumn column) {
        return new Column(1, column.name(), column.kind().type(), column.kind().semantic(), true);
    }

    @Override
    public List<RowBatch> bind(TableSchema schema) {
        return PointsBinder.bind(points, schema);
    }
}
