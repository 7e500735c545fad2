package terrane.frontend.statement;

import org.jspecify.annotations.Nullable;

import terrane.core.catalog.CatalogObject;
import terrane.core.table.Column;
import terrane.core.table.Column.Semantic;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.query.plan.TableLookup;
import terrane.query.result.QueryResult;
import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.parse.ColumnDefaults;
import terrane.query.sql.parse.CreateTablePrinter;
import terrane.query.sql.parse.Statement.ShowDatabases;
import terrane.query.sql.parse.Statement.ShowTables;
import terrane.query.sql.system.InformationSchemaTable;
import terrane.query.sql.system.RequiredColumns;
import terrane.query.sql.system.choice.NamePattern;
import terrane.wire.message.FrontendRequest.SnapshotReport;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Answers `SHOW` and `DESCRIBE` with GreptimeDB's column names.
public final class ShowStatements {
    private ShowStatements() {}

    static StatementResult tables(ShowTables statement, TableLookup tables) {
        var names =
                InformationSchemaTable.isSystem(statement.schema())
                        ? InformationSchemaTable.names(statement.schema())
                        : Stream.concat(
                                        tables.names(statement.schema()),
                                        tables.objects(CatalogObject.View.class)
                                                .map(CatalogObject.View::name))
                                .filter(name -> name.schema().equals(statement.schema()))
                                .map(TableName::table);
        return StatementResult.column("Tables", names.filter(like(statement.like())).sorted());
    }

    static StatementResult databases(ShowDatabases statement, TableLookup tables) {
        var names =
                Stream.concat(
                                Stream.of(
                                        InformationSchemaTable.PRIVATE_SCHEMA,
                                        InformationSchemaTable.SCHEMA),
                                tables.objects(CatalogObject.Database.class)
                                        .map(CatalogObject.Database::name))
                        .sorted();
        return StatementResult.column("Database", names.filter(like(statement.like())));
    }

    /// Without a pattern, all names match.
    public static Predicate<String> like(Optional<String> pattern) {
        return pattern.isEmpty() ? _ -> true : new NamePattern(pattern.get());
    }

    static StatementResult describe(Table table) {
        var rows = new ArrayList<List<@Nullable Object>>();
        for (var column : table.schema().columns()) {
            rows.add(
                    List.of(
                            column.name(),
                            column.typeLabel(),
                            column.semantic() == Semantic.FIELD ? "" : "PRI",
                            column.nullable() ? "YES" : "NO",
                            ColumnDefaults.describe(column),
                            semantic(column)));
        }
        return description(rows);
    }

    /// Describes a table or view that is not stored.
    static StatementResult describe(TableName table, List<ResultColumn> columns) {
        return description(
                columns.stream()
                        .map(column ->
                                List.<@Nullable Object>of(
                                        column.name(),
                                        column.type(),
                                        "",
                                        RequiredColumns.has(table, column.name()) ? "NO" : "YES",
                                        "",
                                        "FIELD"))
                        .toList());
    }

    private static StatementResult description(List<List<@Nullable Object>> rows) {
        return StatementResult.strings(
                List.of("Column", "Type", "Key", "Null", "Default", "Semantic Type"), rows);
    }

    private static String semantic(Column column) {
        return switch (column.semantic()) {
            case TAG -> "TAG";
            case FIELD -> "FIELD";
            case TIMESTAMP -> "TIMESTAMP";
        };
    }

    static StatementResult snapshots(List<SnapshotReport> snapshots) {
        var columns =
                List.of(
                        new ResultColumn("snapshot", "String"),
                        new ResultColumn("table_schema", "String"),
                        new ResultColumn("table_name", "String"),
                        new ResultColumn("status", "String"),
                        new ResultColumn("regions", "Int64"),
                        new ResultColumn("confirmed", "Int64"),
                        new ResultColumn("rows", "Int64"),
                        new ResultColumn("bytes", "Int64"),
                        new ResultColumn("began", "TimestampMillisecond"),
                        new ResultColumn("ended", "TimestampMillisecond"));
        var rows = new ArrayList<List<@Nullable Object>>();
        for (var snapshot : snapshots) {
            rows.add(
                    Arrays.<@Nullable Object>asList(
                            snapshot.name(),
                            snapshot.table().schema(),
                            snapshot.table().table(),
                            snapshot.status(),
                            (long) snapshot.regions(),
                            (long) snapshot.confirmed(),
                            snapshot.rowCount(),
                            snapshot.sizeBytes(),
                            snapshot.began().toEpochMilli(),
                            snapshot.ended().map(Instant::toEpochMilli).orElse(null)));
        }
        return new StatementResult.Records(new QueryResult(columns, rows));
    }

    static StatementResult createTable(Table table) {
        return StatementResult.strings(
                List.of("Table", "Create Table"),
                List.of(List.of(table.name().table(), CreateTablePrinter.print(table))));
    }
}
