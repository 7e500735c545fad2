package terrane.core.catalog;

import terrane.core.ErrorCode;
import terrane.core.TableId;
import terrane.core.bytes.ByteWriter;
import terrane.core.table.TableName;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Applies changes of [CatalogObject]s.
final class ObjectChanges {
    /// A frontend gets all of them in one message, beside the tables.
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
            return full(SIZE_BYTES_MAX);
        }
        for (var change : open) {
            if (change.wanted().isPresent()) {
                catalog.objects.put(
                        change.wanted().get().key(),
                        Stored.of(change.wanted().get(), catalog.version + 1));
            } else {
                catalog.objects.remove(change.key());
                catalog.objectDroppedVersion = catalog.version + 1;
            }
        }
        return catalog.changed();
    }

    /// Says why a leader should not propose changes that [#replace] may take: they would use the
    /// room that is kept for others. This is no rule of [#replace], because every release must
    /// compute the same catalog from a Raft log.
    static Optional<ChangeResult.Refused> reserveObstacle(
            Catalog catalog, List<CatalogObject.Replacement> changes) {
        var open =
                changes.stream()
                        .filter(change -> change.key().kind() != ObjectKey.Kind.LEASE)
                        .filter(change -> catalog.object(change.key()).equals(change.expected()))
                        .toList();
        boolean hasTables =
                open.stream().anyMatch(change -> change.key().kind() == ObjectKey.Kind.TABLE);
        int max = SIZE_BYTES_MAX - LEASE_BYTES - (hasTables ? DEFINITION_BYTES : 0);
        return isTooLarge(catalog, open, max) ? Optional.of(full(max)) : Optional.empty();
    }

    private static ChangeResult.Refused full(int bytesMax) {
        return new ChangeResult.Refused(
                ErrorCode.TOO_LARGE,
                "logical tables, views, flows, pipelines and rules take too much room; drop some:"
                        + " bytes_max="
                        + bytesMax);
    }

    private static boolean isTooLarge(
            Catalog catalog, List<CatalogObject.Replacement> changes, int bytesMax) {
        long growth =
                changes.stream()
                        .filter(change -> !isProgress(change))
                        .mapToLong(
                                change -> sizeBytes(change.wanted()) - sizeBytes(change.expected()))
                        .sum();
        return growth > 0
                && growth + catalog.objects.values().stream().mapToLong(Stored::sizeBytes).sum()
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
        if (catalog.names.containsKey(name) || catalog.objects.containsKey(ObjectKey.table(name))) {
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
        return catalog.objects.values().stream()
                .map(Stored::object)
                .filter(object ->
                        object instanceof CatalogObject.LogicalTable table
                                && table.physical().equals(id))
                .findFirst()
                .map(object ->
                        new ChangeResult.Refused(
                                ErrorCode.INVALID_ARGUMENT,
                                "the table holds the rows of logical tables; drop these first, such"
                                        + " as "
                                        + object.key()));
    }

    private static Optional<ChangeResult> dropObstacle(Catalog catalog, ObjectKey key) {
        var others =
                catalog.objects.keySet().stream()
                        .filter(other -> !other.equals(key))
                        .map(ObjectKey::name);
        if (key.kind() == ObjectKey.Kind.DATABASE
                && Stream.concat(catalog.names.keySet().stream(), others)
                        .anyMatch(name -> name.schema().equals(key.shortName()))) {
            return Optional.of(
                    new ChangeResult.Refused(
                            ErrorCode.INVALID_ARGUMENT,
                            key
                                    + " is not empty; stop the clients that write to it, and drop"
                                    + " it again"));
        }
        return Optional.empty();
    }

    /// @param since negative for all
    static CatalogObject.Delta since(Catalog catalog, long since) {
        boolean isComplete = since < catalog.objectDroppedVersion;
        return new CatalogObject.Delta(
                isComplete,
                catalog.objects.values().stream()
                        .filter(stored -> isComplete || stored.changedAt() > since)
                        .map(Stored::object)
                        .toList());
    }
}
