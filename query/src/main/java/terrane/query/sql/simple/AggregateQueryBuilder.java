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
import terrane.query.sql.simple.SimpleExpression.Bucket;
import terrane.query.sql.simple.SimpleExpression.Call;
import terrane.query.sql.simple.SimpleExpression.Name;
import terrane.query.sql.simple.SimpleExpression.Position;
import terrane.query.sql.simple.SimpleSelect.Item;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;

/// Makes an [AggregateQuery] of a [SimpleSelect] that has aggregates.
final class AggregateQueryBuilder {
    /// For more groups, datanodes read everything at once.
    private static final long NEWEST_MAX = 100_000;

    private static final String OUTPUT = "it groups or sorts by something that it does not select";

    private final SimpleSelect select;
    private final Table table;
    private final Column time;
    private final List<Output> outputs = new ArrayList<>();
    private final List<Integer> tagIds = new ArrayList<>();
    private final List<Aggregate> aggregates = new ArrayList<>();
    private long bucketLength;

    AggregateQueryBuilder(SimpleSelect select) {
        this.select = select;
        this.table = select.table();
        this.time = table.schema().timeIndex();
    }

    AggregateQuery build() {
        unless(
                select.distinct().isEmpty() && select.offset().isEmpty(),
                "it has aggregates with DISTINCT ON or OFFSET");
        var names = new HashSet<String>();
        for (var item : select.items()) {
            outputs.add(output(item));
            unless( // DuckDB would rename one of them
                    names.add(outputs.getLast().name().toLowerCase(Locale.ROOT)),
                    "two columns of the result have one name");
        }
        checkGroups();
        var orders = new ArrayList<Order>();
        for (var key : select.orders()) {
            orders.add(new Order(reference(key.expression(), true), key.isDescending()));
        }
        long limit = select.limit().orElse(Long.MAX_VALUE);
        var request =
                new AggregateRequest(
                        select.conditions().times(),
                        select.conditions().predicates(),
                        bucketLength,
                        tagIds,
                        aggregates,
                        isNewestFirst(orders) && limit <= NEWEST_MAX ? limit : 0);
        return new AggregateQuery(
                table, request, List.copyOf(outputs), !select.groups().isEmpty(), orders, limit);
    }

    private boolean isNewestFirst(List<Order> orders) {
        return !orders.isEmpty()
                && orders.getFirst().isDescending()
                && outputs.get(orders.getFirst().output()) instanceof Output.Bucket;
    }

    private Column column(String name) {
        return table.schema()
                .column(name)
                .orElseThrow(() ->
                        new OtherQueryException(
                                "the table has no column " + TerraneException.quoted(name)));
    }

    private Output output(Item item) {
        var alias = item.alias();
        return switch (item.expression()) {
            case Name name -> tag(alias.isEmpty() ? name.text() : alias, column(name.text()));
            case Bucket bucket -> bucket(alias, bucket);
            case Call call -> aggregate(alias.isEmpty() ? defaultName(call) : alias, call);
            case Position _ -> throw new OtherQueryException("it selects a constant");
        };
    }

    private static String defaultName(Call call) {
        if (call.column().isEmpty()) {
            return "count_star()";
        }
        return call.name()
                + "("
                + call.column()
                + (call.by().isEmpty() ? "" : ", " + call.by())
                + ")";
    }

    private Output tag(String name, Column tag) {
        unless(
                tag.semantic() == Semantic.TAG && tag.type().equals(ColumnType.STRING),
                "it groups by a column that is not a tag of type STRING");
        tagIds.add(tag.id());
        return new Output.Tag(name, tagIds.size() - 1);
    }

    private Output bucket(String name, Bucket bucket) {
        unless(!name.isEmpty(), "a span of time has no name");
        unless(
                column(bucket.column()).equals(time) && bucketLength == 0,
                "it has more than one span of time, or one of another column than the time index");
        unless(
                select.conditions().times().from() >= 0
                        || bucket.form() != BucketForm.WHOLE_SECONDS,
                "it divides times that may be before 1970 as integers");
        bucketLength = bucket.seconds() * time.type().unitsPerSecond();
        return new Output.Bucket(name, bucket.form());
    }

    private Output aggregate(String name, Call call) {
        var function = call.function();
        if (call.column().isEmpty()) {
            return value(name, function, time, false);
        }
        var column = column(call.column());
        unless(
                column.equals(time)
                        ? function == Function.MIN || function == Function.MAX
                        : column.semantic() == Semantic.FIELD && isNumber(column.type()),
                "it aggregates a column that is not a number");
        if (function.isPoint()) {
            unless(
                    column(call.by()).equals(time),
                    "it chooses a value by another column than the time index");
            return point(name, function.isFirst(), column);
        }
        return value(name, function, column, call.name().equals("avg"));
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

    /// The keys of GROUP BY must be all outputs that are not aggregates.
    private void checkGroups() {
        var keys = new HashSet<Integer>();
        select.groups().forEach(key -> keys.add(reference(key, false)));
        for (int i = 0; i < outputs.size(); i++) {
            unless(
                    (outputs.get(i) instanceof Output.Value) != keys.contains(i),
                    "it groups by other columns than it selects");
        }
    }

    /// Finds an output by its number, its name, or its expression.
    ///
    /// @param prefersAlias whether a name means the output if a column has that name too
    private int reference(SimpleExpression expression, boolean prefersAlias) {
        return switch (expression) {
            case Position(int number) -> {
                unless(number >= 1 && number <= outputs.size(), OUTPUT);
                yield number - 1;
            }
            case Name name -> {
                int named = named(name.text(), prefersAlias);
                yield named >= 0 ? named : written(name);
            }
            case Bucket bucket -> computed(bucket, bucket.column(), prefersAlias);
            case Call call -> computed(call, call.column(), prefersAlias);
        };
    }

    private int computed(SimpleExpression expression, String column, boolean prefersAlias) {
        int named = named(column, prefersAlias);
        unless(
                named < 0 || outputs.get(named) instanceof Output.Tag,
                "it has an expression with a name that is both an alias and a column");
        return written(expression);
    }

    /// @return -1 if the name means no output
    private int named(String name, boolean prefersAlias) {
        if (prefersAlias
                || table.schema().columns().stream()
                        .noneMatch(column -> column.name().equalsIgnoreCase(name))) {
            for (int i = 0; i < outputs.size(); i++) {
                if (outputs.get(i).name().equalsIgnoreCase(name)) {
                    return i;
                }
            }
        }
        return -1;
    }

    private int written(SimpleExpression expression) {
        int output = select.items().stream().map(Item::expression).toList().indexOf(expression);
        unless(output >= 0, OUTPUT);
        return output;
    }
}
