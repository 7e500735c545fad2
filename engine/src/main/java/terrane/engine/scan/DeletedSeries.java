package terrane.engine.scan;

import terrane.core.scan.SeriesChoice;
import terrane.core.scan.TimeRange;
import terrane.core.table.MetricTables;
import terrane.core.table.TableSchema;
import terrane.core.tags.TagHashes;
import terrane.core.tags.TagSieve;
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
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The series that have deletes in a region of a physical table. Only their rows must be merged to
/// see whether any are left.
///
/// Bounds let an index leave most others out. But those of one host and one metric together have
/// all series, so hashes decide within them. Another series with such a hash is merely merged too.
final class DeletedSeries {
    private final SeriesBounds bounds = new SeriesBounds();
    private final BitSet hashes = new BitSet();

    private record OfSource(SeriesBounds bounds, int[] hashes, long sizeBytes)
            implements ScanCache.Entry {}

    DeletedSeries(RegionEngine.RegionSources region, TimeRange times, FileCaches files)
            throws IOException {
        for (var source : region.files()) {
            if (source.file().hasState() && source.file().times().overlaps(times)) {
                add(find(source, region.schema(), files));
            }
        }
        for (var memtable : region.memtables()) {
            if (memtable.hasDeletes() && memtable.times().overlaps(times)) {
                add(describe(memtable.series(), memtable.seriesWithDeletes()));
            }
        }
    }

    private void add(OfSource source) {
        bounds.add(source.bounds());
        Arrays.stream(source.hashes()).forEach(hashes::set);
    }

    /// The part of a search that has deletes, for all of its series; empty if there is none.
    Optional<SeriesBounds.Search> inside(SeriesBounds.Search all) {
        return bounds.inside(all)
                .map(some ->
                        new SeriesBounds.Search(
                                some.onTags(),
                                new SeriesChoice(some.choice().conditions(), Optional.empty()),
                                Optional.of(sieve())));
    }

    /// The other series of the search, each in one part.
    List<SeriesBounds.Search> outside(SeriesBounds.Search all) {
        var within =
                bounds.inside(all)
                        .map(some ->
                                new SeriesBounds.Search(
                                        some.onTags(),
                                        some.choice(),
                                        Optional.of(sieve().negate())));
        return Stream.concat(bounds.outside(all).stream(), within.stream()).toList();
    }

    private TagSieve sieve() {
        return tags -> {
            var own = new TagHashes(tags);
            return series -> hashes.get(own.of(series));
        };
    }

    private static OfSource find(SourceFile source, TableSchema schema, FileCaches files)
            throws IOException {
        var key = new ScanCache.Key(source.file().name(), OfSource.class, 0);
        if (files.pages().find(key) instanceof OfSource known) {
            return known;
        }
        var index = files.index(source.file().name(), source.path(), schema);
        int count =
                index.footer().hasColumn(FileColumn.STATE.fieldId()) ? index.series().count() : 0;
        var numbers = new BitSet();
        try (var file = RangeReader.open(source.path());
                var reader = new ParquetReader(file, index.footer())) {
            for (int number = 0; number < count; number++) {
                numbers.set(
                        number,
                        hasDelete(
                                reader,
                                index.index().firstRow(number),
                                index.index().endRow(number)));
            }
        }
        var found = describe(index.series(), numbers);
        files.pages().putUnlessHuge(key, found);
        return found;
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

    private static OfSource describe(SeriesTable.View all, BitSet numbers) {
        var bounds = new SeriesBounds();
        int[] hashes = new int[numbers.cardinality()];
        if (hashes.length > 0) {
            var series = all.select(numbers.stream().toArray());
            var metrics = series.tag(MetricTables.DATA_ID_COLUMN).orElseThrow();
            var texts = series.tag(MetricTables.LABELS_COLUMN).orElseThrow();
            Arrays.setAll(hashes, new TagHashes(List.of(metrics, texts))::of);
            // The bounds do not say which metric goes with which labels.
            for (int i = 0; i < Math.max(metrics.valueCount(), texts.valueCount()); i++) {
                bounds.add(
                        metrics.value(i % metrics.valueCount()),
                        texts.value(i % texts.valueCount()));
            }
        }
        return new OfSource(
                bounds, hashes, bounds.sizeBytes() + (long) Integer.BYTES * hashes.length);
    }
}
