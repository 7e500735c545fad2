package terrane.cli.upgrade.format1;

import terrane.cli.output.Screen;
import terrane.cli.upgrade.format1.ConversionStore.MemberLog;
import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.time.Clock;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.StorageMark;
import terrane.engine.wal.Wal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Converts a stopped cluster of format 1, as far as the folders on this machine allow:
/// `docs/formats/format-1.md`. Every step can be repeated, so continuing is the same as beginning.
public final class Conversion {
    private final SortedMap<String, MetasrvFolder> folders;
    private final int majority;
    private final ObjectStore store;
    private final ConversionStore objects;
    private final Clock clock;
    private final Randomness randomness;
    private final Screen screen;

    /// How far a run has come.
    public enum Outcome {
        /// The storage and the folders on this machine are converted.
        CONVERTED,
        /// The logs of a majority of the metasrvs are not known yet.
        NEEDS_MAJORITY,
        /// Another metasrv's run converts the storage, and has not ended.
        CONVERTS_ELSEWHERE
    }

    /// Opens the log, which only the run that converts the storage needs.
    public interface WalSource {
        Wal open() throws InterruptedException;
    }

    /// @param folders on this machine, by the ids of their metasrvs
    /// @param metasrvCount of the whole cluster
    public Conversion(
            SortedMap<String, MetasrvFolder> folders,
            int metasrvCount,
            ObjectStore store,
            Clock clock,
            Randomness randomness,
            Screen screen) {
        this.folders = new TreeMap<>(folders);
        this.folders
                .values()
                .removeIf(folder ->
                        !folder.isFrozen() && !folder.isFormat1() && !folder.hasNoTableYet());
        this.majority = metasrvCount / 2 + 1;
        this.store = store;
        this.objects = new ConversionStore(store);
        this.clock = clock;
        this.randomness = randomness;
        this.screen = screen;
    }

    /// Whether a folder on this machine has still to be converted.
    public boolean isDue() throws InterruptedException {
        if (folders.values().stream().anyMatch(folder -> folder.isFrozen() || folder.isFormat1())) {
            return true;
        }
        // A metasrv that never heard of a table belongs to whatever the storage holds.
        return !folders.isEmpty() && (objects.source().isPresent() || objects.hasOldManifest());
    }

    /// Checks the catalog and the storage, and says what [#run] would do. Changes nothing.
    public void describe() throws InterruptedException {
        var logs = localLogs();
        if (finishedCatalog(logs).isPresent()) {
            screen.line(
                    "the shared storage is converted; to convert: the folder of metasrv "
                            + String.join(", ", folders.keySet()));
            return;
        }
        var source = source(logs);
        if (source.isEmpty()) {
            screen.line(
                    ("metasrv %s has format 1. Its Raft log goes to the shared storage, and no"
                         + " release starts on its folder until it is converted. That needs the"
                         + " logs of %d metasrvs")
                            .formatted(folders.firstKey(), majority));
        } else if (folders.containsKey(source.get().member())) {
            plan(source.get()).print(screen);
        } else {
            screen.line(
                    "metasrv %s has begun to convert the shared storage"
                            .formatted(source.get().member()));
        }
    }

    /// @throws TerraneException if something is missing or damaged, or the cluster runs
    public Outcome run(WalSource wal) throws InterruptedException, IOException {
        var locks = new ArrayList<FileChannel>();
        try {
            folders.values().forEach(folder -> locks.add(folder.lock()));
            return runLocked(wal);
        } finally {
            for (var lock : locks) {
                lock.close();
            }
        }
    }

    private Outcome runLocked(WalSource wal) throws InterruptedException, IOException {
        var logs = localLogs();
        var catalog = finishedCatalog(logs);
        if (catalog.isEmpty()) {
            var source = source(logs);
            if (source.isEmpty()) {
                freeze(logs);
                return Outcome.NEEDS_MAJORITY;
            }
            if (folders.containsKey(source.get().member())) {
                catalog = convertStorage(source.get(), logs, wal);
            }
        }
        if (catalog.isEmpty()) {
            return Outcome.CONVERTS_ELSEWHERE;
        }
        new StorageMark(catalog.get().cluster().orElseThrow(), catalog.get().formatLevel())
                .write(store);
        for (var folder : folders.values()) {
            folder.freeze();
            folder.install(catalog.get());
            screen.line("converted " + folder.path());
        }
        return Outcome.CONVERTED;
    }

    private List<MemberLog> localLogs() {
        return folders.entrySet().stream()
                .map(each -> new MemberLog(each.getKey(), each.getValue().readLog()))
                .toList();
    }

    private Optional<Catalog> finishedCatalog(List<MemberLog> logs) throws InterruptedException {
        var catalog = objects.catalog();
        if (catalog.isPresent()) {
            checkCluster(logs, catalog.get().cluster().orElseThrow());
            checkNotPutBack();
        }
        return catalog;
    }

    /// A majority was frozen before the storage was changed. So these folders are copies from
    /// before, and the converted cluster may have used ids and epochs since.
    private void checkNotPutBack() {
        if (folders.values().stream().filter(folder -> !folder.isFrozen()).count() >= majority) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the shared storage was converted with other folders than these; use the"
                            + " folders that were converted, or put the storage back as well:"
                            + " folder=%s",
                    folders.firstEntry().getValue().path());
        }
    }

    private static void checkCluster(List<MemberLog> logs, ClusterId owner) {
        for (var each : logs) {
            var cluster = each.log().replay().cluster.orElse(owner);
            if (!cluster.equals(owner)) {
                throw StorageMark.foreign(owner, cluster);
            }
        }
    }

    /// The log that is or would be converted, with the metasrv whose run does it.
    ///
    /// @return empty without the logs of a majority
    private Optional<MemberLog> source(List<MemberLog> logs) throws InterruptedException {
        var chosen = objects.source();
        if (chosen.isPresent()) {
            checkCluster(logs, cluster(chosen.get()));
            checkNotPutBack();
            return chosen;
        }
        var all = new ArrayList<>(logs);
        objects.logs().stream()
                .filter(other -> !folders.containsKey(other.member()))
                .forEach(all::add);
        var newest =
                Collections.max(all, Comparator.comparing(MemberLog::log, OldRaftLog.BY_RECENCY));
        var catalog = newest.log().replay();
        if (catalog.cluster.isPresent()) {
            checkCluster(all, catalog.cluster.get());
            checkStorage(catalog, catalog.cluster.get());
        }
        return all.size() < majority
                ? Optional.empty()
                : Optional.of(new MemberLog(folders.firstKey(), newest.log()));
    }

    private void checkStorage(OldCatalog catalog, ClusterId cluster) throws InterruptedException {
        StorageMark.check(store, cluster);
        objects.anyOldManifest()
                .ifPresent(manifest -> ConversionPlan.checkOwner(manifest, cluster));
        if (catalog.regions.values().stream().anyMatch(OldCatalog.Region::wasOpened)
                && store.list(ConversionStore.REGIONS).isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the shared storage has none of the cluster's regions; give the storage.*"
                        + " settings with which the cluster ran, with --set if they were flags of"
                        + " 'terrane up'");
        }
    }

    private static ClusterId cluster(MemberLog source) {
        return source.log()
                .replay()
                .cluster
                .orElseThrow(() ->
                        TerraneException.rejected(
                                ErrorCode.INVALID_ARGUMENT,
                                "the cluster never had a leader, so it has stored nothing; start"
                                        + " with empty folders"));
    }

    private ConversionPlan plan(MemberLog source) throws InterruptedException {
        return ConversionPlan.make(source.log().replay(), cluster(source), store, screen);
    }

    /// A log counts for the majority only once it cannot change any more.
    private void freeze(List<MemberLog> logs) throws InterruptedException {
        folders.values().forEach(MetasrvFolder::freeze);
        for (var log : logs) {
            objects.addLog(log);
        }
    }

    /// @return empty if another metasrv's run has begun first
    private Optional<Catalog> convertStorage(
            MemberLog source, List<MemberLog> logs, WalSource walSource)
            throws InterruptedException, IOException {
        var plan = plan(source);
        var folder = folders.firstEntry().getValue();
        folder.deleteWork();
        try (var wal = walSource.open()) {
            // Before anything is changed, so that the old release can still mend what fails here.
            var log =
                    new UnflushedRecords(
                            wal, plan.cluster(), Files.createDirectories(folder.work()), clock);
            log.read(plan.regions(), screen);
            freeze(logs);
            if (!objects.proposeSource(source).member().equals(source.member())) {
                return Optional.empty();
            }
            convertRegions(plan, log, folder.work());
            log.checkUnchanged();
        } finally {
            folder.deleteWork();
        }
        return Optional.of(objects.finish(plan.convertedCatalog()));
    }

    private void convertRegions(ConversionPlan plan, UnflushedRecords log, Path work)
            throws InterruptedException, IOException {
        var total = new RegionConverter.Counts(0, 0, 0);
        try (var converter =
                new RegionConverter(plan.cluster(), store, log, work, clock, randomness, screen)) {
            int done = 0;
            for (var region : plan.regions()) {
                var counts = converter.convert(region);
                total = total.plus(counts);
                screen.line(
                        "%d/%d table %s, region %s: %s"
                                .formatted(
                                        ++done,
                                        plan.regions().size(),
                                        region.table().name().table(),
                                        region.id(),
                                        counts.describe()));
            }
        }
        for (var object : plan.leftovers()) {
            objects.moveAside(object);
        }
        screen.line("all regions: " + total.describe());
    }
}
