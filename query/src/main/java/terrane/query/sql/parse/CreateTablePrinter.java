package terrane.query.sql.parse;

import terrane.core.Quoting;
import terrane.core.catalog.CatalogObject;
import terrane.core.partition.PartitionExpr;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.MergeMode;
import terrane.core.table.Table;
import terrane.core.table.TableSchema;
import terrane.query.sql.json.JsonShape;

import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Locale;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Prints tables and partition rules as SQL that creates them.
public final class CreateTablePrinter {
    private static final Pattern PLAIN = Pattern.compile("[a-z_][a-z0-9_]*");

    /// Words that the parser does not accept as a name everywhere in a partition rule.
    private static final Pattern KEYWORDS =
            Pattern.compile("primary|time|null|true|false|now|date|timestamp|if|default");

    private CreateTablePrinter() {}

    /// Returns the result of SHOW CREATE TABLE. Parsing it creates the same table.
    public static String print(Table table) {
        var schema = table.schema();
        var lines = new ArrayList<String>();
        schema.columns().forEach(column -> lines.add(column(column)));
        lines.add("TIME INDEX (" + quoted(schema.timeIndex().name()) + ")");
        if (!schema.tags().isEmpty()) {
            lines.add(
                    schema.tags().stream()
                            .map(tag -> quoted(tag.name()))
                            .collect(Collectors.joining(", ", "PRIMARY KEY (", ")")));
        }
        return "CREATE TABLE IF NOT EXISTS %s (\n  %s\n)\n%s\nENGINE=%s\n%s"
                .formatted(
                        quoted(table.name().table()),
                        String.join(",\n  ", lines),
                        table.isLogical() ? "" : partitions(table, "\n"),
                        engine(table),
                        options(schema.writtenOptions()));
    }

    public static String engine(Table table) {
        return table.isLogical() || table.isPhysical() ? "metric" : "mito";
    }

    /// @param gap between two lines
    private static String partitions(Table table, String gap) {
        var rule = table.partitions();
        if (rule.isByBatch()) {
            return "PARTITION BY BATCH PARTITIONS " + rule.regionCount();
        }
        if (rule.hash().isPresent()) {
            var lead =
                    table.schema()
                            .column(rule.hash().get().leadId())
                            .filter(_ -> !rule.hash().get().isLeadHex());
            return "PARTITION BY HASH%s PARTITIONS %d"
                    .formatted(
                            lead.map(column -> " (" + quoted(column.name()) + ")").orElse(""),
                            rule.regionCount());
        }
        if (rule.regions().isEmpty()) {
            var columns = table.partitionColumns().stream().map(Quoting::name).toList();
            return columns.isEmpty()
                    ? ""
                    : "PARTITION ON COLUMNS (%s) (%s)".formatted(String.join(", ", columns), gap);
        }
        return "PARTITION ON COLUMNS (%s) (%s  %s%s)"
                .formatted(
                        rule.columns().stream()
                                .map(CreateTablePrinter::quoted)
                                .collect(Collectors.joining(", ")),
                        gap,
                        rule.regions().stream()
                                .map(expr -> print(expr, table.schema()))
                                .collect(Collectors.joining("," + gap + "  ")),
                        gap);
    }

    public static String print(CatalogObject object) {
        return switch (object) {
            case CatalogObject.Database(var name, var options) ->
                    "CREATE DATABASE IF NOT EXISTS %s\n%s"
                            .formatted(plain(name), options(options))
                            .strip();
            case CatalogObject.LogicalTable _,
                    CatalogObject.Document _,
                    CatalogObject.GroupLease _ ->
                    throw new IllegalArgumentException(object.key().toString());
            case CatalogObject.View view -> view.query().statement();
            case CatalogObject.Flow flow -> flow.query().statement();
        };
    }

    private static String options(SortedMap<String, String> all) {
        var options = new TreeMap<>(all);
        options.remove(TableSchema.DATABASE_TTL);
        if (options.isEmpty()) {
            return "";
        }
        return options.entrySet().stream()
                .map(option -> optionName(option.getKey()) + " = " + string(option.getValue()))
                .collect(Collectors.joining(",\n  ", "WITH(\n  ", "\n)"));
    }

    private static String optionName(String name) {
        return PLAIN.matcher(name).matches() && !name.equals(Column.COMMENT) ? name : string(name);
    }

    private static String column(Column column) {
        return column(column, type(column));
    }

    private static String column(Column column, String type) {
        return quoted(column.name())
                + " "
                + type
                + (column.nullable() ? " NULL" : " NOT NULL")
                + ColumnDefaults.print(column)
                + ColumnAttributes.print(column.attributes());
    }

    private static String type(Column column) {
        if (column.isZoned()) {
            return type(column.type()).replace("TIMESTAMP", "TIMESTAMPTZ");
        }
        return column.attributes().containsKey(Column.VECTOR)
                ? column.typeLabel().toUpperCase(Locale.ROOT)
                : column.attributes().getOrDefault(JsonShape.ATTRIBUTE, type(column.type()));
    }

    /// As [#print(Table)], with the types and the lines that MySQL's clients take apart: one line
    /// for each column, one for the key that makes rows unique, one for the options and one for the
    /// partitions.
    public static String printForMySql(Table table) {
        var schema = table.schema();
        var lines = new ArrayList<String>();
        for (var column : schema.columns()) {
            boolean isTimeIndex = column.semantic() == Column.Semantic.TIMESTAMP;
            lines.add(column(column, mySqlType(column)) + (isTimeIndex ? " TIME INDEX" : ""));
        }
        var key = new ArrayList<>(schema.tags().stream().map(tag -> quoted(tag.name())).toList());
        if (schema.mergeMode() != MergeMode.APPEND) {
            key.add(quoted(schema.timeIndex().name()));
            lines.add("PRIMARY KEY (" + String.join(",", key) + ") USING BTREE");
        } else if (!key.isEmpty()) {
            // In a line of its own, clients would take it for unique.
            lines.add(lines.removeLast() + " , PRIMARY KEY (" + String.join(",", key) + ")");
        }
        var options = new TreeMap<>(schema.writtenOptions());
        options.remove(TableSchema.DATABASE_TTL);
        var with = new StringJoiner(", ", "WITH(", ")").setEmptyValue("");
        options.forEach((name, value) ->
                with.add(
                        (PLAIN.matcher(name).matches() ? name : string(name))
                                + " = "
                                + string(value)));
        return "CREATE TABLE IF NOT EXISTS %s (\n  %s\n) ENGINE=%s %s\n%s"
                .formatted(
                        quoted(table.name().table()),
                        String.join(",\n  ", lines),
                        engine(table),
                        with,
                        table.isLogical() ? "" : partitions(table, " "))
                .strip();
    }

    private static String mySqlType(Column column) {
        if (column.attributes().containsKey(Column.VECTOR)) {
            return "text " + type(column);
        }
        if (column.attributes().containsKey(JsonShape.ATTRIBUTE)) {
            return "json " + type(column);
        }
        return switch (column.type().kind()) {
            case STRING -> "text";
            case BINARY -> "blob";
            default ->
                    type(column.type()).toLowerCase(Locale.ROOT).replace(", ", ",")
                            + (column.isZoned() ? " with time zone" : "");
        };
    }

    public static String type(ColumnType type) {
        return switch (type.kind()) {
            case STRING -> "STRING";
            case JSON -> "JSON";
            case DECIMAL -> type.duckType();
            case BINARY -> "VARBINARY";
            case BOOLEAN -> "BOOLEAN";
            case INT8 -> "TINYINT";
            case INT16 -> "SMALLINT";
            case INT32 -> "INT";
            case INT64 -> "BIGINT";
            case UINT8 -> "TINYINT UNSIGNED";
            case UINT16 -> "SMALLINT UNSIGNED";
            case UINT32 -> "INT UNSIGNED";
            case UINT64 -> "BIGINT UNSIGNED";
            case FLOAT32 -> "FLOAT";
            case FLOAT64 -> "DOUBLE";
            case DATE -> "DATE";
            case TIMESTAMP_SECOND -> "TIMESTAMP(0)";
            case TIMESTAMP_MILLISECOND -> "TIMESTAMP(3)";
            case TIMESTAMP_MICROSECOND -> "TIMESTAMP(6)";
            case TIMESTAMP_NANOSECOND -> "TIMESTAMP(9)";
        };
    }

    /// @param schema has the types of the constants
    public static String print(PartitionExpr expr, TableSchema schema) {
        return switch (expr) {
            case PartitionExpr.And and ->
                    nested(and.lhs(), schema, and.lhs() instanceof PartitionExpr.Or)
                            + " AND "
                            + nested(
                                    and.rhs(),
                                    schema,
                                    !(and.rhs() instanceof PartitionExpr.Comparison));
            case PartitionExpr.Or or ->
                    print(or.lhs(), schema)
                            + " OR "
                            + nested(or.rhs(), schema, or.rhs() instanceof PartitionExpr.Or);
            case PartitionExpr.HashRange range -> range.describe(schema);
            case PartitionExpr.Comparison comparison ->
                    "%s %s %s"
                            .formatted(
                                    plain(comparison.column()),
                                    comparison.operator().symbol(),
                                    literal(comparison, schema));
        };
    }

    /// Adds parentheses where the parser would otherwise build another tree: AND and OR bind to the
    /// left, and AND binds more tightly.
    private static String nested(PartitionExpr expr, TableSchema schema, boolean needsParentheses) {
        return needsParentheses ? "(" + print(expr, schema) + ")" : print(expr, schema);
    }

    private static String literal(PartitionExpr.Comparison comparison, TableSchema schema) {
        var type = schema.column(comparison.column()).map(Column::type).orElse(ColumnType.STRING);
        return switch (comparison.value()) {
            case Literal.Text text -> string(text.value());
            case Literal.Real real -> Double.toString(real.value());
            case Literal.Whole whole -> whole(whole.value(), type);
        };
    }

    private static String whole(long value, ColumnType type) {
        return switch (type.kind()) {
            case BOOLEAN -> value == 0 ? "FALSE" : "TRUE";
            case UINT64 -> Long.toUnsignedString(value);
            case DATE -> string(LocalDate.ofEpochDay(value).toString());
            case STRING,
                    BINARY,
                    JSON,
                    DECIMAL,
                    INT8,
                    INT16,
                    INT32,
                    INT64,
                    UINT8,
                    UINT16,
                    UINT32,
                    FLOAT32,
                    FLOAT64,
                    TIMESTAMP_SECOND,
                    TIMESTAMP_MILLISECOND,
                    TIMESTAMP_MICROSECOND,
                    TIMESTAMP_NANOSECOND ->
                    Long.toString(value);
        };
    }

    static String string(String value) {
        return Quoting.text(value);
    }

    /// Without quotes if the parser reads the name back as it is.
    private static String plain(String name) {
        boolean isPlain = PLAIN.matcher(name).matches() && !KEYWORDS.matcher(name).matches();
        return isPlain ? name : quoted(name);
    }

    public static String quoted(String name) {
        return Quoting.name(name);
    }
}
