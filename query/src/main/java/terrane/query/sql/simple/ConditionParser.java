package terrane.query.sql.simple;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.partition.PartitionExpr.Operator;
import terrane.core.scan.Predicate;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.TableSchema;
import terrane.query.plan.OtherQueryException;
import terrane.query.plan.ScanConditions;
import terrane.query.plan.ScanConditions.Constant;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token;
import terrane.query.sql.lex.Token.Kind;

import java.time.temporal.ChronoUnit;
import java.util.List;

/// Reads a WHERE clause that compares columns of one table with constants: any condition on tags
/// and fields that means the same here and in DuckDB, and a range of time.
///
/// ```
/// WHERE host IN ('a', 'b') AND usage > 90 AND ts >= '2026-01-01' AND ts < now() - INTERVAL '1h'
/// ```
final class ConditionParser {
    static final String OTHER =
            "it has a condition that does more than compare a column with constants of its type";

    private final Cursor cursor;
    private final TableSchema schema;
    private final QueryScope scope;
    private final Column time;
    private final ScanConditions conditions = new ScanConditions();

    private ConditionParser(Cursor cursor, TableSchema schema, QueryScope scope) {
        this.cursor = cursor;
        this.scope = scope;
        this.schema = schema;
        this.time = schema.timeIndex();
    }

    static ScanConditions parse(Cursor cursor, TableSchema schema, QueryScope scope) {
        var parser = new ConditionParser(cursor, schema, scope);
        if (cursor.accept("WHERE")) {
            parser.conjunction();
        }
        return parser.conditions;
    }

    /// Only AND joins the conditions, so brackets change nothing.
    private void conjunction() {
        int open = 0;
        do {
            while (cursor.acceptSymbol("(")) {
                open++;
            }
            condition();
            while (open > 0 && cursor.acceptSymbol(")")) {
                open--;
            }
        } while (cursor.accept("AND"));
        unless(open == 0, OTHER);
    }

    private void condition() {
        if (cursor.at("MATCHES_TERM") && cursor.following().isSymbol("(")) {
            cursor.advance();
            cursor.advance();
            var column = column();
            unless(cursor.acceptSymbol(","), OTHER);
            term(column);
            unless(cursor.acceptSymbol(")"), OTHER);
        } else {
            comparison(column());
        }
    }

    private Column column() {
        unless(cursor.token().kind() == Kind.WORD || cursor.token().kind() == Kind.QUOTED, OTHER);
        return schema.column(cursor.advance().text())
                .orElseThrow(() -> new OtherQueryException(OTHER));
    }

    private void term(Column column) {
        var term = cursor.advance();
        unless(term.kind() == Kind.STRING && column.type().equals(ColumnType.STRING), OTHER);
        conditions.add(new Predicate.HasTerm(column.id(), List.of(term.text())));
    }

    private void comparison(Column column) {
        int id = column.id();
        if (cursor.accept("IS")) {
            boolean isNegated = cursor.accept("NOT");
            unless(cursor.accept("NULL"), OTHER);
            conditions.add(new Predicate.IsNull(id, isNegated));
        } else if (cursor.token().isSymbol("@") && cursor.following().isSymbol("@")) {
            cursor.advance();
            cursor.advance();
            term(column);
        } else if (cursor.accept("IN")) {
            unless(conditions.in(column, cursor.list(() -> constant(column))), OTHER);
        } else if (cursor.accept("NOT", "IN")) {
            for (var value : cursor.list(() -> constant(column))) {
                compare(column, Operator.NOT_EQ, value);
            }
        } else if (cursor.accept("BETWEEN")) {
            compare(column, Operator.GT_EQ, constant(column));
            unless(cursor.accept("AND"), OTHER);
            compare(column, Operator.LT_EQ, constant(column));
        } else {
            compare(column, operator(cursor.advance()), constant(column));
        }
    }

    private void compare(Column column, Operator operator, Constant constant) {
        unless(conditions.compare(column, operator, constant), OTHER);
    }

    private static Operator operator(Token token) {
        return switch (token.kind() == Kind.SYMBOL ? token.text() : "") {
            case "=" -> Operator.EQ;
            case "<>", "!=" -> Operator.NOT_EQ;
            case "<" -> Operator.LT;
            case "<=" -> Operator.LT_EQ;
            case ">" -> Operator.GT;
            case ">=" -> Operator.GT_EQ;
            default -> throw new OtherQueryException(OTHER);
        };
    }

    private Constant constant(Column column) {
        if (column.equals(time)) {
            var literal = cursor.at("NOW") ? relative() : TimeLiteral.parse(cursor, scope.zone());
            return Constant.Time.exactly(
                    literal.instant(time.type()).orElseThrow(() -> new OtherQueryException(OTHER)));
        }
        return cursor.token().kind() == Kind.STRING
                ? new Constant.Text(cursor.advance().text())
                : new Constant.Numeral(number());
    }

    private String number() {
        var sign = cursor.acceptSymbol("-") ? "-" : "";
        unless(cursor.token().kind() == Kind.NUMBER, OTHER);
        return sign + cursor.advance().text();
    }

    /// Reads `now() - INTERVAL '1 hour'`.
    private TimeLiteral relative() {
        unless(cursor.accept("NOW") && cursor.acceptSymbol("(") && cursor.acceptSymbol(")"), OTHER);
        return TimeLiteral.shifted(
                scope.now().truncatedTo(ChronoUnit.MICROS), cursor, scope.zone());
    }
}
