package terrane.engine.top;

import terrane.core.table.Column;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesRun;
import terrane.engine.series.SortedSource;
import terrane.engine.series.SourcePages;
import terrane.engine.text.FileTexts;

import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;

/// Reads the columns of rows that a scan has chosen by their keys alone. Most rows that are among
/// the first for a while are beaten later, and their pages are then never decoded or fetched.
public final class DeferredRows {
    /// Rows that lie closer are copied together.
    private static final int RUN_ROWS = FileTexts.FEW_ROWS;

    private final List<Column> columns;
    private final int[] textIds;

    /// Where a row lies.
    public record RowAddress(SortedSource.Opening source, int series, int row) {}

    /// Gets some rows of a run.
    public interface RunTaker {
        /// @param places in the run's values; the first `count` are in use
        void take(SeriesRun run, int[] places, int count) throws IOException;
    }

    /// @param columns as in a [SeriesRequest]
    public DeferredRows(List<Column> columns) {
        this.columns = columns;
        this.textIds = SeriesRequest.textIds(columns);
    }

    /// Opens each source once, and goes through it from its begin.
    public void read(List<RowAddress> rows, RunTaker taker) throws IOException {
        var bySource =
                rows.stream()
                        .sorted(Comparator.comparingInt(RowAddress::row))
                        .collect(
                                Collectors.groupingBy(
                                        RowAddress::source,
                                        LinkedHashMap::new,
                                        Collectors.toList()));
        for (var entry : bySource.entrySet()) {
            try (var source = entry.getKey().open()) {
                read(source, entry.getValue(), taker);
            }
        }
    }

    private void read(SortedSource source, List<RowAddress> rows, RunTaker taker)
            throws IOException {
        source.prefetch(columns, rows.stream().mapToInt(RowAddress::row).toArray());
        var pages = new SourcePages(source, columns);
        int[] places = new int[RUN_ROWS];
        for (int next = 0; next < rows.size(); ) {
            var first = rows.get(next);
            int end = Math.min(first.row + RUN_ROWS, source.pageEnd(first.row));
            for (int id : textIds) {
                end = Math.min(end, source.textsEnd(id, first.row));
            }
            int count = 0;
            while (next < rows.size()
                    && rows.get(next).row < end
                    && rows.get(next).series == first.series) {
                places[count++] = rows.get(next++).row - first.row;
            }
            taker.take(
                    pages.run(first.series, first.row, first.row + places[count - 1] + 1),
                    places,
                    count);
        }
    }
}
