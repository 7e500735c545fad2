package terrane.query.sql.parse;

import terrane.core.ErrorCode;
import terrane.core.partition.PartitionRule;
import terrane.core.table.Column;
import terrane.core.table.MetricTables;
import terrane.core.table.TableSchema;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Parses CREATE TABLE after those two words. The columns of the primary key are ordered as they
/// are defined, not as in the PRIMARY KEY clause: the schema has only one order of columns, and for
/// reads and writes the order within the key makes no difference.
final class CreateTableParser {
    /// With more columns, a batch would have room for only a few rows.
    static final int COLUMNS_MAX = 4096;

    private final Cursor cursor;
    private final Token begin;
    private final Map<String, ColumnDefinition> columns = new LinkedHashMap<>();
    private final Set<String> primaryKey = new LinkedHashSet<>();
    private Optional<String> timeIndex = Optional.empty();

    /// Whether the key is written as for MySQL's clients: with the time index, as rows are unique.
    private boolean isWholeKey;

    private CreateTableParser(Cursor cursor) {
        this.cursor = cursor;
        this.begin = cursor.token();
    }

    static Statement parse(Cursor cursor) {
        boolean ifNotExists = cursor.acceptIfNotExists();
        var name = cursor.tableName();
        if (cursor.accept("CLONE")) {
            var source = cursor.tableName();
            Optional<String> snapshot =
                    cursor.accept("AT", "SNAPSHOT")
                            ? Optional.of(cursor.name("the name of a snapshot"))
                            : Optional.empty();
            return new Statement.CloneTable(name, ifNotExists, source, snapshot);
        }
        if (cursor.accept("LIKE")) {
            return new Statement.CreateTableLike(name, ifNotExists, cursor.tableName());
        }
        if (TableAsParser.isUndeclared(cursor)) {
            return new TableAsParser(cursor).undeclared(name, ifNotExists);
        }
        var parser = new CreateTableParser(cursor);
        parser.definitions();
        var table = parser.table(name, ifNotExists);
        return cursor.at("AS") ? new TableAsParser(cursor).query(name, ifNotExists, table) : table;
    }

    private Statement.CreateTable table(terrane.core.table.TableName name, boolean ifNotExists) {
        var columns = columns();
        Optional<PartitionRule> partitions = Optional.empty();
        Optional<SortedMap<String, String>> options = Optional.empty();
        var mergeWhere = cursor.token();
        boolean isMetric = false;
        while (true) {
            var where = cursor.token();
            if (partitions.isEmpty() && cursor.accept("PARTITION")) {
                var schema =
                        new TableSchema(
                                1, columns, TableOptions.mergeMode(cursor, where, new TreeMap<>()));
                partitions = Optional.of(PartitionParser.parse(cursor, schema));
            } else if (options.isEmpty() && cursor.accept("WITH")) {
                mergeWhere = where;
                options = Optional.of(TableOptions.parseOfTable(cursor));
            } else if (cursor.accept("ENGINE")) {
                isMetric = isMetricEngine();
            } else {
                break;
            }
        }
        var settings = options.orElseGet(TreeMap::new);
        long roles =
                Stream.of(MetricTables.PHYSICAL, MetricTables.LOGICAL)
                        .filter(option -> settings.containsKey(option))
                        .count();
        if (roles != (isMetric ? 1 : 0)) {
            throw cursor.rejected(
                    mergeWhere,
                    ErrorCode.INVALID_ARGUMENT,
                    "ENGINE = metric goes with one of the options physical_metric_table and"
                            + " on_physical_table");
        }
        var mergeMode = TableOptions.mergeMode(cursor, mergeWhere, settings);
        var rule = partitions.orElse(PartitionRule.SINGLE);
        boolean isSingle = rule.regions().isEmpty();
        return new Statement.CreateTable(
                name,
                ifNotExists,
                new TableSchema(1, isSingle ? marked(columns, rule) : columns, mergeMode),
                isSingle ? PartitionRule.SINGLE : rule,
                settings);
    }

    /// A stored rule without regions has no columns, so the columns remember that they were named.
    private static List<Column> marked(List<Column> columns, PartitionRule rule) {
        return columns.stream()
                .map(column ->
                        rule.columns().contains(column.name())
                                ? column.withAttribute(Column.PARTITION, "")
                                : column)
                .toList();
    }

    private boolean isMetricEngine() {
        cursor.expectSymbol("=");
        boolean isMetric = cursor.accept("metric");
        if (!isMetric && !cursor.accept("mito")) {
            throw cursor.unsupported(
                    cursor.token(), "the engines are mito and metric; leave ENGINE out");
        }
        return isMetric;
    }

    private void definitions() {
        cursor.expectSymbol("(");
        do {
            definition();
        } while (cursor.acceptSymbol(",") && !cursor.token().isSymbol(")"));
        if (!cursor.acceptSymbol(")")) {
            throw cursor.expected("',' or ')', NOT NULL, TIME INDEX or PRIMARY KEY");
        }
    }

    private void definition() {
        var where = cursor.token();
        if (cursor.accept("PRIMARY", "KEY")) {
            addPrimaryKey(where, cursor.list(() -> cursor.identifier("a column name")));
            isWholeKey = cursor.accept("USING", "BTREE");
        } else if (cursor.accept("TIME", "INDEX")) {
            var names = cursor.list(() -> cursor.identifier("a column name"));
            if (names.size() != 1) {
                throw cursor.rejected(where, "the TIME INDEX is one column");
            }
            timeIndex(where, names.getFirst());
        } else {
            column(ColumnDefinition.parse(cursor));
        }
    }

    private void column(ColumnDefinition column) {
        if (columns.size() == COLUMNS_MAX) {
            throw cursor.rejected(
                    column.where(), "a table has at most " + COLUMNS_MAX + " columns");
        }
        // DuckDB stores and reads the rows, and ignores the case of column names.
        var existing = columns.putIfAbsent(column.name().toLowerCase(Locale.ROOT), column);
        if (existing != null) {
            throw cursor.rejected(
                    column.where(),
                    ErrorCode.COLUMN_EXISTS,
                    "column '%s' is defined already, as '%s'"
                            .formatted(column.name(), existing.name()));
        }
        if (column.isTimeIndex()) {
            timeIndex(column.where(), column.name());
        }
        if (column.isPrimaryKey()) {
            addPrimaryKey(column.where(), List.of(column.name()));
        }
    }

    private void addPrimaryKey(Token where, List<String> names) {
        if (!primaryKey.isEmpty()) {
            throw cursor.rejected(
                    where, "there is a PRIMARY KEY already; name all of its columns in one clause");
        }
        for (String name : names) {
            if (!primaryKey.add(name)) {
                throw cursor.rejected(where, "'" + name + "' is in the PRIMARY KEY twice");
            }
        }
    }

    private void timeIndex(Token where, String name) {
        if (timeIndex.isPresent()) {
            throw cursor.rejected(
                    where, "there is a TIME INDEX already, '" + timeIndex.get() + "'");
        }
        timeIndex = Optional.of(name);
    }

    private List<Column> columns() {
        var timeIndexName = timeIndex.orElseThrow(() -> cursor.rejected(begin, missingTimeIndex()));
        checkColumnExists(timeIndexName, "TIME INDEX");
        primaryKey.forEach(name -> checkColumnExists(name, "PRIMARY KEY"));
        if (primaryKey.contains(timeIndexName) && !isWholeKey) {
            throw cursor.rejected(
                    begin,
                    "'" + timeIndexName + "' is the TIME INDEX; leave it out of the PRIMARY KEY");
        }
        var schemaColumns = new ArrayList<Column>();
        for (var definition : columns.values()) {
            schemaColumns.add(column(schemaColumns.size() + 1, definition, timeIndexName));
        }
        return schemaColumns;
    }

    private String missingTimeIndex() {
        return "a table needs a TIME INDEX"
                + columns.values().stream()
                        .filter(column -> column.type().isTimestamp())
                        .findFirst()
                        .map(time -> "; write TIME INDEX behind the type of '" + time.name() + "'")
                        .orElse(", for example ts TIMESTAMP(3) TIME INDEX")
                + ". If a library such as pandas writes this statement, create the table yourself"
                + " and let the library append to it";
    }

    private Column column(int id, ColumnDefinition definition, String timeIndexName) {
        boolean isTimeIndex = definition.name().equals(timeIndexName);
        if (isTimeIndex && !definition.type().isTimestamp()) {
            throw cursor.rejected(
                    definition.where(),
                    "the TIME INDEX '%s' is of type %s, expected a TIMESTAMP"
                            .formatted(definition.name(), definition.type().label()));
        }
        var semantic =
                isTimeIndex
                        ? Column.Semantic.TIMESTAMP
                        : primaryKey.contains(definition.name())
                                ? Column.Semantic.TAG
                                : Column.Semantic.FIELD;
        return definition.column(id, semantic);
    }

    private void checkColumnExists(String name, String clause) {
        if (columns.values().stream().noneMatch(column -> column.name().equals(name))) {
            throw cursor.rejected(
                    begin,
                    ErrorCode.COLUMN_NOT_FOUND,
                    "the " + clause + " names '" + name + "', which is not a column");
        }
    }
}
