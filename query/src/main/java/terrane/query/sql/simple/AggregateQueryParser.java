package terrane.query.sql.simple;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.TerraneException;
import terrane.core.scan.AggregateRequest;
import terrane.core.scan.AggregateRequest.Aggregate;
import terrane.core.scan.AggregateRequest.Function;
import terrane.core.table.Column;
import terrane.core.table.Column.Semantic;
import terrane.core.table.ColumnType;
import terrane.core.table.Table;
import terrane.query.plan.AggregateQuery;
import terrane.query.plan.AggregateQuery.BucketForm;
import terrane.query.plan.AggregateQuery.Order;
import terrane.query.plan.AggregateQuery.Output;
import terrane.query.plan.OtherQueryException;
import terrane.query.plan.ParsedQuery;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token.Kind;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Recognizes [AggregateQuery]s. It knows only a small part of SQL and has no errors of its own:
/// DuckDB runs every other query, with the same result.
///
/// ```
/// SELECT date_bin('1h', ts) AS hour, host, avg(usage) AS usage FROM cpu
/// WHERE host IN ('a', 'b') AND ts >= now() - INTERVAL '1 day'
/// GROUP BY hour, host ORDER BY hour DESC, host LIMIT 10
/// ```
public final class AggregateQueryParser {
    /// `time_bucket` counts from 2000-01-03, datanodes from 1970.
    private static final long BUCKET_ORIGIN_SECONDS = 946_857_600;

    /// Its nanoseconds fit into a `long` many times.
    private static final long BUCKET_SECONDS_MAX = 100_000_000;

    /// For more groups, datanodes read everything at once.
    private static final long NEWEST_MAX = 100_000;

    private static final String INTERVAL =
            "it divides time into other spans than seconds, minutes, hours or days from 1970 on";

    private static final String OUTPUT = "it groups or sorts by something that it does not select";

    /// An expression as it is written.
    ///
    /// @param function in lower case; empty for a column; for a span of time, the name of its
    ///   [BucketForm]
    /// @param argument the seconds of a span of time, or the column by which `arg_min` or `arg_max`
    ///   chooses a value; empty otherwise
    /// @param column empty for `*`
    private record Expression(String function, String argument, String column) {
        boolean isAggregate() {
            return switch (function) {
                case "count", "sum", "avg", "min", "max" -> true;
                default -> isPoint();
            };
        }

        /// Whether it is the value at the first or the last time.
        boolean isPoint() {
            return switch (function) {
                case "arg_max", "argmax", "max_by" -> true;
                default -> isFirst();
            };
        }

        boolean isFirst() {
            return switch (function) {
                case "arg_min", "argmin", "min_by" -> true;
                default -> false;
            };
        }

        boolean isBucket() {
            return Stream.of(BucketForm.values()).anyMatch(form -> form.name().equals(function));
        }

        static Expression bucket(BucketForm form, long seconds, String column) {
            return new Expression(form.name(), Long.toString(seconds), column);
        }
    }

    private record Item(Expression expression, String name) {}

    private final Cursor cursor;
    private final QueryScope scope;
    private final List<Item> items = new ArrayList<>();
    private final List<Integer> tagIds = new ArrayList<>();
    private final List<Aggregate> aggregates = new ArrayList<>();
    private final Table table;
    private final Column time;
    private long bucketLength;

    private AggregateQueryParser(Cursor cursor, QueryScope scope) {
        this.cursor = cursor;
        this.scope = scope;
        unless(cursor.accept("SELECT"), "it does not begin with SELECT");
        do {
            items.add(item());
        } while (cursor.acceptSymbol(","));
        unless(cursor.accept("FROM"), "it selects more than columns and simple aggregates");
        this.table = scope.table(cursor);
        this.time = table.schema().timeIndex();
    }

    public static ParsedQuery<AggregateQuery> parse(String sql, QueryScope scope) {
        return ParsedQuery.of(() -> new AggregateQueryParser(scope.cursor(sql), scope).parse());
    }

    private AggregateQuery parse() {
        checkNames();
        var conditions = ConditionParser.parse(cursor, table.schema(), scope);
        var outputs = items.stream().map(this::output).toList();
        unless(!aggregates.isEmpty(), "it has no aggregates");
        unless(
                conditions.times().from() >= 0 || !hasBucket(BucketForm.WHOLE_SECONDS),
                "it divides times that may be before 1970 as integers");
        boolean isGrouped = cursor.accept("GROUP", "BY");
        groups(isGrouped);
        var orders = orders();
        long limit = Long.MAX_VALUE;
        if (cursor.accept("LIMIT")) {
            unless(
                    cursor.token().kind() == Kind.NUMBER
                            && cursor.token().text().matches("\\d{1,18}"),
                    "its LIMIT is not a plain number");
            limit = Long.parseLong(cursor.advance().text());
        }
        cursor.acceptSymbol(";");
        unless(
                cursor.token().kind() == Kind.END,
                "it has more than WHERE, GROUP BY, ORDER BY and LIMIT over one table");
        var request =
                new AggregateRequest(
                        conditions.times(),
                        conditions.predicates(),
                        bucketLength,
                        tagIds,
                        aggregates,
                        isNewestFirst(outputs, orders) && limit <= NEWEST_MAX ? limit : 0);
        return new AggregateQuery(table, request, outputs, isGrouped, orders, limit);
    }

    private boolean hasBucket(BucketForm form) {
        return items.stream().anyMatch(item -> item.expression().function().equals(form.name()));
    }

    private static boolean isNewestFirst(List<Output> outputs, List<Order> orders) {
        return !orders.isEmpty()
                && orders.getFirst().isDescending()
                && outputs.get(orders.getFirst().output()) instanceof Output.Bucket;
    }

    private Item item() {
        var expression = expression();
        boolean isAlias =
                (cursor.following().isSymbol(",") || cursor.following().is("FROM"))
                        && !cursor.at("ISNULL")
                        && !cursor.at("NOTNULL")
                        && !cursor.token().isSymbol(",");
        if (cursor.accept("AS") || isAlias) {
            return new Item(expression, name());
        }
        return new Item(expression, defaultName(expression));
    }

    /// As DuckDB calls a column without an alias.
    private static String defaultName(Expression expression) {
        if (expression.isPoint()) {
            return "%s(%s, %s)"
                    .formatted(expression.function(), expression.column(), expression.argument());
        }
        unless(expression.argument().isEmpty(), "a span of time has no name");
        if (expression.function().isEmpty()) {
            return expression.column();
        }
        return expression.column().isEmpty()
                ? "count_star()"
                : expression.function() + "(" + expression.column() + ")";
    }

    private String name() {
        unless(
                cursor.token().kind() == Kind.WORD || cursor.token().kind() == Kind.QUOTED,
                "it has an expression where only a column can be");
        return cursor.advance().text();
    }

    private Expression expression() {
        var first = name();
        if (!cursor.acceptSymbol("(")) {
            return new Expression("", "", first);
        }
        var function = first.toLowerCase(Locale.ROOT);
        return switch (function) {
            case "date_trunc", "date_bin", "time_bucket" -> timestampBucket(function);
            case "floor" -> {
                unless(cursor.accept("EXTRACT") && cursor.acceptSymbol("("), INTERVAL);
                unless(cursor.accept("EPOCH", "FROM"), INTERVAL);
                yield secondsBucket(BucketForm.REAL_SECONDS);
            }
            case "unix_timestamp" -> secondsBucket(BucketForm.WHOLE_SECONDS);
            default -> aggregate(function);
        };
    }

    private Expression timestampBucket(String function) {
        long seconds;
        if (function.equals("date_trunc")) {
            var unit = cursor.advance();
            unless(unit.kind() == Kind.STRING, INTERVAL);
            unless(unit.upper().matches("(SECOND|MINUTE|HOUR|DAY)S?"), INTERVAL);
            seconds = IntervalParser.seconds("1 " + unit.text());
        } else {
            seconds = IntervalParser.seconds(cursor, function.equals("date_bin"));
        }
        unless(function.equals("date_bin") || BUCKET_ORIGIN_SECONDS % seconds == 0, INTERVAL);
        unless(cursor.acceptSymbol(","), INTERVAL);
        var column = name();
        unless(cursor.acceptSymbol(")"), INTERVAL);
        return Expression.bucket(BucketForm.TIMESTAMP, seconds, column);
    }

    /// Reads from the column on what Grafana makes of `$__timeGroup`: for PostgreSQL
    /// `floor(extract(epoch FROM ts) / 60) * 60`, for MySQL `unix_timestamp(ts) // 60 * 60`.
    private Expression secondsBucket(BucketForm form) {
        boolean isWhole = form == BucketForm.WHOLE_SECONDS;
        var column = name();
        unless(cursor.acceptSymbol(")") && cursor.token().isSymbol("/"), INTERVAL);
        int end = cursor.advance().end();
        unless(!isWhole || (cursor.token().begin() == end && cursor.acceptSymbol("/")), INTERVAL);
        var seconds = cursor.advance();
        unless(seconds.kind() == Kind.NUMBER && seconds.text().matches("[1-9]\\d{0,7}"), INTERVAL);
        unless((isWhole || cursor.acceptSymbol(")")) && cursor.acceptSymbol("*"), INTERVAL);
        var factor = cursor.advance();
        unless(factor.kind() == Kind.NUMBER && factor.text().equals(seconds.text()), INTERVAL);
        return Expression.bucket(form, Long.parseLong(seconds.text()), column);
    }

    private Expression aggregate(String function) {
        var column = function.equals("count") && cursor.acceptSymbol("*") ? "" : name();
        var argument = cursor.acceptSymbol(",") ? name() : "";
        unless(cursor.acceptSymbol(")"), "a function has an expression as its argument");
        var expression = new Expression(function, argument, column);
        unless(
                expression.isAggregate(),
                "it calls a function other than count, sum, avg, min, max, arg_min, arg_max,"
                        + " date_bin, date_trunc and time_bucket");
        unless(
                expression.isPoint() != argument.isEmpty(),
                "a function has an unusual number of arguments");
        return expression;
    }

    /// DuckDB would rename one of two columns with one name.
    private void checkNames() {
        var names = new HashSet<String>();
        for (var item : items) {
            unless(
                    names.add(item.name().toLowerCase(Locale.ROOT)),
                    "two columns of the result have one name");
        }
    }

    private Column column(String name) {
        return table.schema()
                .column(name)
                .orElseThrow(() ->
                        new OtherQueryException(
                                "the table has no column " + TerraneException.quoted(name)));
    }

    private Output output(Item item) {
        var expression = item.expression();
        if (expression.isBucket()) {
            unless(
                    column(expression.column()).equals(time) && bucketLength == 0,
                    "it has more than one span of time, or one of another column than the time"
                            + " index");
            long seconds = Long.parseLong(expression.argument());
            unless(seconds <= BUCKET_SECONDS_MAX, INTERVAL);
            bucketLength = seconds * time.type().unitsPerSecond();
            return new Output.Bucket(item.name(), BucketForm.valueOf(expression.function()));
        }
        if (!expression.isAggregate()) {
            var tag = column(expression.column());
            unless(
                    tag.semantic() == Semantic.TAG && tag.type().equals(ColumnType.STRING),
                    "it groups by a column that is not a tag of type STRING");
            tagIds.add(tag.id());
            return new Output.Tag(item.name(), tagIds.size() - 1);
        }
        if (expression.column().isEmpty()) {
            return value(item.name(), Function.COUNT, time, false);
        }
        var column = column(expression.column());
        boolean isExtreme =
                expression.function().equals("min") || expression.function().equals("max");
        unless(
                column.equals(time)
                        ? isExtreme
                        : column.semantic() == Semantic.FIELD && isNumber(column.type()),
                "it aggregates a column that is not a number");
        if (expression.isPoint()) {
            unless(
                    column(expression.argument()).equals(time) && !column.equals(time),
                    "it chooses a value by another column than the time index");
            return point(item.name(), expression.isFirst(), column);
        }
        boolean isAverage = expression.function().equals("avg");
        var function =
                isAverage
                        ? Function.SUM
                        : Function.valueOf(expression.function().toUpperCase(Locale.ROOT));
        return value(item.name(), function, column, isAverage);
    }

    /// Adds the value and its time.
    private Output point(String name, boolean isFirst, Column column) {
        var output = value(name, isFirst ? Function.FIRST : Function.LAST, column, false);
        var time = isFirst ? Function.FIRST_TIME : Function.LAST_TIME;
        if (!aggregates.contains(new Aggregate(time, column.id()))) {
            aggregates.add(new Aggregate(time, column.id()));
        }
        return output;
    }

    private Output value(String name, Function function, Column column, boolean isAverage) {
        var aggregate = new Aggregate(function, column.id());
        if (!aggregates.contains(aggregate)) {
            aggregates.add(aggregate);
        }
        boolean isDouble = column.type().equals(ColumnType.FLOAT64);
        var type =
                switch (function) {
                    case COUNT -> "Int64";
                    case SUM -> isDouble || isAverage ? "Float64" : "Int64";
                    case MIN, MAX, FIRST, LAST -> column.type().label();
                    case FIRST_TIME, LAST_TIME -> time.type().label();
                };
        return new Output.Value(name, aggregates.indexOf(aggregate), isAverage, isDouble, type);
    }

    private static boolean isNumber(ColumnType type) {
        return switch (type.kind()) {
            case INT8, INT16, INT32, INT64, UINT8, UINT16, UINT32, FLOAT64 -> true;
            default -> false;
        };
    }

    /// Reads the keys of GROUP BY, which must be all outputs that are not aggregates.
    private void groups(boolean isGrouped) {
        var keys = new HashSet<Integer>();
        if (isGrouped) {
            do {
                keys.add(reference(false));
            } while (cursor.acceptSymbol(","));
        }
        for (int i = 0; i < items.size(); i++) {
            unless(
                    items.get(i).expression().isAggregate() != keys.contains(i),
                    "it groups by other columns than it selects");
        }
    }

    private List<Order> orders() {
        var orders = new ArrayList<Order>();
        if (cursor.accept("ORDER", "BY")) {
            do {
                int output = reference(true);
                boolean isDescending = cursor.accept("DESC");
                if (!isDescending) {
                    cursor.accept("ASC");
                }
                orders.add(new Order(output, isDescending));
            } while (cursor.acceptSymbol(","));
        }
        return orders;
    }

    /// Reads the number of an output, its name, or its expression.
    ///
    /// @param prefersAlias whether a name means the output if a column has that name too
    private int reference(boolean prefersAlias) {
        if (cursor.token().kind() == Kind.NUMBER) {
            var number = cursor.advance().text();
            unless(number.matches("\\d{1,4}"), OUTPUT);
            int output = Integer.parseInt(number) - 1;
            unless(output >= 0 && output < items.size(), OUTPUT);
            return output;
        }
        var expression = expression();
        boolean isColumn =
                table.schema().columns().stream()
                        .anyMatch(column -> column.name().equalsIgnoreCase(expression.column()));
        for (int i = 0; i < items.size(); i++) {
            var item = items.get(i);
            if (item.name().equalsIgnoreCase(expression.column()) && (prefersAlias || !isColumn)) {
                unless(
                        expression.function().isEmpty() || item.expression().function().isEmpty(),
                        "it has an expression with a name that is both an alias and a column");
                if (expression.function().isEmpty()) {
                    return i;
                }
            }
        }
        for (int i = 0; i < items.size(); i++) {
            if (items.get(i).expression().equals(expression)) {
                return i;
            }
        }
        throw new OtherQueryException(OUTPUT);
    }
}
