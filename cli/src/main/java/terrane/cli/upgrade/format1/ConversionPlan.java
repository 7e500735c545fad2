package terrane.cli.upgrade.format1;

import terrane.cli.output.Screen;
import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.CatalogImport;
import terrane.core.table.Table;
import terrane.core.table.TableSchema;
import terrane.core.wal.IdempotencyWindow;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.ManifestCodec;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.StorageMark;
import terrane.query.sql.dialect.Dialect;
import terrane.query.sql.parse.TableOptions;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// What a conversion has to do, by the catalog and the shared storage. Making it changes nothing.
///
/// @param tables as they will be
/// @param leftovers objects in `regions/` of tables that the catalog does not have
record ConversionPlan(
        OldCatalog catalog,
        ClusterId cluster,
        List<Table> tables,
        List<Region> regions,
        List<String> leftovers) {
    /// @param manifest the latest version, without its keys; empty if the region was never opened
    /// @param isConverted whether that version has the current format
    /// @param objects all that the region has
    record Region(
            OldCatalog.Region record,
            Table table,
            Optional<Manifest> manifest,
            boolean isConverted,
            List<String> objects) {
        RegionId id() {
            return record.id();
        }

        List<Manifest.DataFile> files() {
            return manifest.map(Manifest::files).orElse(List.of());
        }

        /// Above every epoch of format 1.
        Epoch epoch() {
            return record.lastEpoch().next();
        }
    }

    /// @throws TerraneException if the storage is another cluster's, or lacks a manifest or a file
    static ConversionPlan make(
            OldCatalog catalog, ClusterId cluster, ObjectStore store, Screen screen)
            throws InterruptedException {
        var folders = new TreeMap<String, SortedMap<String, Long>>();
        for (var object : store.list(ConversionStore.REGIONS)) {
            var parts = object.name().split("/", 4);
            if (parts.length == 4) {
                var folder = String.join("/", parts[0], parts[1], parts[2], "");
                folders.computeIfAbsent(folder, _ -> new TreeMap<>())
                        .put(object.name(), object.sizeBytes());
            }
        }
        var tables = catalog.alteredTables().stream().map(ConversionPlan::converted).toList();
        var regions = new ArrayList<Region>();
        for (var table : tables) {
            for (var id : table.regions()) {
                screen.progress(
                        "reading manifests: %d of %d"
                                .formatted(regions.size(), catalog.regions.size()));
                var objects =
                        Objects.requireNonNullElse(
                                folders.remove(new RegionPaths(id).folder()),
                                new TreeMap<String, Long>());
                var region =
                        region(
                                Objects.requireNonNull(catalog.regions.get(id)),
                                table,
                                objects.keySet(),
                                store);
                check(region, cluster, objects);
                regions.add(region);
            }
        }
        var leftovers = new ArrayList<String>();
        for (var objects : folders.values()) {
            readLatest(objects.keySet(), store)
                    .flatMap(OldManifest::read)
                    .ifPresent(manifest -> checkOwner(manifest, cluster));
            leftovers.addAll(objects.keySet());
        }
        screen.erase();
        return new ConversionPlan(catalog, cluster, tables, regions, leftovers);
    }

    /// Format 1 kept a `ttl` and removed no row. Under the same name it would remove rows now.
    private static Table converted(Table table) {
        var options = new TreeMap<>(table.options());
        var ttl = options.get(TableSchema.TTL);
        if (ttl != null && !ttl.equals(TableSchema.FOREVER)) {
            options.put(TableOptions.FORMER_TTL, ttl);
            options.remove(TableSchema.TTL);
        }
        return new Table(table.id(), table.name(), table.schema(), table.partitions(), options);
    }

    private static Optional<byte[]> readLatest(Set<String> objects, ObjectStore store)
            throws InterruptedException {
        var name =
                objects.stream().filter(ConversionStore::isManifest).max(Comparator.naturalOrder());
        return name.isEmpty() ? Optional.empty() : store.read(name.get());
    }

    private static Region region(
            OldCatalog.Region record, Table table, Set<String> objects, ObjectStore store)
            throws InterruptedException {
        var bytes = readLatest(objects, store);
        var old = bytes.flatMap(OldManifest::read);
        var manifest =
                old.or(() -> bytes.map(each -> current(each, record.id())))
                        .map(each ->
                                each.withContent(
                                        each.schema(),
                                        each.flushed(),
                                        each.fenceEpoch(),
                                        each.files(),
                                        new IdempotencyWindow.Image(each.flushed(), List.of())));
        return new Region(
                record,
                table,
                manifest,
                manifest.isPresent() && old.isEmpty(),
                List.copyOf(objects));
    }

    private static Manifest current(byte[] bytes, RegionId region) {
        try {
            return ManifestCodec.decode(bytes);
        } catch (TerraneException.Corrupt e) {
            throw new TerraneException.Corrupt(
                    ErrorCode.CORRUPT_MANIFEST,
                    "the latest manifest of a region is damaged; restore it from a copy of the"
                            + " storage: folder="
                            + new RegionPaths(region).folder(),
                    e);
        }
    }

    static void checkOwner(Manifest manifest, ClusterId cluster) {
        if (!manifest.cluster().equals(cluster)) {
            throw StorageMark.foreign(manifest.cluster(), cluster);
        }
    }

    private static void check(Region region, ClusterId cluster, Map<String, Long> sizes) {
        var paths = new RegionPaths(region.id());
        if (region.manifest().isEmpty()) {
            if (region.record().wasOpened() || !sizes.isEmpty()) {
                throw TerraneException.corrupt(
                        ErrorCode.CORRUPT_MANIFEST,
                        "the shared storage has no manifest of a region; give the storage.*"
                                + " settings with which the cluster ran: table=%s folder=%s",
                        region.table().name().table(),
                        paths.folder());
            }
            return;
        }
        var manifest = region.manifest().get();
        checkOwner(manifest, cluster);
        var newest = region.isConverted() ? region.epoch() : region.record().lastEpoch();
        if (!manifest.region().equals(region.id()) || manifest.writer().epoch().isAbove(newest)) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "a manifest is newer than the catalog; use the folders with which the metasrvs"
                            + " ran last: region=%s epoch=%s catalog_epoch=%s",
                    region.id(),
                    manifest.writer().epoch(),
                    region.record().lastEpoch());
        }
        for (var file : manifest.files()) {
            if (sizes.getOrDefault(paths.object(file), -1L) != file.sizeBytes()) {
                throw TerraneException.corrupt(
                        ErrorCode.CORRUPT_FILE,
                        "a data file is missing or has another size; restore it from a copy of the"
                                + " storage: object=%s size_bytes=%d",
                        paths.object(file),
                        file.sizeBytes());
            }
        }
    }

    /// The catalog of the converted cluster.
    Catalog convertedCatalog() {
        var records =
                regions.stream()
                        .map(region ->
                                new CatalogImport.Region(
                                        region.id(),
                                        region.record().wal(),
                                        region.record().holder().peer(),
                                        region.epoch()))
                        .toList();
        return new CatalogImport(
                        cluster,
                        catalog.nextTable,
                        catalog.longestLease,
                        catalog.walPartitions,
                        List.copyOf(catalog.nodes.values()),
                        tables,
                        records)
                .toCatalog(Dialect.FORMAT_1.options());
    }

    void print(Screen screen) {
        var open = regions.stream().filter(region -> !region.isConverted()).toList();
        var files = open.stream().flatMap(region -> region.files().stream()).toList();
        screen.line(
                "cluster %s has format 1: %,d tables with %,d regions"
                        .formatted(cluster, tables.size(), regions.size()));
        screen.line(
                ("to convert: %,d regions; %,d data files with %,d rows and %,d bytes;"
                                + " the rows that are only in the log")
                        .formatted(
                                open.size(),
                                files.size(),
                                files.stream().mapToLong(Manifest.DataFile::rowCount).sum(),
                                files.stream().mapToLong(Manifest.DataFile::sizeBytes).sum()));
        if (!leftovers.isEmpty()) {
            screen.line(
                    "%,d objects of dropped tables go to the old state"
                            .formatted(leftovers.size()));
        }
        for (var table : tables) {
            var ttl = table.options().get(TableOptions.FORMER_TTL);
            if (ttl != null) {
                screen.line(
                        ("table %s keeps all rows, as it did: its ttl becomes the option %s. To"
                             + " remove old rows: ALTER TABLE \"%s\".\"%s\" SET ttl = '%s'")
                                .formatted(
                                        table.name().table(),
                                        TableOptions.FORMER_TTL,
                                        table.name().schema(),
                                        table.name().table(),
                                        ttl));
            }
        }
        regions.stream()
                .filter(region ->
                        region.manifest()
                                .filter(each ->
                                        each.schema().version() > region.table().schema().version())
                                .isPresent())
                .map(region -> region.table().name().table())
                .distinct()
                .forEach(name ->
                        screen.line(
                                ("table %s has columns that its restored catalog does not"
                                                + " know; they stay in the old state only")
                                        .formatted(name)));
    }
}
