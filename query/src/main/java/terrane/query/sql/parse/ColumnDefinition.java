package terrane.query.sql.parse;

import terrane.core.table.Column;
import terrane.core.table.ColumnDefault;
import terrane.core.table.ColumnType;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token;

import java.util.EnumSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The definition of a column in CREATE TABLE or ALTER TABLE.
///
/// @param where the position of its name
/// @param attributes as in [Column#attributes]
record ColumnDefinition(
        Token where,
        String name,
        ColumnType type,
        boolean isNotNull,
        boolean isTimeIndex,
        boolean isPrimaryKey,
        Optional<ColumnDefault> defaultValue,
        SortedMap<String, String> attributes) {

    private enum Attribute {
        NULL,
        NOT_NULL,
        TIME_INDEX,
        PRIMARY_KEY
    }

    /// Parses `name type [NULL | NOT NULL | TIME INDEX | PRIMARY KEY | DEFAULT … | COMMENT … | …
    /// INDEX]…`
    static ColumnDefinition parse(Cursor cursor) {
        var where = cursor.token();
        String name = cursor.identifier("a column name");
        var attributes = new TreeMap<String, String>();
        var type = TypeParser.parse(cursor, attributes);
        var flags = EnumSet.noneOf(Attribute.class);

        Optional<ColumnDefault> defaultValue = Optional.empty();
        while (true) {
            var flag = flag(cursor);
            if (flag.isPresent()) {
                flags.add(flag.get());
            } else if (cursor.accept("DEFAULT")) {
                defaultValue = ColumnDefaults.parse(cursor, type, attributes);
            } else if (!ColumnAttributes.parse(cursor, type, attributes)) {
                break;
            }
        }
        boolean notNull = flags.contains(Attribute.NOT_NULL);
        boolean timeIndex = flags.contains(Attribute.TIME_INDEX);
        if (flags.contains(Attribute.NULL) && (notNull || timeIndex)) {
            throw cursor.rejected(where, "column '" + name + "' cannot be NULL as well");
        }
        rejectUnsupported(cursor);
        if (attributes.containsKey(Column.VECTOR) && defaultValue.isPresent()) {
            defaultValue = ColumnDefaults.ofVector(defaultValue.get(), attributes);
        }
        boolean primaryKey = flags.contains(Attribute.PRIMARY_KEY);
        return new ColumnDefinition(
                where, name, type, notNull, timeIndex, primaryKey, defaultValue, attributes);
    }

    private static Optional<Attribute> flag(Cursor cursor) {
        if (cursor.accept("NOT", "NULL")) {
            return Optional.of(Attribute.NOT_NULL);
        }
        if (cursor.accept("TIME", "INDEX")) {
            return Optional.of(Attribute.TIME_INDEX);
        }
        if (cursor.accept("PRIMARY", "KEY")) {
            return Optional.of(Attribute.PRIMARY_KEY);
        }
        return cursor.accept("NULL") ? Optional.of(Attribute.NULL) : Optional.empty();
    }

    /// Rejects attributes of other databases. If Terrane ignored them, users would rely on them.
    private static void rejectUnsupported(Cursor cursor) {
        var token = cursor.token();
        switch (token.upper()) {
            case "UNIQUE", "CHECK", "REFERENCES", "GENERATED", "AUTO_INCREMENT", "COLLATE" ->
                    throw cursor.unsupported(
                            token, token.upper() + " on a column is not supported; leave it out");
            default -> {}
        }
    }

    /// @param semantic from this definition and the clauses behind the columns
    Column column(int id, Column.Semantic semantic) {
        return new Column(
                id,
                name,
                type,
                semantic,
                semantic != Column.Semantic.TIMESTAMP && !isNotNull,
                defaultValue,
                Optional.empty(),
                attributes);
    }
}
