package terrane.engine.backup;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.catalog.CatalogContent;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.CatalogObject.Database;
import terrane.core.catalog.CatalogObject.LogicalTable;
import terrane.core.catalog.ObjectKey;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.engine.backup.Backup.TableBackup;
import terrane.engine.backup.RestorePlan.Target;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The part of a backup that is to be restored, under the names that it gets.
public record RestoreSelection(List<Target> tables, List<CatalogObject> objects) {
    /// As many as a person reads in an error.
    private static final int NAMES_SHOWN_MAX = 50;

    public static RestoreSelection all(Backup backup, CatalogContent cluster) {
        var tables =
                backup.tables().stream()
                        .filter(part -> !part.table().name().isDropped())
                        .map(part -> new Target(part, part.table().name()))
                        .toList();
        return new RestoreSelection(
                tables,
                backup.definitions().isPresent() ? backup.objects() : databases(tables, cluster));
    }

    /// An index of form 1 has no databases, but each table has a copy of its database's `ttl`.
    private static List<CatalogObject> databases(List<Target> tables, CatalogContent cluster) {
        var known = cluster.objects().stream().map(CatalogObject::key).collect(Collectors.toSet());
        var databases = new TreeMap<ObjectKey, CatalogObject>();
        for (var target : tables) {
            var options = new TreeMap<String, String>();
            Optional.ofNullable(target.part().table().options().get(TableSchema.DATABASE_TTL))
                    .ifPresent(ttl -> options.put(TableSchema.TTL, ttl));
            var database = new Database(target.name().schema(), options);
            if (!known.contains(database.key()) || !options.isEmpty()) {
                databases.putIfAbsent(database.key(), database);
            }
        }
        // Of a database that exists, only the ttl can be compared.
        databases
                .values()
                .removeIf(wanted ->
                        cluster.objects().stream().anyMatch(each -> hasSameTtl(each, wanted)));
        return List.copyOf(databases.values());
    }

    private static boolean hasSameTtl(CatalogObject one, CatalogObject other) {
        return one instanceof Database a
                && other instanceof Database b
                && a.name().equals(b.name())
                && a.options()
                        .getOrDefault(TableSchema.TTL, "")
                        .equals(b.options().getOrDefault(TableSchema.TTL, ""));
    }

    /// Returns the table if it is restored alone: it has regions, and it has no logical tables or
    /// gets another name.
    ///
    /// @return empty if [#metrics] selects it
    /// @throws TerraneException.Rejected if the backup has no such table
    public static Optional<Target> plainTable(Backup backup, TableName name, TableName as) {
        var part = backup.table(name);
        if (part.isEmpty() && logical(backup).noneMatch(table -> table.name().equals(name))) {
            var names =
                    Stream.concat(
                                    backup.tables().stream().map(each -> each.table().name()),
                                    logical(backup).map(LogicalTable::name))
                            .map(each ->
                                    each.schema().equals(TableName.SCHEMA)
                                            ? each.table()
                                            : each.schema() + "." + each.table())
                            .toList();
            throw TerraneException.rejected(
                    ErrorCode.TABLE_NOT_FOUND,
                    "backup %s has no table '%s'; it has: %s%s",
                    backup.name(),
                    name.table(),
                    names.stream().limit(NAMES_SHOWN_MAX).toList(),
                    names.size() > NAMES_SHOWN_MAX ? " and more" : "");
        }
        return part.filter(found -> !as.equals(name) || logicalOf(backup, found).isEmpty())
                .map(found -> new Target(found, as));
    }

    /// Selects a physical table with all its logical tables, or one logical table with its physical
    /// one. In the second case the physical table gets the backup's name as a suffix: one under its
    /// own name is in use, and clients may have changed its rows, also if it came from this backup.
    ///
    /// @throws TerraneException.Rejected if the logical table was restored under another name; two
    ///   names would share their rows
    public static RestoreSelection metrics(
            Backup backup, TableName name, TableName as, CatalogContent cluster) {
        var physical = backup.table(name);
        if (physical.isPresent()) {
            return new RestoreSelection(
                    List.of(new Target(physical.get(), name)), logicalOf(backup, physical.get()));
        }
        var table =
                logical(backup).filter(each -> each.name().equals(name)).findFirst().orElseThrow();
        var part =
                backup.tables().stream()
                        .filter(each -> each.table().id().equals(table.physical()))
                        .findFirst()
                        .orElseThrow();
        var own = part.table().name();
        var suffix = "_" + backup.name().toLowerCase(Locale.ROOT);
        var target = new Target(part, TableName.of(own.schema(), own.table() + suffix));
        checkNoTwin(table, as, target.name(), cluster);
        return new RestoreSelection(
                List.of(target),
                List.of(new LogicalTable(as, table.physical(), table.dataId(), table.labels())));
    }

    private static void checkNoTwin(
            LogicalTable table, TableName as, TableName physical, CatalogContent cluster) {
        var ids =
                cluster.tables().stream()
                        .filter(each -> each.name().equals(physical))
                        .map(Table::id)
                        .toList();
        for (var object : cluster.objects()) {
            if (object instanceof LogicalTable twin
                    && ids.contains(twin.physical())
                    && twin.dataId().equals(table.dataId())
                    && !twin.name().equals(as)) {
                throw TerraneException.rejected(
                        ErrorCode.TABLE_EXISTS,
                        "the table was restored from this backup as '%s' already; use or rename"
                                + " that one",
                        twin.name().table());
            }
        }
    }

    private static Stream<LogicalTable> logical(Backup backup) {
        return backup.objects().stream()
                .filter(LogicalTable.class::isInstance)
                .map(LogicalTable.class::cast);
    }

    private static List<CatalogObject> logicalOf(Backup backup, TableBackup physical) {
        return new ArrayList<>(
                logical(backup)
                        .filter(table -> table.physical().equals(physical.table().id()))
                        .toList());
    }
}
