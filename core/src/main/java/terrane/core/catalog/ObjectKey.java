package terrane.core.catalog;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.access.AccessScope;
import terrane.core.table.TableName;

import java.util.Locale;

/// Names a [CatalogObject].
///
/// @param name of a database: its schema, with an empty table
public record ObjectKey(Kind kind, TableName name) implements Comparable<ObjectKey> {
    public enum Kind {
        DATABASE,
        VIEW,
        FLOW,
        /// A logical one.
        TABLE,
        PIPELINE,
        /// A rule file of Prometheus.
        RULES,
        LEASE
    }

    public static ObjectKey database(String name) {
        return new ObjectKey(Kind.DATABASE, new TableName(TableName.CATALOG, name, ""));
    }

    public static ObjectKey view(TableName name) {
        return new ObjectKey(Kind.VIEW, name);
    }

    public static ObjectKey table(TableName name) {
        return new ObjectKey(Kind.TABLE, name);
    }

    public static ObjectKey flow(TableName name) {
        return new ObjectKey(Kind.FLOW, name);
    }

    /// What a privilege for the object must cover.
    public AccessScope scope() {
        return kind == Kind.DATABASE
                ? new AccessScope.OneDatabase(name.schema())
                : new AccessScope.OneTable(name);
    }

    /// The name without that of the database.
    public String shortName() {
        return kind == Kind.DATABASE ? name.schema() : name.table();
    }

    public TerraneException.Rejected notFound() {
        var code =
                switch (kind) {
                    case DATABASE -> ErrorCode.DATABASE_NOT_FOUND;
                    case VIEW, TABLE -> ErrorCode.TABLE_NOT_FOUND;
                    case FLOW, PIPELINE, RULES, LEASE -> ErrorCode.INVALID_ARGUMENT;
                };
        var advice =
                switch (kind) {
                    case DATABASE, VIEW, TABLE, FLOW ->
                            "see SHOW %sS, or CREATE %s".formatted(kind, kind);
                    case PIPELINE, RULES, LEASE -> "check the name and the database, or upload it";
                };
        return TerraneException.rejected(code, "%s does not exist; %s", this, advice);
    }

    @Override
    public int compareTo(ObjectKey other) {
        return kind == other.kind ? name.compareTo(other.name) : kind.compareTo(other.kind);
    }

    @Override
    public String toString() {
        var word = kind == Kind.RULES ? "rule file" : kind.name().toLowerCase(Locale.ROOT);
        return "%s '%s'".formatted(word, shortName());
    }
}
