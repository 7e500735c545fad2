package terrane.query.sql.system;

import org.jspecify.annotations.Nullable;

import terrane.core.catalog.CatalogObject;
import terrane.core.table.Column;
import terrane.core.table.KeptOption;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.query.plan.TableLookup;
import terrane.query.sql.parse.ColumnDefaults;
import terrane.query.sql.parse.CreateTablePrinter;
import terrane.query.sql.system.choice.TableChoice;

import tools.jackson.databind.json.JsonMapper;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Creates the rows of `information_schema`: of some tables from the catalog, of the others from
/// [InformationSchemaSource].
public final class InformationSchemaRows {
    private InformationSchemaRows() {}

    /// Makes those of logical tables only when they are read, because there may be millions.
    ///
    /// @param choice rows about other tables may be missing
    public static Stream<? extends VirtualRow> rows(
            InformationSchemaTable table,
            TableChoice choice,
            TableLookup tables,
            InformationSchemaSource virtual)
            throws InterruptedException {
        return switch (table) {
            case TABLES ->
                    DescribedTable.find(tables, choice)
                            .map(each ->
                                    each.table()
                                            .map(stored -> table(each, stored))
                                            .orElseGet(() -> view(each)));
            case RELATIONS -> DescribedTable.find(tables, choice).map(PgCatalogRows::relation);
            case KEY_COLUMNS ->
                    DescribedTable.find(tables, choice).flatMap(PgCatalogRows::keyColumns);
            case REMARKS -> DescribedTable.find(tables, choice).flatMap(PgCatalogRows::remarks);
            case TABLE_SEMANTICS ->
                    tables.all().stream()
                            .filter(each -> !each.name().isDropped())
                            .flatMap(InformationSchemaRows::semantics);
            case COLUMNS ->
                    DescribedTable.find(tables, choice)
                            .flatMap(each -> columns(each.name(), each.columns()));
            case SCHEMATA ->
                    tables.objects(CatalogObject.Database.class)
                            .map(each -> row(each.name(), options(each.options())));
            case VIEWS ->
                    tables.objects(CatalogObject.View.class)
                            .map(view ->
                                    row(
                                            view.name().catalog(),
                                            view.name().schema(),
                                            view.name().table(),
                                            view.query().statement()));
            case FLOWS -> tables.objects(CatalogObject.Flow.class).map(InformationSchemaRows::flow);
            case PARTITIONS -> tables.all().stream().flatMap(InformationSchemaRows::partitions);
            case REGION_PEERS -> virtual.regionPeers().stream();
            case REGION_STATISTICS -> virtual.regionStatistics().stream();
            case BALANCE_PLAN -> virtual.balancePlan().stream();
            case CLUSTER_INFO -> virtual.members().stream();
            case MAINTENANCE -> virtual.maintenance().stream();
            case PROCEDURE_INFO -> virtual.procedures().stream();
            case REGION_MIGRATIONS -> virtual.regionMigrations().stream();
            case PROCESS_LIST -> virtual.processes().stream();
            case EVENTS -> virtual.events().stream();
            case REFUSED_ROWS -> virtual.refusedRows().stream();
            case METRIC_STATISTICS -> virtual.metricStatistics(choice).stream();
            case LABEL_STATISTICS -> virtual.labelStatistics(choice).stream();
            case SLOW_QUERIES -> virtual.slowQueries().stream();
        };
    }

    static VirtualRow row(@Nullable Object... cells) {
        return new VirtualRow.OfCatalog(VirtualRow.row(cells));
    }

    private static String options(Map<String, String> options) {
        return options.entrySet().stream()
                .map(option -> option.getKey() + "=" + option.getValue())
                .collect(Collectors.joining(" "));
    }

    private static VirtualRow flow(CatalogObject.Flow flow) {
        var progress = flow.progress();
        return row(
                flow.name().table(),
                flow.name().catalog(),
                flow.name().schema(),
                flow.query().statement(),
                flow.options().comment(),
                flow.options().expireAfter().map(Duration::toSeconds).orElse(null),
                flow.options().sink().toString(),
                flow.sources().stream().map(TableName::toString).collect(Collectors.joining(",")),
                flow.created().toEpochMilli(),
                flow.updated().toEpochMilli(),
                progress.lastRun().map(Instant::toEpochMilli).orElse(null),
                0L, // a flow keeps no rows between its runs
                progress.lease().isPresent()
                        ? "RUNNING"
                        : progress.error().isEmpty() ? "IDLE" : "FAILED",
                progress.rowCount(),
                progress.error());
    }

    private static VirtualRow view(DescribedTable view) {
        var name = view.name();
        return row(
                name.catalog(),
                name.schema(),
                name.table(),
                "VIEW",
                view.oid(),
                null,
                "",
                0L,
                null,
                null);
    }

    private static VirtualRow table(DescribedTable listed, Table table) {
        String options = options(table.schema().writtenOptions());
        return new VirtualRow.OfCatalog(
                VirtualRow.row(
                        listed.name().catalog(),
                        listed.name().schema(),
                        listed.name().table(),
                        "BASE TABLE",
                        listed.oid(),
                        CreateTablePrinter.engine(table),
                        options,
                        table.isLogical() ? 0L : (long) table.partitions().regionCount(),
                        table.options().get(Column.COMMENT),
                        created(table)));
    }

    /// In milliseconds. A logical table has the time index of its physical one.
    private static @Nullable Long created(Table table) {
        var seconds = table.schema().timeIndex().attributes().get(Column.TABLE_CREATED);
        return seconds == null || table.isLogical() ? null : Long.parseLong(seconds) * 1_000;
    }

    private static Stream<VirtualRow> semantics(Table table) {
        var given = new TreeMap<String, String>();
        table.options()
                .forEach((name, value) -> {
                    if (name.startsWith(KeptOption.SEMANTIC)) {
                        given.put(name.substring(KeptOption.SEMANTIC.length()), value);
                    }
                });
        if (given.isEmpty()) {
            return Stream.empty();
        }
        return Stream.of(
                row(
                        table.name().catalog(),
                        table.name().schema(),
                        table.name().table(),
                        VirtualRow.unsigned(table.id()),
                        given.remove("signal_type"),
                        given.remove("source"),
                        given.remove("source_version"),
                        given.remove("pipeline"),
                        given.remove("metric.metadata_quality"),
                        given.isEmpty() ? null : JsonMapper.shared().writeValueAsString(given)));
    }

    private static Stream<VirtualRow> columns(TableName table, List<Column> columns) {
        var rows = new ArrayList<VirtualRow>();
        for (var column : columns) {
            rows.add(
                    new VirtualRow.OfCatalog(
                            VirtualRow.row(
                                    table.catalog(),
                                    table.schema(),
                                    table.table(),
                                    column.name(),
                                    rows.size() + 1L,
                                    CreateTablePrinter.type(column.type())
                                            .toLowerCase(java.util.Locale.ROOT),
                                    column.type().label(),
                                    column.semantic().name(),
                                    VirtualRow.yesOrNo(column.nullable()),
                                    key(column),
                                    defaultOf(column),
                                    column.attributes().get(Column.COMMENT),
                                    indexes(column))));
        }
        return rows.stream();
    }

    static @Nullable String defaultOf(Column column) {
        return column.defaultValue().isEmpty() ? null : ColumnDefaults.describe(column);
    }

    /// GreptimeDB's indexes, such as `fulltext inverted`.
    private static String indexes(Column column) {
        return column.attributes().keySet().stream()
                .filter(name -> name.endsWith("_index"))
                .map(name -> name.substring(0, name.length() - "_index".length()))
                .collect(Collectors.joining(" "));
    }

    private static String key(Column column) {
        return switch (column.semantic()) {
            case TAG -> "PRI";
            case TIMESTAMP -> "TIME INDEX";
            case FIELD -> "";
        };
    }

    private static Stream<VirtualRow> partitions(Table table) {
        var rule = table.partitions();
        String columns =
                rule.hash()
                        .map(hash ->
                                table.schema().column(hash.leadId()).map(Column::name).orElse(""))
                        .orElseGet(() -> String.join(", ", table.partitionColumns()));
        String method =
                rule.hash()
                        .map(hash -> hash.isOfBatches() ? "BATCH" : "HASH")
                        .orElse(columns.isEmpty() ? null : "RANGE");
        return IntStream.range(0, rule.regionCount())
                .mapToObj(number ->
                        new VirtualRow.OfCatalog(
                                VirtualRow.row(
                                        table.name().catalog(),
                                        table.name().schema(),
                                        table.name().table(),
                                        "p" + rule.numbers().get(number),
                                        number + 1L,
                                        method,
                                        columns.isEmpty() ? null : columns,
                                        rule.regions().isEmpty()
                                                ? null
                                                : CreateTablePrinter.print(
                                                        rule.regions().get(number), table.schema()),
                                        table.regionAt(number).value(),
                                        created(table))));
    }
}
