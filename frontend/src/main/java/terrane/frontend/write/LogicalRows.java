package terrane.frontend.write;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.histogram.HistogramCodec;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.Dictionary;
import terrane.core.rows.RowBatch;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.MetricTables;
import terrane.core.table.Table;
import terrane.query.promql.Labels;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Optional;

/// Turns the rows of a logical table into rows of its physical one.
public final class LogicalRows {
    private LogicalRows() {}

    /// @throws TerraneException.Rejected if it is a physical table
    public static void checkWritable(Table table) {
        if (table.isPhysical()) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "table '%s' is a physical one; write to its logical tables",
                    table.name().table());
        }
    }

    /// @return the same rows if their table is an ordinary one
    /// @throws TerraneException.Rejected for new rows of a physical table, whose labels could have
    ///   any form
    static TableRows toStored(TableRows rows) {
        var table = rows.table();
        if (!rows.isDelete()) {
            checkWritable(table);
        }
        return table.storage()
                .map(storage ->
                        new TableRows(
                                storage.physical(),
                                rows.batches().stream()
                                        .map(batch -> convert(batch, table, storage.dataId()))
                                        .toList(),
                                rows.isDelete()))
                .orElse(rows);
    }

    private static RowBatch convert(RowBatch batch, Table table, String dataId) {
        var columns = new ArrayList<ColumnValues>();
        batch.column(MetricTables.TIME_COLUMN).ifPresent(columns::add);
        batch.column(MetricTables.VALUE_COLUMN).ifPresent(columns::add);
        columns.add(
                ColumnValues.constant(
                        MetricTables.DATA_ID_COLUMN,
                        ColumnType.STRING,
                        new Literal.Text(dataId),
                        batch.rowCount()));
        var texts = new Dictionary();
        var tags = table.schema().tags();
        int[] codes = new int[batch.rowCount()];
        for (int row = 0; row < codes.length; row++) {
            var labels = new HashMap<String, String>();
            for (var tag : tags) {
                if (batch.column(tag.id()).orElse(null) instanceof ColumnValues.Bytes values
                        && !values.isNull(row)) {
                    labels.put(
                            tag.name(),
                            new String(
                                    values.dictionary()[values.codes()[row]],
                                    StandardCharsets.UTF_8));
                }
            }
            byte[] json = Labels.of(labels).toJson().getBytes(StandardCharsets.UTF_8);
            codes[row] = texts.code(json, 0, json.length);
        }
        columns.add(
                new ColumnValues.Bytes(
                        MetricTables.LABELS_COLUMN,
                        ColumnType.STRING,
                        Optional.empty(),
                        texts.entries(),
                        codes));
        if (batch.column(MetricTables.HISTOGRAM_COLUMN).orElse(null)
                instanceof ColumnValues.Bytes histograms) {
            checkHistograms(batch, histograms);
            columns.add(histograms);
        }
        return new RowBatch(batch.schemaVersion(), batch.rowCount(), columns);
    }

    /// Other bytes would make every query of their series fail.
    private static void checkHistograms(RowBatch batch, ColumnValues.Bytes histograms) {
        var values = batch.column(MetricTables.VALUE_COLUMN).orElse(null);
        for (int row = 0; row < batch.rowCount(); row++) {
            if (histograms.isNull(row)) {
                continue;
            }
            if (values != null && !values.isNull(row)) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "a sample has a value or a histogram; make one of them NULL");
            }
            try {
                var _ = HistogramCodec.decode(histograms.dictionary()[histograms.codes()[row]]);
            } catch (TerraneException e) {
                throw new TerraneException.Rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        ("%s takes only what such a column has returned;"
                                        + " send new histograms by remote write")
                                .formatted(MetricTables.HISTOGRAM),
                        e);
            }
        }
    }
}
