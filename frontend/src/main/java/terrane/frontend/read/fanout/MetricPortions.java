package terrane.frontend.read.fanout;

import terrane.core.catalog.CatalogObject.LogicalTable;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// Divides the metrics of a selector so that each portion fits into one request.
public final class MetricPortions implements Iterator<List<LogicalTable>> {
    /// A request has the data id of each metric twice and its name once, and a message has 8 MiB.
    /// These are about 20,000 metrics, which take several times as much while they are sent.
    private static final int NAME_BYTES_MAX = 2 << 20;

    private final Iterator<LogicalTable> metrics;

    public MetricPortions(Iterator<LogicalTable> metrics) {
        this.metrics = metrics;
    }

    @Override
    public boolean hasNext() {
        return metrics.hasNext();
    }

    @Override
    public List<LogicalTable> next() {
        var portion = new ArrayList<LogicalTable>();
        long bytes = 0;
        do {
            var metric = metrics.next();
            portion.add(metric);
            bytes += 2L * metric.dataId().length() + metric.name().table().length() + 4;
        } while (bytes < NAME_BYTES_MAX && metrics.hasNext());
        return portion;
    }
}
