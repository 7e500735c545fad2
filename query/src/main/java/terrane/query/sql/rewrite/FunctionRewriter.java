package terrane.query.sql.rewrite;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.Table;
import terrane.query.execute.SelectSession;
import terrane.query.plan.TableLookup;
import terrane.query.sql.analyze.ConstantEvaluator;
import terrane.query.sql.analyze.PredicatePushdown;
import terrane.query.sql.analyze.RecentTimes;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.dialect.QuerySyntax;
import terrane.query.sql.range.RangeRewriter;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.SelectNames;
import terrane.query.sql.tree.SqlAst;
import terrane.query.sql.tree.SqlNodes;
import terrane.query.value.IsoTimeParser;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Replaces the functions, operators and types of GreptimeDB in the tree of a query by DuckDB's. It
/// does only what a macro in `functions.sql` cannot do: aggregates, functions with any number of
/// arguments, and what depends on the type of a column or on the session's time zone.
public final class FunctionRewriter {
    /// Functions that have the same arguments in DuckDB.
    private static final Map<String, String> RENAMED =
            Map.ofEntries(
                    Map.entry("@@", "matches_term"),
                    Map.entry("approx_distinct", "approx_count_distinct"),
                    Map.entry("approx_median", "median"),
                    Map.entry("approx_percentile_cont", "quantile_cont"),
                    Map.entry("covar", "covar_samp"),
                    Map.entry("std", "stddev_pop"),
                    Map.entry("current_time", "get_current_time"),
                    Map.entry("var", "var_samp"),
                    Map.entry("var_sample", "var_samp"),
                    Map.entry("var_population", "var_pop"));

    private static final Map<String, String> ESCAPED =
            Map.of(
                    "~~", "like_escape",
                    "!~~", "not_like_escape",
                    "~~*", "ilike_escape",
                    "!~~*", "not_ilike_escape");

    /// GreptimeDB's and Arrow's names of types, in lower case.
    private static final Map<String, String> TYPES =
            Map.ofEntries(
                    Map.entry("float64", "DOUBLE"),
                    Map.entry("float32", "FLOAT"),
                    Map.entry("utf8", "VARCHAR"),
                    Map.entry("date32", "DATE"),
                    Map.entry("timestampsecond", "TIMESTAMP_S"),
                    Map.entry("timestampmillisecond", "TIMESTAMP_MS"),
                    Map.entry("timestampmicrosecond", "TIMESTAMP"),
                    Map.entry("timestampnanosecond", "TIMESTAMP_NS"));

    private static final List<String> ZONED = List.of("TIMESTAMPTZ", "TIMESTAMP WITH TIME ZONE");

    private static final Pattern SPAN = Pattern.compile("[0-9]+ ?[a-zA-Z][a-zA-Z0-9 ]*");

    private static final Pattern ARROW_TIME =
            Pattern.compile(
                    "timestamp\\((s|ms|us|µs|ns|second|millisecond|microsecond|nano.*)\\b.*");

    private static final Pattern ISO_INTERVAL =
            Pattern.compile(
                    "(?i)(-?)P(?:(\\d+)Y)?(?:(\\d+)M)?(?:(\\d+)W)?(?:(\\d+)D)?"
                            + "(?:T(?:(\\d+)H)?(?:(\\d+)M)?(?:([\\d.]+)S)?)?");

    private static final Pattern INTEGER =
            Pattern.compile("U?(TINYINT|SMALLINT|INTEGER|BIGINT|HUGEINT|INT[0-9]*|LONG|SHORT)");

    /// Their result is an integer.
    private static final List<String> COUNTS =
            List.of("count", "count_star", "length", "strlen", "char_length", "date_part", "//");

    /// Their result has the type of their arguments.
    private static final List<String> SAME_TYPE =
            List.of(
                    "+",
                    "-",
                    "*",
                    "%",
                    "sum",
                    "min",
                    "max",
                    "abs",
                    "first",
                    "last",
                    "coalesce",
                    "arg_min_null",
                    "arg_max_null",
                    "greatest",
                    "least",
                    "any_value");

    /// A type that comes through many subqueries would take long to find.
    private static final int TYPE_STEPS_MAX = 500;

    private final TableLookup tables;
    private final String schema;
    private final ZoneId zone;
    private final Map<String, JsonNode> commonTables = new HashMap<>();
    private final List<Named> named = new ArrayList<>();
    private final List<Ranged> ranged = new ArrayList<>();
    private int changes;
    private int typeSteps;

    /// An item of a SELECT list without an alias, whose column would get another name now.
    private record Named(ObjectNode item, ObjectNode original) {}

    /// A SELECT with ALIGN, and the table whose time index it uses.
    private record Ranged(ObjectNode select, Table table) {}

    public FunctionRewriter(TableLookup tables, String schema, ZoneId zone) {
        this.tables = tables;
        this.schema = schema;
        this.zone = zone;
    }

    /// Reads, once, which functions there are.
    public interface FunctionSource {
        FunctionKinds functions(SelectSession session) throws InterruptedException;
    }

    /// Changes the tree.
    ///
    /// @return whether anything had to be changed
    /// @throws TerraneException.Rejected if a function cannot be called like this
    public boolean rewrite(SelectSession session, JsonNode tree, FunctionSource source, Instant now)
            throws InterruptedException {
        visit(tree.path("statements"), SqlNodes.noRelation());
        for (var each : ranged) { // those within others come first
            var functions = source.functions(session);
            var rewriter = new RangeRewriter(each.select(), each.table(), functions, zone, now);
            rewriter.rewrite(session);
        }
        if (!named.isEmpty()) {
            name(session);
        }
        return changes > 0;
    }

    /// Gives columns the names that they had before.
    private void name(SelectSession session) throws InterruptedException {
        var items = new ArrayList<JsonNode>();
        for (var each : named) {
            RangeRewriter.makeReadable(each.original());
            items.add(each.original().put("alias", "__name_" + items.size()));
        }
        var select = SqlNodes.select(items, SqlNodes.noRelation());
        String sql = SqlAst.print(session, SqlNodes.statement(select));
        int begin = "SELECT ".length();
        for (int i = 0; i < items.size(); i++) {
            String alias = " AS __name_" + i;
            int end = sql.indexOf(alias, begin);
            named.get(i).item().put("alias", sql.substring(begin, end));
            begin = end + alias.length() + ", ".length();
        }
    }

    /// @param from the relation whose columns the expression may use
    private void visit(JsonNode node, JsonNode from) {
        if (!(node instanceof ObjectNode object)) {
            node.forEach(child -> visit(child, from));
            return;
        }
        if (object.has("cte_map")) {
            query(object);
            return;
        }
        object.properties().forEach(field -> visit(field.getValue(), from));
        dropZones(object, from);
        switch (object.path("class").asString("")) {
            case "FUNCTION" -> function(object, from);
            case "WINDOW" -> window(object);
            case "CAST" -> cast(object, from);
            default -> {}
        }
    }

    /// DuckDB does not mix nanoseconds with a time that has a zone, such as `now()`. It runs in
    /// UTC, so that time is the same without its zone.
    private void dropZones(ObjectNode node, JsonNode from) {
        var operands = new ArrayList<>(arguments(node));
        node.path("children").forEach(operands::add);
        Stream.of("left", "right", "input", "lower", "upper")
                .map(node::path)
                .forEach(operands::add);
        if (operands.stream().noneMatch(each -> type(each, from).equals("TIMESTAMP_NS"))) {
            return;
        }
        for (var each : operands) {
            if (each instanceof ObjectNode time && hasZone(time, from)) {
                replace(time, SqlNodes.cast(time, "TIMESTAMP"));
            }
        }
    }

    private boolean hasZone(JsonNode node, JsonNode from) {
        if (node.path("subquery_type").asString("").equals("SCALAR")) {
            var select = node.path("subquery").path("node");
            return hasZone(select.path("select_list").path(0), select.path("from_table"));
        }
        var arguments = arguments(node);
        return switch (SelectNames.function(node) + "/" + arguments.size()) {
            case "to_timestamp/1" -> true;
            case "date_trunc/2", "date_bin/2", "time_bucket/2" -> hasZone(arguments.get(1), from);
            case "+/2", "-/2" ->
                    hasZone(arguments.get(0), from)
                            && !hasZone(arguments.get(1), from)
                            && !type(arguments.get(1), from).startsWith("TIMESTAMP");
            default -> RecentTimes.isNow(node) || ZONED.contains(type(node, from));
        };
    }

    private void query(ObjectNode query) {
        for (var each : query.path("cte_map").path("map")) {
            String name = TableReference.lower(each.path("key").asString(""));
            commonTables.put(name, each.path("value").path("query_node"));
        }
        if (query.path("from_table") instanceof ObjectNode from) {
            numbers(from, query);
        }
        var from = query.path("from_table");
        query.properties().stream()
                .filter(field -> !field.getKey().equals("select_list"))
                .forEach(field -> visit(field.getValue(), from));
        boolean isRanged =
                SelectNames.function(query.path("group_expressions").path(0))
                        .equals(QuerySyntax.ALIGN);
        query.path("select_list").forEach(item -> item((ObjectNode) item, from, isRanged));
        if (isRanged) {
            changes++;
            ranged.add(new Ranged(query, timeTable(from)));
        }
    }

    private void item(ObjectNode item, JsonNode from, boolean isRanged) {
        boolean isNamed =
                item.has("alias")
                        || Stream.of("COLUMN_REF", "STAR", "CONSTANT")
                                .anyMatch(kind -> SelectNames.isA(item, kind));
        if (isNamed) {
            visit(item, from);
            return;
        }
        var original = item.deepCopy();
        int before = changes;
        visit(item, from);
        if (isRanged || changes > before) {
            named.add(new Named(item, original));
        }
    }

    /// The first table that a relation reads.
    private Table timeTable(JsonNode from) {
        return tablesOf(from)
                .findFirst()
                .orElseThrow(() ->
                        TerraneException.rejected(
                                ErrorCode.INVALID_QUERY,
                                "RANGE … ALIGN needs a table with a time index in FROM"));
    }

    private Stream<Table> tablesOf(JsonNode node) {
        return node.path("type").asString("").equals("BASE_TABLE")
                ? table(node).stream()
                : node.valueStream().flatMap(this::tablesOf);
    }

    private Optional<Table> table(JsonNode relation) {
        var path = relation.path("qualified_name").path("path").valueStream();
        var names = path.map(part -> part.asString("")).toList();
        return names.isEmpty()
                ? Optional.empty()
                : tables.table(TableReference.tableName(names, schema));
    }

    /// GreptimeDB has a table `numbers` with the numbers from 0 to 99, or as many as a simple query
    /// asks for with LIMIT.
    private void numbers(ObjectNode relation, JsonNode query) {
        if (relation.path("type").asString("").equals("JOIN")) {
            Stream.of("left", "right")
                    .map(relation::path)
                    .forEach(side -> numbers((ObjectNode) side, SqlNodes.noRelation()));
            return;
        }
        boolean isNumbers =
                relation.path("type").asString("").equals("BASE_TABLE")
                        && relation.path("table_name").asString("").equalsIgnoreCase("numbers")
                        && !commonTables.containsKey("numbers")
                        && table(relation).isEmpty();
        if (!isNumbers) {
            return;
        }
        changes++;
        var number = SqlNodes.cast(SqlNodes.column("range"), "UINTEGER").put("alias", "number");
        var range = SqlNodes.call("range", SqlNodes.integer(numberCount(query)));
        var select = SqlNodes.select(List.of(number), SqlNodes.tableFunction(range));
        SqlNodes.replace(relation, SqlNodes.subquery(select, "numbers"));
    }

    private static long numberCount(JsonNode query) {
        var limit = query.path("modifiers").path(0);
        boolean isSimple =
                query.path("modifiers").size() == 1
                        && PredicatePushdown.isLimit(limit)
                        && !limit.has("offset")
                        && !query.has("where_clause")
                        && !query.has("group_expressions")
                        && query.path("select_list").valueStream().noneMatch(i -> hasCall(i));
        return isSimple ? ConstantEvaluator.count(limit.path("limit")).orElse(100L) : 100;
    }

    /// Whether there is a function, which may be an aggregate, besides operators.
    private static boolean hasCall(JsonNode node) {
        return (SelectNames.isA(node, "FUNCTION") && !node.has("is_operator"))
                || node.valueStream().anyMatch(FunctionRewriter::hasCall);
    }

    /// An anomaly score compares the value of a row with statistics of its window.
    private void window(ObjectNode window) {
        String name = window.path("function_name").asString("").toLowerCase(Locale.ROOT);
        var arguments = arguments(window);
        var parts = new ArrayList<JsonNode>();
        switch (name + "/" + arguments.size()) {
            case "anomaly_score_zscore/1" ->
                    parts.addAll(List.of(over(window, "avg"), over(window, "stddev_pop")));
            case "anomaly_score_mad/1" ->
                    parts.addAll(List.of(over(window, "median"), over(window, "mad")));
            case "anomaly_score_iqr/2" -> {
                for (var share : List.of("0.25", "0.75")) {
                    var quartile = SqlNodes.cast(SqlNodes.text(share), "DOUBLE");
                    parts.add(over(window, "quantile_cont", quartile));
                }
                parts.add(arguments.get(1));
            }
            default -> {
                rename(window);
                return;
            }
        }
        parts.addAll(0, List.of(real(arguments.getFirst()), over(window, "count")));
        replace(window, SqlNodes.call("__" + name, parts.toArray(JsonNode[]::new)));
    }

    /// Another aggregate of the first argument, over the same window.
    private static JsonNode over(ObjectNode window, String function, JsonNode... more) {
        var copy = window.deepCopy();
        copy.remove("alias");
        SqlNodes.rename(copy, function);
        var list = copy.putArray("arguments");
        list.addObject().set("expression", real(arguments(window).getFirst()));
        Stream.of(more).forEach(argument -> list.addObject().set("expression", argument));
        return copy;
    }

    private static JsonNode real(JsonNode number) {
        return SqlNodes.cast(number.deepCopy(), "DOUBLE");
    }

    private static List<JsonNode> arguments(JsonNode call) {
        return call.path("arguments").valueStream().map(each -> each.path("expression")).toList();
    }

    /// Keeps FILTER. The result is an integer if the values are.
    private void weightedPercentile(ObjectNode node, List<JsonNode> arguments, JsonNode from) {
        var points = node.deepCopy();
        points.remove("alias");
        SqlNodes.rename(points, "list");
        var point = SqlNodes.call("list_value", real(arguments.get(0)), real(arguments.get(1)));
        points.putArray("arguments").addObject().set("expression", point);
        var result = SqlNodes.call("__weighted_quantile", points, real(arguments.get(2)));
        boolean isWhole = isInteger(arguments.get(0), from);
        replace(node, isWhole ? SqlNodes.cast(SqlNodes.call("trunc", result), "BIGINT") : result);
    }

    private void rename(ObjectNode call) {
        String name = RENAMED.get(SelectNames.function(call));
        boolean isVariable = call.path("arguments").size() == 1 && "matches_term".equals(name);
        if (name != null && !isVariable) { // `@@name` reads a variable of the session
            changes++;
            call.remove("is_operator");
            SqlNodes.rename(call, name);
        }
    }

    private void replace(ObjectNode node, JsonNode replacement) {
        changes++;
        SqlNodes.replace(node, replacement);
    }

    private void function(ObjectNode node, JsonNode from) {
        String name = SelectNames.function(node);
        var arguments = arguments(node);
        switch (name + "/" + arguments.size()) {
            case "approx_percentile_cont_with_weight/3" ->
                    weightedPercentile(node, arguments, from);
            case "first_value/1", "last_value/1" -> edge(node, name.equals("first_value"), from);
            case "date_add/2", "date_sub/2" -> addTime(node, arguments, from);
            case "date_format/2" -> formatTime(node, arguments, from);
            case "to_char/2" -> {
                replace(node, SqlNodes.call("date_format", arguments.get(0), arguments.get(1)));
                formatTime(node, arguments, from);
            }
            case "+/2", "-/2" -> sum(node, arguments, from);
            case "current_timestamp/0" -> replace(node, SqlNodes.call("now"));
            case "arrow_cast/2" -> {
                String type = SqlNodes.text(arguments.get(1)).orElse("");
                replace(node, SqlNodes.cast(arguments.get(0), arrowType(type)));
                cast(node, from);
            }
            case "//2" -> {
                if (arguments.stream().allMatch(each -> isInteger(each, from))
                        && tables.dialect().hasIntegerDivision()) {
                    changes++;
                    SqlNodes.rename(node, "//");
                }
            }
            case "~~/2", "!~~/2", "~~*/2", "!~~*/2" -> {
                if (SqlNodes.text(arguments.get(1)).orElse("").contains("\\")) {
                    var escape = SqlNodes.text("\\");
                    String function = ESCAPED.getOrDefault(name, name);
                    replace(
                            node,
                            SqlNodes.call(function, arguments.get(0), arguments.get(1), escape));
                }
            }
            case "string_to_array/2" -> {
                if (SqlNodes.text(arguments.get(1)).orElse("").isEmpty()) {
                    replace(node, SqlNodes.call("__" + name, arguments.toArray(JsonNode[]::new)));
                }
            }
            case "matches/2" -> {
                String condition = SqlNodes.text(arguments.get(1)).orElse("");
                replace(
                        node,
                        TextSearchParser.parse(
                                arguments.get(0), condition, hasWordIndex(arguments.get(0), from)));
            }
            default -> renamedFunction(node, name, arguments, from);
        }
    }

    /// A day stays a day. What is taken from `now()` may be an interval that is written as text.
    private void sum(ObjectNode node, List<JsonNode> arguments, JsonNode from) {
        var right = (ObjectNode) arguments.get(1);
        boolean isSpan =
                SqlNodes.text(right).filter(text -> SPAN.matcher(text).matches()).isPresent();
        if (isSpan && hasZone(arguments.get(0), from)) {
            replace(right, SqlNodes.cast(right, "INTERVAL"));
        } else if (type(arguments.get(0), from).equals("DATE")
                && type(right, from).equals("INTERVAL")) {
            var sum = node.deepCopy();
            sum.remove("alias");
            replace(node, SqlNodes.cast(sum, "DATE"));
        }
    }

    private void renamedFunction(
            ObjectNode node, String name, List<JsonNode> arguments, JsonNode from) {
        switch (name + "/" + arguments.size()) {
            case "octet_length/1" -> {
                if (!type(arguments.get(0), from).equals("BLOB")) {
                    changes++;
                    SqlNodes.rename(node, "strlen");
                }
            }
            case "format/2" -> {
                boolean isText = SqlNodes.text(arguments.get(0)).isPresent();
                if (!isText && ConstantEvaluator.count(arguments.get(1)).isPresent()) {
                    changes++;
                    SqlNodes.rename(node, "format_number");
                }
            }
            case "to_timestamp/1" -> {
                if (SqlNodes.text(arguments.get(0)).isPresent()) {
                    replace(node, SqlNodes.cast(arguments.get(0), "TIMESTAMP"));
                }
            }
            case "to_unixtime/1" -> { // as a constant, the time is in the session's zone
                if (SqlNodes.text(arguments.get(0))
                        .flatMap(text -> IsoTimeParser.parseInstant(text, zone))
                        .isPresent()) {
                    replace(
                            node,
                            SqlNodes.call(name, SqlNodes.cast(arguments.get(0), "TIMESTAMP")));
                }
            }
            case "///2" -> { // also MySQL's DIV; DuckDB keeps the fraction of other numbers
                var quotient = node.deepCopy();
                quotient.remove("alias");
                if (!arguments.stream().allMatch(each -> isInteger(each, from))) {
                    replace(node, SqlNodes.call("trunc", quotient));
                }
            }
            case "from_unixtime/1" -> constantTime(node, arguments.get(0));
            case "upper/1" -> castChoice(node, arguments.get(0));
            case "count_hash/1" -> {
                changes++;
                SqlNodes.rename(node, "count");
                node.put("distinct", true);
            }
            case "vec_sum/1", "vec_avg/1", "vec_product/1" -> {
                var lists = node.deepCopy();
                lists.remove("alias");
                ((ObjectNode) lists.path("arguments").path(0))
                        .set("expression", SqlNodes.call("parse_vec", arguments.get(0)));
                SqlNodes.rename(lists, "list");
                replace(node, SqlNodes.call("__" + name, lists));
            }
            default -> choice(node, name, arguments);
        }
    }

    private boolean hasWordIndex(JsonNode column, JsonNode from) {
        var names = column.path("column_names");
        var name = names.path(names.size() - 1).asString("");
        return tablesOf(from)
                .flatMap(table -> table.schema().columns().stream())
                .anyMatch(each ->
                        each.name().equalsIgnoreCase(name)
                                && each.attributes().containsKey(Column.FULLTEXT));
    }

    /// Connector/J makes text of numbers by `UPPER(CASE …)`.
    private void castChoice(ObjectNode node, JsonNode argument) {
        if (SelectNames.isA(argument, "CASE")) {
            replace(node, SqlNodes.call("upper", SqlNodes.cast(argument, "VARCHAR")));
        }
    }

    /// Grafana writes its range of time so for MySQL. Regions can only apply a constant.
    private void constantTime(ObjectNode node, JsonNode seconds) {
        ConstantEvaluator.count(seconds)
                .filter(value -> value < (1L << 33))
                .map(value -> SqlNodes.text(Instant.ofEpochSecond(value).toString()))
                .ifPresent(time -> replace(node, SqlNodes.cast(time, "TIMESTAMP_S")));
    }

    /// `elt(2, a, b)` is `b`, `field('x', a, b)` the position of `'x'`.
    private void choice(ObjectNode node, String name, List<JsonNode> arguments) {
        boolean isElement = name.equals("elt");
        if (arguments.size() < 2 || (!isElement && !name.equals("field"))) {
            rename(node);
            return;
        }
        var others = arguments.subList(1, arguments.size()).toArray(JsonNode[]::new);
        var list = SqlNodes.call("list_value", others);
        var first = arguments.getFirst();
        replace(
                node,
                isElement
                        ? SqlNodes.call("list_extract", list, first)
                        : SqlNodes.call("__or_zero", SqlNodes.call("list_position", list, first)));
    }

    /// The value at the first or the last time, also if it is null; or the first or last in the
    /// given order, among equal ones by time.
    private void edge(ObjectNode node, boolean isFirst, JsonNode from) {
        changes++;
        var time =
                from.path("type").asString("").equals("BASE_TABLE")
                        ? table(from).map(table -> table.schema().timeIndex().name())
                        : Optional.<String>empty();
        boolean isOrdered = node.path("order_bys").has("orders");
        if (time.isPresent() && !isOrdered) {
            SqlNodes.rename(node, isFirst ? "arg_min_null" : "arg_max_null");
            node.withArray("arguments").addObject().set("expression", SqlNodes.column(time.get()));
            return;
        }
        SqlNodes.rename(node, isFirst ? "first" : "last");
        time.ifPresent(name ->
                ((ObjectNode) node.path("order_bys"))
                        .withArray("orders")
                        .addObject()
                        .put("type", "ORDER_DEFAULT")
                        .put("null_order", "ORDER_DEFAULT")
                        .set("expression", SqlNodes.column(name)));
    }

    /// The result has the type of the time.
    private void addTime(ObjectNode node, List<JsonNode> arguments, JsonNode from) {
        var time = arguments.get(0);
        var interval = arguments.get(1);
        if (SqlNodes.text(interval).isPresent()) {
            interval = SqlNodes.cast(interval, "INTERVAL");
        }
        String operator = SelectNames.function(node).equals("date_add") ? "+" : "-";
        var sum = SqlNodes.operator(time, operator, interval);
        String type = type(time, from);
        boolean isKnown = type.equals("DATE") || type.startsWith("TIMESTAMP");
        replace(node, isKnown ? SqlNodes.cast(sum, type) : sum);
    }

    private void formatTime(ObjectNode node, List<JsonNode> arguments, JsonNode from) {
        if (zone.equals(ZoneOffset.UTC) || type(arguments.get(0), from).equals("DATE")) {
            return;
        }
        var time = SqlNodes.cast(arguments.get(0), "TIMESTAMP");
        var rules = zone.getRules();
        var local =
                rules.isFixedOffset()
                        ? SqlNodes.operator(
                                time,
                                "+",
                                SqlNodes.call(
                                        "to_seconds",
                                        SqlNodes.integer(
                                                rules.getOffset(Instant.EPOCH).getTotalSeconds())))
                        : SqlNodes.call(
                                "timezone",
                                SqlNodes.text(zone.getId()),
                                SqlNodes.call("timezone", SqlNodes.text("UTC"), time));
        replace(node, SqlNodes.call("date_format", local, arguments.get(1)));
    }

    private static String arrowType(String type) {
        String name = type.toLowerCase(Locale.ROOT).replace(" ", "");
        var time = ARROW_TIME.matcher(name);
        if (time.matches()) {
            return switch (time.group(1)) {
                case "s", "second" -> "TIMESTAMP_S";
                case "ms", "millisecond" -> "TIMESTAMP_MS";
                case "us", "µs", "microsecond" -> "TIMESTAMPMICROSECOND";
                default -> "TIMESTAMP_NS";
            };
        }
        if (!name.matches("[a-z]+[0-9]*")) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_QUERY,
                    "arrow_cast does not know the type %s; use CAST(… AS …)",
                    TerraneException.quoted(type));
        }
        return type;
    }

    /// Writes `P1DT12H` as `1 days 12 hours`.
    private static Optional<String> isoInterval(String text) {
        var match = ISO_INTERVAL.matcher(text);
        if (!match.matches()) {
            return Optional.empty();
        }
        var units = List.of("years", "months", "weeks", "days", "hours", "minutes", "seconds");
        var parts = new StringJoiner(" ");
        for (int i = 0; i < units.size(); i++) {
            if (match.group(i + 2) != null) {
                parts.add(match.group(1) + match.group(i + 2) + " " + units.get(i));
            }
        }
        return Optional.of(parts.toString()).filter(written -> !written.isEmpty());
    }

    /// Integers are times in the unit of the type, and the other way round.
    private void cast(ObjectNode cast, JsonNode from) {
        String written = cast.path("type_expr").path("type_name").asString("");
        if (written.startsWith(QuerySyntax.RANGE)) {
            return;
        }
        String type = TYPES.getOrDefault(written.toLowerCase(Locale.ROOT), written);
        if (!type.equals(written)) {
            changes++;
            cast.set("type_expr", SqlNodes.type(type));
        }
        var child = cast.path("child");
        String target = type.toUpperCase(Locale.ROOT);
        if (SelectNames.function(child).equals("json_get")) {
            changes++; // a value of another type is null
            cast.put("try_cast", true);
        } else if (target.equals("INTERVAL")) {
            SqlNodes.text(child)
                    .flatMap(FunctionRewriter::isoInterval)
                    .ifPresent(text -> replace((ObjectNode) child, SqlNodes.text(text)));
        } else if (target.startsWith("TIMESTAMP") && isInteger(child, from)) {
            String function =
                    switch (target) {
                        case "TIMESTAMP_S" -> "to_timestamp_seconds";
                        case "TIMESTAMP_NS" -> "to_timestamp_nanos";
                        // A TIMESTAMP without more has milliseconds in GreptimeDB.
                        case "TIMESTAMP" ->
                                written.equalsIgnoreCase(target)
                                        ? "to_timestamp_millis"
                                        : "to_timestamp_micros";
                        default -> "to_timestamp_millis";
                    };
            replace(cast, SqlNodes.call(function, child));
        } else if (target.equals("TIMESTAMP_S") && type(child, from).equals("TIMESTAMP_NS")) {
            changes++; // DuckDB has no such cast
            cast.set(
                    "child",
                    SqlNodes.call(
                            "date_trunc",
                            SqlNodes.text("second"),
                            SqlNodes.cast(child, "TIMESTAMP")));
        } else if (INTEGER.matcher(target).matches()) {
            String source = type(child, from);
            if (source.startsWith("TIMESTAMP")) {
                String function =
                        switch (source) {
                            case "TIMESTAMP_S" -> "__epoch_s";
                            case "TIMESTAMP_MS" -> "epoch_ms";
                            case "TIMESTAMP_NS" -> "epoch_ns";
                            default -> "epoch_us";
                        };
                changes++;
                cast.set("child", SqlNodes.call(function, child));
            }
        }
    }

    private boolean isInteger(JsonNode node, JsonNode from) {
        return INTEGER.matcher(type(node, from)).matches();
    }

    /// DuckDB's name for the type of an expression, or of one that is as good; empty if it does not
    /// follow from the columns of tables.
    private String type(JsonNode node, JsonNode from) {
        typeSteps = 0;
        return findType(node, from);
    }

    private String findType(JsonNode node, JsonNode from) {
        if (++typeSteps > TYPE_STEPS_MAX) {
            return "";
        }
        return switch (node.path("class").asString("")) {
            case "COLUMN_REF" -> {
                var names = node.path("column_names");
                yield columnType(names.path(names.size() - 1).asString(""), from);
            }
            case "CAST" ->
                    node.path("type_expr").path("type_name").asString("").toUpperCase(Locale.ROOT);
            case "CONSTANT" ->
                    node.path("literal").path("kind").asString("").equals("INTEGER")
                            ? "BIGINT"
                            : "";
            case "FUNCTION" -> functionType(node, from);
            default -> "";
        };
    }

    private String functionType(JsonNode node, JsonNode from) {
        String name = SelectNames.function(node);
        if (COUNTS.contains(name)) {
            return "BIGINT";
        }
        switch (name) {
            case "to_years", "to_months", "to_weeks", "to_days", "to_hours" -> {
                return "INTERVAL";
            }
            case "to_timestamp_seconds" -> {
                return "TIMESTAMP_S";
            }
            case "to_timestamp_millis" -> {
                return "TIMESTAMP_MS";
            }
            case "to_timestamp_nanos" -> {
                return "TIMESTAMP_NS";
            }
            default -> {}
        }
        var first = node.path("arguments").path(0).path("expression");
        if (!SAME_TYPE.contains(name) || first.isMissingNode()) {
            return "";
        }
        String type = findType(first, from);
        boolean isChosen = name.startsWith("arg_") || node.path("arguments").size() == 1;
        boolean isSame =
                isChosen
                        || (INTEGER.matcher(type).matches()
                                && INTEGER.matcher(
                                                findType(
                                                        node.path("arguments")
                                                                .path(1)
                                                                .path("expression"),
                                                        from))
                                        .matches());
        return isSame ? type : "";
    }

    private String columnType(String column, JsonNode relation) {
        return switch (relation.path("type").asString("")) {
            case "BASE_TABLE" -> {
                String name = TableReference.lower(relation.path("table_name").asString(""));
                var common = commonTables.get(name);
                yield common != null
                        ? itemType(column, common)
                        : table(relation)
                                .flatMap(table ->
                                        table.schema().columns().stream()
                                                .filter(c -> c.name().equalsIgnoreCase(column))
                                                .findFirst())
                                .map(found -> found.type().duckType())
                                .orElse("");
            }
            case "SUBQUERY" -> itemType(column, relation.path("subquery").path("node"));
            case "JOIN" -> {
                String left = columnType(column, relation.path("left"));
                yield left.isEmpty() ? columnType(column, relation.path("right")) : left;
            }
            default -> "";
        };
    }

    /// The type of a column of a subquery.
    private String itemType(String column, JsonNode select) {
        if (++typeSteps > TYPE_STEPS_MAX) { // a recursive query reads itself
            return "";
        }
        var from = select.path("from_table");
        for (var item : select.path("select_list")) {
            var names = item.path("column_names");
            String own = item.path("alias").asString(names.path(names.size() - 1).asString(""));
            if (own.equalsIgnoreCase(column)) {
                return findType(item, from);
            }
        }
        boolean isAll =
                select.path("select_list").valueStream().anyMatch(i -> SelectNames.isA(i, "STAR"));
        return isAll ? columnType(column, from) : "";
    }
}
