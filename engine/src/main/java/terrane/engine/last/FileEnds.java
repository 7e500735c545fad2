package terrane.engine.last;

import terrane.engine.compute.PieceWorker;
import terrane.engine.parquet.FileColumn;
import terrane.engine.parquet.RangeReader;
import terrane.engine.parquet.SeriesIndex;
import terrane.engine.series.SeriesSlice;
import terrane.engine.series.SortedSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;

/// Reads where the wanted series of data files end.
final class FileEnds {
    private FileEnds() {}

    /// @param to later rows do not count
    /// @return the greatest such bound with the same result
    static long read(SeriesSlice.LocalFile file, long to, LastRowQuery query, RowOffers sink)
            throws IOException {
        try (var bytes = RangeReader.open(file.path());
                var rows = query.open(file)) {
            var index = query.series(file, bytes);
            long same = Long.MAX_VALUE;
            for (int from = 0; from < index.series().count(); from += RowOffers.CHUNK_SERIES) {
                PieceWorker.checkInterrupt();
                int[] numbers =
                        query.wanted(
                                index.series(),
                                from,
                                Math.min(index.series().count(), from + RowOffers.CHUNK_SERIES));
                int[] partitions = sink.partitions(index.series(), numbers);
                for (int i = 0; i < numbers.length; i++) {
                    same =
                            Math.min(
                                    same,
                                    offer(
                                            rows,
                                            index.index(),
                                            numbers[i],
                                            partitions[i],
                                            to,
                                            sink));
                }
            }
            return same;
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause());
        }
    }

    /// @return as [#read]
    private static long offer(
            SortedSource rows,
            SeriesIndex index,
            int series,
            int partition,
            long to,
            RowOffers sink)
            throws IOException {
        if (!sink.wants(partition)) {
            return Long.MAX_VALUE;
        }
        int first = index.firstRow(series);
        int end = index.endRow(series);
        int behind = time(rows, end - 1) <= to ? end : rows.firstAtOrAfter(first, end, to + 1);
        if (behind > first) {
            sink.offer(
                    partition,
                    time(rows, behind - 1),
                    behind - 1,
                    rows.state(behind - 1) == FileColumn.DELETED);
        }
        return behind == end ? Long.MAX_VALUE : time(rows, behind) - 1;
    }

    private static long time(SortedSource rows, int row) throws IOException {
        return rows.times(row).time(row);
    }
}
