package terrane.query.sql.simple;

import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.query.plan.OtherQueryException;
import terrane.query.sql.dialect.Dialect;
import terrane.query.sql.lex.Cursor;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.function.Function;

/// What gives the names and times of a query their meaning.
///
/// @param schema of tables without one
/// @param zone of times without an offset
/// @param now the value of `now()`
/// @param tables finds stored tables
public record QueryScope(
        String schema,
        ZoneId zone,
        Instant now,
        Function<TableName, Optional<Table>> tables,
        Dialect dialect) {
    public QueryScope(
            String schema, ZoneId zone, Instant now, Function<TableName, Optional<Table>> tables) {
        this(schema, zone, now, tables, Dialect.DEFAULT);
    }

    /// In the schema `public` and in UTC, at the begin of 1970.
    public static QueryScope of(Function<TableName, Optional<Table>> tables) {
        return new QueryScope("public", ZoneOffset.UTC, Instant.EPOCH, tables);
    }

    Cursor cursor(String sql) {
        return new Cursor(sql, schema).with(dialect);
    }

    /// Reads the name of a table.
    Table table(Cursor cursor) {
        return tables.apply(cursor.tableName())
                .orElseThrow(() -> new OtherQueryException("it does not read one stored table"));
    }
}
