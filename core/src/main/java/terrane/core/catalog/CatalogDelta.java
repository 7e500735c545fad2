package terrane.core.catalog;

import terrane.core.TableId;

import java.util.List;

/// The changes of the catalog since an earlier version.
///
/// @param version the version from which to request the next changes
/// @param complete whether `changed` lists all tables, so that the reader must forget all others
/// @param accessChanged whether users may have changed
public record CatalogDelta(
        long version,
        boolean complete,
        List<TableId> changed,
        List<TableId> dropped,
        boolean accessChanged,
        CatalogObject.Delta objects) {
    public boolean empty() {
        return !complete
                && changed.isEmpty()
                && dropped.isEmpty()
                && !accessChanged
                && objects.equals(CatalogObject.Delta.NONE);
    }
}
