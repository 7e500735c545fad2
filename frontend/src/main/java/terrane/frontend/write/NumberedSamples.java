package terrane.frontend.write;

import terrane.core.TableId;
import terrane.core.catalog.CatalogObject;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowBatch;
import terrane.core.table.MetricTables;
import terrane.core.table.Table;
import terrane.frontend.write.series.SingleSamples;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// Brings the samples of one request to a [NumberedWrite], and decodes the labels that it asks for.
final class NumberedSamples implements NumberedWrite.Source {
    /// Finds the table of each shape.
    interface Metrics {
        List<Optional<CatalogObject.LogicalTable>> of(MetricSamples samples);
    }

    private final MetricSamples.Request request;
    private final SingleSamples singles;
    private final NumberedWrite write;
    private final Metrics metrics;
    private final MetricSamples others;

    /// By a row of `singles`, the number of its sample among `others`, or -1.
    private final int[] sampleOfRow;

    NumberedSamples(
            MetricSamples.Request request,
            SingleSamples singles,
            NumberedWrite write,
            Metrics metrics)
            throws IOException {
        this.request = request;
        this.singles = singles;
        this.write = write;
        this.metrics = metrics;
        this.sampleOfRow = new int[singles.fingerprints().count()];
        Arrays.fill(sampleOfRow, -1);
        this.others = request.decode(write.known(), sampleOfRow);
    }

    /// All but the samples of known series.
    MetricSamples others() {
        return others;
    }

    boolean hasKnown() {
        return write.knownCount() > 0;
    }

    /// @param tables the rows of [#others]
    /// @param dataIds from which these were made
    long write(
            List<TableRows> tables,
            Map<TableId, Map<Integer, String>> dataIds,
            IdempotencyKeyFactory.RequestKeys keys,
            WriteDeadline deadline)
            throws InterruptedException {
        var tagged = new ArrayList<NumberedWrite.Tagged>();
        for (var rows : tables) {
            int[] samples = others.written(Objects.requireNonNull(dataIds.get(rows.table().id())));
            tagged.add(new NumberedWrite.Tagged(rows, fingerprints(rows, samples)));
        }
        return write.write(this, tagged, keys, deadline);
    }

    private int[] fingerprints(TableRows rows, int[] samples) {
        int[] rowOfSample = new int[others.count()];
        Arrays.fill(rowOfSample, -1);
        for (int row = 0; row < sampleOfRow.length; row++) {
            if (sampleOfRow[row] >= 0) {
                rowOfSample[sampleOfRow[row]] = row;
            }
        }
        int[] found = new int[samples.length];
        int at = 0;
        for (var batch : rows.batches()) {
            var ids = (ColumnValues.Bytes) batch.column(MetricTables.DATA_ID_COLUMN).orElseThrow();
            var labels =
                    (ColumnValues.Bytes) batch.column(MetricTables.LABELS_COLUMN).orElseThrow();
            for (int i = 0; i < batch.rowCount(); i++, at++) {
                int row = rowOfSample[samples[at]];
                int bytes =
                        ids.dictionary()[ids.codes()[i]].length
                                + labels.dictionary()[labels.codes()[i]].length;
                found[at] = row >= 0 && bytes <= singles.fingerprints().tagBytesMax(row) ? row : -1;
            }
        }
        return found;
    }

    @Override
    public RowBatch withoutTags(Table table, int[] rows) {
        return singles.withoutTags(table.schema(), rows);
    }

    @Override
    public List<RowBatch> withTags(Table table, int[] rows) {
        MetricSamples samples;
        try {
            samples = request.decode(rows);
        } catch (IOException e) {
            throw new IllegalStateException("the labels of known series are malformed", e);
        }
        var tables = metrics.of(samples);
        var dataIds = new HashMap<Integer, String>();
        for (int shape = 0; shape < tables.size(); shape++) {
            var metric = tables.get(shape).orElse(null);
            if (metric != null && metric.physical().equals(table.id())) {
                dataIds.put(shape, metric.dataId());
            }
        }
        return samples.rows(table, dataIds).batches();
    }
}
