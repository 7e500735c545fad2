package terrane.engine.backup;

import terrane.core.ClusterId;
import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.access.User;
import terrane.core.catalog.CatalogObject;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.engine.manifest.Manifest;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What one backup has.
///
/// @param cluster that it was taken from
/// @param name unique in its store; later backups have greater names
/// @param definitions empty in an index of form 1
public record Backup(
        ClusterId cluster,
        String name,
        Instant taken,
        List<TableBackup> tables,
        Optional<Definitions> definitions) {
    public Backup {
        tables = List.copyOf(tables);
    }

    /// A backup of tables alone.
    public Backup(ClusterId cluster, String name, Instant taken, List<TableBackup> tables) {
        this(cluster, name, taken, tables, Optional.empty());
    }

    /// What a backup has besides tables with regions.
    ///
    /// @param isWhole whether the backup is of the whole cluster, and not of named tables
    /// @param objects with the ids and offsets of the cluster that the backup was taken from
    /// @param users empty if they were left out
    public record Definitions(
            boolean isWhole, List<CatalogObject> objects, Optional<List<User>> users) {
        public Definitions {
            objects = List.copyOf(objects);
        }
    }

    /// An index of form 1 does not say whether it has all tables.
    public boolean mayBeWhole() {
        return definitions.map(Definitions::isWhole).orElse(true);
    }

    public List<CatalogObject> objects() {
        return definitions.map(Definitions::objects).orElse(List.of());
    }

    public Optional<List<User>> users() {
        return definitions.flatMap(Definitions::users);
    }

    /// For each flow that reads the region, the offset below which its sink has all results.
    public List<WalOffset> flowOffsets(RegionId region) {
        return objects().stream()
                .flatMap(object ->
                        object instanceof CatalogObject.Flow flow
                                ? flow.progress().offsets().stream()
                                : Stream.empty())
                .filter(source -> source.region().equals(region))
                .map(CatalogObject.SourceOffset::offset)
                .toList();
    }

    /// @param regions for each region, in order of their numbers, the manifest version whose files
    ///   were copied
    public record TableBackup(Table table, List<Manifest> regions) {
        public TableBackup {
            regions = List.copyOf(regions);
        }

        public Stream<Manifest.DataFile> files() {
            return regions.stream().flatMap(region -> region.files().stream());
        }
    }

    public Optional<TableBackup> table(TableName name) {
        return tables.stream().filter(each -> each.table().name().equals(name)).findFirst();
    }

    public long sizeBytes() {
        return tables.stream()
                .flatMap(TableBackup::files)
                .mapToLong(Manifest.DataFile::sizeBytes)
                .sum();
    }

    /// A row that was written twice may count twice.
    public long rowCount() {
        return tables.stream()
                .flatMap(TableBackup::files)
                .mapToLong(Manifest.DataFile::rowCount)
                .sum();
    }
}
