package terrane.query.promql.cardinality;

import terrane.core.histogram.NativeHistogram;
import terrane.core.scan.PresenceSink;
import terrane.core.scan.SeriesChoice;
import terrane.query.promql.QueryMemory;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;

/// A scan that reads no rows, and passes each text of labels on. One thread at a time does, and a
/// text may come several times.
final class LabelPass implements PresenceSink {
    private final SeriesChoice choice;
    private final Consumer<byte[]> receiver;

    LabelPass(SeriesChoice choice, Consumer<byte[]> receiver) {
        this.choice = choice;
        this.receiver = receiver;
    }

    @Override
    public SeriesChoice choice() {
        return choice;
    }

    @Override
    public synchronized int openLabels(byte[] json) {
        QueryMemory.checkInterrupt();
        receiver.accept(json);
        return UNWANTED;
    }

    @Override
    public int open(List<String> tags) {
        return openLabels(tags.getLast().getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public long sinceMillis() {
        return Long.MIN_VALUE;
    }

    @Override
    public int openMetric(byte[] dataId) {
        return UNWANTED;
    }

    @Override
    public int openSeries(int metric, int labels) {
        return UNWANTED;
    }

    @Override
    public void addRow(int series, long millis) {}

    @Override
    public void add(int series, long[] times, double[] values, int from, int to) {}

    @Override
    public void add(int series, long time, NativeHistogram histogram) {}

    @Override
    public void end() {}
}
