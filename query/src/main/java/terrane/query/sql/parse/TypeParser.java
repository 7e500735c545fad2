package terrane.query.sql.parse;

import terrane.core.ErrorCode;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.sql.json.JsonShape;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token.Kind;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Parses column types as in GreptimeDB, MySQL, PostgreSQL and DuckDB.
final class TypeParser {
    private TypeParser() {}

    /// Also reads `VECTOR(3)` and `JSON2`.
    ///
    /// @param attributes of the column, which get the length of a vector
    static ColumnType parse(Cursor cursor, Map<String, String> attributes) {
        // For MySQL's clients, SHOW CREATE TABLE has a type that they know before these two.
        if (cursor.at("JSON", "JSON2") || cursor.at("TEXT", "VECTOR")) {
            cursor.advance();
        }
        if (cursor.at("TIMESTAMP") || cursor.at("TIMESTAMPTZ")) {
            return timestamp(cursor, attributes);
        }
        if (cursor.at("JSON2")) {
            attributes.put(JsonShape.ATTRIBUTE, JsonShape.declaration(cursor));
            return ColumnType.JSON;
        }
        if (!cursor.accept("VECTOR")) {
            return parse(cursor);
        }
        cursor.expectSymbol("(");
        attributes.put(Column.VECTOR, Integer.toString(digits(cursor, "a length of up to 9999")));
        cursor.expectSymbol(")");
        return ColumnType.JSON;
    }

    static ColumnType parse(Cursor cursor) {
        var token = cursor.token();
        if (token.kind() != Kind.WORD) {
            throw expected(cursor);
        }
        String word = token.upper();
        if (word.equals("TIMESTAMP") || word.equals("TIMESTAMPTZ")) {
            return timestamp(cursor, new TreeMap<>());
        }
        if (word.equals("INTERVAL")) {
            throw cursor.rejected(
                    token,
                    ErrorCode.INVALID_ARGUMENT,
                    "a column cannot have the type INTERVAL; store a number of seconds");
        }
        var type = named(word).orElseThrow(() -> expected(cursor));
        cursor.advance();
        if (type.kind() == ColumnType.Kind.DECIMAL) {
            return decimal(cursor, type);
        }
        if (type == ColumnType.FLOAT64) {
            cursor.accept("PRECISION");
        }
        if (word.equals("CHARACTER") || word.equals("CHAR")) {
            cursor.accept("VARYING");
        }
        if (word.equals("DATETIME") && cursor.token().isSymbol("(")) {
            return precision(cursor);
        }
        if (word.equals("FLOAT") && cursor.token().isSymbol("(")) {
            return binaryDigits(cursor);
        }
        if (cursor.token().isSymbol("(")) {
            length(cursor, type);
        }
        return cursor.at("UNSIGNED") ? unsigned(cursor, type) : type;
    }

    private static Optional<ColumnType> named(String word) {
        return Optional.ofNullable(
                switch (word) {
                    case "STRING",
                            "VARCHAR",
                            "TEXT",
                            "TINYTEXT",
                            "MEDIUMTEXT",
                            "LONGTEXT",
                            "CHAR",
                            "CHARACTER",
                            "NVARCHAR",
                            "UUID" ->
                            ColumnType.STRING;
                    case "BINARY",
                            "VARBINARY",
                            "BLOB",
                            "TINYBLOB",
                            "MEDIUMBLOB",
                            "LONGBLOB",
                            "BYTEA" ->
                            ColumnType.BINARY;
                    case "BOOLEAN", "BOOL" -> ColumnType.BOOLEAN;
                    case "TINYINT" -> ColumnType.INT8;
                    case "SMALLINT", "INT2", "INT16" -> ColumnType.INT16;
                    case "INT", "INTEGER", "MEDIUMINT", "INT4", "INT32" -> ColumnType.INT32;
                    // As in PostgreSQL and GreptimeDB: eight bytes, not bits.
                    case "BIGINT", "INT8", "INT64" -> ColumnType.INT64;
                    case "UINT8", "UTINYINT" -> ColumnType.UINT8;
                    case "UINT16", "USMALLINT" -> ColumnType.UINT16;
                    case "UINT32", "UINTEGER" -> ColumnType.UINT32;
                    case "UINT64", "UBIGINT" -> ColumnType.UINT64;
                    case "FLOAT", "FLOAT4", "FLOAT32", "REAL" -> ColumnType.FLOAT32;
                    case "DOUBLE", "FLOAT8", "FLOAT64" -> ColumnType.FLOAT64;
                    case "DATE" -> ColumnType.DATE;
                    case "TIMESTAMP_S", "TIMESTAMP_SEC", "TIMESTAMPSECOND" ->
                            ColumnType.TIMESTAMP_SECOND;
                    case "TIMESTAMP_MS", "TIMESTAMPMILLISECOND" -> ColumnType.TIMESTAMP_MILLISECOND;
                    case "TIMESTAMP_US", "TIMESTAMPMICROSECOND", "DATETIME" ->
                            ColumnType.TIMESTAMP_MICROSECOND;
                    case "TIMESTAMP_NS", "TIMESTAMPNANOSECOND" -> ColumnType.TIMESTAMP_NANOSECOND;
                    case "DECIMAL", "DEC", "NUMERIC" -> ColumnType.decimal(38, 10);
                    case "JSON", "JSONB" -> ColumnType.JSON;
                    default -> null;
                });
    }

    /// `DECIMAL`, `DECIMAL(p)` or `DECIMAL(p, s)`, behind the word.
    private static ColumnType decimal(Cursor cursor, ColumnType unlimited) {
        var where = cursor.token();
        if (!cursor.acceptSymbol("(")) {
            return unlimited;
        }
        int precision = digits(cursor, "the number of digits");
        int scale = cursor.acceptSymbol(",") ? digits(cursor, "the digits behind the point") : 0;
        cursor.expectSymbol(")");
        if (precision < 1 || precision > ColumnType.PRECISION_MAX || scale > precision) {
            throw cursor.rejected(
                    where,
                    "DECIMAL(%d, %d) is not a type: it has 1 to %d digits, and not more of them"
                                    .formatted(precision, scale, ColumnType.PRECISION_MAX)
                            + " behind the point");
        }
        return ColumnType.decimal(precision, scale);
    }

    private static int digits(Cursor cursor, String what) {
        if (!cursor.token().text().matches("[0-9]{1,4}")) {
            throw cursor.expected(what);
        }
        return Integer.parseInt(cursor.advance().text());
    }

    /// `FLOAT(p)`, behind the word.
    private static ColumnType binaryDigits(Cursor cursor) {
        var where = cursor.advance();
        int bits = digits(cursor, "a precision of 1 to 53 bits");
        cursor.expectSymbol(")");
        if (bits < 1 || bits > 53) {
            throw cursor.rejected(where, "FLOAT has a precision of 1 to 53 bits; write DOUBLE");
        }
        return bits <= 24 ? ColumnType.FLOAT32 : ColumnType.FLOAT64;
    }

    /// `TIMESTAMP` alone has milliseconds as in GreptimeDB; the forms that only PostgreSQL has have
    /// microseconds as there.
    private static ColumnType timestamp(Cursor cursor, Map<String, String> attributes) {
        boolean isZoned = cursor.advance().is("TIMESTAMPTZ");
        var type =
                cursor.token().isSymbol("(")
                        ? Optional.of(precision(cursor))
                        : Optional.<ColumnType>empty();
        boolean namesZone = !isZoned && (cursor.at("WITH", "TIME") || cursor.at("WITHOUT", "TIME"));
        if (namesZone) {
            isZoned = cursor.advance().is("WITH");
            cursor.advance();
            cursor.expect("ZONE");
        }
        if (isZoned) {
            attributes.put(Column.ZONED, "");
        }
        return type.orElse(
                isZoned || namesZone
                        ? ColumnType.TIMESTAMP_MICROSECOND
                        : ColumnType.TIMESTAMP_MILLISECOND);
    }

    private static ColumnType precision(Cursor cursor) {
        cursor.expectSymbol("(");
        var type =
                switch (cursor.token().text()) {
                    case "0" -> ColumnType.TIMESTAMP_SECOND;
                    case "3" -> ColumnType.TIMESTAMP_MILLISECOND;
                    case "6" -> ColumnType.TIMESTAMP_MICROSECOND;
                    case "9" -> ColumnType.TIMESTAMP_NANOSECOND;
                    default -> throw cursor.expected("a precision of 0, 3, 6 or 9");
                };
        cursor.advance();
        cursor.expectSymbol(")");
        return type;
    }

    /// Reads the length in `VARCHAR(255)`, and ignores it.
    private static void length(Cursor cursor, ColumnType type) {
        if (type != ColumnType.STRING && type != ColumnType.BINARY) {
            throw cursor.rejected(cursor.token(), type.label() + " has no length");
        }
        cursor.expectSymbol("(");
        if (cursor.token().kind() != Kind.NUMBER) {
            throw cursor.expected("a length");
        }
        cursor.advance();
        cursor.expectSymbol(")");
    }

    private static ColumnType unsigned(Cursor cursor, ColumnType type) {
        var where = cursor.advance();
        return switch (type.kind()) {
            case INT8 -> ColumnType.UINT8;
            case INT16 -> ColumnType.UINT16;
            case INT32 -> ColumnType.UINT32;
            case INT64 -> ColumnType.UINT64;
            case STRING,
                    BINARY,
                    JSON,
                    DECIMAL,
                    BOOLEAN,
                    UINT8,
                    UINT16,
                    UINT32,
                    UINT64,
                    FLOAT32,
                    FLOAT64,
                    DATE,
                    TIMESTAMP_SECOND,
                    TIMESTAMP_MILLISECOND,
                    TIMESTAMP_MICROSECOND,
                    TIMESTAMP_NANOSECOND ->
                    throw cursor.rejected(where, type.label() + " cannot be UNSIGNED");
        };
    }

    private static RuntimeException expected(Cursor cursor) {
        return cursor.expected(
                "a type: STRING, BINARY, BOOLEAN, TINYINT, SMALLINT, INT, BIGINT (each also"
                    + " UNSIGNED), FLOAT, DOUBLE, DECIMAL(10, 2), DATE, JSON, TIMESTAMP(0), (3),"
                    + " (6) or (9)");
    }
}
