package terrane.sim.cluster;

import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.repartition.Ancestry;
import terrane.core.table.MergeMode;
import terrane.engine.manifest.IdleRange;
import terrane.engine.manifest.IdleRangeCodec;
import terrane.engine.manifest.IdleRangeStore;
import terrane.engine.manifest.InheritedFiles;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.ManifestCodec;
import terrane.engine.manifest.RegionPaths;
import terrane.sim.engine.PlainEngine;
import terrane.sim.storage.SimStorage;
import terrane.sim.world.World;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Checks every manifest version as it is created: its files, and replay from its flushed offset,
/// must give the same rows as the whole log, except for rows that have expired. Checks at every
/// delete that no manifest version needs the object.
final class ManifestChecker {
    private static final Pattern OBJECT = Pattern.compile("regions/[0-9]+/([0-9]+)/.*");
    private static final Pattern VERSION = Pattern.compile("regions/.*/manifest/[0-9]{20}");

    private final World world;
    private final InvariantChecker invariantChecker;
    private final SimStorage storage;
    private final CatalogView catalog;
    private final Map<RegionId, Manifest> latest = new LinkedHashMap<>();

    /// What this check needs from the catalog of the metasrv leader.
    interface CatalogView {
        /// Returns the lowest offset of a partition that migrations have pinned.
        Optional<WalOffset> pinned(WalPartition wal);

        /// Returns whether the region's table exists.
        boolean exists(RegionId region);
    }

    ManifestChecker(
            World world, InvariantChecker invariantChecker, SimStorage storage, CatalogView known) {
        this.world = world;
        this.invariantChecker = invariantChecker;
        this.storage = storage;
        this.catalog = known;
        storage.onCreate(this::created);
        storage.onDelete(this::deleted);
    }

    private void created(String name, byte[] content) {
        if (name.startsWith(IdleRangeStore.FOLDER)) {
            IdleRangeCodec.decode(content).ranges().forEach(this::checkRange);
        }
        if (!VERSION.matcher(name).matches()) {
            return;
        }
        var manifest = ManifestCodec.decode(content);
        var before = latest.get(manifest.region());
        if (before != null && before.version() > manifest.version()) {
            return; // a number that was free again; whoever has it finds the higher one
        }
        if (before != null && !before.wal().equals(manifest.wal())) {
            invariantChecker.giveUpLog(before);
        }
        latest.put(manifest.region(), manifest);
        checkWriter(manifest);
        checkContent(manifest);
        invariantChecker.numbers(manifest.region()).addBoundary(manifest.flushed());
    }

    private void checkRange(IdleRange range) {
        var manifest = latest.get(range.region());
        if (manifest != null && !manifest.walTopicId().equals(range.walTopicId())) {
            return; // of a log that a recovery has given up
        }
        if (invariantChecker.hasApplied(range.region(), range.from(), range.to())
                || !invariantChecker
                        .epochAt(range.region(), range.to())
                        .equals(range.fenceEpoch())) {
            world.fail("an idle range differs from the log: " + range);
        }
    }

    /// Returns where replay from a manifest begins, by the idle ranges that are stored now.
    private WalOffset replayStart(Manifest manifest) {
        return storage.names(IdleRangeStore.FOLDER).stream()
                .flatMap(name -> storage.content(name).stream())
                .flatMap(content -> IdleRangeCodec.decode(content).ranges().stream())
                .filter(range -> range.continues(manifest))
                .map(IdleRange::to)
                .reduce(manifest.flushed(), WalOffset::max);
    }

    /// Returns the repartition that has made a region.
    Optional<Ancestry> ancestry(RegionId region) {
        return Optional.ofNullable(latest.get(region))
                .flatMap(manifest -> manifest.lineage().ancestry());
    }

    /// Returns whether some region has taken over the files of others.
    boolean hasInherited() {
        return latest.values().stream()
                .map(Manifest::lineage)
                .anyMatch(lineage -> lineage.ancestry().isPresent() && !lineage.isPending());
    }

    /// Returns the flushed offset of a region's latest manifest.
    WalOffset flushed(RegionId region) {
        var manifest = latest.get(region);
        return manifest == null ? WalOffset.ZERO : manifest.flushed();
    }

    /// A fence names the manifest version that its leader starts from. A former leader creates none
    /// above it.
    private void checkWriter(Manifest manifest) {
        invariantChecker
                .fence(manifest.region())
                .filter(fence -> fence.header().epoch().isAbove(manifest.writer().epoch()))
                .filter(fence -> manifest.version() > fence.manifestVersion())
                .ifPresent(fence ->
                        world.fail(
                                "a former leader created a manifest version: region=%s version=%d"
                                                .formatted(manifest.region(), manifest.version())
                                        + " writer=%s fence=%s"
                                                .formatted(manifest.writer(), fence)));
    }

    private void checkContent(Manifest manifest) {
        var region = manifest.region();
        var inForce = invariantChecker.epochAt(region, manifest.flushed());
        if (!inForce.equals(manifest.fenceEpoch())) {
            fail(
                    manifest,
                    "its fence epoch is not the one in force at its flushed offset: " + inForce);
        }
        var objects = new RegionPaths(region);
        var inFiles = new TreeSet<Long>();
        for (var file : manifest.files()) {
            var content = storage.content(objects.object(file));
            if (content.isEmpty()) {
                fail(manifest, "it names a missing file: " + file.name());
            } else if (file.inheritance().isEmpty()) {
                inFiles.addAll(PlainEngine.offsets(content.get()));
            }
        }
        if (manifest.lineage().ancestry().isPresent()) {
            inFiles.headSet((long) InheritedFiles.VERSIONS)
                    .clear(); // rows of its parents; the history checks them
        }
        var flushed = invariantChecker.flushedOffsets(region, manifest.flushed());
        boolean all = manifest.schema().mergeMode() == MergeMode.APPEND;
        if (!flushed.allowed().containsAll(inFiles)
                || (all && !inFiles.containsAll(flushed.required()))) {
            var missing = new TreeSet<>(flushed.required());
            missing.removeAll(inFiles);
            inFiles.removeAll(flushed.allowed());
            fail(manifest, "its files lack offsets " + missing + " and must not have " + inFiles);
        }
    }

    /// The latest version needs its own files and those of the versions that it holds. The objects
    /// of a dropped table are all deleted.
    private void deleted(String name) {
        var object = OBJECT.matcher(name);
        if (!object.matches()) {
            return;
        }
        var region = new RegionId(Long.parseUnsignedLong(object.group(1)));
        latest.values().stream()
                .filter(heir ->
                        heir.inheritedFolders().contains(region)
                                && objects(heir).contains(name)
                                && catalog.exists(heir.region()))
                .forEach(heir ->
                        world.fail(
                                "a needed object was deleted: object=%s heir=%s"
                                        .formatted(name, heir.region())));
        var manifest = latest.get(region);
        if (manifest != null && needed(manifest).contains(name) && catalog.exists(region)) {
            world.fail(
                    "a needed object was deleted: object=%s version=%d holds=%s"
                            .formatted(name, manifest.version(), manifest.holds()));
        }
    }

    private Set<String> needed(Manifest latest) {
        var needed = new TreeSet<>(objects(latest));
        for (var hold : latest.holds()) {
            find(latest.region(), hold.version()).ifPresent(held -> needed.addAll(objects(held)));
        }
        return needed;
    }

    /// Returns the names of a version and of its files.
    private static List<String> objects(Manifest manifest) {
        var paths = new RegionPaths(manifest.region());
        var names = new ArrayList<String>();
        names.add(RegionPaths.manifest(paths.folder(), manifest.version()));
        manifest.files().forEach(file -> names.add(paths.object(file)));
        return names;
    }

    /// Returns a version of a manifest, unless it was deleted.
    Optional<Manifest> find(RegionId region, long version) {
        return storage.content(RegionPaths.manifest(new RegionPaths(region).folder(), version))
                .map(ManifestCodec::decode);
    }

    private void fail(Manifest manifest, String what) {
        world.fail(
                "a manifest differs from the log: region=%s version=%d flushed=%s, %s"
                        .formatted(
                                manifest.region(), manifest.version(), manifest.flushed(), what));
    }

    /// Returns whether replay may skip an offset: it is below the flushed offset, or an operator
    /// gave the record up.
    boolean isSkippable(RegionId region, WalOffset offset) {
        var manifest = latest.get(region);
        return manifest != null
                && (offset.isBelow(replayStart(manifest)) || manifest.skipped().contains(offset));
    }

    /// Checks that neither the latest manifests nor a migration still need what is pruned.
    void pruned(WalPartition partition, WalOffset below) {
        catalog.pinned(partition)
                .filter(pin -> pin.isBelow(below))
                .ifPresent(pin ->
                        world.fail(
                                "the log was pruned above a pin: partition=%s pin=%s below=%s"
                                        .formatted(partition, pin, below)));
        for (var manifest : latest.values()) {
            boolean needed =
                    manifest.wal().equals(partition) && replayStart(manifest).isBelow(below);
            if (needed && catalog.exists(manifest.region())) {
                fail(manifest, "its log is pruned below " + below);
            }
        }
    }
}
