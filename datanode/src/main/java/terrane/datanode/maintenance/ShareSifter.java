package terrane.datanode.maintenance;

import terrane.core.scan.TimeRange;
import terrane.core.table.TableSchema;
import terrane.engine.compaction.ShareSieve;
import terrane.engine.manifest.Manifest;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.SourceFile;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Takes the series of other regions out of inherited files, when a compaction reads them.
record ShareSifter(RegionEngine engine, Manifest manifest) {
    /// With older files everywhere, all deletes stay.
    private static final List<TimeRange> OLDER = List.of(TimeRange.ALL);

    /// Writes one inherited file again as the region's own.
    Optional<RegionEngine.Merged> rewrite(List<SourceFile> one, TableSchema schema, Path target)
            throws InterruptedException {
        var sifted = sift(one.getFirst(), schema, target);
        return sifted.isPresent() ? sifted : Optional.of(engine.merge(one, OLDER, schema, target));
    }

    /// A writer that gives another one only the region's rows.
    CompactionFiles.FileWriter before(CompactionFiles.FileWriter writer) {
        return (sources, schema, target) -> {
            var copies =
                    IntStream.range(0, sources.size())
                            .mapToObj(i -> Path.of(target + "-share-" + i))
                            .toList();
            try {
                var own = new ArrayList<SourceFile>();
                for (int i = 0; i < sources.size(); i++) {
                    ownRows(sources.get(i), schema, copies.get(i)).ifPresent(own::add);
                }
                return own.isEmpty()
                        ? Optional.of(new RegionEngine.Merged(Optional.empty(), 0))
                        : writer.write(own, schema, target);
            } finally {
                copies.forEach(CompactionFiles::discard);
            }
        };
    }

    /// @return empty if the region has no row of the file
    private Optional<SourceFile> ownRows(SourceFile source, TableSchema schema, Path copy)
            throws InterruptedException {
        var sifted = sift(source, schema, copy);
        return sifted.isEmpty()
                ? Optional.of(source)
                : sifted.get()
                        .file()
                        .map(file -> new SourceFile(file.path(), file.named(source.file().name())));
    }

    /// @return empty, without a file, if all rows belong to the region
    private Optional<RegionEngine.Merged> sift(SourceFile source, TableSchema schema, Path target)
            throws InterruptedException {
        if (!source.file().isPartial()) {
            return Optional.empty();
        }
        var share = manifest.lineage().ancestry().orElseThrow().share(manifest.region());
        return engine.sift(List.of(source), OLDER, new ShareSieve(share), schema, target);
    }
}
