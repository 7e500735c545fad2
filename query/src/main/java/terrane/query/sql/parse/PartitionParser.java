package terrane.query.sql.parse;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.partition.PartitionExpr;
import terrane.core.partition.PartitionExpr.Operator;
import terrane.core.partition.PartitionHash;
import terrane.core.partition.PartitionOptions;
import terrane.core.partition.PartitionRule;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.TableSchema;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token;
import terrane.query.sql.lex.Token.Kind;
import terrane.query.value.Assignment;
import terrane.query.value.SqlValue;
import terrane.query.value.TypeCoercion;
import terrane.query.value.TypedValue;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/// Parses `ON COLUMNS (c, …) (expression, …)`, with one expression for each region, and `BY HASH
/// (c) PARTITIONS n` or `BY BATCH PARTITIONS n`.
final class PartitionParser {
    static final int REGIONS_MAX = PartitionOptions.REGIONS_MAX;

    /// In one expression. That is enough for a range on each of a hundred columns. Evaluating the
    /// expression recurses as deep.
    static final int COMPARISONS_MAX = 256;

    private static final int DEPTH_MAX = 32;

    private final Cursor cursor;
    private final TableSchema schema;
    private final List<String> columns = new ArrayList<>();
    private int comparisons;
    private int depth;

    private PartitionParser(Cursor cursor, TableSchema schema) {
        this.cursor = cursor;
        this.schema = schema;
    }

    /// @return a rule with columns and no regions for `ON COLUMNS (c) ()`
    static PartitionRule parse(Cursor cursor, TableSchema schema) {
        var parser = new PartitionParser(cursor, schema);
        if (cursor.accept("BY")) {
            return parser.ranges(cursor.accept("BATCH") ? PartitionHash.OF_BATCHES : parser.hash());
        }
        cursor.expect("ON");
        cursor.expect("COLUMNS");
        parser.columns.addAll(cursor.list(parser::column));
        var where = cursor.token();
        if (where.isSymbol("(") && cursor.following().isSymbol(")")) {
            cursor.advance();
            cursor.advance();
            return new PartitionRule(parser.columns, List.of());
        }
        var regions = cursor.list(parser::region);
        if (regions.size() > REGIONS_MAX) {
            throw cursor.rejected(
                    where,
                    "a table has at most %d regions, not %d"
                            .formatted(REGIONS_MAX, regions.size()));
        }
        if (new LinkedHashSet<>(parser.columns).size() != parser.columns.size()) {
            throw cursor.rejected(where, "a partition column is named twice: " + parser.columns);
        }
        return new PartitionRule(parser.columns, regions);
    }

    /// Parses `(expression, …)` over any columns of the primary key.
    static List<PartitionExpr> conditions(Cursor cursor, TableSchema schema) {
        var parser = new PartitionParser(cursor, schema);
        schema.tags().forEach(tag -> parser.columns.add(tag.name()));
        return cursor.list(parser::region);
    }

    private PartitionHash hash() {
        cursor.expect("HASH");
        var hash = PartitionHash.OF_ALL_TAGS;
        if (cursor.acceptSymbol("(")) {
            hash = new PartitionHash(tag().id(), false);
            if (cursor.token().isSymbol(",")) {
                throw cursor.rejected(
                        cursor.token(), "name one column, or none to hash the whole primary key");
            }
            cursor.expectSymbol(")");
        }
        return hash;
    }

    private PartitionRule ranges(PartitionHash hash) {
        cursor.expect("PARTITIONS");
        var count = cursor.advance();
        if (!count.text().matches("[1-9][0-9]{0,3}")
                || Integer.parseInt(count.text()) > REGIONS_MAX) {
            throw cursor.rejected(count, "PARTITIONS takes a number from 1 to " + REGIONS_MAX);
        }
        return PartitionRule.hashed(hash, Integer.parseInt(count.text()));
    }

    private Column tag() {
        var where = cursor.token();
        String name = cursor.identifier("a column name");
        var column = schema.column(name).orElseThrow(() -> unknown(where, name));
        if (column.semantic() != Column.Semantic.TAG) {
            throw cursor.rejected(
                    where, "partition column '" + name + "' is not part of the PRIMARY KEY");
        }
        return column;
    }

    /// A tag that can be compared; any tag can be hashed.
    private String column() {
        var where = cursor.token();
        var column = tag();
        if (column.type() == ColumnType.BINARY) {
            throw cursor.unsupported(where, "a BINARY column cannot be a partition column");
        }
        return column.name();
    }

    private PartitionExpr region() {
        comparisons = 0;
        return or();
    }

    private PartitionExpr or() {
        var lhs = and();
        while (cursor.accept("OR")) {
            lhs = new PartitionExpr.Or(lhs, and());
        }
        return lhs;
    }

    private PartitionExpr and() {
        var lhs = term();
        while (cursor.accept("AND")) {
            lhs = new PartitionExpr.And(lhs, term());
        }
        return lhs;
    }

    private PartitionExpr term() {
        if (!cursor.token().isSymbol("(")) {
            return comparison();
        }
        if (++depth > DEPTH_MAX) {
            throw cursor.rejected(cursor.token(), "a partition expression is nested too deeply");
        }
        cursor.expectSymbol("(");
        var inner = or();
        cursor.expectSymbol(")");
        depth--;
        return inner;
    }

    private PartitionExpr comparison() {
        if (++comparisons > COMPARISONS_MAX) {
            throw cursor.rejected(
                    cursor.token(),
                    "a partition expression has at most " + COMPARISONS_MAX + " comparisons");
        }
        if (atColumn()) {
            var column = partitionColumn();
            var operator = operator();
            return new PartitionExpr.Comparison(column.name(), operator, literal(column));
        }
        var where = cursor.token();
        var value = SqlValueParser.value(cursor);
        var operator = flip(operator());
        var column = partitionColumn();
        return new PartitionExpr.Comparison(column.name(), operator, literal(where, value, column));
    }

    private boolean atColumn() {
        return switch (cursor.token().kind()) {
            case QUOTED -> true;
            case WORD -> schema.column(cursor.identifierOf(cursor.token())).isPresent();
            case STRING, HEX, NUMBER, SYMBOL, END -> false;
        };
    }

    private Column partitionColumn() {
        var where = cursor.token();
        String name = cursor.identifier("a partition column");
        var column = schema.column(name).orElseThrow(() -> unknown(where, name));
        if (!columns.contains(name)) {
            throw cursor.rejected(
                    where, "'" + name + "' is not one of the partition columns " + columns);
        }
        return column;
    }

    private Operator operator() {
        var operator =
                cursor.token().kind() == Kind.SYMBOL
                        ? operator(cursor.token().text())
                        : Optional.<Operator>empty();
        if (operator.isEmpty()) {
            throw cursor.expected("one of = <> < <= > >=");
        }
        cursor.advance();
        return operator.get();
    }

    private static Optional<Operator> operator(String symbol) {
        return Optional.ofNullable(
                switch (symbol) {
                    case "=", "==" -> Operator.EQ;
                    case "<>", "!=" -> Operator.NOT_EQ;
                    case "<" -> Operator.LT;
                    case "<=" -> Operator.LT_EQ;
                    case ">" -> Operator.GT;
                    case ">=" -> Operator.GT_EQ;
                    default -> null;
                });
    }

    /// Returns the operator of the same comparison with its sides exchanged.
    static Operator flip(Operator operator) {
        return switch (operator) {
            case EQ, NOT_EQ -> operator;
            case LT -> Operator.GT;
            case LT_EQ -> Operator.GT_EQ;
            case GT -> Operator.LT;
            case GT_EQ -> Operator.LT_EQ;
        };
    }

    private Literal literal(Column column) {
        var where = cursor.token();
        return literal(where, SqlValueParser.value(cursor), column);
    }

    private Literal literal(Token where, SqlValue value, Column column) {
        if (value instanceof SqlValue.Now) {
            throw cursor.rejected(where, "a partition rule cannot depend on the time");
        }
        return switch (coerce(where, value, column)) {
            case TypedValue.Null _ ->
                    throw cursor.rejected(
                            where, "a partition rule cannot compare with NULL, which is smallest");
            case TypedValue.Whole whole -> new Literal.Whole(whole.value());
            case TypedValue.Real real -> new Literal.Real(real.value());
            case TypedValue.Bytes bytes ->
                    new Literal.Text(new String(bytes.value(), StandardCharsets.UTF_8));
        };
    }

    private TypedValue coerce(Token where, SqlValue value, Column column) {
        try {
            return TypeCoercion.toColumn(
                    Assignment.ofConstant(value, column.type(), cursor.zone()),
                    column.type(),
                    Instant.EPOCH);
        } catch (TerraneException.Rejected e) {
            throw cursor.rejected(
                    where, e.code(), "partition column '" + column.name() + "': " + e.text());
        }
    }

    private TerraneException.Rejected unknown(Token where, String name) {
        return cursor.rejected(
                where, ErrorCode.COLUMN_NOT_FOUND, "there is no column '" + name + "'");
    }
}
