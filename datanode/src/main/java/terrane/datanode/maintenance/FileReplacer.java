package terrane.datanode.maintenance;

import terrane.core.Epoch;
import terrane.core.Node;
import terrane.core.TerraneException;
import terrane.core.scan.TimeRange;
import terrane.core.table.TableSchema;
import terrane.core.time.Clock;
import terrane.core.time.ParallelTasks;
import terrane.datanode.replica.RegionReplica;
import terrane.datanode.replica.RegionRole;
import terrane.engine.compaction.DeleteSieve;
import terrane.engine.compaction.DivisionPicker;
import terrane.engine.compaction.ObsoleteRows;
import terrane.engine.compaction.RowSieve;
import terrane.engine.compaction.SampleSieve;
import terrane.engine.compaction.ThinningPicker;
import terrane.engine.manifest.FileThinning;
import terrane.engine.manifest.Manifest.DataFile;
import terrane.engine.region.RegionEngine;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/// Carries out one step of a region's compaction: writes files, and has one manifest version list
/// them in the place of others. Each method returns false if its results were not needed any more.
///
/// A merge holds no lock, so writes, flushes and handovers never wait for one. Only the manifest
/// version is created under the `ManifestLock`. If the region has another leader by then, or one of
/// the files is gone, the new files are given up. [Housekeeping] deletes these, and the replaced
/// ones when no scan can read them.
///
/// @param schema by which the step was chosen
record FileReplacer(Dependencies uses, RegionReplica replica, Epoch epoch, TableSchema schema) {
    private static final System.Logger LOG = System.getLogger(FileReplacer.class.getName());

    /// While the region is being flushed or moved.
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    /// With older files everywhere, all deletes stay.
    private static final List<TimeRange> KEEPING_DELETES = List.of(TimeRange.ALL);

    record Dependencies(
            RegionEngine engine,
            CompactionFiles files,
            Node node,
            Clock clock,
            CompactionScheduler.Listener listener,
            BooleanSupplier isClosed) {}

    /// Replaces inherited files by the region's own.
    boolean rewriteInherited(List<DataFile> files) throws InterruptedException {
        return replaceEach(alone(files), _ -> sifter()::rewrite, _ -> {});
    }

    /// Replaces the files of each merge by one, without the obsolete rows that no older file has
    /// versions of.
    boolean merge(List<List<DataFile>> merges) throws InterruptedException {
        return replaceEach(merges, files -> sifter().before(merging(files)), this::count);
    }

    private CompactionFiles.FileWriter merging(List<DataFile> files) {
        var oldest = files.getFirst().firstOffset();
        var older =
                replica.data().files().stream()
                        .filter(file -> file.lastOffset().isBelow(oldest))
                        .filter(file ->
                                files.stream().anyMatch(own -> own.times().overlaps(file.times())))
                        .map(DataFile::times)
                        .toList();
        var obsolete = new ObsoleteRows(replica.region().table(), schema, uses.clock().now());
        // One file alone is here for its deletes, and must be rewritten.
        return files.size() > 1 && files.stream().anyMatch(obsolete::mayBeIn)
                ? sifting(older, obsolete.sieve(older))
                : keepingAll(older);
    }

    private CompactionFiles.FileWriter keepingAll(List<TimeRange> older) {
        return (sources, columns, local) ->
                Optional.of(uses.engine().merge(sources, older, columns, local));
    }

    /// Replaces the files that have rows which a sieve does not keep.
    ///
    /// @param left gets the names of what is left of the files
    boolean purge(List<DataFile> files, RowSieve sieve, Set<String> left)
            throws InterruptedException {
        return replaceEach(
                alone(files),
                _ -> sifter().before(sifting(KEEPING_DELETES, sieve)),
                output -> {
                    count(output);
                    results(output).forEach(file -> left.add(file.name()));
                });
    }

    private static List<List<DataFile>> alone(List<DataFile> files) {
        return files.stream().map(List::of).toList();
    }

    /// After a failure it keeps what the other merges have written, or a damaged file would have
    /// them repeated for ever.
    private boolean replaceEach(
            List<List<DataFile>> merges,
            Function<List<DataFile>, CompactionFiles.FileWriter> writers,
            Consumer<CompactionFiles.Output> onReplaced)
            throws InterruptedException {
        var written = new ConcurrentLinkedQueue<CompactionFiles.Output>();
        try {
            ParallelTasks.forEach(
                    merges,
                    CompactionFiles.TRANSFERS_MAX,
                    files ->
                            written.add(
                                    uses.files()
                                            .write(replica, epoch, files, writers.apply(files))));
        } catch (TerraneException e) {
            var _ = publish(written, onReplaced);
            throw e;
        }
        return publish(written, onReplaced);
    }

    private boolean publish(
            Collection<CompactionFiles.Output> outputs, Consumer<CompactionFiles.Output> onReplaced)
            throws InterruptedException {
        var changed = outputs.stream().filter(each -> each.merged().isPresent()).toList();
        var inputs = changed.stream().flatMap(each -> each.inputs().stream()).toList();
        var results = changed.stream().flatMap(each -> results(each).stream()).toList();
        // A user may have taken a mistake back while rows were being removed.
        boolean hasSameTtl = replica.data().schema().ttl().equals(schema.ttl());
        if (!changed.isEmpty() && !(hasSameTtl && replace(inputs, results))) {
            return false;
        }
        outputs.forEach(onReplaced);
        return true;
    }

    private static List<DataFile> results(CompactionFiles.Output output) {
        var inputs = output.inputs();
        return output.files(
                inputs.size() == 1 ? inputs.getFirst().thinning() : FileThinning.ofMerged(inputs));
    }

    private void count(CompactionFiles.Output output) {
        output.merged().ifPresent(merged -> uses.listener().onCompaction(output.inputs(), merged));
    }

    boolean thin(RegionThinning thinning, ThinningPicker.Task task) throws InterruptedException {
        return switch (task) {
            // The region's own rows of a partial file may all lie on one side.
            case ThinningPicker.Task.Cut(var file, long time) ->
                    file.isPartial()
                            ? rewriteInherited(List.of(file))
                            : divide(List.of(new DivisionPicker.Division(file, List.of(time))));
            case ThinningPicker.Task.Rewrite(var files, var times) ->
                    rewrite(thinning, files, times, thinning.sieve(times.to()));
            case ThinningPicker.Task.Expire(var file) ->
                    rewrite(
                            thinning,
                            List.of(file),
                            file.times(),
                            thinning.sieveOfExpired(file.maxTime()));
            case ThinningPicker.Task.Erase(var deletes, var older) -> erase(deletes, older);
        };
    }

    /// Replaces each file by its parts, which have its place in the log.
    boolean divide(List<DivisionPicker.Division> divisions) throws InterruptedException {
        var parts = new ConcurrentLinkedQueue<DataFile>();
        ParallelTasks.forEach(
                divisions,
                CompactionFiles.TRANSFERS_MAX,
                division -> {
                    for (var times : division.parts()) {
                        parts.addAll(
                                results(
                                        sift(
                                                List.of(division.file()),
                                                KEEPING_DELETES,
                                                RowSieve.of(times))));
                    }
                });
        return replace(
                divisions.stream().map(DivisionPicker.Division::file).toList(), List.copyOf(parts));
    }

    private boolean erase(DataFile deletes, List<DataFile> older) throws InterruptedException {
        CompactionFiles.FileWriter erasing =
                (both, columns, target) ->
                        sifter().before(
                                        sifting(
                                                KEEPING_DELETES,
                                                new DeleteSieve(both.getLast().path())))
                                .write(both.subList(0, 1), columns, target);
        var outputs = new ArrayList<CompactionFiles.Output>();
        for (var file : older) {
            var left = uses.files().write(replica, epoch, List.of(file, deletes), erasing);
            outputs.add(new CompactionFiles.Output(List.of(file), left.merged(), left.name()));
        }
        outputs.add(
                uses.files()
                        .write(
                                replica,
                                epoch,
                                List.of(deletes),
                                sifter().before(keepingAll(List.of()))));
        return publish(outputs, this::count);
    }

    private boolean rewrite(
            RegionThinning thinning, List<DataFile> files, TimeRange times, SampleSieve sieve)
            throws InterruptedException {
        var output = sift(files, List.of(), sieve);
        if (!thinning.isCurrent(replica.data().schema())) {
            return false; // a user may have taken a mistake back
        }
        var done =
                sieve.addTo(FileThinning.ofMerged(files), times)
                        .withRules(thinning.rulesAt(times.to()));
        boolean isReplaced = replace(files, output.files(done));
        if (isReplaced) {
            count(output);
            uses.listener().onThinning(sieve.expiredRows(), sieve.thinnedRows());
        }
        return isReplaced;
    }

    private CompactionFiles.Output sift(List<DataFile> files, List<TimeRange> older, RowSieve sieve)
            throws InterruptedException {
        return uses.files().write(replica, epoch, files, sifter().before(sifting(older, sieve)));
    }

    private CompactionFiles.FileWriter sifting(List<TimeRange> older, RowSieve sieve) {
        return (files, columns, target) -> uses.engine().sift(files, older, sieve, columns, target);
    }

    private ShareSifter sifter() {
        return new ShareSifter(uses.engine(), replica.data().manifest());
    }

    /// Creates the manifest version. Waits while the region is being flushed or moved, but never
    /// keeps the manifest lock meanwhile.
    boolean replace(List<DataFile> files, List<DataFile> merged) throws InterruptedException {
        while (replica.role() instanceof RegionRole.Leading leading
                && leading.epoch().equals(epoch)
                && !uses.isClosed().getAsBoolean()) {
            if (replica.manifestLock().acquire(RETRY_DELAY)) {
                try {
                    if (replica.manifestLock().beginCreating(Duration.ZERO)) {
                        return replaceNow(files, merged);
                    }
                } finally {
                    replica.manifestLock().release();
                }
                uses.clock().sleep(RETRY_DELAY);
            }
        }
        return false;
    }

    private boolean replaceNow(List<DataFile> files, List<DataFile> merged)
            throws InterruptedException {
        var now = replica.data().manifest();
        if (!replica.data().files().containsAll(files) || replica.state().hasEnded()) {
            return false; // they were truncated or have expired, or belong to the children
        }
        var left = new ArrayList<>(now.files());
        left.removeAll(Set.copyOf(files));
        left.addAll(merged);
        var next =
                now.withContent(now.schema(), now.flushed(), now.fenceEpoch(), left, now.keys())
                        .next(replica.manifests().writer(epoch, uses.node().incarnation()));
        var created = replica.create(next);
        created.ifPresent(replica.data()::adopt);
        created.ifPresent(manifest ->
                LOG.log(
                        Level.INFO,
                        "compacted: region={0} files={1} manifest={2}",
                        replica.region(),
                        files.size(),
                        manifest.version()));
        return created.isPresent();
    }
}
