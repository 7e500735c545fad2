package terrane.query.sql.range;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.Table;
import terrane.query.execute.SelectSession;
import terrane.query.sql.analyze.ConstantEvaluator;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.dialect.QuerySyntax;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.SelectNames;
import terrane.query.sql.tree.SqlAst;
import terrane.query.sql.tree.SqlNodes;
import terrane.query.value.IsoTimeParser;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Rewrites a SELECT with RANGE and ALIGN, which [QuerySyntax] has written as a cast and a
/// function:
///
/// ```
/// SELECT ts, host, avg(cpu) RANGE '10s' FILL PREV FROM t ALIGN '5s' BY (host)
/// ```
///
/// There is a row for every fifth second and host that has rows within the ten seconds from there
/// on. FILL adds the rows that are missing between the first and the last one of a host. The
/// rewritten SELECT joins each row of the table with the two slots to which it belongs.
public final class RangeRewriter {
    /// The relation that numbers the slots of a row.
    public static final String SHIFTS = "__shifts";

    /// One row of the table is joined with so many slots at most.
    private static final long SHIFTS_MAX = 10_000;

    private static final Pattern SPAN =
            Pattern.compile("([0-9]+(?:\\.[0-9]+)?)\\s*([a-zA-Z]+)\\s*");
    private static final Pattern NUMBER = Pattern.compile("-?\\s*[0-9.]+(?:[eE][-+]?[0-9]+)?");

    private final ObjectNode select;
    private final RangeSource source;
    private final FunctionKinds functions;
    private final long stepMicros;
    private final Instant origin;
    private final String fill;
    private final List<JsonNode> keys;
    private final Map<String, Range> ranges = new HashMap<>();
    private final List<RangeAggregate> aggregates = new ArrayList<>();
    private final List<JsonNode> parts = new ArrayList<>();

    /// @param fill in upper case; empty if empty slots stay away
    private record Range(long micros, String fill) {}

    private record RangeAggregate(JsonNode call, Range range) {}

    /// @param table whose time index and tags count
    public RangeRewriter(
            ObjectNode select, Table table, FunctionKinds functions, ZoneId zone, Instant now) {
        this(select, RangeSource.of(table), functions, zone, now);
    }

    /// @param zone in which days begin
    public RangeRewriter(
            ObjectNode select,
            RangeSource source,
            FunctionKinds functions,
            ZoneId zone,
            Instant now) {
        SqlNodes.removePositions(select);
        this.select = select;
        this.source = source;
        this.functions = functions;
        var align = select.path("group_expressions").path(0).path("arguments");
        this.stepMicros = micros(align.path(0).path("expression"));
        this.origin = origin(align.path(1).path("expression"), zone, now);
        this.fill = SqlNodes.text(align.path(2).path("expression")).orElse("");
        var by = align.path(3).path("expression").path("arguments");
        this.keys =
                align.size() > 3
                        ? by.valueStream()
                                .map(argument -> argument.path("expression"))
                                .filter(key -> !SelectNames.isA(key, "CONSTANT"))
                                .toList()
                        : source.tags().stream().map(RangeRewriter::column).toList();
    }

    private static JsonNode column(List<String> names) {
        return SqlNodes.column(names.toArray(String[]::new));
    }

    private static TerraneException refused(String reason) {
        return TerraneException.rejected(ErrorCode.INVALID_QUERY, "%s", reason);
    }

    /// @throws TerraneException.Rejected if it is no correct RANGE query
    public void rewrite(SelectSession session) throws InterruptedException {
        for (String type : rangeTypes(select)) {
            String[] parts = type.split("\\|", 3);
            var duration = SqlAst.parse(session, "SELECT " + parts[2]).path("statements").path(0);
            String own = parts[1].isEmpty() ? fill : parts[1];
            long micros = micros(duration.path("node").path("select_list").path(0));
            ranges.put(type, new Range(micros, own.toUpperCase(Locale.ROOT)));
        }
        select.path("select_list").forEach(item -> replaceItem((ObjectNode) item));
        for (var modifier : select.path("modifiers")) {
            for (var order : modifier.path("orders")) {
                ((ObjectNode) order).set("expression", output(order.path("expression"), none()));
            }
        }
        if (aggregates.isEmpty()) {
            throw refused("ALIGN needs an aggregate with RANGE, such as max(x) RANGE '10s'");
        }
        var relation = SqlAst.parse(session, sql()).path("statements").path(0).path("node");
        insertParts(relation);
        select.remove(List.of("where_clause", "group_expressions", "group_sets"));
        select.set("from_table", SqlNodes.subquery(relation, "__ranges"));
    }

    private static Optional<Range> none() {
        return Optional.empty();
    }

    private static String typeOfCast(JsonNode node) {
        return node.path("type_expr").path("type_name").asString("");
    }

    private static boolean isRange(JsonNode node) {
        return typeOfCast(node).startsWith(QuerySyntax.RANGE);
    }

    private static List<String> rangeTypes(JsonNode node) {
        var types = new ArrayList<String>();
        if (isRange(node)) {
            types.add(typeOfCast(node));
        }
        node.forEach(child -> types.addAll(rangeTypes(child)));
        return types;
    }

    /// Writes RANGE as an operator, so that the text of an expression can be the name of a column.
    public static void makeReadable(JsonNode node) {
        node.forEach(RangeRewriter::makeReadable);
        if (isRange(node)) {
            String[] parts = typeOfCast(node).split("\\|", 3);
            var duration = SqlNodes.text(parts[2].replace("'", ""));
            var range = SqlNodes.operator(node.path("child"), "RANGE", duration);
            SqlNodes.replace(
                    (ObjectNode) node,
                    parts[1].isEmpty()
                            ? range
                            : SqlNodes.operator(range, "FILL", SqlNodes.text(parts[1])));
        }
    }

    private void replaceItem(ObjectNode item) {
        if (SelectNames.isA(item, "STAR")) {
            throw refused("a query with ALIGN names its columns, instead of selecting *");
        }
        var names = item.path("column_names");
        String name = names.path(names.size() - 1).asString("");
        var output = output(item, none());
        if (!name.isEmpty() && !item.has("alias")) {
            item.put("alias", name);
        }
        SqlNodes.replace(item, output);
    }

    /// Equal for equal expressions, whether or not they name the table of a column.
    private static JsonNode canonical(JsonNode node) {
        var copy = node.deepCopy();
        if (copy instanceof ObjectNode object) {
            object.remove("alias");
        }
        shorten(copy);
        return copy;
    }

    private static void shorten(JsonNode node) {
        if (node.path("column_names") instanceof ArrayNode names) {
            String last = names.path(names.size() - 1).asString("");
            names.removeAll();
            names.add(TableReference.lower(last));
        }
        node.forEach(RangeRewriter::shorten);
    }

    /// An expression over the result of the aggregates.
    ///
    /// @param range that holds for the aggregates in the expression
    private JsonNode output(JsonNode node, Optional<Range> range) {
        if (isRange(node)) {
            var child = node.path("child");
            if (range.isPresent() || !SelectNames.hasAggregate(child, functions)) {
                throw refused("RANGE stands behind an aggregate function, and not within another");
            }
            return output(child, Optional.ofNullable(ranges.get(typeOfCast(node))));
        }
        if (SelectNames.isAggregate(node, functions)) {
            return aggregate(
                    node,
                    range.orElseThrow(() ->
                            refused("in a query with ALIGN each aggregate needs a RANGE '…'")));
        }
        int key = keys.stream().map(RangeRewriter::canonical).toList().indexOf(canonical(node));
        if (key >= 0) {
            return SqlNodes.column("__key_" + key);
        }
        var names = node.path("column_names");
        if (names.path(names.size() - 1)
                .asString("")
                .equalsIgnoreCase(source.timeColumn().getLast())) {
            return SqlNodes.column("__slot");
        }
        if (range.isPresent() && SelectNames.isA(node, "WINDOW")) {
            throw refused("RANGE and window functions cannot be combined");
        }
        var copy = node.deepCopy();
        if (copy instanceof ObjectNode object) {
            node.properties()
                    .forEach(field -> object.set(field.getKey(), output(field.getValue(), range)));
        } else if (copy instanceof ArrayNode array) {
            for (int i = 0; i < array.size(); i++) {
                array.set(i, output(node.path(i), range));
            }
        }
        return copy;
    }

    private JsonNode aggregate(JsonNode node, Range range) {
        if (!rangeTypes(node).isEmpty()) {
            throw refused("an aggregate with RANGE cannot stand within another aggregate");
        }
        var call = node.deepCopy();
        ((ObjectNode) call).remove("alias");
        var aggregate = new RangeAggregate(call, range);
        int known = aggregates.indexOf(aggregate);
        if (known < 0) {
            known = aggregates.size();
            aggregates.add(aggregate);
        }
        return SqlNodes.column("__value_" + known);
    }

    private ObjectNode rowTime() {
        return SqlNodes.cast(column(source.timeColumn()), "TIMESTAMP");
    }

    private static ObjectNode interval(JsonNode micros) {
        return SqlNodes.call("to_microseconds", micros);
    }

    /// When the slot begins that lies `__shift` slots before that of a row.
    private ObjectNode slot() {
        String text = LocalDateTime.ofInstant(origin, ZoneOffset.UTC).toString();
        var step = SqlNodes.integer(stepMicros);
        var newest =
                SqlNodes.call(
                        "time_bucket",
                        interval(step),
                        rowTime(),
                        SqlNodes.cast(SqlNodes.text(text.replace('T', ' ')), "TIMESTAMP"));
        var shift = SqlNodes.operator(SqlNodes.column("__shift"), "*", step.deepCopy());
        return SqlNodes.operator(newest, "-", interval(shift));
    }

    private ObjectNode isWithin(long micros) {
        var end = SqlNodes.operator(slot(), "+", interval(SqlNodes.integer(micros)));
        return SqlNodes.isLess(rowTime(), end);
    }

    /// Adds an expression that takes the place of a column in [#sql].
    private String part(JsonNode node) {
        parts.add(node);
        return "__part_" + (parts.size() - 1);
    }

    private void insertParts(JsonNode node) {
        if (node instanceof ObjectNode object) {
            String name = node.path("column_names").path(0).asString("");
            if (name.startsWith("__part_")) {
                int number = Integer.parseInt(name.substring("__part_".length()));
                SqlNodes.replace(object, parts.get(number));
                return;
            }
            if (node.path("table_name").asString("").equals("__from")) {
                SqlNodes.replace(object, select.path("from_table"));
                return;
            }
        }
        node.forEach(this::insertParts);
    }

    /// The query that makes the slots.
    private String sql() {
        long longest = aggregates.stream().mapToLong(each -> each.range().micros()).max().orElse(0);
        long shifts = Math.ceilDiv(longest, stepMicros);
        if (shifts > SHIFTS_MAX) {
            throw refused("RANGE is more than %d times as long as ALIGN".formatted(SHIFTS_MAX));
        }
        var items = new ArrayList<>(List.of(part(slot()) + " AS __slot"));
        for (int i = 0; i < keys.size(); i++) {
            items.add(part(keys.get(i)) + " AS __key_" + i);
        }
        for (int i = 0; i < aggregates.size(); i++) {
            var call = (ObjectNode) aggregates.get(i).call();
            long micros = aggregates.get(i).range().micros();
            if (micros < longest) {
                var filter = new ArrayList<JsonNode>(List.of(isWithin(micros)));
                if (call.has("filter")) {
                    filter.add(call.path("filter"));
                }
                call.set("filter", SqlNodes.and(filter));
            }
            items.add(part(call) + " AS __value_" + i);
        }
        var where = select.path("where_clause");
        String condition = where.isMissingNode() ? "" : part(where) + " AND ";
        String rows =
                "SELECT %s FROM __from, range(0, %d) AS %s(__shift) WHERE %s%s GROUP BY ALL"
                        .formatted(
                                String.join(", ", items),
                                shifts,
                                SHIFTS,
                                condition,
                                part(isWithin(longest)));
        return aggregates.stream().allMatch(each -> each.range().fill().isEmpty())
                ? "WITH __rows AS (%s) SELECT %s FROM __rows".formatted(rows, columns(false))
                : filled(rows);
    }

    private String columns(boolean isFilled) {
        String values =
                IntStream.range(0, aggregates.size())
                        .mapToObj(i -> isFilled ? fill(i) + " AS __value_" + i : "__value_" + i)
                        .collect(Collectors.joining(", "));
        return "__slot::%s AS __slot, %s%s"
                .formatted(source.timeType().duckType(), keyList(""), values);
    }

    /// The keys, each with a comma behind it.
    private String keyList(String relation) {
        return IntStream.range(0, keys.size())
                .mapToObj(i -> relation + "__key_" + i + ", ")
                .collect(Collectors.joining());
    }

    /// Adds the slots that are missing between the first and the last one of each key.
    private String filled(String rows) {
        String keyList = keyList("");
        String groups = keyList.isEmpty() ? "" : "GROUP BY " + keyList.replaceFirst(", $", "");
        String isSame =
                IntStream.range(0, keys.size())
                        .mapToObj(i ->
                                " AND g.__key_%d IS NOT DISTINCT FROM r.__key_%d".formatted(i, i))
                        .collect(Collectors.joining());
        String values =
                IntStream.range(0, aggregates.size())
                        .mapToObj(i -> "r.__value_" + i)
                        .collect(Collectors.joining(", "));
        return """
        WITH __rows AS (%s), __grid AS (SELECT %sunnest(generate_series(min(__slot),
          max(__slot), to_microseconds(%d))) AS __slot FROM __rows %s),
        __filled AS (SELECT g.__slot, %s%s FROM __grid AS g LEFT JOIN __rows AS r
          ON g.__slot = r.__slot%s)
        SELECT %s FROM __filled\
        """
                .formatted(
                        rows,
                        keyList,
                        stepMicros,
                        groups,
                        keyList("g."),
                        values,
                        isSame,
                        columns(true));
    }

    /// The value of an aggregate in a slot, also in an empty one.
    private String fill(int index) {
        var aggregate = aggregates.get(index);
        boolean isCount =
                switch (SelectNames.function(aggregate.call())) {
                    case "count", "count_star", "approx_count_distinct" -> true;
                    default -> false;
                };
        String value = isCount ? "coalesce(__value_%d, 0)" : "__value_%d";
        value = value.formatted(index);
        String partition =
                keys.isEmpty() ? "" : "PARTITION BY " + keyList("").replaceFirst(", $", "");
        String fill = aggregate.range().fill();
        return switch (fill) {
            case "", "NULL" -> value;
            case "PREV" ->
                    "last_value(%s IGNORE NULLS) OVER (%s ORDER BY __slot ROWS UNBOUNDED PRECEDING)"
                            .formatted(value, partition);
            // One value alone makes no line.
            case "LINEAR" ->
                    """
                    CASE WHEN count(%1$s) OVER (%2$s) > 1
                      THEN fill(%1$s::DOUBLE) OVER (%2$s ORDER BY __slot) ELSE %1$s END\
                    """
                            .formatted(value, partition);
            default -> {
                if (!NUMBER.matcher(fill).matches() && !fill.startsWith("'")) {
                    throw refused("FILL takes NULL, PREV, LINEAR or a constant, not " + fill);
                }
                yield "coalesce(%s, %s)".formatted(value, fill);
            }
        };
    }

    private static Instant origin(JsonNode node, ZoneId zone, Instant now) {
        String text = SqlNodes.text(node).orElse("?");
        if (text.equals("NOW")) {
            return now;
        }
        if (text.isEmpty()) {
            return LocalDate.EPOCH.atStartOfDay(zone).toInstant();
        }
        return IsoTimeParser.parseInstant(text, zone)
                .or(() -> ConstantEvaluator.count(node).map(Instant::ofEpochMilli))
                .orElseThrow(() -> refused("ALIGN … TO takes NOW or a time such as '2026-01-31'"));
    }

    /// The length of a constant interval.
    private static long micros(JsonNode interval) {
        double micros = length(interval);
        if (micros < 1_000 || micros > 1e17) {
            throw refused("a duration of RANGE and ALIGN is at least one millisecond");
        }
        return Math.round(micros);
    }

    private static double length(JsonNode node) {
        var first = node.path("arguments").path(0).path("expression");
        var second = node.path("arguments").path(1).path("expression");
        return switch (node.path("class").asString("")) {
            case "CAST" -> length(node.path("child"));
            case "CONSTANT" -> length(SqlNodes.text(node).orElse(""));
            case "FUNCTION" ->
                    switch (SelectNames.function(node)) {
                        case "+" -> length(first) + length(second);
                        case "-" -> length(first) - length(second);
                        case String to when to.startsWith("to_") ->
                                number(first) * unit(to.substring("to_".length()));
                        default -> throw noDuration();
                    };
            default -> throw noDuration();
        };
    }

    private static TerraneException noDuration() {
        return refused("RANGE and ALIGN take a duration such as '10s' or INTERVAL '1 day'");
    }

    /// `interval 1 hour` is to_hours(trunc(1)), with casts between.
    private static double number(JsonNode node) {
        return switch (node.path("class").asString("")) {
            case "CAST" -> number(node.path("child"));
            case "FUNCTION" -> number(node.path("arguments").path(0).path("expression"));
            default -> {
                String text = node.path("literal").path("text").asString("");
                if (!NUMBER.matcher(text).matches()) {
                    throw noDuration();
                }
                yield Double.parseDouble(text);
            }
        };
    }

    /// `1h30m` or `2 hours`.
    private static double length(String text) {
        var part = SPAN.matcher(text.strip());
        double sum = 0;
        int end = 0;
        while (part.find() && part.start() == end) {
            sum += Double.parseDouble(part.group(1)) * unit(part.group(2));
            end = part.end();
        }
        if (end == 0 || end < text.strip().length()) {
            throw noDuration();
        }
        return sum;
    }

    private static double unit(String name) {
        return switch (TableReference.lower(name).replaceFirst("(?<=..)s$", "")) {
            case "us", "microsecond" -> 1;
            case "ms", "millisecond" -> 1e3;
            case "s", "sec", "second" -> 1e6;
            case "m", "min", "minute" -> 6e7;
            case "h", "hr", "hour" -> 3.6e9;
            case "d", "day" -> 8.64e10;
            case "w", "week" -> 6.048e11;
            default ->
                    throw refused(
                            "a duration of RANGE and ALIGN is in weeks, days, hours, minutes or"
                                    + " seconds, because months and years have no fixed length: "
                                    + name);
        };
    }
}
