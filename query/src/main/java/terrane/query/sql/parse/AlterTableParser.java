package terrane.query.sql.parse;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.TableAlteration;
import terrane.core.table.TableName;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token.Kind;
import terrane.query.value.SqlValue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Parses ALTER TABLE after those two words.
final class AlterTableParser {
    private final Cursor cursor;
    private final List<TableAlteration> alterations = new ArrayList<>();

    private final SortedMap<String, SqlValue> defaults = new TreeMap<>();

    private AlterTableParser(Cursor cursor) {
        this.cursor = cursor;
    }

    static Statement parse(Cursor cursor) {
        var table = cursor.tableName();
        if (cursor.accept("RENAME", "COLUMN")) {
            // Alone in its statement: names that were swapped would be swapped back by a retry.
            String column = cursor.identifier("a column name");
            cursor.expect("TO");
            var rename =
                    new TableAlteration.RenameColumn(
                            column, cursor.identifier("the column's new name"), false);
            return new Statement.AlterTable(table, List.of(rename), new TreeMap<>());
        }
        if (cursor.accept("RENAME")) {
            cursor.accept("TO");
            String name = cursor.identifier("the table's new name");
            return new Statement.RenameTable(
                    table, new TableName(table.catalog(), table.schema(), name));
        }
        var repartition = RepartitionParser.parse(cursor, table);
        if (repartition.isPresent()) {
            return repartition.get();
        }
        var parser = new AlterTableParser(cursor);
        do {
            parser.alteration();
        } while (cursor.acceptSymbol(","));
        return new Statement.AlterTable(table, List.copyOf(parser.alterations), parser.defaults);
    }

    /// Parses `COMMENT ON TABLE cpu IS '…'` and `COMMENT ON COLUMN cpu.usage IS '…'`. NULL removes
    /// the comment.
    static Statement comment(Cursor cursor) {
        var first = cursor.advance();
        cursor.expect("ON");
        boolean isColumn = cursor.accept("COLUMN");
        if (!isColumn && !cursor.accept("TABLE")) {
            throw cursor.unsupported(
                    first, "COMMENT ON " + cursor.token().upper() + " is not supported");
        }
        var where = cursor.token();
        var names = cursor.names();
        if (isColumn && names.size() < 2) {
            throw cursor.rejected(where, "name the table as well, as in cpu.usage");
        }
        String column = isColumn ? names.removeLast() : "";
        var table = cursor.tableName(where, names);
        cursor.expect("IS");
        Optional<String> text = Optional.empty();
        if (!cursor.accept("NULL")) {
            if (cursor.token().kind() != Kind.STRING) {
                throw cursor.expected("a comment in '…', or NULL");
            }
            text = Optional.of(cursor.advance().text());
        }
        var change =
                isColumn
                        ? new TableAlteration.SetAttribute(column, Column.COMMENT, text)
                        : new TableAlteration.SetOption(Column.COMMENT, text);
        return new Statement.AlterTable(table, List.of(change), new TreeMap<>());
    }

    private void alteration() {
        if (cursor.accept("ADD")) {
            cursor.accept("COLUMN");
            add();
        } else if (cursor.accept("DROP")) {
            cursor.accept("COLUMN");
            boolean ifExists = cursor.acceptIfExists();
            String name = cursor.identifier("a column name");
            alterations.add(new TableAlteration.DropColumn(name, ifExists));
        } else if (cursor.accept("MODIFY") || cursor.accept("ALTER")) {
            cursor.accept("COLUMN");
            modify(cursor.identifier("a column name"));
        } else if (cursor.accept("SET")) {
            var changes = TableOptions.parseChanges(cursor);
            if (changes.entrySet().stream().anyMatch(AlterTableParser::tunesTwcs)) {
                changes.putIfAbsent("compaction.type", Optional.of("twcs"));
            }
            changes.forEach(
                    (name, value) -> alterations.add(new TableAlteration.SetOption(name, value)));
        } else if (cursor.accept("UNSET")) {
            TableOptions.names(cursor)
                    .forEach(name ->
                            alterations.add(new TableAlteration.SetOption(name, Optional.empty())));
        } else if (cursor.at("RENAME")) {
            throw cursor.rejected(cursor.token(), "RENAME needs an ALTER TABLE of its own");
        } else if (cursor.at("REPARTITION")
                || cursor.at("PARTITION")
                || cursor.following().is("PARTITION")) {
            throw cursor.unsupported(
                    cursor.token(),
                    "partitions change by PARTITION BY, PARTITION ON COLUMNS, SPLIT PARTITION,"
                            + " MERGE PARTITION or REPARTITION, each in an ALTER TABLE of its own");
        } else {
            throw cursor.expected("ADD, DROP, MODIFY, RENAME, SET or UNSET");
        }
    }

    /// GreptimeDB then shows the type of compaction, too.
    private static boolean tunesTwcs(Map.Entry<String, Optional<String>> change) {
        return change.getKey().startsWith("compaction.twcs.") && change.getValue().isPresent();
    }

    private void add() {
        boolean ifNotExists = cursor.acceptIfNotExists();
        var definition = ColumnDefinition.parse(cursor);
        if (definition.isTimeIndex()) {
            throw cursor.rejected(
                    definition.where(), "a table has one TIME INDEX, which cannot be added");
        }
        Optional<String> after = Optional.empty();
        if (cursor.accept("FIRST")) {
            after = Optional.of(TableAlteration.FIRST);
        } else if (cursor.accept("AFTER")) {
            after = Optional.of(cursor.identifier("a column name"));
        }
        var semantic = definition.isPrimaryKey() ? Column.Semantic.TAG : Column.Semantic.FIELD;
        alterations.add(
                new TableAlteration.AddColumn(definition.column(0, semantic), after, ifNotExists));
    }

    private void modify(String column) {
        boolean isSet = cursor.accept("SET");
        boolean isUnset = !isSet && (cursor.accept("UNSET") || cursor.accept("DROP"));
        if (!isSet && !isUnset) {
            alterations.add(new TableAlteration.ModifyType(column, TypeParser.parse(cursor)));
        } else if (cursor.accept("DEFAULT")) {
            // Only the table knows the type that the value must have.
            var value = isSet ? ColumnDefaults.value(cursor) : new SqlValue.Null();
            defaults.put(column, value);
            if (value instanceof SqlValue.Now) {
                alterations.add(
                        new TableAlteration.SetAttribute(
                                column, Column.DEFAULT_ZONE, ColumnDefaults.zone(cursor)));
            }
        } else {
            attribute(column, isSet);
        }
    }

    /// `SET FULLTEXT INDEX WITH (…)`, `UNSET FULLTEXT INDEX` and so on.
    private void attribute(String column, boolean isSet) {
        var attributes = new TreeMap<String, String>();
        if (!ColumnAttributes.parse(cursor, ColumnType.STRING, attributes)) {
            throw cursor.expected("DEFAULT, or FULLTEXT, SKIPPING or INVERTED INDEX");
        }
        attributes.forEach((name, value) ->
                alterations.add(
                        new TableAlteration.SetAttribute(
                                column, name, isSet ? Optional.of(value) : Optional.empty())));
    }
}
