package terrane.core.catalog;

import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.TableId;
import terrane.core.bytes.ByteWriter;
import terrane.core.catalog.CatalogObject.LogicalTable;
import terrane.core.catalog.logical.LogicalEntry;
import terrane.core.table.TableName;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Applies changes of [CatalogObject]s.
final class ObjectChanges {
    /// A frontend gets all of them in one message, beside the tables. From format level 4 on,
    /// logical tables do not count: it can get them in pages.
    private static final int SIZE_BYTES_MAX = 5 << 20;

    /// Of these, kept for the leases of about a thousand rule groups.
    private static final int LEASE_BYTES = 64 << 10;

    /// Kept for databases, views, flows, pipelines and rules when senders have filled the catalog.
    private static final int DEFINITION_BYTES = 64 << 10;

    /// @param changedAt the catalog's version
    record Stored(CatalogObject object, long changedAt, int sizeBytes) {
        static Stored of(CatalogObject object, long changedAt) {
            var out = new ByteWriter();
            CatalogObjectCodec.object(out, object);
            return new Stored(object, changedAt, out.size());
        }
    }

    private ObjectChanges() {}

    /// Applies all changes or none.
    ///
    /// @param changes of different objects, none of which depends on another
    static ChangeResult replace(Catalog catalog, List<CatalogObject.Replacement> changes) {
        // The others are done: the client has repeated its request.
        var open =
                changes.stream()
                        .filter(change -> !catalog.object(change.key()).equals(change.wanted()))
                        .toList();
        if (open.isEmpty()) {
            return catalog.done();
        }
        var obstacle =
                open.stream().flatMap(change -> obstacle(catalog, change).stream()).findFirst();
        if (obstacle.isPresent()) {
            return obstacle.get();
        }
        if (isTooLarge(catalog, open, SIZE_BYTES_MAX)) {
            return full(catalog, SIZE_BYTES_MAX);
        }
        for (var change : open) {
            if (change.wanted().isPresent()) {
                put(catalog, change.wanted().get(), catalog.version + 1);
            } else {
                drop(catalog, change.key());
            }
        }
        return catalog.changed();
    }

    static void put(Catalog catalog, CatalogObject object, long changedAt) {
        if (object instanceof LogicalTable table) {
            catalog.logicalTableBytes +=
                    sizeBytes(Optional.of(table)) - sizeBytes(catalog.object(table.key()));
            catalog.logicalTables.put(LogicalEntry.of(table, changedAt));
        } else {
            catalog.objects.put(object.key(), Stored.of(object, changedAt));
        }
    }

    private static void drop(Catalog catalog, ObjectKey key) {
        long version = catalog.version + 1;
        catalog.objectDroppedVersion = version;
        if (key.kind() == ObjectKey.Kind.TABLE) {
            catalog.logicalTableBytes -= sizeBytes(catalog.object(key));
            catalog.logicalTables.remove(key.name());
            catalog.logicalDrops.add(key.name(), version);
        } else {
            catalog.objects.remove(key);
            catalog.otherDroppedVersion = version;
        }
    }

    /// Whether logical tables have a limit and a form of their own.
    static boolean areLogicalApart(Catalog catalog) {
        return catalog.formatLevel.isAtLeast(FormatLevel.METRICS);
    }

    static boolean areFew(Catalog catalog) {
        return !areLogicalApart(catalog)
                || otherBytes(catalog) + catalog.logicalTableBytes <= SIZE_BYTES_MAX;
    }

    private static long otherBytes(Catalog catalog) {
        return catalog.objects.values().stream().mapToLong(Stored::sizeBytes).sum();
    }

    /// Says why a leader should not propose changes that [#replace] may take: they would use the
    /// room that is kept for others. This is no rule of [#replace], because every release must
    /// compute the same catalog from a Raft log.
    ///
    /// @param logicalBytesMax of memory for logical tables, from format level 4 on
    static Optional<ChangeResult.Refused> reserveObstacle(
            Catalog catalog, List<CatalogObject.Replacement> changes, long logicalBytesMax) {
        var open =
                changes.stream()
                        .filter(change -> change.key().kind() != ObjectKey.Kind.LEASE)
                        .filter(change -> catalog.object(change.key()).equals(change.expected()))
                        .toList();
        boolean hasTables =
                open.stream().anyMatch(change -> change.key().kind() == ObjectKey.Kind.TABLE);
        boolean isApart = areLogicalApart(catalog);
        int max = SIZE_BYTES_MAX - LEASE_BYTES - (hasTables && !isApart ? DEFINITION_BYTES : 0);
        if (isTooLarge(catalog, open, max)) {
            return Optional.of(full(catalog, max));
        }
        var tables = catalog.logicalTables;
        long growth =
                tables.growthBytes(
                        logical(open.stream().map(CatalogObject.Replacement::expected)),
                        logical(open.stream().map(CatalogObject.Replacement::wanted)));
        return isApart && growth > 0 && growth + tables.sizeBytes() > logicalBytesMax
                ? Optional.of(
                        new ChangeResult.Refused(
                                ErrorCode.TOO_LARGE,
                                "logical tables take too much room; drop some, or raise"
                                        + " metasrv.metrics.size, which may be a sixth of the"
                                        + " metasrv's heap: bytes_max="
                                        + logicalBytesMax))
                : Optional.empty();
    }

    private static List<LogicalTable> logical(Stream<Optional<CatalogObject>> objects) {
        return objects.flatMap(Optional::stream)
                .filter(LogicalTable.class::isInstance)
                .map(LogicalTable.class::cast)
                .toList();
    }

    private static ChangeResult.Refused full(Catalog catalog, int bytesMax) {
        return new ChangeResult.Refused(
                ErrorCode.TOO_LARGE,
                (areLogicalApart(catalog)
                                ? "views, flows, pipelines and rules take too much room; drop some"
                                : "logical tables, views, flows, pipelines and rules take too much"
                                        + " room; drop some, or run 'terrane upgrade', which gives"
                                        + " logical tables more")
                        + ": bytes_max="
                        + bytesMax);
    }

    private static boolean isTooLarge(
            Catalog catalog, List<CatalogObject.Replacement> changes, int bytesMax) {
        boolean isApart = areLogicalApart(catalog);
        long growth =
                changes.stream()
                        .filter(change -> !isProgress(change))
                        .filter(change -> !isApart || change.key().kind() != ObjectKey.Kind.TABLE)
                        .mapToLong(
                                change -> sizeBytes(change.wanted()) - sizeBytes(change.expected()))
                        .sum();
        return growth > 0
                && growth + otherBytes(catalog) + (isApart ? 0 : catalog.logicalTableBytes)
                        > bytesMax;
    }

    private static long sizeBytes(Optional<CatalogObject> object) {
        return object.map(present -> Stored.of(present, 0).sizeBytes()).orElse(0);
    }

    /// A flow may always save its progress.
    private static boolean isProgress(CatalogObject.Replacement change) {
        return change.expected().orElse(null) instanceof CatalogObject.Flow flow
                && change.wanted().orElse(null) instanceof CatalogObject.Flow next
                && flow.with(next.progress()).equals(next);
    }

    private static Optional<ChangeResult> obstacle(
            Catalog catalog, CatalogObject.Replacement change) {
        var key = change.key();
        if (!catalog.object(key).equals(change.expected())) {
            return Optional.of(new ChangeResult.Stale("another client has changed " + key));
        }
        if (change.wanted().isEmpty()) {
            return dropObstacle(catalog, key);
        }
        if (change.wanted().get() instanceof CatalogObject.LogicalTable table
                && (!catalog.tables.containsKey(table.physical())
                        || catalog.keptTables.containsKey(table.physical()))) {
            return Optional.of(new ChangeResult.Stale("the physical table was dropped"));
        }
        if (change.expected().isPresent()) {
            return Optional.empty();
        }
        return switch (key.kind()) {
            case DATABASE -> Optional.empty();
            case VIEW, TABLE -> nameObstacle(catalog, key.name());
            case FLOW, PIPELINE, RULES, LEASE -> missingDatabase(catalog, key.name());
        };
    }

    /// Says why no table or view can get this name.
    static Optional<ChangeResult> nameObstacle(Catalog catalog, TableName name) {
        if (catalog.names.containsKey(name) || catalog.logicalTables.get(name).isPresent()) {
            return Optional.of(
                    new ChangeResult.Refused(ErrorCode.TABLE_EXISTS, "the table exists: " + name));
        }
        if (catalog.objects.containsKey(ObjectKey.view(name))) {
            return Optional.of(
                    new ChangeResult.Refused(
                            ErrorCode.INVALID_ARGUMENT,
                            "a view has this name; choose another one: " + name));
        }
        return missingDatabase(catalog, name);
    }

    private static Optional<ChangeResult> missingDatabase(Catalog catalog, TableName name) {
        var key = ObjectKey.database(name.schema());
        return catalog.objects.containsKey(key)
                ? Optional.empty()
                : Optional.of(
                        new ChangeResult.Refused(
                                ErrorCode.DATABASE_NOT_FOUND, key.notFound().text()));
    }

    /// Says why a physical table cannot be dropped.
    static Optional<ChangeResult> dropObstacle(Catalog catalog, TableId id) {
        return catalog.logicalTables
                .firstOf(group -> group.physical().equals(id))
                .map(object ->
                        new ChangeResult.Refused(
                                ErrorCode.INVALID_ARGUMENT,
                                "the table holds the rows of logical tables; drop these first, such"
                                        + " as "
                                        + object.key()));
    }

    private static Optional<ChangeResult> dropObstacle(Catalog catalog, ObjectKey key) {
        if (key.kind() == ObjectKey.Kind.DATABASE && hasContent(catalog, key)) {
            return Optional.of(
                    new ChangeResult.Refused(
                            ErrorCode.INVALID_ARGUMENT,
                            key
                                    + " is not empty; stop the clients that write to it, and drop"
                                    + " it again"));
        }
        return Optional.empty();
    }

    private static boolean hasContent(Catalog catalog, ObjectKey database) {
        var schema = database.shortName();
        var others =
                catalog.objects.keySet().stream()
                        .filter(other -> !other.equals(database))
                        .map(ObjectKey::name);
        return Stream.concat(catalog.names.keySet().stream(), others)
                        .anyMatch(name -> name.schema().equals(schema))
                || catalog.logicalTables
                        .firstOf(group -> group.schema().equals(schema))
                        .isPresent();
    }

    /// @param since negative for all
    static CatalogObject.Delta since(Catalog catalog, long since, boolean withLogical) {
        boolean isComplete =
                since < (withLogical ? catalog.objectDroppedVersion : catalog.otherDroppedVersion);
        return new CatalogObject.Delta(
                isComplete,
                changedSince(catalog, isComplete ? -1 : since, withLogical).stream()
                        .map(Stored::object)
                        .toList());
    }

    /// In order of their keys.
    static List<Stored> changedSince(Catalog catalog, long since, boolean withLogical) {
        var all = new ArrayList<Stored>();
        catalog.objects.values().stream().filter(each -> each.changedAt > since).forEach(all::add);
        if (withLogical) {
            catalog.logicalTables
                    .changedSince(since, Optional.empty())
                    .forEach(each -> all.add(Stored.of(each.toTable(), each.changedAt())));
            all.sort(Comparator.comparing(each -> each.object.key()));
        }
        return all;
    }
}
