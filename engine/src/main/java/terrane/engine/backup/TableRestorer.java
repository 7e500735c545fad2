package terrane.engine.backup;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.Incarnation;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.table.Downsampling;
import terrane.core.table.TableSchema;
import terrane.core.table.ThinningOptions;
import terrane.core.time.ParallelTasks;
import terrane.core.wal.IdempotencyWindow;
import terrane.engine.backup.BackupStore.StoredFile;
import terrane.engine.backup.FileVersions.Ranked;
import terrane.engine.compaction.Compactor;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.Manifest.DataFile;
import terrane.engine.manifest.ManifestCodec;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.StorageMark;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/// Writes the files of a table's backup to the shared storage of a cluster, where new regions take
/// them from.
///
/// The versions of the rows are offsets in the log of the old cluster. So each file is written
/// again, with a small number as the version of all its rows, which keeps the order of files that
/// share times. That also reads every byte.
///
/// Several threads may restore different tables at once.
public final class TableRestorer {
    /// Of all tables together. Each takes a processor, memory, and room for two files.
    private static final int REWRITES_AT_ONCE_MAX = 4;

    private final Semaphore rewrites = new Semaphore(REWRITES_AT_ONCE_MAX);
    private final BackupStore backups;
    private final ObjectStore cluster;
    private final Path folder;
    private final Randomness randomness;

    /// @param folder for two files per transfer; nothing is left there
    public TableRestorer(
            BackupStore backups, ObjectStore cluster, Path folder, Randomness randomness) {
        this.backups = backups;
        this.cluster = cluster;
        this.folder = folder;
        this.randomness = randomness;
    }

    /// Restores a table that no flow continues to read.
    public void restore(Backup.TableBackup table, String target, BackupStore.Progress progress)
            throws InterruptedException {
        restore(table, _ -> List.of(), target, progress);
    }

    /// Writes each region to a folder that is named after its number, as manifest version 1.
    ///
    /// @param flowOffsets as [Backup#flowOffsets]
    /// @param target with a slash at its end; no other restore uses it
    public void restore(
            Backup.TableBackup table,
            Function<RegionId, List<WalOffset>> flowOffsets,
            String target,
            BackupStore.Progress progress)
            throws InterruptedException {
        checkLevel(table);
        long sizeBytes = table.files().mapToLong(DataFile::sizeBytes).sum();
        var done = new AtomicLong();
        for (var manifest : table.regions()) {
            var regionFolder = target + manifest.region().number() + "/";
            var files =
                    files(
                            manifest,
                            new FileVersions(manifest.files(), flowOffsets.apply(manifest.region()))
                                    .all(),
                            table.table().schema(),
                            regionFolder,
                            count -> progress.update(done.addAndGet(count), sizeBytes));
            var restored = manifest(manifest, table.table().schema(), files);
            upload(restored, RegionPaths.manifest(regionFolder, 1));
        }
    }

    /// The datanodes of a lower level could not read the manifests, or would ignore the options.
    private void checkLevel(Backup.TableBackup table) throws InterruptedException {
        boolean isThinned =
                ThinningOptions.areIn(table.table().options())
                        || table.regions().stream().anyMatch(Manifest::hasThinning);
        boolean hasHistograms =
                Downsampling.of(table.table().schema()).hasHistograms()
                        || table.regions().stream().anyMatch(Manifest::lacksHistograms);
        var needed = hasHistograms ? FormatLevel.THINNED_HISTOGRAMS : FormatLevel.METRICS;
        if (isThinned
                && StorageMark.read(cluster)
                        .filter(mark -> mark.level().isAtLeast(needed))
                        .isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.FORMAT_TOO_OLD,
                    "a table with downsampling or retention by selector needs format level %s; run"
                            + " 'terrane upgrade' first: table=%s",
                    needed,
                    table.table().name());
        }
    }

    /// Only this restore uses the name, so an upload, which overwrites, does no harm.
    private void upload(Manifest manifest, String object) throws InterruptedException {
        var local = folder.resolve(manifest.region() + "-manifest");
        try {
            Files.write(local, ManifestCodec.encode(manifest));
            cluster.upload(object, local);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write a temporary file: " + local, e);
        } finally {
            BackupStore.delete(local);
        }
    }

    private interface Counter {
        void add(long bytes);
    }

    private List<DataFile> files(
            Manifest manifest,
            List<Ranked> ranked,
            TableSchema schema,
            String target,
            Counter counter)
            throws InterruptedException {
        var restored = new ConcurrentHashMap<String, DataFile>();
        ParallelTasks.forEach(
                ranked,
                REWRITES_AT_ONCE_MAX,
                each -> {
                    var file = new StoredFile(manifest.cluster(), manifest.region(), each.file());
                    rewrites.acquire();
                    try {
                        rewrite(file, each.version(), ranked, schema, target)
                                .ifPresent(result -> restored.put(each.file().name(), result));
                    } finally {
                        rewrites.release();
                    }
                    counter.add(each.file().sizeBytes());
                });
        return manifest.files().stream()
                .flatMap(file -> Optional.ofNullable(restored.get(file.name())).stream())
                .toList();
    }

    /// @return empty if the file had only deletes, of rows that no older file has
    private Optional<DataFile> rewrite(
            StoredFile file, long version, List<Ranked> ranked, TableSchema schema, String target)
            throws InterruptedException {
        var offset = new WalOffset(version);
        var older =
                ranked.stream()
                        .filter(each -> each.version() < version)
                        .map(each -> each.file().times())
                        .toList();
        var local = folder.resolve(file.region() + "-" + BackupStore.localName(file.file()));
        var rewritten = local.resolveSibling(local.getFileName() + ".restored");
        try {
            backups.download(file, local);
            var output = Compactor.merge(List.of(local), older, schema, offset, rewritten);
            if (output.rowCount() == 0) {
                return Optional.empty();
            }
            var result =
                    new DataFile(
                            RegionPaths.newFile(Epoch.NONE, randomness.nextLong()),
                            Files.size(rewritten),
                            output.rowCount(),
                            output.times().from(),
                            output.times().to(),
                            offset,
                            offset,
                            schema.version(),
                            output.hasState());
            cluster.upload(target + result.name(), rewritten);
            return Optional.of(result.with(file.file().thinning()));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot rewrite a data file: " + local, e);
        } finally {
            BackupStore.delete(local);
            BackupStore.delete(rewritten);
        }
    }

    /// The log position is that of no log. The region's first leader sets it.
    private static Manifest manifest(Manifest backup, TableSchema schema, List<DataFile> files) {
        long last = files.stream().mapToLong(file -> file.lastOffset().value()).max().orElse(-1);
        var end = new WalOffset(last + 1);
        return new Manifest(
                backup.cluster(),
                backup.region(),
                1,
                new Manifest.Writer(Epoch.NONE, new Incarnation(0, 0), 0),
                new WalPartition("", 0),
                "",
                schema,
                end,
                Epoch.NONE,
                files,
                new IdempotencyWindow.Image(end, List.of()),
                List.of(),
                List.of());
    }
}
