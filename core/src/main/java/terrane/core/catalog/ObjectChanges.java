package terrane.core.catalog;

import terrane.core.ErrorCode;
import terrane.core.bytes.ByteWriter;
import terrane.core.table.TableName;

import java.util.Optional;
import java.util.stream.Stream;

/// Applies changes of databases, views and flows.
final class ObjectChanges {
    /// A frontend gets all of them in one message, beside the tables.
    private static final int SIZE_BYTES_MAX = 2 << 20;

    /// @param changedAt the catalog's version
    record Stored(CatalogObject object, long changedAt, int sizeBytes) {
        static Stored of(CatalogObject object, long changedAt) {
            var out = new ByteWriter();
            CatalogObjectCodec.object(out, object);
            return new Stored(object, changedAt, out.size());
        }
    }

    private ObjectChanges() {}

    static ChangeResult replace(Catalog catalog, CatalogObject.Replacement change) {
        var key = change.key();
        var current = catalog.object(key);
        if (current.equals(change.wanted())) {
            return catalog.done(); // the client has repeated its request
        }
        if (!current.equals(change.expected())) {
            return new ChangeResult.Stale("another client has changed " + key);
        }
        if (change.wanted().isEmpty()) {
            return drop(catalog, key);
        }
        var stored = Stored.of(change.wanted().get(), catalog.version + 1);
        if (isTooLarge(catalog, stored)) {
            return new ChangeResult.Refused(
                    ErrorCode.TOO_LARGE,
                    "databases, views and flows take too much room; drop some: bytes_max="
                            + SIZE_BYTES_MAX);
        }
        var obstacle =
                current.isPresent()
                        ? Optional.<ChangeResult>empty()
                        : createObstacle(catalog, stored);
        if (obstacle.isPresent()) {
            return obstacle.get();
        }
        catalog.objects.put(stored.object().key(), stored);
        return catalog.changed();
    }

    /// A flow may always save its progress.
    private static boolean isTooLarge(Catalog catalog, Stored stored) {
        var key = stored.object().key();
        if (stored.object() instanceof CatalogObject.Flow next
                && catalog.object(key).orElse(null) instanceof CatalogObject.Flow known
                && known.with(next.progress()).equals(next)) {
            return false;
        }
        long othersBytes =
                catalog.objects.values().stream()
                        .filter(other -> !other.object().key().equals(key))
                        .mapToLong(Stored::sizeBytes)
                        .sum();
        return othersBytes + stored.sizeBytes() > SIZE_BYTES_MAX;
    }

    private static Optional<ChangeResult> createObstacle(Catalog catalog, Stored stored) {
        var key = stored.object().key();
        return switch (key.kind()) {
            case DATABASE -> Optional.empty();
            case VIEW -> nameObstacle(catalog, key.name());
            case FLOW -> missingDatabase(catalog, key.name());
        };
    }

    /// Says why no table or view can get this name.
    static Optional<ChangeResult> nameObstacle(Catalog catalog, TableName name) {
        if (catalog.names.containsKey(name)) {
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

    private static ChangeResult drop(Catalog catalog, ObjectKey key) {
        var others =
                catalog.objects.keySet().stream()
                        .filter(other -> !other.equals(key))
                        .map(ObjectKey::name);
        if (key.kind() == ObjectKey.Kind.DATABASE
                && Stream.concat(catalog.names.keySet().stream(), others)
                        .anyMatch(name -> name.schema().equals(key.shortName()))) {
            return new ChangeResult.Refused(
                    ErrorCode.INVALID_ARGUMENT,
                    key + " is not empty; stop the clients that write to it, and drop it again");
        }
        catalog.objects.remove(key);
        catalog.objectDroppedVersion = catalog.version + 1;
        return catalog.changed();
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
