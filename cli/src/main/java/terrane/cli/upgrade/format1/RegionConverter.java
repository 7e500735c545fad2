package terrane.cli.upgrade.format1;

import terrane.cli.output.Screen;
import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.catalog.CatalogImport;
import terrane.core.table.TableSchema;
import terrane.core.time.Clock;
import terrane.core.wal.IdempotencyWindow;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.ManifestCodec;
import terrane.engine.manifest.ManifestStore;
import terrane.engine.manifest.ManifestWriteResult;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.region.ParquetFlushWriter;
import terrane.engine.storage.ObjectStore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Collectors;

/// Converts one region after the other. A region is converted at the moment when its next manifest
/// version exists, which has the current format. Before that no object of format 1 is changed;
/// afterwards they move to the old state.
final class RegionConverter implements AutoCloseable {
    private static final Duration MANIFEST_TIMEOUT = Duration.ofSeconds(30);

    private final ClusterId cluster;
    private final ObjectStore store;
    private final UnflushedRecords log;
    private final Clock clock;
    private final Screen screen;
    private final RegionFileWriter.Tools tools;
    private final OldDataFiles oldFiles = new OldDataFiles();

    /// @param fileRows that were read from files of format 1
    /// @param storedRows that the region's files have now: versions of a row in the log are merged
    record Counts(long fileRows, long logRows, long storedRows) {
        Counts plus(Counts other) {
            return new Counts(
                    fileRows + other.fileRows,
                    logRows + other.logRows,
                    storedRows + other.storedRows);
        }

        String describe() {
            return "%,d rows read from files, %,d from the log; %,d stored"
                    .formatted(fileRows, logRows, storedRows);
        }
    }

    RegionConverter(
            ClusterId cluster,
            ObjectStore store,
            UnflushedRecords log,
            Path folder,
            Clock clock,
            Randomness randomness,
            Screen screen) {
        this.cluster = cluster;
        this.store = store;
        this.log = log;
        this.clock = clock;
        this.screen = screen;
        this.tools =
                new RegionFileWriter.Tools(store, new ParquetFlushWriter(), folder, randomness);
    }

    /// Safe to repeat. A region that is converted gets the rows that were appended since.
    Counts convert(ConversionPlan.Region region) throws InterruptedException, IOException {
        var tail = log.tail(region.id());
        var latest =
                region.isConverted() && tail.rowCount() == 0
                        ? region.manifest().orElseThrow()
                        : rewrite(region, tail);
        var paths = new RegionPaths(region.id());
        var needed =
                latest.files().stream()
                        .map(paths::object)
                        .collect(Collectors.toCollection(HashSet::new));
        needed.add(RegionPaths.manifest(paths.folder(), latest.version()));
        for (var object : region.objects()) {
            if (needed.contains(object)) {
                continue;
            }
            if (RegionFileWriter.isConverted(paths, object)) {
                store.delete(object); // of an attempt that was interrupted
            } else {
                new ConversionStore(store).moveAside(object);
            }
        }
        return new Counts(
                region.isConverted() ? 0 : rowCount(region.files()),
                tail.rowCount(),
                rowCount(latest.files()));
    }

    private static long rowCount(List<Manifest.DataFile> files) {
        return files.stream().mapToLong(Manifest.DataFile::rowCount).sum();
    }

    private Manifest rewrite(ConversionPlan.Region region, UnflushedRecords.Tail tail)
            throws InterruptedException, IOException {
        var paths = new RegionPaths(region.id());
        var partition = region.record().wal();
        var writer =
                new RegionFileWriter(
                        tools,
                        region.id(),
                        region.table().schema(),
                        region.isConverted() ? region.files() : List.of());
        if (!region.isConverted()) {
            copyFiles(region, writer);
        }
        var keys = IdempotencyWindow.of(keys(region));
        tail.forEach((offset, record) -> {
            writer.append(record.rows().orElseThrow());
            record.key().ifPresent(key -> keys.add(key, offset));
        });
        writer.flush();
        if (tail.rowCount() > 0) { // the metasrv will prune these records
            store.upload(
                    ConversionStore.OLD + paths.folder() + "wal-" + log.end(partition),
                    tail.file());
        }
        Files.deleteIfExists(tail.file());
        log.fill(partition, writer.nextVersion());
        var manifests =
                new ManifestStore(
                        store, cluster, paths, clock, tools.randomness(), MANIFEST_TIMEOUT);
        var next =
                new Manifest(
                        cluster,
                        region.id(),
                        region.manifest().map(Manifest::version).orElse(0L) + 1,
                        manifests.writer(region.epoch(), CatalogImport.NOBODY),
                        partition,
                        log.topicId(partition),
                        region.table().schema(),
                        log.end(partition),
                        tail.fenceEpoch(),
                        writer.files(),
                        keys.image(),
                        region.manifest().map(Manifest::skipped).orElse(List.of()),
                        List.of());
        if (!(manifests.create(next) instanceof ManifestWriteResult.Created)) {
            throw TerraneException.unavailable(
                    ErrorCode.STORAGE_UNAVAILABLE,
                    "cannot create the manifest of a region; check that the storage replies and"
                            + " that no datanode runs, and run 'terrane upgrade' again: region=%s",
                    region.id());
        }
        return next;
    }

    private void copyFiles(ConversionPlan.Region region, RegionFileWriter writer)
            throws InterruptedException, IOException {
        var files =
                region.files().stream()
                        .sorted(Comparator.comparing(Manifest.DataFile::lastOffset))
                        .toList();
        int done = 0;
        for (var file : files) {
            screen.progress(
                    "region %s: file %d of %d".formatted(region.id(), ++done, files.size()));
            copy(
                    new RegionPaths(region.id()).object(file),
                    file.rowCount(),
                    region.table().schema(),
                    writer);
        }
    }

    /// The plan leaves the keys out, because they take megabytes for each region.
    private IdempotencyWindow.Image keys(ConversionPlan.Region region) throws InterruptedException {
        if (region.manifest().isEmpty()) {
            return new IdempotencyWindow.Image(log.end(region.record().wal()), List.of());
        }
        var name =
                RegionPaths.manifest(
                        new RegionPaths(region.id()).folder(), region.manifest().get().version());
        byte[] bytes = store.read(name).orElseThrow(() -> missing(name));
        return OldManifest.read(bytes).orElseGet(() -> ManifestCodec.decode(bytes)).keys();
    }

    private void copy(String object, long expectedRows, TableSchema schema, RegionFileWriter writer)
            throws InterruptedException, IOException {
        // DuckDB remembers files by their names.
        var file =
                tools.folder()
                        .resolve("old-%016x.parquet".formatted(tools.randomness().nextLong()));
        if (!store.download(object, file)) {
            throw missing(object);
        }
        long rowCount;
        try {
            rowCount = oldFiles.read(file, schema, writer::append);
        } catch (SQLException e) {
            throw new TerraneException.Corrupt(
                    ErrorCode.CORRUPT_FILE,
                    "a data file is unreadable; restore it from a copy of the storage, and run"
                            + " 'terrane upgrade' again: object="
                            + object,
                    e);
        }
        if (rowCount != expectedRows) {
            throw TerraneException.corrupt(
                    ErrorCode.CORRUPT_FILE,
                    "a data file has other rows than its manifest says; restore it from a copy of"
                            + " the storage, and run 'terrane upgrade' again: object=%s rows=%d"
                            + " expected=%d",
                    object,
                    rowCount,
                    expectedRows);
        }
        writer.flush();
        Files.delete(file);
    }

    private static TerraneException missing(String object) {
        return TerraneException.unavailable(
                ErrorCode.STORAGE_UNAVAILABLE,
                "an object was deleted during the conversion; stop every process of the cluster,"
                        + " and run 'terrane upgrade' again: object=%s",
                object);
    }

    @Override
    public void close() {
        tools.writer().close();
        oldFiles.close();
    }
}
