package terrane.engine.version;

import terrane.core.scan.TimeRange;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.page.ScanCache;
import terrane.engine.series.DataFileIndexCache.DataFileIndex;
import terrane.engine.series.DataFileRows;
import terrane.engine.series.MemtableRows;
import terrane.engine.series.SeriesSlice;
import terrane.engine.series.SortedSource;

import java.util.function.Supplier;

/// A file or a block of a memtable: it never changes, and has one version of a row at most.
///
/// @param name by which caches know it
/// @param rowCount at most so many
record VersionSource(
        Object name,
        TimeRange times,
        long rowCount,
        boolean hasDeletes,
        SeriesTable.View series,
        Supplier<SortedSource> rows) {
    /// The mode decides which rows a block has.
    private record BlockName(Object memtable, int from, int to, MergeMode mode) {}

    static VersionSource of(
            SeriesSlice.LocalFile local, DataFileIndex index, TableSchema schema, ScanCache pages) {
        var file = local.file();
        int timeId = schema.timeIndex().id();
        return new VersionSource(
                file.name(),
                file.times(),
                file.rowCount(),
                file.hasState(),
                index.series(),
                () -> new DataFileRows(file.name(), local.path(), index, timeId, pages));
    }

    static VersionSource of(MemtableRows.Part part, TableSchema schema, ScanCache pages) {
        var records = part.records();
        return new VersionSource(
                name(part, schema),
                records.times(),
                records.rowCount(),
                records.hasDeletes(),
                records.series(),
                () -> part.rows(schema, pages));
    }

    static VersionSource flat(MemtableRows.Part part, TableSchema schema, ScanCache pages) {
        var records = part.records();
        return new VersionSource(
                name(part, schema),
                records.times(),
                records.rowCount(),
                records.hasDeletes(),
                SeriesTable.View.FLAT,
                () -> part.flatRows(schema, pages));
    }

    boolean isFlat() {
        return series.equals(SeriesTable.View.FLAT);
    }

    boolean isBlockOf(MemtableSnapshot memtable) {
        return name instanceof BlockName block && block.memtable().equals(memtable.identity());
    }

    static Object name(MemtableRows.Part part, TableSchema schema) {
        return new BlockName(part.records().identity(), part.from(), part.to(), schema.mergeMode());
    }
}
