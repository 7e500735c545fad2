package terrane.query.sql.analyze;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.ColumnType;
import terrane.query.execute.SelectSession;
import terrane.query.sql.tree.SqlAst;
import terrane.query.sql.tree.SqlNodes;
import terrane.query.value.IsoTimeParser;
import terrane.query.value.SqlValue;
import terrane.query.value.TypeCoercion;
import terrane.query.value.TypedValue;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.math.BigInteger;
import java.sql.SQLException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Rewrites the time constants of a query so that they mean the same as in an INSERT. DuckDB by
/// itself ignores the zone of text that it reads as a timestamp, rounds text to the unit of the
/// column with which it is compared, and does not compare times with integers.
///
/// Whether DuckDB reads a constant as a time depends on the expression around it. To find out, this
/// class lets DuckDB bind the query with a parameter in place of each such constant, and reads the
/// types of the parameters.
public final class TimeLiterals {
    /// Text that begins with a date, as DuckDB reads dates.
    private static final Pattern DATED =
            Pattern.compile("\\s*[-+]?\\d+([-/\\\\ ])\\d+\\1\\d+(.*)", Pattern.DOTALL);

    /// What follows a date if there is no zone.
    private static final Pattern ZONELESS =
            Pattern.compile("(?:[ T]\\d+:\\d+(?::\\d+(?:\\.(\\d+))?)?)?\\s*");

    private static final Pattern INTEGER = Pattern.compile("-?[0-9]{1,40}");
    private static final Set<String> MICROSECONDS = Set.of("TIMESTAMP", "DATETIME");

    /// They take values of any type, and DuckDB compares what they make value by value.
    private static final Set<String> CONSTRUCTORS = Set.of("row", "list_value", "struct_pack");

    /// What DuckDB says of a parameter whose type does not follow from what stands around it.
    private static final String UNKNOWN = "INVALID";

    /// DuckDB reads text as microseconds, of which 64 bits hold so many seconds.
    private static final long LAST_SECOND = Long.MAX_VALUE / 1_000_000L;

    /// The first second of the year 1; DuckDB writes earlier years in another way.
    private static final long FIRST_SECOND = -62_135_596_800L;

    private final Map<String, Set<String>> timeColumns;
    private final ZoneId zone;
    private final List<Place> places = new ArrayList<>();
    private final IdentityHashMap<JsonNode, Integer> parents = new IdentityHashMap<>();
    private final Map<Scoped, Integer> equalParents = new HashMap<>();
    private final Map<Parameter, Integer> parameters = new HashMap<>();
    private int selects;

    /// A constant that may be a time.
    ///
    /// @param original a copy of the node
    /// @param parent the expression in which it stands, or the whole query
    /// @param parameter its number; equal expressions of one SELECT have the same, because GROUP BY
    ///   and ORDER BY repeat expressions
    /// @param units the types of time that an integer may stand for
    private record Place(
            ObjectNode node,
            ObjectNode original,
            JsonNode parent,
            int parameter,
            Set<String> units) {
        String text() {
            return original.path("literal").path("text").asString("");
        }

        boolean integer() {
            return !units.isEmpty();
        }

        boolean compared() {
            return comparison(parent);
        }

        /// Whether it is an item of a SELECT list or of VALUES, not part of an expression.
        boolean free() {
            return !parent.has("class");
        }

        /// Whether DuckDB takes text here and may still read it as a time later.
        boolean anyType() {
            return CONSTRUCTORS.contains(parent.path("function_name").asString(""))
                    || parent.path("type").asString("").equals("RECURSIVE_CTE_NODE");
        }

        void restore() {
            node.removeAll();
            node.setAll(original);
        }
    }

    private record Scoped(int select, JsonNode parent) {}

    private record Parameter(int parent, String text) {}

    private TimeLiterals(Map<String, Set<String>> timeColumns, ZoneId zone) {
        this.timeColumns = timeColumns;
        this.zone = zone;
    }

    /// Finds the constants of a query that may be times and that DuckDB would read differently.
    ///
    /// @param zone of times without an offset
    public static TimeLiterals find(JsonNode tree, List<TableReference> mentions, ZoneId zone) {
        var timeColumns = new HashMap<String, Set<String>>();
        for (var mention : mentions) {
            mention.timeColumns()
                    .forEach((name, type) ->
                            timeColumns
                                    .computeIfAbsent(name, _ -> new HashSet<>())
                                    .add(type.duckType()));
        }
        prepare(tree);
        var found = new TimeLiterals(timeColumns, zone);
        found.visit(tree, tree, 0);
        return found;
    }

    public boolean isEmpty() {
        return places.isEmpty();
    }

    /// Rewrites the constants that are times.
    ///
    /// @param bindable a copy of the query that DuckDB can bind in this session; it is changed
    /// @throws TerraneException.Rejected if the query cannot be bound, or a time cannot be read
    public void convert(SelectSession session, JsonNode bindable) throws InterruptedException {
        var copy = new TimeLiterals(timeColumns, zone);
        copy.visit(bindable, bindable, 0);
        var types = copy.types(session, bindable);
        for (int i = 0; i < places.size(); i++) {
            convert(places.get(i), types.get(i));
        }
    }

    /// Makes equal expressions equal wherever they stand, and gives casts the precision of their
    /// text.
    private static void prepare(JsonNode node) {
        node.forEach(TimeLiterals::prepare);
        if (node instanceof ObjectNode object) {
            object.remove(List.of("query_location", "query_location_length"));
            if (object.path("class").asString("").equals("CAST")) {
                keepNanoseconds(object);
            }
        }
    }

    private void visit(JsonNode node, JsonNode parent, int select) {
        if (!(node instanceof ObjectNode object)) {
            node.forEach(child -> visit(child, parent, select));
            return;
        }
        int scope = object.has("cte_map") ? ++selects : select;
        String kind = object.path("class").asString("");
        boolean recursive = object.path("type").asString("").equals("RECURSIVE_CTE_NODE");
        var next = kind.isEmpty() && !recursive ? parent : object;
        object.properties().forEach(field -> visit(field.getValue(), next, scope));
        if (kind.equals("CONSTANT")) {
            constant(object, parent, scope);
        }
    }

    /// `TIMESTAMP '…'` has microseconds only.
    private static void keepNanoseconds(ObjectNode cast) {
        var literal = cast.path("child").path("literal");
        String type = cast.path("type_expr").path("type_name").asString("");
        if (literal.path("kind").asString("").equals("STRING")
                && MICROSECONDS.contains(type.toUpperCase(Locale.ROOT))) {
            IsoTimeParser.parseInstant(literal.path("text").asString(""))
                    .filter(TimeLiterals::needsNanoseconds)
                    .ifPresent(_ -> cast.set("type_expr", SqlNodes.type("TIMESTAMP_NS")));
        }
    }

    private static boolean needsNanoseconds(Instant instant) {
        return instant.get(ChronoField.NANO_OF_SECOND) % 1_000 != 0
                && TypeCoercion.inUnit(instant, ColumnType.TIMESTAMP_NANOSECOND).isPresent();
    }

    private void constant(ObjectNode node, JsonNode parent, int select) {
        String text = node.path("literal").path("text").asString("");
        switch (node.path("literal").path("kind").asString("")) {
            case "STRING" -> {
                boolean isLocal = !zone.equals(ZoneOffset.UTC) && DATED.matcher(text).matches();
                if (isLocal || zoned(text) || (comparison(parent) && fraction(text))) {
                    add(node, parent, select, Set.of());
                }
            }
            case "INTEGER" -> {
                var units = comparison(parent) ? comparedTimes(parent) : Set.<String>of();
                if (!units.isEmpty() && INTEGER.matcher(text).matches()) {
                    add(node, parent, select, units);
                }
            }
            default -> {}
        }
    }

    private void add(ObjectNode node, JsonNode parent, int select, Set<String> units) {
        int number =
                parents.computeIfAbsent(
                        parent,
                        _ -> {
                            var unnamed = ((ObjectNode) parent).objectNode();
                            unnamed.setAll((ObjectNode) parent);
                            unnamed.remove("alias");
                            return equalParents.computeIfAbsent(
                                    new Scoped(select, unnamed), _ -> equalParents.size());
                        });
        String text = node.path("literal").toString();
        int parameter =
                parameters.computeIfAbsent(new Parameter(number, text), _ -> parameters.size() + 1);
        places.add(new Place(node, node.deepCopy(), parent, parameter, units));
    }

    private static boolean comparison(JsonNode node) {
        return node.path("type").asString("").startsWith("COMPARE_");
    }

    /// The types of the columns of that name, if one side of a comparison is a column.
    private Set<String> comparedTimes(JsonNode comparison) {
        return Stream.of(
                        comparison.path("left"),
                        comparison.path("right"),
                        comparison.path("input"),
                        comparison.path("children").path(0))
                .filter(side -> side.path("class").asString("").equals("COLUMN_REF"))
                .map(side -> side.path("column_names"))
                .map(names -> TableReference.lower(names.path(names.size() - 1).asString("")))
                .flatMap(name -> timeColumns.getOrDefault(name, Set.of()).stream())
                .collect(Collectors.toUnmodifiableSet());
    }

    /// Whether it begins with a date and goes on as no time without a zone does.
    private static boolean zoned(String text) {
        var dated = DATED.matcher(text);
        return dated.matches() && !ZONELESS.matcher(dated.group(2)).matches();
    }

    private static boolean fraction(String text) {
        return text.indexOf('.') >= 0 && DATED.matcher(text).matches();
    }

    /// @return of each constant, the name that DuckDB has for its type
    private List<String> types(SelectSession session, JsonNode query) throws InterruptedException {
        var types = new IdentityHashMap<Place, String>();
        // First, because DuckDB refuses the query for as long as it has them.
        var integers = places.stream().filter(Place::integer).toList();
        if (!integers.isEmpty()) {
            askAsParameters(session, query, integers, types);
            integers.forEach(place -> convert(place, types.getOrDefault(place, UNKNOWN)));
        }
        var texts = places.stream().filter(place -> !place.integer()).toList();
        if (!texts.isEmpty()) {
            check(session, query);
            var free = texts.stream().filter(Place::free).toList();
            if (!free.isEmpty()) {
                askAsText(session, query, free, types);
            }
            var others = texts.stream().filter(place -> !place.free()).toList();
            if (!others.isEmpty()) {
                askAsParameters(session, query, others, types);
            }
        }
        return places.stream().map(place -> types.getOrDefault(place, UNKNOWN)).toList();
    }

    /// One argument of a function that takes several types leaves the types of all parameters after
    /// it unknown: those are asked for again, in halves.
    private static void askAsParameters(
            SelectSession session,
            JsonNode query,
            List<Place> asked,
            IdentityHashMap<Place, String> types)
            throws InterruptedException {
        var numbers = new LinkedHashMap<Integer, Integer>();
        for (var place : asked) {
            numbers.putIfAbsent(place.parameter(), numbers.size() + 1);
            parameter(place.node(), numbers.getOrDefault(place.parameter(), 0));
        }
        var found = bind(session, query);
        asked.forEach(Place::restore);
        if (found.isEmpty()) {
            // The mistake is the query's, or lies in that it has parameters now.
            check(session, query);
            throw unclear(asked.getFirst());
        }
        for (var place : asked) {
            int number = numbers.getOrDefault(place.parameter(), 0);
            types.put(place, found.get().get(number - 1));
        }
        var open = asked.stream().filter(place -> UNKNOWN.equals(types.get(place))).toList();
        if (numbers.size() == 1) {
            var texts = open.stream().filter(place -> !place.integer()).toList();
            if (!texts.isEmpty()) {
                askAsText(session, query, texts, types);
            }
        } else {
            for (var half : halves(open)) {
                askAsParameters(session, query, half, types);
            }
        }
    }

    /// Splits constants so that equal ones stay together; one part if all are equal.
    private static List<List<Place>> halves(List<Place> places) {
        var numbers = places.stream().map(Place::parameter).distinct().sorted().toList();
        if (numbers.isEmpty()) {
            return List.of();
        }
        int middle = numbers.get(numbers.size() / 2);
        return places.stream()
                .collect(Collectors.partitioningBy(place -> place.parameter() < middle))
                .values()
                .stream()
                .filter(half -> !half.isEmpty())
                .toList();
    }

    /// What may not be declared text is a time.
    private static void askAsText(
            SelectSession session,
            JsonNode query,
            List<Place> asked,
            IdentityHashMap<Place, String> types)
            throws InterruptedException {
        asked.forEach(place -> cast(place.node(), "VARCHAR"));
        boolean text = bind(session, query).isPresent();
        asked.forEach(Place::restore);
        if (text) {
            asked.stream()
                    .filter(Place::anyType)
                    .findFirst()
                    .ifPresent(place -> {
                        throw unclear(place);
                    });
            asked.forEach(place -> types.put(place, "VARCHAR"));
            return;
        }
        var halves = halves(asked);
        if (halves.size() == 1) {
            String time = ColumnType.TIMESTAMP_MICROSECOND.duckType();
            asked.forEach(place -> types.put(place, time));
            return;
        }
        for (var half : halves) {
            askAsText(session, query, half, types);
        }
    }

    private static TerraneException unclear(Place place) {
        return TerraneException.rejected(
                ErrorCode.TYPE_MISMATCH,
                "%s may be a time or text here: write TIMESTAMP '…' or '…'::VARCHAR",
                new SqlValue.Text(place.text()).text());
    }

    /// @return the types of the query's parameters; empty if DuckDB refuses it
    private static Optional<List<String>> bind(SelectSession session, JsonNode query)
            throws InterruptedException {
        String sql = SqlAst.print(session, query);
        return session.run(() -> {
            try (var statement = session.connection().prepareStatement(sql)) {
                var parameters = statement.getParameterMetaData();
                var types = new ArrayList<String>();
                for (int i = 1; i <= parameters.getParameterCount(); i++) {
                    types.add(parameters.getParameterTypeName(i));
                }
                return Optional.of(types);
            } catch (SQLException e) {
                return Optional.empty();
            }
        });
    }

    /// @throws TerraneException.Rejected with DuckDB's words if the query cannot be bound
    private static void check(SelectSession session, JsonNode query) throws InterruptedException {
        String sql = SqlAst.print(session, query);
        session.run(() -> {
            session.connection().prepareStatement(sql).close();
            return true;
        });
    }

    private void convert(Place place, String duckType) {
        var type =
                ColumnType.plain().stream()
                        .filter(t -> t.isTimestamp() || t == ColumnType.DATE)
                        .filter(t -> t.duckType().equals(duckType))
                        .findFirst();
        if (type.isEmpty()) {
            return;
        }
        if (place.integer()) {
            if (place.units().contains(duckType)) {
                write(place.node(), fromUnit(place.text(), type.get()));
            }
            return;
        }
        if (zoned(place.text())) {
            // Refuses what an INSERT into such a column refuses.
            var _ =
                    TypeCoercion.toColumn(
                            new SqlValue.Text(place.text()), type.get(), Instant.EPOCH);
        }
        IsoTimeParser.parseInstant(place.text(), zone)
                .filter(_ -> type.get().isTimestamp())
                .ifPresent(instant -> {
                    write(place.node(), instant);
                    if (place.compared() && !whole(instant, type.get())) {
                        cast(
                                place.node(),
                                needsNanoseconds(instant) ? "TIMESTAMP_NS" : "TIMESTAMP");
                    }
                });
    }

    private static boolean whole(Instant instant, ColumnType type) {
        return instant.get(ChronoField.NANO_OF_SECOND) % (1_000_000_000L / type.unitsPerSecond())
                == 0;
    }

    private static Instant fromUnit(String integer, ColumnType type) {
        var value = new SqlValue.Whole(new BigInteger(integer));
        long units = type.unitsPerSecond();
        if (TypeCoercion.toColumn(value, type, Instant.EPOCH)
                instanceof TypedValue.Whole(long time)) {
            long seconds = Math.floorDiv(time, units);
            if (seconds >= FIRST_SECOND && seconds < LAST_SECOND) {
                long nanos = Math.floorMod(time, units) * (1_000_000_000L / units);
                return Instant.ofEpochSecond(seconds, nanos);
            }
        }
        throw TerraneException.rejected(
                ErrorCode.TYPE_MISMATCH,
                "%s is not a %s that can be compared: write one between the years 1 and 294246",
                integer,
                type.label());
    }

    /// In UTC and without a zone, which DuckDB reads rightly.
    private static void write(ObjectNode node, Instant instant) {
        String text = LocalDateTime.ofInstant(instant, ZoneOffset.UTC).toString();
        node.putObject("literal")
                .put("kind", "STRING")
                .put("text", text.replace('T', ' ').replace("+", ""));
    }

    private static void parameter(ObjectNode node, int number) {
        node.remove("literal");
        node.put("class", "PARAMETER");
        node.put("type", "VALUE_PARAMETER");
        node.put("identifier", Integer.toString(number));
    }

    private static void cast(ObjectNode node, String type) {
        var constant = node.objectNode();
        constant.put("class", "CONSTANT").put("type", "VALUE_CONSTANT");
        constant.set("literal", node.remove("literal"));
        node.put("class", "CAST").put("type", "OPERATOR_CAST");
        node.set("child", constant);
        node.set("type_expr", SqlNodes.type(type));
    }
}
