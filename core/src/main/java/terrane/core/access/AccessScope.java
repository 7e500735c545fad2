package terrane.core.access;

import terrane.core.Quoting;
import terrane.core.table.TableName;

/// What a privilege holds for. Tables are known by their names, so that a privilege can be granted
/// before its table exists.
public sealed interface AccessScope {
    record Everything() implements AccessScope {}

    /// All tables of a database, also later ones.
    record OneDatabase(String schema) implements AccessScope {}

    record OneTable(TableName table) implements AccessScope {}

    /// Whether a privilege for this scope holds for the other one, too.
    default boolean covers(AccessScope other) {
        return switch (this) {
            case Everything _ -> true;
            case OneDatabase(var schema) ->
                    equals(other)
                            || (other instanceof OneTable(var table)
                                    && table.schema().equals(schema));
            case OneTable _ -> equals(other);
        };
    }

    /// As it stands after `ON` in a `GRANT`.
    default String sql() {
        return switch (this) {
            case Everything _ -> "*";
            case OneDatabase(var schema) -> "DATABASE " + quoted(schema);
            case OneTable(var table) ->
                    "TABLE "
                            + (table.schema().equals(TableName.SCHEMA)
                                    ? ""
                                    : quoted(table.schema()) + ".")
                            + quoted(table.table());
        };
    }

    /// A name as SQL, in quotes if it needs them.
    static String quoted(String name) {
        return name.matches("[a-z_][a-z0-9_]*") ? name : Quoting.name(name);
    }
}
