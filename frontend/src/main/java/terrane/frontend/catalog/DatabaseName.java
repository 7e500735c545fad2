package terrane.frontend.catalog;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.TableName;

/// Says which names a new database can have.
public final class DatabaseName {
    private DatabaseName() {}

    /// @throws TerraneException.Rejected if no database can have this name
    public static void check(String name) {
        if (!name.matches("[\\pL\\pN_][\\pL\\pN_:.@#-]*")
                || name.startsWith(TableName.CATALOG + "-")) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the name of a database has letters, digits and _:.@#-, and does not begin with"
                            + " 'greptime-': %s",
                    name);
        }
    }
}
