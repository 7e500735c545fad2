package terrane.engine.manifest;

import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.ObjectStore.ObjectInfo;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What shared storage has of one region at one moment. For operators: no cluster need run.
///
/// @param manifest the latest version
/// @param held the versions that snapshots keep, as far as they are there
/// @param versions all manifest versions that are stored, the latest one last
/// @param files all data files that are stored, inherited ones too, by their names in the manifest
/// @param unknown objects whose names Terrane gives to none
public record StoredRegion(
        Manifest manifest,
        List<Manifest> held,
        List<ObjectInfo> versions,
        Map<String, ObjectInfo> files,
        List<ObjectInfo> unknown) {
    /// One attempt fails only if the latest version is deleted while it is read, which takes a
    /// leader that writes many.
    private static final int ATTEMPTS_MAX = 8;

    public StoredRegion {
        held = List.copyOf(held);
        versions = List.copyOf(versions);
        files = Map.copyOf(files);
        unknown = List.copyOf(unknown);
    }

    /// @throws TerraneException.Rejected if the store has nothing of the region
    /// @throws TerraneException.Corrupt if the latest version of the manifest is damaged, or if
    ///   there are only data files
    public static StoredRegion read(ObjectStore store, RegionId region)
            throws InterruptedException {
        var paths = new RegionPaths(region);
        for (int i = 0; i < ATTEMPTS_MAX; i++) {
            var versions = new ArrayList<ObjectInfo>();
            var files = new HashMap<String, ObjectInfo>();
            var unknown = new ArrayList<ObjectInfo>();
            for (var object : store.list(paths.folder())) {
                var name = object.name().substring(paths.folder().length());
                if (paths.versionOf(object.name()).isPresent()) {
                    versions.add(object);
                } else if (RegionPaths.epochOf(name).isPresent()) {
                    files.put(name, object);
                } else {
                    unknown.add(object);
                }
            }
            if (versions.isEmpty()) {
                if (i > 0) {
                    throw missing(region, files.size() + unknown.size());
                }
                var bundled = bundled(store, paths, files, unknown);
                if (bundled.isPresent()) {
                    return bundled.get();
                }
                continue; // its bundle may just have been unpacked
            }
            var latest = read(store, paths, versions.getLast().name());
            if (latest.isPresent()) {
                var held = held(store, paths, latest.get());
                addInherited(store, latest.get(), files);
                return new StoredRegion(latest.get(), held, versions, files, unknown);
            }
        }
        throw TerraneException.unavailable(
                ErrorCode.STORAGE_UNAVAILABLE,
                "manifest versions are deleted while they are read, try again: region=%s",
                region);
    }

    /// A new region, as it will be when its [ManifestBundle] is unpacked.
    private static Optional<StoredRegion> bundled(
            ObjectStore store,
            RegionPaths paths,
            Map<String, ObjectInfo> files,
            List<ObjectInfo> unknown)
            throws InterruptedException {
        for (var created : ManifestBundle.list(store).entrySet()) {
            var bundle = created.getKey();
            var first =
                    bundle.canHave(paths.region()) ? bundle.read(store).get(paths.region()) : null;
            if (first != null) {
                var version =
                        new ObjectInfo(
                                paths.manifest(1),
                                ManifestCodec.encode(first).length,
                                created.getValue());
                return Optional.of(
                        new StoredRegion(first, List.of(), List.of(version), files, unknown));
            }
        }
        return Optional.empty();
    }

    private static void addInherited(
            ObjectStore store, Manifest manifest, Map<String, ObjectInfo> files)
            throws InterruptedException {
        var paths = new RegionPaths(manifest.region());
        var names =
                manifest.inheritedFiles().stream()
                        .collect(Collectors.toMap(paths::object, Manifest.DataFile::name));
        for (var folder : manifest.inheritedFolders()) {
            for (var object : store.list(new RegionPaths(folder).dataFolder())) {
                if (names.containsKey(object.name())) {
                    files.put(names.get(object.name()), object);
                }
            }
        }
    }

    private static List<Manifest> held(ObjectStore store, RegionPaths paths, Manifest latest)
            throws InterruptedException {
        var held = new ArrayList<Manifest>();
        for (var hold : latest.holds()) {
            read(store, paths, paths.manifest(hold.version())).ifPresent(held::add);
        }
        return held;
    }

    private static TerraneException missing(RegionId region, int others) {
        return others == 0
                ? TerraneException.rejected(
                        ErrorCode.REGION_NOT_FOUND,
                        "shared storage has nothing of this region; check the id and storage.*:"
                                + " region=%s",
                        region)
                : TerraneException.corrupt(
                        ErrorCode.CORRUPT_MANIFEST,
                        "region has no manifest, but other objects; delete them if its table was"
                                + " dropped: region=%s objects=%d",
                        region,
                        others);
    }

    /// Reads one version; empty if it was deleted meanwhile.
    static Optional<Manifest> read(ObjectStore store, RegionPaths paths, String object)
            throws InterruptedException {
        var bytes = store.read(object);
        if (bytes.isEmpty()) {
            return Optional.empty();
        }
        Manifest manifest;
        try {
            manifest = ManifestCodec.decode(bytes.get());
        } catch (TerraneException.Corrupt e) {
            throw new TerraneException.Corrupt(
                    ErrorCode.CORRUPT_MANIFEST, e.text() + ": object=" + object, e);
        }
        if (!manifest.region().equals(paths.region())
                || manifest.version() != paths.versionOf(object).orElseThrow()) {
            throw TerraneException.corrupt(
                    ErrorCode.CORRUPT_MANIFEST,
                    "manifest belongs to another region or version than its name says: object=%s"
                            + " region=%s version=%d",
                    object,
                    manifest.region(),
                    manifest.version());
        }
        return Optional.of(manifest);
    }

    /// The files of the latest version, then those that only snapshots keep.
    public List<Manifest.DataFile> neededFiles() {
        return Stream.concat(Stream.of(manifest), held.stream())
                .flatMap(version -> version.files().stream())
                .distinct()
                .toList();
    }

    /// The stored data files that no needed version lists, in order of their names. A flush may be
    /// about to list one; the region's leader deletes the others after an hour.
    public List<ObjectInfo> orphans() {
        var orphans = new HashMap<>(files);
        neededFiles().forEach(file -> orphans.remove(file.name()));
        return orphans.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .toList();
    }
}
