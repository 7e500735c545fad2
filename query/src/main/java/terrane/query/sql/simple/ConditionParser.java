package terrane.query.sql.simple;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.partition.PartitionExpr.Operator;
import terrane.core.scan.Predicate;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Literal;
import terrane.core.table.TableSchema;
import terrane.query.plan.OtherQueryException;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token;
import terrane.query.sql.lex.Token.Kind;
import terrane.query.value.IsoTimeParser;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/// Reads a WHERE clause that compares columns of one table with constants: any condition on tags
/// and fields that means the same here and in DuckDB, and a range of time.
///
/// ```
/// WHERE host IN ('a', 'b') AND usage > 90 AND ts >= '2026-01-01' AND ts < now() - INTERVAL '1h'
/// ```
final class ConditionParser {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    /// Instants whose nanoseconds fit into a `long`, with a margin.
    private static final long SECONDS_MAX = 9_000_000_000L;

    /// More digits could be rounded in another way than DuckDB does.
    private static final int REAL_CHARS_MAX = 15;

    private static final String OTHER =
            "it has a condition that does more than compare a column with constants of its type";

    private final Cursor cursor;
    private final TableSchema schema;
    private final QueryScope scope;
    private final Column time;
    private final List<Predicate> conditions = new ArrayList<>();
    private TimeRange times = TimeRange.ALL;

    /// @param times empty if no row can meet the conditions
    record Conditions(TimeRange times, List<Predicate> predicates) {}

    private ConditionParser(Cursor cursor, TableSchema schema, QueryScope scope) {
        this.cursor = cursor;
        this.scope = scope;
        this.schema = schema;
        this.time = schema.timeIndex();
    }

    static Conditions parse(Cursor cursor, TableSchema schema, QueryScope scope) {
        var parser = new ConditionParser(cursor, schema, scope);
        if (cursor.accept("WHERE")) {
            parser.conjunction();
        }
        return new Conditions(parser.times, List.copyOf(parser.conditions));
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
        } else if (column.equals(time)) {
            timeCondition();
        } else if (cursor.accept("IN")) {
            conditions.add(new Predicate.In(id, cursor.list(() -> constant(column))));
        } else if (cursor.accept("NOT", "IN")) {
            for (var value : cursor.list(() -> constant(column))) {
                conditions.add(new Predicate.Compare(id, Operator.NOT_EQ, value));
            }
        } else if (cursor.accept("BETWEEN")) {
            conditions.add(new Predicate.Compare(id, Operator.GT_EQ, constant(column)));
            unless(cursor.accept("AND"), OTHER);
            conditions.add(new Predicate.Compare(id, Operator.LT_EQ, constant(column)));
        } else {
            var operator = operator(cursor.advance());
            var value = constant(column);
            conditions.add(
                    operator == Operator.EQ
                            ? new Predicate.In(id, List.of(value))
                            : new Predicate.Compare(id, operator, value));
        }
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

    /// A constant that DuckDB compares with the column's values as they are, without rounding any.
    private Literal constant(Column column) {
        boolean isNegative = cursor.acceptSymbol("-");
        var token = cursor.advance();
        var text = (isNegative ? "-" : "") + token.text();
        return switch (column.type().kind()) {
            case STRING -> {
                unless(token.kind() == Kind.STRING && !isNegative, OTHER);
                yield new Literal.Text(text);
            }
            case INT8, INT16, INT32, INT64, UINT8, UINT16, UINT32, UINT64 -> {
                unless(token.kind() == Kind.NUMBER && text.matches("-?\\d{1,18}"), OTHER);
                yield new Literal.Whole(Long.parseLong(text));
            }
            case FLOAT64 -> {
                unless(
                        token.kind() == Kind.NUMBER
                                && token.text().length() <= REAL_CHARS_MAX
                                && text.matches("-?\\d+(\\.\\d+)?"),
                        OTHER);
                yield new Literal.Real(Double.parseDouble(text));
            }
            default ->
                    throw new OtherQueryException(
                            "it compares a column of type " + column.type().label());
        };
    }

    private void timeCondition() {
        if (cursor.accept("BETWEEN")) {
            narrow(ceiling(instant()), Long.MAX_VALUE);
            unless(cursor.accept("AND"), OTHER);
            narrow(Long.MIN_VALUE, floor(instant()));
            return;
        }
        var operator = operator(cursor.advance());
        long nanos = instant();
        switch (operator) {
            case GT_EQ -> narrow(ceiling(nanos), Long.MAX_VALUE);
            case GT -> narrow(floor(nanos) + 1, Long.MAX_VALUE);
            case LT_EQ -> narrow(Long.MIN_VALUE, floor(nanos));
            case LT -> narrow(Long.MIN_VALUE, ceiling(nanos) - 1);
            case EQ -> narrow(ceiling(nanos), floor(nanos));
            case NOT_EQ -> throw new OtherQueryException(OTHER);
        }
    }

    private void narrow(long from, long to) {
        times = new TimeRange(Math.max(times.from(), from), Math.min(times.to(), to));
    }

    /// In nanoseconds since 1970. An integer is a time in the unit of the column.
    private long instant() {
        boolean isNegative = cursor.acceptSymbol("-");
        if (isNegative || cursor.token().kind() == Kind.NUMBER) {
            var token = cursor.advance();
            unless(token.kind() == Kind.NUMBER && token.text().matches("\\d{1,18}"), OTHER);
            long value = Long.parseLong(token.text());
            long unitsPerSecond = time.type().unitsPerSecond();
            unless(value / unitsPerSecond < SECONDS_MAX, OTHER);
            return (isNegative ? -value : value) * (NANOS_PER_SECOND / unitsPerSecond);
        }
        var instant = cursor.following().isSymbol("(") ? call() : literal();
        unless(Math.abs(instant.getEpochSecond()) < SECONDS_MAX, OTHER);
        return nanos(instant);
    }

    /// Reads `now() - INTERVAL '1 hour'`, or `from_unixtime(…)` as Grafana writes it for MySQL.
    private Instant call() {
        if (cursor.accept("FROM_UNIXTIME")) {
            var seconds = cursor.list(cursor::advance);
            unless(seconds.size() == 1 && seconds.getFirst().kind() == Kind.NUMBER, OTHER);
            unless(seconds.getFirst().text().matches("\\d{1,10}"), OTHER);
            return Instant.ofEpochSecond(Long.parseLong(seconds.getFirst().text()));
        }
        unless(cursor.accept("NOW") && cursor.acceptSymbol("(") && cursor.acceptSymbol(")"), OTHER);
        var now = scope.now().truncatedTo(ChronoUnit.MICROS);
        if (cursor.acceptSymbol("-")) {
            return now.minusSeconds(IntervalParser.seconds(cursor, false));
        }
        return cursor.acceptSymbol("+")
                ? now.plusSeconds(IntervalParser.seconds(cursor, false))
                : now;
    }

    private Instant literal() {
        cursor.accept("TIMESTAMP");
        var text = cursor.advance();
        unless(text.kind() == Kind.STRING, OTHER);
        unless(!cursor.acceptSymbol("::") || cursor.accept("TIMESTAMP"), OTHER);
        return IsoTimeParser.parseInstant(text.text(), scope.zone())
                .orElseThrow(() -> new OtherQueryException(OTHER));
    }

    private static long nanos(Instant instant) {
        return instant.getEpochSecond() * NANOS_PER_SECOND + instant.getNano();
    }

    private long floor(long nanos) {
        return Math.floorDiv(nanos, NANOS_PER_SECOND / time.type().unitsPerSecond());
    }

    private long ceiling(long nanos) {
        return Math.ceilDiv(nanos, NANOS_PER_SECOND / time.type().unitsPerSecond());
    }
}
