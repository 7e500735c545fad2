package terrane.engine.scan;

import terrane.core.scan.TimeRange;
import terrane.core.table.MetricTables;
import terrane.core.table.TableSchema;
import terrane.engine.index.SeriesBounds;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.page.ScanCache;
import terrane.engine.parquet.FileColumn;
import terrane.engine.parquet.ParquetReader;
import terrane.engine.parquet.RangeReader;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.SourceFile;
import terrane.engine.series.FileCaches;

import java.io.IOException;

/// Finds bounds of the series that have deletes in a region of a physical table. Only the rows of
/// series within them must be merged to see whether any are left.
final class DeletedSeries {
    private DeletedSeries() {}

    private record OfFile(SeriesBounds bounds, long sizeBytes) implements ScanCache.Entry {}

    static SeriesBounds find(RegionEngine.RegionSources region, TimeRange times, FileCaches files)
            throws IOException {
        var bounds = new SeriesBounds();
        for (var source : region.files()) {
            if (source.file().hasState() && source.file().times().overlaps(times)) {
                bounds.add(find(source, region.schema(), files));
            }
        }
        for (var memtable : region.memtables()) {
            if (memtable.hasDeletes() && memtable.times().overlaps(times)) {
                memtable.seriesWithDeletes().stream()
                        .forEach(number -> add(memtable.series(), number, bounds));
            }
        }
        return bounds;
    }

    private static SeriesBounds find(SourceFile source, TableSchema schema, FileCaches files)
            throws IOException {
        var key = new ScanCache.Key(source.file().name(), OfFile.class, 0);
        if (files.answers().find(key) instanceof OfFile known) {
            return known.bounds();
        }
        var bounds = new SeriesBounds();
        var index = files.index(source.file().name(), source.path(), schema);
        int count =
                index.footer().hasColumn(FileColumn.STATE.fieldId()) ? index.series().count() : 0;
        try (var file = RangeReader.open(source.path());
                var reader = new ParquetReader(file, index.footer())) {
            for (int number = 0; number < count; number++) {
                if (hasDelete(
                        reader, index.index().firstRow(number), index.index().endRow(number))) {
                    add(index.series(), number, bounds);
                }
            }
        }
        files.answers().put(key, new OfFile(bounds, bounds.sizeBytes()));
        return bounds;
    }

    private static boolean hasDelete(ParquetReader reader, int from, int to) throws IOException {
        int row = from;
        while (row < to) {
            var page = reader.page(FileColumn.STATE.fieldId(), row);
            long[] states = page.longs();
            for (int end = Math.min(to, page.endRow()); row < end; row++) {
                if (states[row - page.firstRow()] == FileColumn.DELETED) {
                    return true;
                }
            }
        }
        return false;
    }

    private static void add(SeriesTable.View series, int number, SeriesBounds bounds) {
        bounds.add(
                value(series, MetricTables.DATA_ID_COLUMN, number),
                value(series, MetricTables.LABELS_COLUMN, number));
    }

    private static byte[] value(SeriesTable.View series, int columnId, int number) {
        return series.tag(columnId)
                .filter(tag -> tag.codes()[number] > 0)
                .map(tag -> tag.value(tag.codes()[number] - 1))
                .orElse(new byte[0]);
    }
}
