package terrane.frontend.write;

import org.jspecify.annotations.Nullable;

import terrane.core.catalog.CatalogObject;

import java.util.Optional;
import java.util.function.Supplier;

/// A shape that outlives its request, with the table that it had last. That counts only for the
/// same database and version of the catalog, so no drop or rename makes it wrong. Thread-safe.
public final class CachedShape {
    private final MetricSamples.Shape shape;
    private final int hash;
    private volatile @Nullable Found found;

    private record Found(long catalogVersion, String database, CatalogObject.LogicalTable table) {}

    public CachedShape(MetricSamples.Shape shape) {
        this.shape = shape;
        this.hash = shape.hashCode();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof CachedShape that && shape.equals(that.shape);
    }

    /// Each series of a request asks for it.
    @Override
    public int hashCode() {
        return hash;
    }

    MetricSamples.Shape shape() {
        return shape;
    }

    /// @param catalogVersion was read before this call
    /// @param search looks in the catalog
    Optional<CatalogObject.LogicalTable> table(
            long catalogVersion,
            String database,
            Supplier<Optional<CatalogObject.LogicalTable>> search) {
        var known = found;
        if (known != null
                && known.catalogVersion == catalogVersion
                && known.database.equals(database)) {
            return Optional.of(known.table);
        }
        var table = search.get();
        table.ifPresent(present -> found = new Found(catalogVersion, database, present));
        return table;
    }
}
