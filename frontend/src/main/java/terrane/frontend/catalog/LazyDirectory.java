package terrane.frontend.catalog;

import org.jspecify.annotations.Nullable;

import terrane.core.catalog.logical.LogicalEntry;
import terrane.core.catalog.logical.LogicalTableMap;
import terrane.core.table.TableName;
import terrane.query.sql.system.choice.TableDirectory;

import java.util.List;
import java.util.stream.Stream;

/// The directory of one state of the catalog. To make it for a million tables takes too long for
/// the lock that writers need, so its first reader does that. Thread-safe.
final class LazyDirectory {
    private final List<TableName> views;
    private final Object state;
    private final Stream<LogicalEntry> entries;
    private @Nullable TableDirectory made;

    /// @param logicalTables is not kept
    LazyDirectory(List<TableName> views, LogicalTableMap logicalTables) {
        this.views = views;
        this.state = logicalTables.state();
        this.entries = logicalTables.entries();
    }

    boolean isOf(List<TableName> otherViews, LogicalTableMap logicalTables) {
        return views.equals(otherViews) && state.equals(logicalTables.state());
    }

    synchronized TableDirectory get() {
        if (made == null) {
            made = TableDirectory.of(views, entries.toList(), LogicalEntry::name);
        }
        return made;
    }
}
