package terrane.frontend.statement.series;

import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;

import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchBuilder;
import terrane.core.table.ColumnType;
import terrane.core.table.MetricTables;
import terrane.core.table.Table;
import terrane.frontend.read.QueryService;
import terrane.query.promql.Labels;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Collects the keys of the selected rows of a physical table, and passes them on batch by batch.
final class SampleKeys implements QueryService.PartReader {
    /// What [#add] takes.
    static final List<Integer> COLUMNS =
            List.of(
                    MetricTables.TIME_COLUMN,
                    MetricTables.DATA_ID_COLUMN,
                    MetricTables.LABELS_COLUMN);

    /// Of the labels in one batch.
    private static final int LABEL_BYTES_MAX = 8 << 20;

    interface BatchSink {
        void send(RowBatch keys) throws InterruptedException;
    }

    private final Table table;
    private final Map<String, String> names;
    private final Predicate<Labels> isSelected;
    private final BatchSink sink;
    private final Deque<RowBatch> ready = new ArrayDeque<>();
    private RowBatchBuilder batch;
    private int labelBytes;

    /// Of the last row. The rows of a series mostly come one after the other.
    private byte[] dataId = {};

    private byte[] labels = {};
    private boolean isWanted;

    /// @param names of the metrics, by their data ids
    SampleKeys(
            Table table, Map<String, String> names, Predicate<Labels> isSelected, BatchSink sink) {
        this.table = table;
        this.names = names;
        this.isSelected = isSelected;
        this.sink = sink;
        this.batch = new RowBatchBuilder(table.schema().version());
    }

    @Override
    public void add(VectorSchemaRoot rows) {
        var times = (TimeStampVector) rows.getVector(0);
        var dataIds = (VarCharVector) rows.getVector(1);
        var texts = (VarCharVector) rows.getVector(2);
        var timeType = table.schema().timeIndex().type();
        for (int row = 0; row < rows.getRowCount(); row++) {
            select(dataIds.get(row), texts.get(row));
            if (isWanted) {
                batch.addRow();
                batch.column(MetricTables.TIME_COLUMN, timeType).put(times.get(row));
                put(MetricTables.DATA_ID_COLUMN, dataId);
                put(MetricTables.LABELS_COLUMN, labels);
            }
            if (batch.full() || labelBytes > LABEL_BYTES_MAX) {
                endBatch();
            }
        }
    }

    @Override
    public void endPart() throws InterruptedException {
        while (!ready.isEmpty()) {
            sink.send(ready.removeFirst());
        }
    }

    private void select(byte[] nextId, byte[] nextLabels) {
        if (Arrays.equals(nextId, dataId) && Arrays.equals(nextLabels, labels)) {
            return;
        }
        dataId = nextId;
        labels = nextLabels;
        var name = names.get(new String(dataId, StandardCharsets.UTF_8));
        var json = new String(labels, StandardCharsets.UTF_8);
        isWanted = name != null && isSelected.test(Labels.ofJson(json).with(Labels.NAME, name));
        labelBytes += isWanted ? labels.length : 0;
    }

    private void put(int column, byte[] text) {
        batch.column(column, ColumnType.STRING).put(text, 0, text.length);
    }

    /// Passes on what it has collected.
    void send() throws InterruptedException {
        endBatch();
        endPart();
    }

    private void endBatch() {
        if (batch.rowCount() > 0) {
            ready.add(batch.build());
            batch = new RowBatchBuilder(table.schema().version());
        }
        labelBytes = 0;
    }
}
